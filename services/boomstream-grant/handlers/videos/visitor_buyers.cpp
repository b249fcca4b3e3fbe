#include "handlers/videos/visitor_buyers.hpp"

#include "coursegate/log/log.hpp"
#include "domain/retry_backoff.hpp"
#include "domain/synthetic_emails.hpp"
#include "handlers/workers/call_sequence.hpp"
#include "storage/videos/free_videos.hpp"

namespace coursegate::boomstream_grant {
namespace {

// It is not known whether 0 activations means "no limit" at Boomstream, so visitors get a number that a day does
// not use up.
constexpr int visitors_activations = 1'000'000;
constexpr int min_visitors_activations = 1000;
constexpr int failures_until_reported = 3;

// If Boomstream reports no type, we trust the author's statement that the subscription is of type single.
std::optional<free_video_problem> validate_subscription(
    const std::optional<listed_subscription>& subscription)
{
    if (!subscription)
        return free_video_problem::not_listed;
    if (subscription->type == "group")
        return free_video_problem::not_single;
    if (subscription->bans_devices)
        return free_video_problem::device_ban;
    return std::nullopt;
}

bool limits_devices(const listed_buyer& visitor)
{
    return visitor.activations_left.value_or(visitors_activations) < min_visitors_activations;
}

class visitor_buyer_sync
{
public:
    visitor_buyer_sync(worker_context& context, const free_video& video)
        : db_(context.db), video_(video), domain_(context.settings.placeholder_domain),
          calls_(context, video.course_id, call_priority::backfill, video.api_key, video.subscription_code,
              [&context, &video](db::transaction& tx) {
                  return renew_free_video_claim(tx, video, context.settings.claim_duration());
              })
    {}

    std::optional<free_video_problem> problem;

    async::task<void> sync_buyers()
    {
        if (video_.is_wanted)
            problem = validate_subscription(co_await calls_.fetch_subscription());
        for (const auto& visitor : video_.visitors)
            if (visitor.is_over || problem)
                co_await remove_buyer(visitor);
        if (video_.is_wanted && !problem)
            co_await add_video_to_subscription();
        for (const auto& visitor : video_.visitors)
            if (!visitor.is_over && !problem)
                co_await add_buyer(visitor);
    }

private:
    async::task<void> add_video_to_subscription()
    {
        if (co_await calls_.has_video(video_.boom_media))
            co_return;
        co_await calls_.add_video(video_.boom_media);
        if (!co_await calls_.has_video(video_.boom_media))
            problem = free_video_problem::video_missing;
    }

    async::task<void> add_buyer(const visitor_buyer& visitor)
    {
        access request;
        request.media = video_.boom_media;
        request.email =
            synthetic_email(visitor_buyer_name(visitor.day, video_.course_id, video_.boom_media), domain_);
        request.hash = base::secret(visitor.hash);
        request.ends_at = visitor.ends_at;
        request.activations = visitors_activations;
        auto listed = co_await find_listed_buyer(visitor);
        if (!listed) {
            co_await calls_.add_buyer(request);
            listed = co_await find_listed_buyer(visitor);
        }
        if (listed && limits_devices(*listed)) {
            co_await calls_.update_buyer(request);
            listed = co_await find_listed_buyer(visitor);
        }
        if (!listed)
            problem = free_video_problem::buyer_missing;
        else if (limits_devices(*listed))
            problem = free_video_problem::devices_limited;
        co_await db_.transact(
            [&](db::transaction& tx) { set_visitor_live(tx, video_, visitor.hash, !problem); });
    }

    async::task<void> remove_buyer(const visitor_buyer& visitor)
    {
        co_await db_.transact(
            [&](db::transaction& tx) { set_visitor_live(tx, video_, visitor.hash, /*is_live=*/false); });
        co_await calls_.delete_buyer(base::secret(visitor.hash));
        co_await db_.transact([&](db::transaction& tx) { delete_visitor_buyer(tx, video_, visitor.hash); });
    }

    async::task<std::optional<listed_buyer>> find_listed_buyer(const visitor_buyer& visitor)
    {
        const auto all = co_await calls_.list_buyers();
        for (const auto& listed : all)
            if (listed.hash.expose() == visitor.hash)
                co_return listed;
        co_return std::nullopt;
    }

    db::pool& db_;
    const free_video& video_;
    const std::string& domain_;
    call_sequence calls_;
};

// Stores the outcome. Returns the failure that ended the attempt, if any.
async::task<std::optional<call_error>> update_visitor_buyers(worker_context& context, free_video video)
{
    visitor_buyer_sync attempt(context, video);
    const auto failure = co_await catch_call_failure(attempt.sync_buyers());
    auto problem = attempt.problem;
    if (!failure && !problem) {
        co_await context.db.transact([&](db::transaction& tx) { record_free_video_done(tx, video); });
        co_return std::nullopt;
    }
    const auto message = failure ? failure->message : "";
    log::warning("a free video is not ready",
        {{"course_id", video.course_id}, {"free_video_id", video.free_video_id},
            {"problem", problem ? base::name_of(*problem) : ""}, {"message", message}});
    const bool is_unknown = failure && failure->code == outcome::unknown;
    if (failure && !is_unknown && failure->code != outcome::rejected && failure->code != outcome::other_code)
        co_return failure; // this says nothing about the video; it is due again when the claim expires
    if (!problem && (failure->needs_person || video.failures + 1 >= failures_until_reported))
        problem = free_video_problem::refused;
    const auto retry_in =
        failure ? backoff_after_rejection(video.failures + 1, /*jitter=*/0) : std::chrono::hours(1);
    co_await context.db.transact([&](db::transaction& tx) {
        record_free_video_failed(tx, video, problem, message, retry_in);
        if (is_unknown) // the call may still take effect
            renew_free_video_claim(tx, video, context.settings.claim_duration());
    });
    co_return failure;
}

} // namespace

async::task<std::chrono::microseconds> sync_next_free_video(worker_context& context)
{
    const auto next = co_await context.db.transact([&](db::transaction& tx) {
        sync_free_videos(tx);
        return claim_next_free_video(tx, context.keys, context.settings.claim_duration());
    });
    if (!next)
        co_return co_await context.db.read_once(is_free_video_due_soon) ? context.settings.poll
                                                                        : idle_job_wait;
    const auto failure = co_await update_visitor_buyers(context, *next);
    co_return co_await finish_job(context, next->course_id, failure);
}

} // namespace coursegate::boomstream_grant
