// Turns Boomstream's answers about a video into its status. An outage or an empty list proves nothing.
#pragma once

#include "coursegate/courses/video_status.hpp"

#include <optional>

namespace coursegate::boomstream_grant {

// An empty member: Boomstream has not said.
struct video_evidence
{
    std::optional<bool> exists{};
    std::optional<bool> is_processed{};
    std::optional<bool> is_listed{}; // among the videos of its subscription
    bool is_list_empty = false;
    bool is_rejected = false; // a buyer's call for it got "not found"
};

// Empty: the stored status stays.
constexpr std::optional<courses::video_status> status_from(const video_evidence& video)
{
    using enum courses::video_status;
    if (video.exists == false)
        return missing;
    if (video.is_listed == true)
        return video.is_processed == false ? processing : ready;
    if (video.exists == true && video.is_listed == false && (!video.is_list_empty || video.is_rejected))
        return not_in_subscription;
    return std::nullopt;
}

} // namespace coursegate::boomstream_grant
