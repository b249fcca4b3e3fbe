#include "domain/notification_plan.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace std::chrono_literals;

namespace {

const base::time_point noon = *base::parse_iso8601("2026-01-10T12:00:00Z");

lesson_unlock make_unlock(std::int64_t lesson, base::duration since_noon = 0s)
{
    lesson_unlock out;
    out.course_id = 5;
    out.lesson_id = lesson;
    out.enqueued_at = noon + since_noon;
    return out;
}

lesson_unlock make_backfill_unlock(std::int64_t lesson, base::duration since_noon = 0s)
{
    auto out = make_unlock(lesson, since_noon);
    out.is_backfill = true;
    return out;
}

// "501 502": announced now; "not 503": dropped; "later 60": checked again so many seconds after noon.
std::string describe_plan(const std::vector<lesson_unlock>& waiting, base::duration since_noon,
    std::optional<base::duration> notified_since_noon = {})
{
    const auto notified_at =
        notified_since_noon ? std::optional<base::time_point>(noon + *notified_since_noon) : std::nullopt;
    const auto plan = plan_notifications(waiting, notified_at, noon + since_noon);
    std::string out;
    for (const auto& o : plan.to_notify)
        out += std::to_string(o.lesson_id) + " ";
    for (const auto& drop : plan.drops)
        out += "not " + std::to_string(drop.unlock.lesson_id) + " ";
    if (plan.next_check)
        out += "later " +
               std::to_string(std::chrono::ceil<std::chrono::seconds>(*plan.next_check - noon).count()) + " ";
    if (!out.empty())
        out.pop_back();
    return out;
}

} // namespace

TEST_CASE("the first video is announced within three seconds, with those unlocked at the same time")
{
    CHECK(describe_plan({make_unlock(501)}, 1s) == "later 3");
    CHECK(describe_plan({make_unlock(501), make_unlock(502, 2s)}, 2500ms) == "501 502");
}

TEST_CASE("unlocks within a minute after a notification are batched into one at its end")
{
    CHECK(describe_plan({make_unlock(502, 5s)}, 10s, 3s) == "later 63");
    CHECK(describe_plan({make_unlock(502, 5s), make_unlock(503, 40s), make_unlock(504, 62s)}, 63s, 3s) ==
          "502 503 504");
    CHECK(describe_plan({make_unlock(505, 300s)}, 303s, 63s) == "505"); // long after it: at once again
}

TEST_CASE("a pending unlock waits, and a manually locked lesson is not announced")
{
    auto coming = make_unlock(501);
    coming.status = lesson_unlock::lesson_status::pending;
    auto closed = make_unlock(502);
    closed.status = lesson_unlock::lesson_status::locked;
    CHECK(describe_plan({coming, closed, make_unlock(503)}, 5s) == "503 not 502 later 15");
    CHECK(describe_plan({coming}, 1h) == "later 7200");
    CHECK(describe_plan({coming}, 8 * 24h) == "not 501"); // too old to announce
}

TEST_CASE("backfill is summarized once, when the course has no pending unlocks")
{
    std::vector<lesson_unlock> unlocks{make_backfill_unlock(501), make_backfill_unlock(502, 100s)};
    CHECK(describe_plan(unlocks, 120s) == "later 220");
    CHECK(describe_plan(unlocks, 220s) == "501 502");
    for (auto& o : unlocks)
        o.course_has_unlocking_lesson = true;
    CHECK(describe_plan(unlocks, 220s) == "later 280");
    CHECK(describe_plan(unlocks, 24h) == "501 502"); // it does not wait forever
    auto late = make_backfill_unlock(503);
    late.is_summary_sent = true;
    CHECK(describe_plan({late}, 300s) == "not 503");
    // A lesson of today does not wait for them.
    CHECK(describe_plan({make_backfill_unlock(501), make_unlock(504)}, 3s) == "504 later 120");
}
