// The planner decides which gifts are bought, and why the others are not. It is pure: purchases, the dry run on a
// page, the backtest and "why not?" all call plan_gifts().
//
// A gift is for a person and the finished courses, so a reissued certificate or a merged account brings no second
// one. Nothing is bought while the balance is unknown. No bot spends more than GIFTS_MAX_STARS_PER_DAY in any 24
// hours.
#pragma once

#include "domain/gifts/rule.hpp"
#include "domain/gifts/skip_reasons.hpp"
#include "domain/gifts/spending_ledger.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

// A trigger for a gift: a student has completed courses, or Telegram has released a gift.
struct occasion
{
    std::string id; // the certificate's, or the new gift's
    base::time_point at{};
    std::optional<base::uuid> user_id{}; // nullopt: a new gift
    std::string name{};                  // the student's, or the new gift's emoji
    std::vector<std::int64_t> courses{};
    bool has_started_bot = true; // the student has started the bot
    // Recipients that get nothing more for it: channels, and "" for the student.
    std::vector<std::string> closed_recipients{};
    std::optional<base::time_point> failed_at{}; // the last purchase that failed
    std::optional<gift> approved_gift{}; // the author has agreed to this gift at this price, and no other

    occasion_kind kind() const { return user_id ? occasion_kind::certificate : occasion_kind::new_gift; }
};

// One bot at one moment.
struct bot_snapshot
{
    base::time_point now{};
    std::vector<gift> catalog{};           // empty: not known
    std::optional<std::int64_t> balance{}; // nullopt: not known
    std::int64_t reserve = 0;              // of the balance; automatic rules leave it for refunds
    std::int64_t max_stars_per_day = 0;    // the operator's limit
};

struct decision
{
    std::size_t occasion = 0, rule = 0;  // indexes into the arguments of plan_gifts()
    std::optional<gift> chosen_gift{};   // nullopt if planning ended before a gift was chosen
    std::optional<reason> skip_reason{}; // nullopt: `chosen_gift` is bought

    bool operator==(const decision&) const = default;
};

struct gift_plan
{
    std::vector<decision> decisions;
    ledger spent; // with the plan's purchases as pending expenses
};

// Rules are applied in the given order. A rule gets a decision for each occasion of its kind and course that is not
// closed for its recipient, by `closed_recipients` or by an earlier rule's purchase. Students come in the order in
// which they finished. Gifts come rarest first, then most expensive, then by id; a rule takes the first gift that its
// limits allow. The order of `occasions` and of the catalog does not matter.
gift_plan plan_gifts(const bot_snapshot& snapshot, ledger spent, const std::vector<rule>& rules,
    const std::vector<occasion>& occasions);

// The cheapest gift of the catalog that the rule's ranges allow.
std::optional<gift> cheapest_matching_gift(const rule& rule, const std::vector<gift>& catalogue);

// What the rule may take from the balance; nullopt if the balance is not known. Never negative.
std::optional<std::int64_t> spendable_stars(
    const bot_snapshot& snapshot, const ledger& spent, const rule& rule);

} // namespace coursegate::rewards::gifts
