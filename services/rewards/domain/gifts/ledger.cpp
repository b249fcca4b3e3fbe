#include "domain/gifts/ledger.hpp"

#include <algorithm>
#include <iterator>

namespace coursegate::rewards::gifts {

void ledger::account::add(std::int64_t stars, const std::optional<base::time_point>& paid_at)
{
    if (paid_at)
        sums.emplace_back(*paid_at, stars + (sums.empty() ? 0 : sums.back().second));
    else
        open += stars;
}

void ledger::account::settle(base::time_point at)
{
    if (open > 0)
        add(std::exchange(open, 0), at);
}

std::int64_t ledger::account::stars_after(base::time_point after) const
{
    const auto later =
        std::partition_point(sums.begin(), sums.end(), [after](const auto& s) { return s.first <= after; });
    if (later == sums.end())
        return open;
    return open + sums.back().second - (later == sums.begin() ? 0 : std::prev(later)->second);
}

void ledger::add(const spending& s)
{
    all_.add(s.stars, s.paid_at);
    of_rules_[s.rule_id].add(s.stars, s.paid_at);
    ++gifts_of_people_[{s.rule_id, s.person}];
    if (!s.paid_at)
        open_receivers_[s.gift_id].insert(s.receiver);
}

void ledger::settle(base::time_point at)
{
    all_.settle(at);
    for (auto& [rule_id, of_rule] : of_rules_)
        of_rule.settle(at);
    open_receivers_.clear();
}

std::int64_t ledger::stars_of_rule(const base::uuid& rule_id, base::time_point after) const
{
    const auto found = of_rules_.find(rule_id);
    return found == of_rules_.end() ? 0 : found->second.stars_after(after);
}

std::int64_t ledger::gifts_of_rule(const base::uuid& rule_id, const std::string& person) const
{
    const auto found = gifts_of_people_.find({rule_id, person});
    return found == gifts_of_people_.end() ? 0 : found->second;
}

std::int64_t ledger::open_gifts(const std::string& gift_id) const
{
    const auto found = open_receivers_.find(gift_id);
    return found == open_receivers_.end() ? 0 : std::ssize(found->second);
}

bool ledger::is_open(const std::string& gift_id, const std::string& receiver) const
{
    const auto found = open_receivers_.find(gift_id);
    return found != open_receivers_.end() && found->second.contains(receiver);
}

} // namespace coursegate::rewards::gifts
