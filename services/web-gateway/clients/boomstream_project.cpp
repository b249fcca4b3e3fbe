#include "clients/boomstream_project.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

boomstream_project::boomstream_project(http::client& web, std::string url)
    : client_(web, {.url = std::move(url), .deadline = std::chrono::seconds(6)})
{}

async::task<probe::boomstream_key_check> boomstream_project::check_key(
    base::secret api_key, std::optional<std::string> subscription)
{
    return probe::check_boomstream_key(client_, std::move(api_key), std::move(subscription));
}

async::task<subscription_list> boomstream_project::list_subscriptions(base::secret api_key)
{
    const auto all = co_await client_.list_subscriptions(std::move(api_key));
    if (!all.has_value())
        co_return subscription_list{probe::problem_of(all.error())};
    subscription_list out;
    for (const auto& one : *all) {
        out.codes.push_back(one.code);
        if (!one.type.empty())
            out.kinds.emplace(one.code, one.type);
    }
    co_return out;
}

async::task<subscription_view> boomstream_project::list_videos(base::secret api_key, std::string subscription)
{
    const auto listed = co_await client_.list_videos(std::move(api_key), std::move(subscription));
    if (!listed.has_value())
        co_return subscription_view{probe::problem_of(listed.error())};
    std::vector<boomstream_video> videos;
    for (const auto& video : *listed)
        videos.push_back({video.media, video.title});
    co_return subscription_view{.videos = std::move(videos)};
}

async::task<subscription_view> boomstream_project::describe_subscription(
    base::secret api_key, std::string subscription)
{
    auto out = co_await list_videos(api_key, subscription);
    if (!out.error) {
        auto all = co_await list_subscriptions(std::move(api_key));
        out.kind = all.kinds[subscription];
    }
    co_return out;
}

async::task<boomstream_file> boomstream_project::find_file_by_title(base::secret api_key, std::string title)
{
    const auto files = co_await client_.list_newest_files(std::move(api_key));
    if (!files.has_value())
        co_return boomstream_file{probe::problem_of(files.error())};
    boomstream_file out;
    for (const auto& file : *files) {
        const bool is_processed = file.is_processed.value_or(false);
        if (file.title == title && (is_processed || file.has_file) && !out.is_processed)
            out = {.code = file.media, .is_processed = is_processed};
    }
    co_return out;
}

async::task<boomstream_file> boomstream_project::create_upload_url(base::secret api_key, std::string title)
{
    const auto url = co_await client_.create_upload_url(std::move(api_key), std::move(title));
    co_return url.has_value() ? boomstream_file{.upload_url = *url}
                              : boomstream_file{probe::problem_of(url.error())};
}

async::task<bool> boomstream_project::lacks_video(base::secret api_key, std::string code)
{
    const auto exists = co_await client_.has_video(std::move(api_key), std::move(code));
    co_return exists.has_value() && !*exists;
}

// After a refusal the list decides, because the response to a video that is added twice is unknown.
async::task<std::optional<credential_problem>> boomstream_project::add_video(
    base::secret api_key, std::string subscription, std::string code)
{
    const auto added = co_await client_.add_video(api_key, subscription, code);
    if (added.has_value())
        co_return std::nullopt;
    if (added.error().code == boomstream::outcome::rejected) {
        const auto listed = co_await list_videos(std::move(api_key), std::move(subscription));
        if (listed.error || std::ranges::count(*listed.videos, code, &boomstream_video::code) > 0)
            co_return listed.error;
    }
    co_return probe::problem_of(added.error());
}

} // namespace coursegate::web_gateway
