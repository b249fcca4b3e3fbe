// How a product's videos unlock, and the sentence that describes it at checkout, in the notification, on the receipt
// and on the seller's order page.
#pragma once

#include "coursegate/texts/localizer.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::billing {

enum class unlock_mode
{
    no_videos, // only other daemons' goods
    immediate,
    on_progress, // each video by its lesson's rule; only in paywalled courses
    mixed,       // `on_progress` in its paywalled courses, `immediate` in the others
};
std::string_view to_string(unlock_mode o);
std::optional<unlock_mode> parse_unlock_mode(std::string_view word);
// What a seller may choose: "immediate" or "on_progress". Throws `request_error` naming `field`.
unlock_mode validate_unlock_mode(std::string_view word, const std::string& field);

inline bool requires_passed_lessons(unlock_mode o)
{
    return o == unlock_mode::on_progress || o == unlock_mode::mixed;
}

// Empty for `no_videos`.
std::string unlock_mode_text(const texts::localizer& tr, unlock_mode o);

} // namespace coursegate::billing
