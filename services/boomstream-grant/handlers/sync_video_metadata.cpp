// Fetches the status, length and poster of attached videos: two calls for up to twenty videos, and one for each new poster
// or absent video. All calls use the backfill queue, so calls that unlock a video go first.
#include "domain/video_check.hpp"
#include "handlers/workers.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/log/log.hpp"
#include "storage/rejected_calls.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

async::task<void> workers::sync_video_metadata()
{
    if (is_syncing_videos_ || stopping_)
        co_return;
    auto due = co_await db_.transact([this](db::transaction& tx) { return claim_due_videos(tx, keys_); });
    if (!due)
        co_return;
    is_syncing_videos_ = true;
    calls_.spawn("videos", [this, due = std::move(*due)] { return fetch_video_metadata(due); });
}

// After a crash at any point, the videos not yet stored are fetched again when their claim
// expires.
async::task<void> workers::fetch_video_metadata(videos_due due)
{
    struct busy_guard
    {
        bool& is_busy;
        ~busy_guard() { is_busy = false; }
    } const done{is_syncing_videos_};

    auto permit = co_await acquire_permit(due.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    auto key = due.api_key;
    std::vector<std::string> media;
    for (const auto& video : due.videos)
        media.push_back(video.boom_media);
    auto known = co_await provider_.video_details(std::move(key), std::move(media));
    permit.reset();
    if (!known.has_value() && known.error().needs_person)
        known = std::vector<video_info>(); // one unknown code may fail the whole call
    if (!known.has_value()) {
        log::warning("could not fetch video metadata from Boomstream",
            {{"course_id", due.course_id}, {"message", known.error().message}});
        co_return;
    }
    co_await check_videos(due, *known);
    co_await db_.transact([&](db::transaction& tx) { save_video_metadata(tx, due, *known); });

    std::vector<stored_poster> posters;
    for (const auto& v : *known) {
        const auto stored = std::ranges::find(due.videos, v.media, &due_video::boom_media);
        if (stopping_ || stored == due.videos.end() || stored->poster_url == v.poster_url)
            continue;
        stored_poster p;
        p.media = v.media;
        p.url = v.poster_url;
        if (!v.poster_url.empty()) {
            auto image = co_await load_poster(due.course_id, v.media, v.poster_url);
            if (!image)
                continue;
            p.image = std::move(*image);
        }
        posters.push_back(std::move(p));
    }
    if (posters.empty())
        co_return;
    co_await db_.transact([&](db::transaction& tx) { save_posters(tx, due.course_id, posters); });
}

async::task<void> workers::check_videos(videos_due& due, const std::vector<video_info>& known)
{
    std::map<std::string, call_result<std::vector<video_info>>> lists; // by subscription
    for (auto& video : due.videos) {
        video_evidence evidence{.is_rejected = video.is_rejected};
        if (const auto found = std::ranges::find(known, video.boom_media, &video_info::media);
            found != known.end())
        {
            evidence.exists = true;
            evidence.is_processed = found->is_processed;
        }
        else if (const auto permit = co_await acquire_permit(due.course_id, call_priority::backfill))
            if (const auto exists = co_await provider_.has_video(due.api_key, video.boom_media);
                exists.has_value())
                evidence.exists = *exists;

        const auto& subscription = video.subscription_code;
        if (!subscription.empty() && !lists.contains(subscription))
            if (const auto permit = co_await acquire_permit(due.course_id, call_priority::backfill))
                lists.emplace(subscription, co_await provider_.list_videos(due.api_key, subscription));
        if (const auto list = lists.find(subscription); list != lists.end() && list->second.has_value()) {
            const auto listed = std::ranges::find(*list->second, video.boom_media, &video_info::media);
            evidence.is_listed = listed != list->second->end();
            if (*evidence.is_listed && !evidence.is_processed)
                evidence.is_processed = listed->is_processed;
            evidence.is_list_empty = list->second->empty();
        }
        else if (list != lists.end() && list->second.error().needs_person)
            evidence.is_listed = false; // the subscription itself is gone
        video.status = status_from(evidence);
    }
}

async::task<void> workers::retry_rejected_calls()
{
    co_await db_.autocommit(retry_sample_calls);
}

async::task<void> workers::count_students()
{
    co_await db_.autocommit(count_video_students);
}

// Never log or expose the URL: it may contain the video's code.
async::task<std::optional<std::string>> workers::load_poster(
    std::int64_t course_id, const std::string& media, std::string url)
{
    auto permit = co_await acquire_permit(course_id, call_priority::backfill);
    if (!permit)
        co_return std::nullopt;
    auto file = co_await provider_.download_poster(std::move(url));
    permit.reset();
    std::string problem;
    if (file.has_value()) {
        const auto shrink = [bytes = std::move(*file)] {
            return images::reencode_as_jpeg(bytes, images::poster_limits);
        };
        auto made = co_await image_workers_.run(shrink);
        if (made.has_value())
            co_return std::move(*made);
        problem = made.error().code.message();
    }
    else
        problem = file.error().message;
    log::warning("could not fetch video poster", {{"media", media}, {"message", problem}});
    co_return std::nullopt;
}

} // namespace coursegate::boomstream_grant
