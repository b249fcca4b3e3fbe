#include "clients/boomstream_project.hpp"

#include <algorithm>
#include <set>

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
    subscription_list out;
    if (all.has_value())
        out.subscriptions = *all;
    else if (!all.error().needs_person) // a project without subscriptions may respond with "not found"
        out.error = probe::problem_of(all.error());
    co_return out;
}

async::task<std::optional<boomstream::outcome>> boomstream_project::create_subscription(
    base::secret api_key, std::string name)
{
    const auto created = co_await client_.create_subscription(std::move(api_key), std::move(name));
    co_return created.has_value() ? std::nullopt : std::optional(created.error().code);
}

async::task<file_list> boomstream_project::list_files(
    base::secret api_key, std::chrono::steady_clock::time_point deadline)
{
    file_list out;
    // A page with no new file or folder ends the folder, so the loop ends even if Boomstream ignores `offset`.
    std::set<std::string> seen_codes;
    std::vector<std::string> folders{""}; // "" is the top folder
    std::size_t offset = 0;
    while (!folders.empty() && std::chrono::steady_clock::now() < deadline) {
        const auto page = co_await client_.list_folder(api_key, folders.front(), offset);
        if (!page.has_value()) {
            out.error = probe::problem_of(page.error());
            break;
        }
        const auto seen_before = seen_codes.size();
        for (const auto& file : page->files)
            if (seen_codes.insert(file.media).second && (file.has_file || file.is_processed.value_or(false)))
                out.videos.push_back({file.media, file.title});
        for (const auto& folder : page->folders)
            if (seen_codes.insert(folder).second)
                folders.push_back(folder);
        offset += boomstream::folder_page_size;
        if (seen_codes.size() == seen_before ||
            page->files.size() + page->folders.size() < boomstream::folder_page_size)
        {
            folders.erase(folders.begin());
            offset = 0;
        }
    }
    co_return out;
}

async::task<std::map<std::string, std::string>> boomstream_project::fetch_titles(
    base::secret api_key, std::vector<std::string> codes, std::chrono::steady_clock::time_point deadline)
{
    std::map<std::string, std::string> out;
    while (!codes.empty() && std::chrono::steady_clock::now() < deadline) {
        const auto kept = codes.size() - std::min(codes.size(), boomstream::max_videos_per_lookup);
        std::vector<std::string> batch(codes.begin() + static_cast<std::ptrdiff_t>(kept), codes.end());
        codes.resize(kept);
        const auto videos = co_await client_.video_details(api_key, std::move(batch));
        if (!videos.has_value())
            break;
        for (const auto& video : *videos)
            out.emplace(video.media, video.title);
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
        const auto all = co_await list_subscriptions(std::move(api_key));
        for (const auto& listed : all.subscriptions)
            if (listed.code == subscription)
                out.kind = base::find_enum<subscription_type>(listed.type);
    }
    co_return out;
}

async::task<boomstream_file> boomstream_project::find_file_by_title(base::secret api_key, std::string title)
{
    const auto newest = co_await client_.list_folder(std::move(api_key), std::string(), 0);
    if (!newest.has_value())
        co_return boomstream_file{probe::problem_of(newest.error())};
    boomstream_file out;
    for (const auto& file : newest->files) {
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

// We do not know how Boomstream responds if the video is in the subscription already. So after a rejection this lists
// the subscription, and succeeds if the video is there.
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
