// access.locks: the subscriptions that we make at Boomstream, each for one video. A students' lock takes the
// place of a subscription that several lessons share. A visitors' lock lets strangers watch a free lesson.
//
//   wanted  →  made (its code is known)  →  ready (read back: it holds the video)
//
// The catalog holds the wishes, and the rows follow them. A row's due_at is also its claim, which is renewed
// before each call. So after a crash or a lost answer nobody touches the lock until that call can no longer
// take effect. The next attempt begins by reading what Boomstream has (handlers/lock_maker.hpp).
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/course_settings.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

inline constexpr const char* locks_topic = "access.locks"; // for pool::on_commit

// Makes the rows of a course follow its wishes, videos and lessons. Returns whether a row changed: the caller
// then marks the course's students.
bool follow_lock_wishes(db::transaction& tx, std::int64_t course_id);
// The courses that have wishes or locks.
std::vector<std::int64_t> courses_with_locks(db::transaction& tx);

// Videos whose students' lock will be ready in a moment. Empty until the course's first lock has worked.
std::set<std::string> videos_awaiting_locks(db::transaction& tx, std::int64_t course_id);

// The buyer "visitors" of one day.
struct visitor_buyer
{
    std::string day; // "2027-01-05", UTC
    std::string hash;
    base::time_point ends_at{}; // the end of the next day
    bool is_live = false;
    bool is_over = false; // to be deleted
};

// A claimed lock.
struct lock_work
{
    base::uuid lock_id{};
    int claims = 0;
    std::int64_t course_id = 0;
    std::string boom_media;
    std::string title;
    bool is_for_visitors = false;
    bool is_wanted = false;
    bool is_ready = false;
    bool is_first = false; // no students' lock of the course is ready yet
    int failures = 0;
    std::optional<std::string> subscription_code{};
    std::optional<std::string> students_code{}; // where students watch the video today
    std::vector<visitor_buyer> visitors{};
    base::secret api_key;
};

struct lock_turn
{
    std::optional<lock_work> work{};
    std::chrono::milliseconds next_in{}; // without work: when to ask again, at most 15 s
};

// Claims the next lock that is due, in the course's order. A course's other students' locks wait until its
// first lock is ready. Claims nothing while writes are paused or the course's key does not work.
lock_turn take_lock(db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim);

// False: another instance has the lock now, or writes were paused.
bool renew_lock(db::transaction& tx, const lock_work& w, std::chrono::milliseconds claim);

// The following functions change nothing if the claim was lost.

void note_lock_made(db::transaction& tx, const lock_work& w);
// New grants go to a students' lock from this commit on. A visitors' lock has today's buyer, and has lost the
// buyers that are over.
void note_lock_ready(db::transaction& tx, const lock_work& w, bool left_former);
// `problem` as in the table's check; empty: too early to tell the author. `again`: when to try next; nullopt:
// only when the author asks again.
void note_lock_failed(db::transaction& tx, const lock_work& w, const std::string& problem,
    const std::string& detail, std::optional<std::chrono::milliseconds> again);

// Boomstream no longer has the subscription. Returns true if it was a lock, which is then made anew.
bool remake_lock(db::transaction& tx, std::int64_t course_id, const std::string& subscription);

} // namespace coursegate::boomstream_grant
