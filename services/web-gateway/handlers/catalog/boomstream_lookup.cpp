#include "handlers/catalog/boomstream_lookup.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>

#include <algorithm>
#include <functional>
#include <set>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

std::set<std::string> subscriptions_of(const media_catalog& media, const std::vector<media_part>& rows)
{
    std::set<std::string> out;
    for (const auto& m : rows)
        if (const auto& code = subscription_of(media, m))
            out.insert(*code);
    return out;
}

// Whether to offer this subscription's videos to the author. Apart from the default, we leave out a group of several
// videos, where one code unlocks them all, and the visitors' subscription, whose codes are public.
bool is_suitable(const std::string& code, const subscription_view& subscription, const course& owner)
{
    return subscription.videos &&
           (code == owner.default_subscription ||
               (code != owner.free_lessons_subscription_code &&
                   (subscription.kind != subscription_type::group || subscription.videos->size() == 1)));
}

project_videos available_project_videos(const project_view& project, const media_view& catalog_view)
{
    videos_by_subscription all;
    project_videos out;
    out.problem = project.problem;
    for (const auto& [code, view] : project.subscriptions) {
        if (view.error && !out.problem)
            out.problem = view.error;
        if (!is_suitable(code, view, catalog_view.course))
            continue;
        auto& own = all[code];
        for (const auto& video : *view.videos)
            own.push_back({video.code, video.title, code});
    }
    out.videos = list_available_videos(all, catalog_view.media.default_subscription);
    if (!out.videos.empty())
        out.problem.reset();
    return out;
}

// Whether the search can stop. The course's default subscription is enough if it has videos that match
// lessons; otherwise the project's other subscriptions are listed, too.
bool can_stop_search(const project_view& project, const media_view& view)
{
    const auto& media = view.media;
    const auto found = available_project_videos(project, view);
    if (found.problem == credential_problem::wrong_api_key ||
        found.problem == credential_problem::boomstream_unavailable)
        return true;
    const auto proposed = match_videos_by_title(media, found.videos).size();
    const auto& listed = project.subscriptions;
    const bool has_only_default = listed.size() == 1 && listed.begin()->first == media.default_subscription;
    return has_only_default ? proposed > 0
                            : proposed + first_part_by_lesson(media).size() >= media.structure.size();
}

} // namespace

std::string_view subscription_lookup::video_problem(const media_catalog& media, const media_part& video) const
{
    const auto& code = subscription_of(media, video);
    const auto found = subscriptions.find(code.value_or(""));
    if (found == subscriptions.end())
        return {};
    if (found->second.error)
        return problem_message(*found->second.error);
    return lacks(media, video) ? msg("Video not found in this Boomstream subscription.") : std::string_view();
}

bool subscription_lookup::lacks(const media_catalog& media, const media_part& video) const
{
    const auto found = subscriptions.find(subscription_of(media, video).value_or(""));
    return found != subscriptions.end() && found->second.videos &&
           std::ranges::count(*found->second.videos, video.boom_media, &boomstream_video::code) == 0;
}

async::task<subscription_lookup> fetch_used_subscriptions(
    gateway& app, const media_view& view, const std::vector<media_part>& rows)
{
    subscription_lookup out;
    if (view.api_key)
        out.subscriptions =
            co_await fetch_subscriptions(app.checks, *view.api_key, subscriptions_of(view.media, rows));
    co_return out;
}

async::task<subscription_lookup> fetch_all_subscriptions(gateway& app, const media_view& view)
{
    subscription_lookup out;
    auto wanted = subscriptions_of(view.media, view.media.existing);
    if (view.media.default_subscription)
        wanted.insert(*view.media.default_subscription);
    if (view.api_key)
        out.subscriptions = co_await fetch_subscriptions(app.checks, *view.api_key, std::move(wanted));
    co_return out;
}

async::task<std::map<std::string, std::optional<std::string>>> find_video_subscriptions(
    gateway& app, const media_view& catalog_view, const std::map<int, std::string>& codes)
{
    std::set<std::string> requested_codes;
    for (const auto& [part, code] : codes)
        if (!code.empty())
            requested_codes.insert(code);
    for (const auto& m : catalog_view.media.existing)
        requested_codes.erase(m.boom_media);
    std::map<std::string, std::optional<std::string>> out;
    if (requested_codes.empty() || !catalog_view.api_key)
        co_return out;
    const auto record_matches = [&](const project_view& project) {
        for (const auto& [subscription, view] : project.subscriptions)
            for (const auto& video : is_suitable(subscription, view, catalog_view.course)
                                         ? *view.videos
                                         : std::vector<boomstream_video>())
                if (requested_codes.contains(video.code) &&
                    (subscription == catalog_view.media.default_subscription || !out.contains(video.code)))
                    out[video.code] = subscription == catalog_view.media.default_subscription
                                          ? std::nullopt
                                          : std::optional(subscription);
        return out.size() == requested_codes.size();
    };
    const std::function<bool(const project_view&)> enough = record_matches;
    const auto project = co_await fetch_project_subscriptions(
        app.checks, *catalog_view.api_key, catalog_view.media.default_subscription, enough);
    record_matches(project);
    co_return out;
}

async::task<project_videos> fetch_project_videos(gateway& app, const media_view& view)
{
    project_videos out;
    if (!view.api_key)
        co_return out;
    const std::function<bool(const project_view&)> enough = [&](const project_view& project) {
        return can_stop_search(project, view);
    };
    using namespace boost::asio::experimental::awaitable_operators;
    const auto found = co_await (
        fetch_project_subscriptions(app.checks, *view.api_key, view.media.default_subscription, enough) &&
        app.checks.boomstream.list_files(*view.api_key, std::chrono::steady_clock::now() + lookup_timeout));
    const auto& [project, files] = found;
    out = available_project_videos(project, view);
    std::set<std::string> offered;
    for (const auto& video : out.videos)
        offered.insert(video.code);
    for (const auto& file : files.videos)
        if (!offered.contains(file.code))
            out.videos.push_back({file.code, file.title, ""});
    if (!out.problem)
        out.problem = files.error;
    co_return out;
}

} // namespace coursegate::web_gateway
