#include "domain/sign_in/proof.hpp"

namespace coursegate::web_gateway {

bool is_telegrams_word(std::string_view signed_in_by)
{
    return signed_in_by == "telegram" || signed_in_by == "bot_link" || signed_in_by == "mini_app";
}

lacking for_any_page(const proof& p)
{
    return p.has_factor && !p.factor_at ? lacking::factor : lacking::nothing;
}

lacking for_admin_area(const proof& p, bool is_admin)
{
    if (p.factor_at && p.now - *p.factor_at < second_factor_lasts)
        return lacking::nothing;
    if (p.has_factor)
        return lacking::factor;
    if (is_admin)
        return lacking::own_factor;
    return is_telegrams_word(p.signed_in_by) ? lacking::another_way : lacking::nothing;
}

lacking for_ways_in(const proof& p, bool is_staff)
{
    if (is_staff && !p.factor_at && !p.has_factor && is_telegrams_word(p.signed_in_by))
        return lacking::another_way;
    return p.now - p.signed_in_at < sign_in_is_fresh ? for_any_page(p) : lacking::sign_in;
}

} // namespace coursegate::web_gateway
