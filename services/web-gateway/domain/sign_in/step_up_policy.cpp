#include "domain/sign_in/step_up_policy.hpp"

namespace coursegate::web_gateway {

bool is_telegram_sign_in(std::string_view signed_in_by)
{
    return signed_in_by == "telegram" || signed_in_by == "bot_link" || signed_in_by == "mini_app";
}

auth_challenge challenge_for_page(const auth_state& p)
{
    return p.has_factor && !p.second_factor_verified_at ? auth_challenge::second_factor_code
                                                        : auth_challenge::none;
}

auth_challenge challenge_for_admin_area(const auth_state& p, bool is_admin)
{
    if (p.second_factor_verified_at && p.now - *p.second_factor_verified_at < second_factor_ttl)
        return auth_challenge::none;
    if (p.has_factor)
        return auth_challenge::second_factor_code;
    if (is_admin)
        return auth_challenge::second_factor_setup;
    return is_telegram_sign_in(p.signed_in_by) ? auth_challenge::other_method : auth_challenge::none;
}

auth_challenge challenge_for_security_change(const auth_state& p, bool is_staff)
{
    if (is_staff && !p.second_factor_verified_at && !p.has_factor && is_telegram_sign_in(p.signed_in_by))
        return auth_challenge::other_method;
    return p.now - p.signed_in_at < fresh_sign_in_window ? challenge_for_page(p) : auth_challenge::sign_in;
}

} // namespace coursegate::web_gateway
