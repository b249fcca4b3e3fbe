// Videos of a Boomstream project, offered to the lessons of a course.
#pragma once

#include "domain/catalog/media_map.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct offered_video
{
    std::string code;
    std::string title;
    std::string subscription; // by which it is opened
};

using videos_by_subscription = std::map<std::string, std::vector<offered_video>>;

// Each video once: by the default subscription where that has it, else by the one that opens the fewest others.
std::vector<offered_video> offered_videos(
    const videos_by_subscription& subscriptions, const std::optional<std::string>& default_subscription);

// By lesson, the code of the one video that is called as it is. For lessons without a video and videos without
// a lesson; nothing where two may be meant.
std::map<std::int64_t, std::string> proposed_videos(
    const media_world& world, const std::vector<offered_video>& videos);

// The whole map as it is with these choices; lessons that are not among them stay as they are. Of a lesson with
// several parts the first one is chosen; nullopt takes it away.
std::vector<media_part> chosen_map(
    const media_world& world, const std::map<std::int64_t, std::optional<offered_video>>& choices);

// Each lesson's first part.
std::map<std::int64_t, const media_part*> first_parts(const media_world& world);

} // namespace coursegate::web_gateway
