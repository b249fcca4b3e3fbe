#include "handlers/leaderboard/leaderboard.hpp"
#include "storage/leaderboard/score_cache.hpp"

#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <chrono>

namespace coursegate::rewards {
namespace {

constexpr int max_batches_per_tick = 10; // a longer tick would fail the readiness check

struct points_change_handler
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::lesson_passed& event, events::message_context&) const
    {
        co_await db.transact(
            [&](db::transaction& tx) { recalculate_scores(tx, event.course_id, {event.stepik_user_id}); });
        co_return events::verdict::ack();
    }
    async::task<events::verdict> operator()(
        const events::course_structure_synced& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { invalidate_scores(tx, event.course_id); });
        co_return events::verdict::ack();
    }
};

async::task<void> refresh_score_batches(db::pool& db)
{
    bool has_more = true;
    for (int i = 0; has_more && i < max_batches_per_tick; ++i)
        has_more = co_await db.transact(refresh_stale_scores);
}

} // namespace

void start_score_updates(runtime::slice_daemon& daemon)
{
    auto& db = daemon.database();
    daemon.subscriptions().on<events::lesson_passed>(
        "rewards.leaderboard", "leaderboards.on_lesson_passed", points_change_handler{db});
    daemon.subscriptions().on<events::course_structure_synced>(
        "rewards.leaderboard", "leaderboards.on_course_structure_synced", points_change_handler{db});
    daemon.run_periodically(
        std::chrono::seconds(4), "refresh-scores", [&db] { return refresh_score_batches(db); });
}

} // namespace coursegate::rewards
