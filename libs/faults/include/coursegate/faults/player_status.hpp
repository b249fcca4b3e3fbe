// Whether a Boomstream project's player reports playback to the page. Boomstream documents such messages, but we rely
// on them only after we have seen one.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::faults {

enum class player_status
{
    unconfirmed, // no player has reported playback yet
    reporting,   // a player has, so silence means that a video does not play
    silent, // the author has seen a video play while its player reported nothing, so silence means nothing
};
BOOST_DESCRIBE_ENUM(player_status, unconfirmed, reporting, silent)

constexpr player_status fallback_of(player_status)
{
    return player_status::unconfirmed;
}

} // namespace coursegate::faults
