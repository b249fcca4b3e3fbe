#include "handlers/places/places.hpp"
#include "storage/places/standings.hpp"

#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <chrono>

namespace coursegate::rewards {
namespace {

constexpr int refills_in_one_tick = 10; // so that a tick ends, and the daemon stays ready, in a large school

struct on_points_changed
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::lesson_passed& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) { recount(tx, e.course_id, {e.stepik_user_id}); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
    async::task<events::verdict> operator()(
        const events::course_structure_synced& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) { outdate_standings(tx, e.course_id); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

async::task<void> refill_for_a_while(db::pool& db)
{
    bool has_more = true;
    for (int i = 0; has_more && i < refills_in_one_tick; ++i)
        has_more = co_await db.transact(refill_standings);
}

} // namespace

void keep_standings(runtime::slice_daemon& daemon)
{
    auto& db = daemon.database();
    daemon.subscriptions().on<events::lesson_passed>(
        "rewards.places", "places.on_lesson_passed", on_points_changed{db});
    daemon.subscriptions().on<events::course_structure_synced>(
        "rewards.places", "places.on_course_structure_synced", on_points_changed{db});
    daemon.every(std::chrono::seconds(4), "standings", [&db] { return refill_for_a_while(db); });
}

} // namespace coursegate::rewards
