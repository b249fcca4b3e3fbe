#include "handlers/visitor_buyers.hpp"

#include "coursegate/log/log.hpp"
#include "domain/grant_transitions.hpp"
#include "domain/synthetic_emails.hpp"

namespace coursegate::boomstream_grant {
namespace {

// It is not known whether 0 activations means "no limit" at Boomstream, so visitors get a number that a day does
// not use up.
constexpr int visitors_activations = 1'000'000;
constexpr int min_visitors_activations = 1000;
constexpr int failures_until_reported = 3;

// Where Boomstream states no type, the author has said that it is single.
std::string validate_subscription(const std::optional<listed_subscription>& s)
{
    if (!s)
        return "not_listed";
    if (s->type == "group")
        return "not_single";
    return s->bans_devices ? "device_ban" : "";
}

bool limits_devices(const listed_buyer& b)
{
    return b.activations_left.value_or(visitors_activations) < min_visitors_activations;
}

class visitor_buyer_sync
{
public:
    visitor_buyer_sync(const job_context& job, const free_video& v)
        : db_(job.db), video_(v),
          calls_(job, v.api_key, v.subscription_code,
              [&job, &v](db::transaction& tx) { return renew_free_video_claim(tx, v, job.claim); })
    {}

    std::string problem; // as in access.free_videos

    async::task<void> sync_buyers()
    {
        if (video_.is_wanted)
            problem = validate_subscription(co_await calls_.fetch_subscription());
        for (const auto& b : video_.visitors)
            if (b.is_over || !problem.empty())
                co_await remove_buyer(b);
        if (video_.is_wanted && problem.empty())
            co_await add_video_to_subscription();
        for (const auto& b : video_.visitors)
            if (!b.is_over && problem.empty())
                co_await add_buyer(b);
    }

private:
    async::task<void> add_video_to_subscription()
    {
        if (co_await calls_.has_video(video_.boom_media))
            co_return;
        co_await calls_.add_video(video_.boom_media);
        if (!co_await calls_.has_video(video_.boom_media))
            problem = "video_missing";
    }

    async::task<void> add_buyer(const visitor_buyer& b)
    {
        access buyer;
        buyer.media = video_.boom_media;
        buyer.email = visitor_buyer_email(b.day, video_.course_id, video_.boom_media);
        buyer.hash = base::secret(b.hash);
        buyer.ends_at = b.ends_at;
        buyer.activations = visitors_activations;
        auto listed = co_await find_listed_buyer(b);
        if (!listed) {
            co_await calls_.add_buyer(buyer);
            listed = co_await find_listed_buyer(b);
        }
        if (listed && limits_devices(*listed)) {
            co_await calls_.update_buyer(buyer);
            listed = co_await find_listed_buyer(b);
        }
        if (!listed)
            problem = "buyer_missing";
        else if (limits_devices(*listed))
            problem = "devices_limited";
        co_await db_.transact(
            [&](db::transaction& tx) { set_visitor_live(tx, video_, b.hash, problem.empty()); });
    }

    async::task<void> remove_buyer(const visitor_buyer& b)
    {
        co_await db_.transact([&](db::transaction& tx) { set_visitor_live(tx, video_, b.hash, false); });
        co_await calls_.delete_buyer(base::secret(b.hash));
        co_await db_.transact([&](db::transaction& tx) { delete_visitor_buyer(tx, video_, b.hash); });
    }

    async::task<std::optional<listed_buyer>> find_listed_buyer(const visitor_buyer& b)
    {
        const auto all = co_await calls_.list_buyers();
        for (const auto& listed : all)
            if (listed.hash.expose() == b.hash)
                co_return listed;
        co_return std::nullopt;
    }

    db::pool& db_;
    const free_video& video_;
    call_sequence calls_;
};

} // namespace

async::task<std::optional<call_error>> update_visitor_buyers(const job_context& job, free_video v)
{
    visitor_buyer_sync attempt(job, v);
    const auto failure = co_await catch_call_failure(attempt.sync_buyers());
    auto problem = attempt.problem;
    if (!failure && problem.empty()) {
        co_await job.db.transact([&](db::transaction& tx) { record_free_video_done(tx, v); });
        co_return std::nullopt;
    }
    const auto message = failure ? failure->message : "";
    log::warning("a free video is not ready", {{"course_id", v.course_id}, {"free_video_id", v.free_video_id},
                                                  {"problem", problem}, {"message", message}});
    const bool is_unknown = failure && failure->code == outcome::unknown;
    if (failure && !is_unknown && failure->code != outcome::rejected && failure->code != outcome::other_code)
        co_return failure; // this says nothing about the video; it is due again when the claim expires
    if (problem.empty() && (failure->needs_person || v.failures + 1 >= failures_until_reported))
        problem = "refused";
    const auto again = failure ? backoff_after_rejection(v.failures + 1, 0) : std::chrono::hours(1);
    co_await job.db.transact([&](db::transaction& tx) {
        record_free_video_failed(tx, v, problem, message, again);
        if (is_unknown) // the call may still take effect
            renew_free_video_claim(tx, v, job.claim);
    });
    co_return failure;
}

} // namespace coursegate::boomstream_grant
