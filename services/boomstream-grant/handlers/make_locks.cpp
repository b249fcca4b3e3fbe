// Makes locks, one at a time on each instance. All calls use the backfill lane, so calls that open a video go
// first.
#include "handlers/lock_maker.hpp"
#include "handlers/workers.hpp"
#include "storage/dirty_students.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

async::task<std::chrono::microseconds> workers::next_lock()
{
    using namespace std::chrono_literals;
    if (steady::now() >= next_look_at_wishes_) {
        const auto courses = co_await db_.read_once(courses_with_locks);
        for (const auto id : courses) {
            auto follow = [id](db::transaction& tx) {
                if (follow_lock_wishes(tx, id))
                    mark_course(tx, id);
            };
            co_await db_.transact(follow);
        }
        next_look_at_wishes_ = steady::now() + 1min;
    }
    auto take = [this](db::transaction& tx) { return take_lock(tx, keys_, asked_for()); };
    auto next = co_await db_.transact(take);
    if (!next.work)
        co_return next.next_in;

    const auto course_id = next.work->course_id;
    const lock_maker::permits wait = [this] { return permit_for(lane::backfill); };
    lock_maker maker(db_, keys_, provider_, wait, asked_for(), std::move(*next.work));
    const auto refused = co_await maker.run();
    if (refused && refused->code == outcome::busy) {
        const auto rest = std::clamp<std::chrono::milliseconds>(refused->wait.value_or(1s), 100ms, 10min);
        co_await budget_.pause(rest);
    }
    if (refused && refused->code == outcome::misconfigured) {
        std::map<std::int64_t, std::string> bad;
        bad.emplace(course_id, refused->message);
        auto note = [&bad](db::transaction& tx) { note_health(tx, {}, bad); };
        co_await db_.transact(note);
        noted_.erase(course_id);
    }
    co_return refused ? settings_.poll : 0ms;
}

} // namespace coursegate::boomstream_grant
