// What Boomstream says of a course's videos, for the pages about them.
#pragma once

#include "domain/catalog/media_choice.hpp"
#include "handlers/catalog/course_checks.hpp"
#include "handlers/catalog/media_view.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Boomstream's answers about the subscriptions that were looked up.
struct looked_into
{
    std::map<std::string, subscription_view> subscriptions;

    // What is wrong with a video's code, as a text of the catalogue. Empty if it is fine or could not be
    // checked.
    std::string_view fault(const media_world& world, const media_part& m) const;
    bool knows(const media_world& world, const media_part& m) const;
};

// Look up the subscriptions that these rows use, or all of the course including the default one. The result
// is empty if Boomstream can't be asked.
async::task<looked_into> look_into_these(
    gateway& g, const media_view& v, const std::vector<media_part>& rows);
async::task<looked_into> look_into_all(gateway& g, const media_view& v);

struct project_videos
{
    std::vector<offered_video> videos;
    std::optional<course_fault> fault{}; // why there are no videos
};

// Finds the subscription that opens each of these videos; nullopt stands for the course's default. Videos
// that were not found are left out.
async::task<std::map<std::string, std::optional<std::string>>> subscriptions_with(
    gateway& g, const media_view& v, const std::map<int, std::string>& codes);

// The videos of the Boomstream project that this course's lessons can use.
async::task<project_videos> videos_of_project(gateway& g, const media_view& v);

} // namespace coursegate::web_gateway
