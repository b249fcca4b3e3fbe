#include "handlers/catalog/boomstream_lookup.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>

#include <algorithm>
#include <functional>
#include <set>

namespace coursegate::web_gateway {
namespace {

using texts::say;

std::set<std::string> subscriptions_of(const media_catalog& media, const std::vector<media_part>& rows)
{
    std::set<std::string> out;
    for (const auto& m : rows)
        if (const auto& code = subscription_of(media, m))
            out.insert(*code);
    return out;
}

// Whether we propose a subscription for its videos. One code of a group would unlock them all, and the visitors' codes are public.
bool is_suitable(const std::string& code, const subscription_view& listed, const course& owner)
{
    return listed.videos && (code == owner.default_subscription ||
                                (code != owner.free_lessons_subscription_code &&
                                    (listed.kind != "group" || listed.videos->size() == 1)));
}

project_videos available_project_videos(const project_view& project, const media_view& v)
{
    videos_by_subscription all;
    project_videos out;
    out.problem = project.problem;
    for (const auto& [code, view] : project.subscriptions) {
        if (view.error && !out.problem)
            out.problem = view.error;
        if (!is_suitable(code, view, v.course))
            continue;
        auto& own = all[code];
        for (const auto& video : *view.videos)
            own.push_back({video.code, video.title, code});
    }
    out.videos = list_available_videos(all, v.media.default_subscription);
    if (!out.videos.empty())
        out.problem.reset();
    return out;
}

// Whether the search can stop. The course's default subscription is enough if it has videos that match
// lessons; otherwise the project's other subscriptions are listed, too.
bool can_stop_search(const project_view& project, const media_view& v)
{
    const auto& media = v.media;
    const auto found = available_project_videos(project, v);
    if (found.problem == credential_problem::wrong_api_key ||
        found.problem == credential_problem::boomstream_unavailable)
        return true;
    const auto proposed = match_videos_by_title(media, found.videos).size();
    const auto& asked = project.subscriptions;
    const bool is_own = asked.size() == 1 && asked.begin()->first == media.default_subscription;
    return is_own ? proposed > 0 : proposed + first_part_by_lesson(media).size() >= media.structure.size();
}

} // namespace

std::string_view subscription_lookup::video_problem(const media_catalog& media, const media_part& m) const
{
    const auto& code = subscription_of(media, m);
    const auto found = subscriptions.find(code.value_or(""));
    if (found == subscriptions.end())
        return {};
    if (found->second.error)
        return problem_message(*found->second.error);
    return lacks(media, m) ? say("Video not found in this Boomstream subscription.") : std::string_view();
}

bool subscription_lookup::lacks(const media_catalog& media, const media_part& m) const
{
    const auto found = subscriptions.find(subscription_of(media, m).value_or(""));
    return found != subscriptions.end() && found->second.videos &&
           std::ranges::count(*found->second.videos, m.boom_media, &boomstream_video::code) == 0;
}

async::task<subscription_lookup> fetch_used_subscriptions(
    gateway& app, const media_view& v, const std::vector<media_part>& rows)
{
    subscription_lookup out;
    if (v.api_key)
        out.subscriptions =
            co_await fetch_subscriptions(app.checks, *v.api_key, subscriptions_of(v.media, rows));
    co_return out;
}

async::task<subscription_lookup> fetch_all_subscriptions(gateway& app, const media_view& v)
{
    subscription_lookup out;
    auto wanted = subscriptions_of(v.media, v.media.existing);
    if (v.media.default_subscription)
        wanted.insert(*v.media.default_subscription);
    if (v.api_key)
        out.subscriptions = co_await fetch_subscriptions(app.checks, *v.api_key, std::move(wanted));
    co_return out;
}

async::task<std::map<std::string, std::optional<std::string>>> find_video_subscriptions(
    gateway& app, const media_view& v, const std::map<int, std::string>& codes)
{
    std::set<std::string> wanted;
    for (const auto& [part, code] : codes)
        if (!code.empty())
            wanted.insert(code);
    for (const auto& m : v.media.existing)
        wanted.erase(m.boom_media);
    std::map<std::string, std::optional<std::string>> out;
    if (wanted.empty() || !v.api_key)
        co_return out;
    const auto note = [&](const project_view& project) {
        for (const auto& [subscription, view] : project.subscriptions)
            for (const auto& video :
                is_suitable(subscription, view, v.course) ? *view.videos : std::vector<boomstream_video>())
                if (wanted.contains(video.code) &&
                    (subscription == v.media.default_subscription || !out.contains(video.code)))
                    out[video.code] = subscription == v.media.default_subscription
                                          ? std::nullopt
                                          : std::optional(subscription);
        return out.size() == wanted.size();
    };
    const std::function<bool(const project_view&)> enough = note;
    const auto project =
        co_await fetch_project_subscriptions(app.checks, *v.api_key, v.media.default_subscription, enough);
    note(project);
    co_return out;
}

async::task<project_videos> fetch_project_videos(gateway& app, const media_view& v)
{
    project_videos out;
    if (!v.api_key)
        co_return out;
    const std::function<bool(const project_view&)> enough = [&](const project_view& project) {
        return can_stop_search(project, v);
    };
    using namespace boost::asio::experimental::awaitable_operators;
    const auto found = co_await (
        fetch_project_subscriptions(app.checks, *v.api_key, v.media.default_subscription, enough) &&
        app.checks.boomstream.list_files(*v.api_key, std::chrono::steady_clock::now() + lookup_timeout));
    const auto& [project, files] = found;
    out = available_project_videos(project, v);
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
