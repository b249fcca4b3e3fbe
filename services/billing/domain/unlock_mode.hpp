// How a product's videos unlock, and the sentence that describes it at checkout, in the notification, on the receipt
// and on the seller's order page.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/texts/localizer.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

// Column: billing.orders.unlock_mode. API: UnlockMode.
enum class unlock_mode
{
    no_videos, // only other daemons' goods
    immediate,
    on_progress, // each video by its lesson's rule; only in paywalled courses
    mixed,       // `on_progress` in its paywalled courses, `immediate` in the others
};
BOOST_DESCRIBE_ENUM(unlock_mode, no_videos, immediate, on_progress, mixed)

// What a seller may choose: "immediate" or "on_progress". Throws `request_error` naming `field`.
unlock_mode validate_unlock_mode(std::string_view name, const std::string& field);

inline bool requires_passed_lessons(unlock_mode mode)
{
    return mode == unlock_mode::on_progress || mode == unlock_mode::mixed;
}

// Empty for `no_videos`.
std::string unlock_mode_text(const texts::localizer& tr, unlock_mode mode);

} // namespace coursegate::billing
