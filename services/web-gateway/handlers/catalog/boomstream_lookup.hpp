// Looks up a course's videos in Boomstream, for the video pages.
#pragma once

#include "domain/catalog/video_selection.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Boomstream's responses about the subscriptions that were looked up.
struct subscription_lookup
{
    std::map<std::string, subscription_view> subscriptions;

    // What is wrong with a video's code, as a translatable message. Empty if it is fine or could not be checked.
    std::string_view video_problem(const media_catalog& media, const media_part& video) const;
    // True if the subscription was listed without this video.
    bool lacks(const media_catalog& media, const media_part& video) const;
};

// Look up the subscriptions that these rows use, or all of the course including the default one. The result
// is empty if Boomstream can't be asked.
async::task<subscription_lookup> fetch_used_subscriptions(
    gateway& app, const media_view& view, const std::vector<media_part>& rows);
async::task<subscription_lookup> fetch_all_subscriptions(gateway& app, const media_view& view);

struct project_videos
{
    std::vector<available_video> videos;
    std::optional<credential_problem> problem{}; // why there are none, if so
};

// Finds the subscription that opens each of these videos; nullopt stands for the course's default. Videos
// that were not found are left out.
async::task<std::map<std::string, std::optional<std::string>>> find_video_subscriptions(
    gateway& app, const media_view& view, const std::map<int, std::string>& codes);

// The videos of the Boomstream project: first those of suitable subscriptions, then the other files of all folders.
async::task<project_videos> fetch_project_videos(gateway& app, const media_view& view);

} // namespace coursegate::web_gateway
