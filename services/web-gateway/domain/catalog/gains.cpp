#include "domain/catalog/gains.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::vector<std::int64_t> gains_of(const courses::course& c, const std::vector<lesson_terms>& before,
    const std::vector<lesson_terms>& after, const standing& who, base::time_point now)
{
    const auto is = judge(c, before, who, now);
    const auto would_be = judge(c, after, who, now);
    std::vector<std::int64_t> out;
    for (std::size_t i = 0; i < after.size(); ++i)
        if (would_be[i].open && !is[i].open)
            out.push_back(after[i].lesson_id);
    return out;
}

bool is_outside(const standing& who)
{
    return !who.joined_at && who.entitlements.empty() &&
           std::none_of(
               who.lessons.begin(), who.lessons.end(), [](const lesson_standing& l) { return l.granted; });
}

std::vector<access_rule> with_rule(std::vector<access_rule> rules, const std::string& scope,
    std::int64_t scope_id, const std::optional<access_rule>& rule)
{
    std::erase_if(rules, [&](const access_rule& r) { return r.scope == scope && r.scope_id == scope_id; });
    if (rule)
        rules.push_back(*rule);
    return rules;
}

} // namespace coursegate::web_gateway
