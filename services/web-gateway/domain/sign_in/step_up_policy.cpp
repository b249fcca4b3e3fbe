#include "domain/sign_in/step_up_policy.hpp"

namespace coursegate::web_gateway {

bool is_telegram_sign_in(std::optional<sign_in_kind> signed_in_by)
{
    if (!signed_in_by)
        return false;
    switch (*signed_in_by) {
    case sign_in_kind::code:
    case sign_in_kind::password:
    case sign_in_kind::google:
    case sign_in_kind::stepik:
    case sign_in_kind::mail_link:
    case sign_in_kind::staff_link:
        return false;
    case sign_in_kind::telegram:
    case sign_in_kind::bot_link:
    case sign_in_kind::mini_app:
        break;
    }
    return true;
}

std::string_view sign_in_method_name(std::optional<sign_in_kind> signed_in_by)
{
    if (!signed_in_by)
        return {};
    return base::name_of(is_telegram_sign_in(signed_in_by) ? sign_in_kind::telegram : *signed_in_by);
}

auth_challenge challenge_for_page(const auth_state& auth)
{
    return auth.has_factor && !auth.second_factor_verified_at ? auth_challenge::second_factor_code
                                                              : auth_challenge::none;
}

auth_challenge challenge_for_admin_area(const auth_state& auth, bool is_admin)
{
    if (auth.second_factor_verified_at && auth.now - *auth.second_factor_verified_at < second_factor_ttl)
        return auth_challenge::none;
    if (auth.has_factor)
        return auth_challenge::second_factor_code;
    if (is_admin)
        return auth_challenge::second_factor_setup;
    return is_telegram_sign_in(auth.signed_in_by) ? auth_challenge::other_method : auth_challenge::none;
}

auth_challenge challenge_for_security_change(const auth_state& auth, bool is_staff)
{
    if (is_staff && !auth.second_factor_verified_at && !auth.has_factor &&
        is_telegram_sign_in(auth.signed_in_by))
        return auth_challenge::other_method;
    return auth.now - auth.signed_in_at < fresh_sign_in_window ? challenge_for_page(auth)
                                                               : auth_challenge::sign_in;
}

} // namespace coursegate::web_gateway
