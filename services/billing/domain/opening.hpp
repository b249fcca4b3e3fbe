// How the videos of a product open, and the one sentence that says so: above the button, in the letter, on the receipt
// and in the seller's order.
#pragma once

#include "coursegate/texts/voice.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::billing {

enum class opening
{
    no_videos, // only other daemons' goods
    at_once,
    by_passing, // each video by its lesson's rule; only in courses for buyers
    mixed,      // by passing in its courses for buyers, at once in its other courses
};
std::string_view to_string(opening o);
std::optional<opening> parse_opening(std::string_view word);
// What a seller may choose: "at_once" or "by_passing". Throws `refused` naming `field`.
opening chosen_opening(std::string_view word, const std::string& field);

inline bool needs_passing(opening o)
{
    return o == opening::by_passing || o == opening::mixed;
}

// Empty for `no_videos`.
std::string how_it_opens(const texts::voice& words, opening o);

} // namespace coursegate::billing
