// Totals of one bot's paid and pending expenses, for the planner.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::rewards::gifts {

struct expense
{
    base::uuid rule_id{}; // nil: a manual gift
    std::string person;   // the account that finished; empty for a new gift
    std::string receiver; // `person`, or a channel
    std::string gift_id;
    std::int64_t stars = 0;
    std::optional<base::time_point> paid_at{}; // nullopt: pending (state `requested` or `unknown`)
};

class ledger
{
public:
    // Paid expenses must come in the order of `paid_at`.
    void add_expense(const expense& expense);
    // All pending expenses become paid at this time.
    void mark_pending_paid(base::time_point at);

    // Stars that are pending, or were paid later than `after`.
    std::int64_t stars_spent_by_bot(base::time_point after) const { return all_.stars_spent_after(after); }
    std::int64_t stars_spent_by_rule(const base::uuid& rule_id, base::time_point after) const;
    std::int64_t gifts_sent_by_rule(const base::uuid& rule_id, const std::string& person) const;

    std::int64_t pending_stars() const { return all_.pending; }
    std::int64_t count_pending_gifts(const std::string& gift_id) const;
    bool is_pending(const std::string& gift_id, const std::string& receiver) const;

private:
    struct account
    {
        std::vector<std::pair<base::time_point, std::int64_t>> sums; // all Stars paid up to each time
        std::int64_t pending = 0;

        void add_expense(std::int64_t stars, const std::optional<base::time_point>& paid_at);
        void mark_pending_paid(base::time_point at);
        std::int64_t stars_spent_after(base::time_point after) const;
    };

    account all_;
    std::map<base::uuid, account> accounts_by_rule_;
    std::map<std::pair<base::uuid, std::string>, std::int64_t> gift_counts_;
    std::map<std::string, std::multiset<std::string>> pending_recipients_; // by gift
};

} // namespace coursegate::rewards::gifts
