// A Telegram gift, and a gift rule: its trigger, recipient, filters and spending limits.
#pragma once

#include "domain/gifts/skip_reasons.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::rewards::gifts {

// How long an occasion stays eligible for a gift, how far back a backtest looks, and how long received Stars are
// reserved for refunds.
inline constexpr std::chrono::hours thirty_days{24 * 30};
inline constexpr std::chrono::hours one_day{24};

// Column: rewards.gift_rules.occasion.
BOOST_DEFINE_ENUM_CLASS(occasion_kind, certificate, new_gift)

struct gift
{
    std::string gift_id; // Telegram's: a decimal number
    std::string emoji;
    std::int64_t stars = 0;
    std::optional<std::int64_t> remaining{}; // nullopt: unlimited
    std::optional<std::int64_t> total{};

    bool operator==(const gift&) const = default;
};

// A bound or a limit that is nullopt allows everything. Bounds include their ends.
struct rule
{
    base::uuid rule_id{}; // nil: manual gifts
    std::string bot{};
    occasion_kind occasion = occasion_kind::certificate;
    std::optional<std::int64_t> course_id{}; // certificates for this course only
    std::optional<std::string> gift_id{}; // this gift only; the bounds are then the price that the author saw
    std::optional<std::int64_t> min_price_stars{}, max_price_stars{};
    std::optional<std::int64_t> min_supply{}, max_supply{}; // with either, unlimited gifts are excluded
    std::optional<std::string> channel{};                   // "@name" or "-100…"; nullopt: the student
    std::string text{};
    std::optional<std::int64_t> max_stars_per_day{}; // within any 24 hours
    std::optional<std::int64_t> max_gifts_per_person{};
    std::optional<std::int64_t> max_total_stars{};
    bool requires_approval = true;
    base::time_point since{}; // earlier occasions get nothing
    int version = 1;
    std::optional<reason_code> stop_reason{};
    std::optional<base::uuid> author_id{};
};

} // namespace coursegate::rewards::gifts
