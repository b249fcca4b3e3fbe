#include "domain/gifts/spending_ledger.hpp"

#include <algorithm>
#include <iterator>

namespace coursegate::rewards::gifts {

void ledger::account::add_expense(std::int64_t stars, const std::optional<base::time_point>& paid_at)
{
    if (paid_at)
        sums.emplace_back(*paid_at, stars + (sums.empty() ? 0 : sums.back().second));
    else
        pending += stars;
}

void ledger::account::mark_pending_paid(base::time_point at)
{
    if (pending > 0)
        add_expense(std::exchange(pending, 0), at);
}

std::int64_t ledger::account::stars_spent_after(base::time_point after) const
{
    const auto later =
        std::partition_point(sums.begin(), sums.end(), [after](const auto& s) { return s.first <= after; });
    if (later == sums.end())
        return pending;
    return pending + sums.back().second - (later == sums.begin() ? 0 : std::prev(later)->second);
}

void ledger::add_expense(const expense& expense)
{
    all_.add_expense(expense.stars, expense.paid_at);
    accounts_by_rule_[expense.rule_id].add_expense(expense.stars, expense.paid_at);
    ++gift_counts_[{expense.rule_id, expense.person}];
    if (!expense.paid_at)
        pending_recipients_[expense.gift_id].insert(expense.receiver);
}

void ledger::mark_pending_paid(base::time_point at)
{
    all_.mark_pending_paid(at);
    for (auto& [rule_id, rule_account] : accounts_by_rule_)
        rule_account.mark_pending_paid(at);
    pending_recipients_.clear();
}

std::int64_t ledger::stars_spent_by_rule(const base::uuid& rule_id, base::time_point after) const
{
    const auto found = accounts_by_rule_.find(rule_id);
    return found == accounts_by_rule_.end() ? 0 : found->second.stars_spent_after(after);
}

std::int64_t ledger::gifts_sent_by_rule(const base::uuid& rule_id, const std::string& person) const
{
    const auto found = gift_counts_.find({rule_id, person});
    return found == gift_counts_.end() ? 0 : found->second;
}

std::int64_t ledger::count_pending_gifts(const std::string& gift_id) const
{
    const auto found = pending_recipients_.find(gift_id);
    return found == pending_recipients_.end() ? 0 : std::ssize(found->second);
}

bool ledger::is_pending(const std::string& gift_id, const std::string& receiver) const
{
    const auto found = pending_recipients_.find(gift_id);
    return found != pending_recipients_.end() && found->second.contains(receiver);
}

} // namespace coursegate::rewards::gifts
