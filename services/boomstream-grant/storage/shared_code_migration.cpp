#include "storage/shared_code_migration.hpp"

#include "coursegate/log/log.hpp"
#include "storage/access_codes.hpp"
#include "storage/dirty_students.hpp"
#include "storage/student_locks.hpp"

#include <map>

namespace coursegate::boomstream_grant {

using db::get;

namespace {

constexpr int student_batch_size = 500;

constexpr db::statement select_shared{"access.select_shared", R"(
    select b.user_id, b.hash_hmac
    from buyers b
    join unnest($1::bigint[], $2::text[]) as p (course_id, project) using (course_id)
    where b.state = 'live' and b.migration_due_at is null and b.hash_hmac is not null and b.scope = '*'
    group by b.user_id, b.hash_hmac
    having count(distinct p.project) > 1
    limit $3)"};

constexpr db::statement mark_shared{"access.mark_shared", R"(
    update buyers b
    set migration_due_at = now()
    from unnest($1::uuid[], $2::bytea[]) as t (user_id, hmac)
    where b.user_id = t.user_id
      and b.hash_hmac = t.hmac
      and b.state in ('pending', 'requested', 'live')
      and b.user_id = any($3::uuid[]))"};

// `watched` is per lesson: if a lesson's videos are in several subscriptions, watching one counts for all.
constexpr db::statement end_spare{"access.end_spare", R"(
    update buyers o
    set due_at = now()
    from buyers n
    where o.state = 'closing'
      and o.migration_due_at is not null
      and o.due_at > now()
      and o.request_deadline is null
      and n.replaced_buyer_id = o.buyer_id
      and n.state = 'live'
      and (
        n.activations_left < n.max_activations
        or n.ends_at < o.ends_at -- the old code must not outlast the end of access
        or exists (
          select from grants g
          join accounts.v_lesson_views w using (user_id, course_id, lesson_id)
          where g.user_id = o.user_id
            and g.subscription_code = o.subscription_code
            and g.state = 'confirmed'
            -- The page may have used the old code at the moment of the switch.
            and w.last_at > o.settled_at + interval '10 seconds'
        )
      ))"};

// One instance at a time.
constexpr db::statement lock_moves{
    "access.lock_moves", "select state from code_migrations for update skip locked"};

constexpr db::statement restart_migration{"access.restart_migration", R"(
    update code_migrations
    set state = 'trying',
        course_id = null,
        detail = '',
        since = now()
    where state = 'stopped')"};

constexpr db::statement count_moving{"access.count_moving", R"(
    select count(*)::int as n
    from buyers
    where replaced_buyer_id is not null and state in ('pending', 'requested'))"};

// Ordered by subscription, so that one list verifies many buyers.
constexpr db::statement select_to_move{"access.select_to_move", R"(
    select b.buyer_id, b.user_id
    from buyers b
    where b.migration_due_at <= now()
      and b.state = 'live'
      and b.course_id = any($1::bigint[])
      and b.request_deadline is null
      and not exists (
        select from buyers o
        where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code
          and o.scope = b.scope
          and o.state in ('pending', 'requested')
      )
    order by b.subscription_code, b.user_id
    limit $2)"};

constexpr db::statement select_codes{"access.select_codes", R"(
    select buyer_id, user_id, course_id, boom_code_version, hash_ciphertext,
      migration_due_at is not null as is_shared
    from buyers
    where user_id = any($1::uuid[]) and state <> 'gone' and hash_ciphertext is not null and scope = '*')"};

constexpr db::statement insert_moves{"access.insert_moves", R"(
    insert into buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
      boom_code_version, hash_ciphertext, hash_hmac, ends_at, due_at, uses_alias_email, replaced_buyer_id)
    select t.buyer_id, o.user_id, o.course_id, o.subscription_code, o.boom_media, 'pending', 'backfill',
      o.boom_code_version, t.box, t.hmac, o.ends_at, now(), o.uses_alias_email, o.buyer_id
    from unnest($1::uuid[], $2::uuid[], $3::bytea[], $4::bytea[]) as t (buyer_id, old_id, box, hmac)
    join buyers o on o.buyer_id = t.old_id
    where o.state = 'live')"};

constexpr db::statement mark_running{"access.mark_running", R"(
    update code_migrations
    set state = 'going',
        since = now()
    where state = 'trying')"};

constexpr db::statement record_stopped{"access.record_stopped", R"(
    update code_migrations
    set state = 'stopped',
        detail = $2,
        since = now(),
        course_id = (
          select course_id
          from buyers
          where buyer_id = $1
        )
    where state <> 'stopped')"};

constexpr db::statement delete_waiting{"access.delete_waiting",
    "delete from buyers where replaced_buyer_id is not null and state = 'pending' and not is_uncertain"};

constexpr db::statement delete_moves{"access.delete_moves", R"(
    with gone as (
      delete from buyers b
      using unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
      where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.state = 'requested'
      returning b.replaced_buyer_id
    )
    update buyers o
    set migration_due_at = now() + $3::bigint * interval '1 hour'
    from gone
    where o.buyer_id = gone.replaced_buyer_id and o.state = 'live')"};

int max_moves_in(code_migration_state state, int limit)
{
    switch (state) {
    case code_migration_state::trying:
        return std::min(limit, 1);
    case code_migration_state::going:
        return limit;
    case code_migration_state::stopped:
        break;
    }
    return 0;
}

struct usable_courses
{
    std::vector<std::int64_t> ids;
    std::vector<std::string> projects;
};

// The courses with a usable key. With `may_open`, only those that may also get new buyers.
usable_courses find_usable_courses(
    const std::vector<course_row>& courses, project_codes& codes, bool may_open)
{
    usable_courses out;
    for (const auto& c : courses) {
        if (codes.project_of(c.course_id).empty() ||
            (may_open && (!c.connected || c.has_ended || !c.key_works)))
            continue;
        out.ids.push_back(c.course_id);
        out.projects.push_back(codes.project_of(c.course_id));
    }
    return out;
}

std::set<base::uuid> try_lock_students(db::transaction& tx, const std::vector<base::uuid>& users)
{
    std::set<base::uuid> out;
    for (const auto& row : tx.exec(lock_free_students, users))
        out.insert(get<base::uuid>(row, "user_id"));
    return out;
}

} // namespace

