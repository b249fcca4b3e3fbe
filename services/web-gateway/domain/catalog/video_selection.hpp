// Videos of a Boomstream project, offered to the lessons of a course.
#pragma once

#include "domain/catalog/media_map.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct available_video
{
    std::string code;
    std::string title;
    std::string subscription; // that opens the video; empty: the course's, to which saving adds it
};

using videos_by_subscription = std::map<std::string, std::vector<available_video>>;

// Lists each video once: with the default subscription if that contains the video, else with the subscription
// that opens the fewest other videos.
std::vector<available_video> list_available_videos(
    const videos_by_subscription& subscriptions, const std::optional<std::string>& default_subscription);

// Maps each lesson to the code of the one video with the same title. Covers only lessons without a video and
// videos without a lesson, and leaves out ambiguous matches.
std::map<std::int64_t, std::string> match_videos_by_title(
    const media_catalog& media, const std::vector<available_video>& videos);

// The whole map with these choices applied; other lessons stay unchanged. A choice replaces the first part of
// its lesson; nullopt removes that part.
std::vector<media_part> apply_video_choices(
    const media_catalog& media, const std::map<std::int64_t, std::optional<available_video>>& choices);

// Each lesson's first part.
std::map<std::int64_t, const media_part*> first_part_by_lesson(const media_catalog& media);

} // namespace coursegate::web_gateway
