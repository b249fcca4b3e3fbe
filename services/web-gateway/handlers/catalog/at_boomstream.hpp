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

// By which a video opens: its own, else the course's; nothing: by none.
const std::optional<std::string>& subscription_of(const media_world& world, const media_part& m);

// The subscriptions that were asked about.
struct looked_into
{
    std::map<std::string, subscription_view> subscriptions;

    // What is wrong with a code, a text of the catalogue; empty: nothing, or nobody can tell.
    std::string_view fault(const media_world& world, const media_part& m) const;
    bool knows(const media_world& world, const media_part& m) const;
};

// Those that these rows need; those of the whole course with the default one. Empty where Boomstream can't be asked.
async::task<looked_into> look_into_these(
    gateway& g, const media_view& v, const std::vector<media_part>& rows);
async::task<looked_into> look_into_all(gateway& g, const media_view& v);

struct project_videos
{
    std::vector<offered_video> videos;
    std::optional<course_fault> fault{}; // why there are none
};

// By which subscription each of these videos opens, where it is not the course's own; those that nobody has found are left out.
async::task<std::map<std::string, std::optional<std::string>>> subscriptions_with(
    gateway& g, const media_view& v, const std::map<int, std::string>& codes);

// What the project offers the lessons of this course.
async::task<project_videos> videos_of_project(gateway& g, const media_view& v);

} // namespace coursegate::web_gateway
