#include "handlers/videos/sync_video_metadata.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/log/log.hpp"
#include "domain/video_check.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

async::task<void> video_metadata_sync::start_next_batch()
{
    if (is_fetching_ || context_.is_stopping)
        co_return;
    auto due = co_await context_.db.transact(
        [this](db::transaction& tx) { return claim_due_videos(tx, context_.keys); });
    if (!due)
        co_return;
    is_fetching_ = true;
    context_.tasks.spawn("videos", [this, due = std::move(*due)] { return fetch_video_metadata(due); });
}

// After a crash at any point, the videos not yet stored are fetched again when their claim
// expires.
async::task<void> video_metadata_sync::fetch_video_metadata(videos_due due)
{
    struct busy_guard
    {
        bool& is_busy;
        ~busy_guard() { is_busy = false; }
    } const guard{is_fetching_};

    auto permit = co_await context_.acquire_permit(due.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    auto key = due.api_key;
    std::vector<std::string> media;
    for (const auto& video : due.videos)
        media.push_back(video.boom_media);
    auto video_details = co_await context_.provider.video_details(std::move(key), std::move(media));
    permit.reset();
    if (!video_details.has_value() && video_details.error().needs_person)
        video_details = std::vector<video_info>(); // one unknown code may fail the whole call
    if (!video_details.has_value()) {
        log::warning("could not fetch video metadata from Boomstream",
            {{"course_id", due.course_id}, {"message", video_details.error().message}});
        co_return;
    }
    co_await check_videos(due, *video_details);
    co_await context_.db.transact([&](db::transaction& tx) { save_video_metadata(tx, due, *video_details); });
    co_await update_posters(due, *video_details);
}

async::task<void> video_metadata_sync::update_posters(
    const videos_due& due, const std::vector<video_info>& video_details)
{
    std::vector<stored_poster> posters;
    for (const auto& video : video_details) {
        const auto stored = std::ranges::find(due.videos, video.media, &due_video::boom_media);
        if (context_.is_stopping || stored == due.videos.end() || stored->poster_url == video.poster_url)
            continue;
        stored_poster poster;
        poster.media = video.media;
        poster.url = video.poster_url;
        if (!video.poster_url.empty()) {
            auto image = co_await load_poster(due.course_id, video.media, video.poster_url);
            if (!image)
                continue;
            poster.image = std::move(*image);
        }
        posters.push_back(std::move(poster));
    }
    if (posters.empty())
        co_return;
    co_await context_.db.transact([&](db::transaction& tx) { save_posters(tx, due.course_id, posters); });
}

async::task<void> video_metadata_sync::check_videos(
    videos_due& due, const std::vector<video_info>& video_details)
{
    std::map<std::string, call_result<std::vector<video_info>>> video_lists; // by subscription
    for (auto& video : due.videos) {
        video_evidence evidence{.is_rejected = video.is_rejected};
        if (const auto found = std::ranges::find(video_details, video.boom_media, &video_info::media);
            found != video_details.end())
        {
            evidence.exists = true;
            evidence.is_processed = found->is_processed;
        }
        else if (const auto permit = co_await context_.acquire_permit(due.course_id, call_priority::backfill))
            if (const auto exists = co_await context_.provider.has_video(due.api_key, video.boom_media);
                exists.has_value())
                evidence.exists = *exists;

        const auto& subscription = video.subscription_code;
        if (!subscription.empty() && !video_lists.contains(subscription))
            if (const auto permit = co_await context_.acquire_permit(due.course_id, call_priority::backfill))
                video_lists.emplace(
                    subscription, co_await context_.provider.list_videos(due.api_key, subscription));
        if (const auto list = video_lists.find(subscription);
            list != video_lists.end() && list->second.has_value())
        {
            const auto listed = std::ranges::find(*list->second, video.boom_media, &video_info::media);
            evidence.is_listed = listed != list->second->end();
            if (*evidence.is_listed && !evidence.is_processed)
                evidence.is_processed = listed->is_processed;
            evidence.is_list_empty = list->second->empty();
        }
        else if (list != video_lists.end() && list->second.error().needs_person)
            evidence.is_listed = false; // the subscription itself is gone
        video.status = status_from(evidence);
    }
    for (const auto& [subscription, list] : video_lists)
        if (list.has_value() ? !list->empty() : list.error().needs_person)
            due.is_subscription_known[subscription] = list.has_value();
}

// Never log or expose the URL: it may contain the video's code.
async::task<std::optional<std::string>> video_metadata_sync::load_poster(
    std::int64_t course_id, const std::string& media, std::string url)
{
    auto permit = co_await context_.acquire_permit(course_id, call_priority::backfill);
    if (!permit)
        co_return std::nullopt;
    auto file = co_await context_.provider.download_poster(std::move(url));
    permit.reset();
    std::string problem;
    if (file.has_value()) {
        const auto shrink = [bytes = std::move(*file)] {
            return images::reencode_as_jpeg(bytes, images::poster_limits);
        };
        auto jpeg = co_await image_workers_.run(shrink);
        if (jpeg.has_value())
            co_return std::move(*jpeg);
        problem = jpeg.error().code.message();
    }
    else
        problem = file.error().message;
    log::warning("could not fetch video poster", {{"media", media}, {"message", problem}});
    co_return std::nullopt;
}

} // namespace coursegate::boomstream_grant
