// Checks the videos that are about to be attached, for the lesson's form, the table and the API alike.
// If Boomstream fails or is slow, the remaining videos are saved unchecked, and their status tells the author.
//
// All three refuse a code that Boomstream does not know. The form and the table add a new video to its
// subscription, while the API adds only to subscriptions that we have created.
#pragma once

#include "handlers/catalog/media_view.hpp"

#include <map>
#include <set>

namespace coursegate::web_gateway {

// New videos that their subscription does not list, or that have none yet.
struct unlisted_videos
{
    std::set<std::string> missing; // Boomstream says that the project does not have them
    // The others, each with its subscription; empty: the one that we will create.
    std::map<std::string, std::string> addable{};
    std::map<std::string, std::string> titles{}; // in Boomstream, by code
};

async::task<unlisted_videos> find_unlisted_videos(
    gateway& app, const media_view& view, const std::vector<media_part>& rows);

// Call it only after the author has read effect_of_adding(), and before the save. A crash in between leaves a video in the
// subscription that no lesson has.
async::task<void> add_to_subscriptions(gateway& app, const media_view& view, const unlisted_videos& videos);

// A translatable warning.
std::string_view effect_of_adding(const media_catalog& media, const std::optional<std::string>& subscription);

} // namespace coursegate::web_gateway
