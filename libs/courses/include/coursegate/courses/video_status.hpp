// What Boomstream last said about an attached video. A status explains; it never revokes anything.
#pragma once

#include "coursegate/base/enums.hpp"

#include <string_view>

namespace coursegate::courses {

// Column: access.media.status.
enum class video_status
{
    not_checked,
    ready,
    processing,
    missing, // Boomstream has said that the project has no such video
    not_in_subscription,
};
BOOST_DESCRIBE_ENUM(video_status, not_checked, ready, processing, missing, not_in_subscription)

std::string_view to_string(video_status status);        // as stored, and in the API
video_status parse_video_status(std::string_view name); // not_checked for a name of a later version

constexpr video_status fallback_of(video_status)
{
    return video_status::not_checked;
}

constexpr bool prevents_playback(video_status status)
{
    return status != video_status::ready && status != video_status::not_checked;
}

} // namespace coursegate::courses