bool find_shared_codes(db::transaction& tx, const base::keyring& keys)
{
    const auto courses = read_courses(tx);
    project_codes codes(tx, keys, courses);
    const auto all = find_usable_courses(courses, codes, false);
    std::vector<base::uuid> users;
    std::vector<std::string> hmacs;
    for (const auto& row : tx.exec(select_shared, all.ids, all.projects, student_batch_size)) {
        users.push_back(get<base::uuid>(row, "user_id"));
        hmacs.push_back(db::get_bytes(row, "hash_hmac"));
    }
    if (users.empty())
        return false;
    const auto mine = try_lock_students(tx, users);
    tx.exec(
        mark_shared, users, db::bytea_array_param(hmacs), std::vector<base::uuid>(mine.begin(), mine.end()));
    log::info(
        "migrating students to a separate access code per Boomstream project", {{"students", mine.size()}});
    return true;
}

void advance_code_migration(db::transaction& tx, const base::keyring& keys, int limit)
{
    const auto migration = tx.exec(lock_moves);
    if (migration.empty())
        return;
    if (tx.exec(end_spare).affected_rows() > 0)
        tx.wake_after_commit(backfill_topic);
    const auto courses = read_courses(tx);
    if (courses.empty())
        return;
    if (courses.front().writes_paused) {
        tx.exec(restart_migration);
        return;
    }
    const int max_count = max_moves_in(get<code_migration_state>(migration[0], "state"), limit);
    const int capacity = max_count - get<int>(tx.exec(count_moving)[0], "n");
    if (capacity <= 0)
        return;

    project_codes codes(tx, keys, courses);
    std::vector<std::pair<base::uuid, base::uuid>> chosen; // buyer, student
    std::vector<base::uuid> users;
    for (const auto& row : tx.exec(select_to_move, find_usable_courses(courses, codes, true).ids, capacity)) {
        chosen.emplace_back(get<base::uuid>(row, "buyer_id"), get<base::uuid>(row, "user_id"));
        users.push_back(chosen.back().second);
    }
    if (chosen.empty())
        return;
    const auto mine = try_lock_students(tx, users);
    std::map<base::uuid, std::vector<known_code>> known;
    std::map<base::uuid, known_code> old;
    for (const auto& row : tx.exec(select_codes, users)) {
        known_code k;
        k.buyer_id = get<base::uuid>(row, "buyer_id");
        k.course_id = get<std::int64_t>(row, "course_id");
        k.boom_code_version = get<int>(row, "boom_code_version");
        k.is_shared = get<bool>(row, "is_shared");
        k.box = db::get_bytes(row, "hash_ciphertext");
        old.emplace(k.buyer_id, k);
        known[get<base::uuid>(row, "user_id")].push_back(std::move(k));
    }
    std::vector<base::uuid> ids, positions;
    std::vector<std::string> boxes, hmacs;
    for (const auto& [buyer_id, user_id] : chosen) {
        const auto before = old.find(buyer_id);
        if (!mine.contains(user_id) || before == old.end())
            continue; // changed meanwhile: retry later
        const auto id = base::new_uuid();
        auto code =
            codes.choose_code(known[user_id], id, before->second.course_id, before->second.boom_code_version);
        ids.push_back(id);
        positions.push_back(buyer_id);
        boxes.push_back(std::move(code.box));
        hmacs.push_back(std::move(code.hmac));
    }
    if (ids.empty())
        return;
    tx.exec(insert_moves, ids, positions, db::bytea_array_param(boxes), db::bytea_array_param(hmacs));
    tx.wake_after_commit(backfill_topic);
}

void record_code_migrated(db::transaction& tx)
{
    tx.exec(mark_running);
}

void stop_code_migration(db::transaction& tx, const call_attempts& f, const std::string& why)
{
    if (f.empty())
        return;
    tx.exec(record_stopped, f.ids.front(), why);
    tx.exec(delete_moves, f.ids, f.numbers, std::int64_t{0});
    tx.exec(delete_waiting);
    log::warning("legacy access codes remain shared between Boomstream projects", {{"why", why}});
}

void postpone_code_migrations(db::transaction& tx, const call_attempts& f)
{
    if (!f.empty())
        tx.exec(delete_moves, f.ids, f.numbers, std::int64_t{24});
}

} // namespace coursegate::boomstream_grant
