#include "storage/locks.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/dirty_students.hpp"
#include "storage/project_codes.hpp"
#include "storage/sealed.hpp"

#include <map>

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(visitor_buyer, (), (day, hash, ends_at, is_live, is_over))
BOOST_DESCRIBE_STRUCT(lock_work, (),
    (lock_id, claims, course_id, boom_media, title, is_for_visitors, is_wanted, is_ready, is_first, failures,
        subscription_code, students_code))

namespace {

constexpr db::statement select_courses_with_locks{"access.courses_with_locks", R"(
    select course_id from catalog.v_lock_wishes union select course_id from catalog.v_free_lesson_wishes
    union select course_id from locks where is_wanted order by 1)"};

// Everything that changes what a course's locks mean takes this row first, and so in one order.
constexpr db::statement hold_course{"access.hold_locks_of_course", R"(
    insert into course_versions as v (course_id) values ($1) on conflict (course_id) do update set version = v.version)"};

// A video needs a students' lock while another lesson shares its subscription. It keeps a lock that was made
// until the author gives it a subscription of its own.
constexpr db::statement follow_wishes{"access.follow_lock_wishes", R"(
    with videos as (
      select m.boom_media, m.lesson_id, m.part, coalesce(s.lesson_title, '') as title,
        coalesce(m.subscription_code, c.default_subscription) as code,
        row_number() over (order by s.module_position, s.lesson_position, m.lesson_id, m.part)::int as position,
        min(m.lesson_id) over same <> max(m.lesson_id) over same as is_shared,
        c.state = 'connected' and coalesce(c.access_until > now(), true) and not coalesce(s.vanished, true) as is_shown
      from catalog.v_lesson_media m join catalog.v_courses c using (course_id)
      left join learning.v_structure s using (course_id, lesson_id) where m.course_id = $1
      window same as (partition by coalesce(m.subscription_code, c.default_subscription))),
    wanted as (
      select v.*, 'students' as purpose, w.asked_at from videos v join catalog.v_lock_wishes w on w.course_id = $1
      where v.code is not null and (v.is_shared or exists (select from locks l where l.course_id = $1
        and l.boom_media = v.boom_media and l.purpose = 'students' and l.former_code = v.code and l.ready_at is not null))
      union all
      select v.*, 'visitors', w.asked_at from videos v
      join catalog.v_free_lesson_wishes w on w.course_id = $1 and w.lesson_id = v.lesson_id where v.is_shown),
    unwanted as (
      -- A claim must run out. A wait after a problem, or for the visitors' next day, ends now.
      update locks l set is_wanted = false, due_at = case when l.problem is not null
        or l.due_at = date_trunc('day', l.due_at, 'UTC') then now() else greatest(l.due_at, now()) end
      where l.course_id = $1 and l.is_wanted
        and not exists (select from wanted w where w.boom_media = l.boom_media and w.purpose = l.purpose) returning 1),
    written as (
      insert into locks as l (course_id, boom_media, purpose, asked_at, lesson_id, part, position, title, former_code)
      select $1, boom_media, purpose, asked_at, lesson_id, part, position, title, code from wanted
      on conflict (course_id, boom_media, purpose) do update set is_wanted = true, asked_at = excluded.asked_at,
        lesson_id = excluded.lesson_id, part = excluded.part, position = excluded.position, title = excluded.title,
        former_code = excluded.former_code,
        -- What waits for a person is not tried again because a lesson got another title or place.
        problem = case when l.due_at is null and l.is_wanted and l.asked_at = excluded.asked_at then l.problem end,
        -- Without a problem a due_at in the future may be a claim, which must run out.
        due_at = case when l.due_at is null and l.is_wanted and l.asked_at = excluded.asked_at then null
          when l.problem is not null then now() when l.is_wanted then l.due_at else greatest(l.due_at, now()) end
      where (l.is_wanted, l.asked_at, l.lesson_id, l.part, l.position, l.title, l.former_code) is distinct from
        (true, excluded.asked_at, excluded.lesson_id, excluded.part, excluded.position, excluded.title, excluded.former_code)
      returning 1)
    select exists (select from unwanted) or exists (select from written) as changed)"};

// Pages read a video's lock through access.v_media, and keep what they have read until the version changes.
constexpr db::statement show_locks{"access.show_locks", R"(
    with known as (insert into media (course_id, boom_media) select course_id, boom_media from locks l
      where course_id = $1 and is_wanted and not exists (select from media m where m.course_id = $1 and m.boom_media = l.boom_media)
      order by boom_media on conflict do nothing)
    insert into media_versions as v (course_id) values ($1) on conflict (course_id) do update set version = v.version + 1)"};

// Where Boomstream moves videos, the next lock may be hours away (claim_lock), so nobody waits for it.
constexpr db::statement select_awaiting{"access.videos_awaiting_locks", R"(
    select boom_media from locks where course_id = $1 and purpose = 'students' and is_wanted and ready_at is null
      and problem is null and exists (select from locks o where o.course_id = $1 and o.purpose = 'students'
        and o.ready_at is not null) and not exists (select from locks o where o.course_id = $1 and o.left_former))"};

// A video that Boomstream has moved into its lock is gone for its older students until they have their new grants.
// So the course's next lock waits until these students are decided and their calls are answered.
constexpr db::statement claim_lock{"access.claim_lock", R"(
    with next as (
      select l.lock_id, untried.is_first from locks l cross join lateral (select l.purpose = 'students' and not exists
        (select from locks o where o.course_id = l.course_id and o.purpose = 'students' and o.ready_at is not null)
        as is_first) untried
      where l.due_at <= now() and l.course_id = any($1::bigint[]) and not (untried.is_first and l.is_wanted and exists
        (select from locks o where o.course_id = l.course_id and o.purpose = 'students' and o.is_wanted
          and o.position < l.position))
        and not (l.purpose = 'students' and l.is_wanted and l.ready_at is null and exists
          (select from locks o where o.course_id = l.course_id and o.left_former and o.is_wanted and (
            exists (select from dirty d join grants g using (user_id) where g.course_id = o.course_id
              and g.lesson_id = o.lesson_id and g.subscription_code = o.former_code and g.state = 'confirmed')
            or exists (select from buyers b join grants g using (user_id, subscription_code)
              where b.subscription_code = o.subscription_code and b.state in ('wanted', 'asked')
                and g.moves and g.state in ('wanted', 'asked')))))
      order by l.purpose desc, l.position limit 1 for update of l skip locked)
    update locks l set claims = l.claims + 1, due_at = now() + $2::bigint * interval '1 millisecond', problem = null
    from next where l.lock_id = next.lock_id
    returning l.lock_id, l.claims, l.course_id, l.boom_media, l.title, l.purpose = 'visitors' as is_for_visitors,
      l.is_wanted, l.ready_at is not null as is_ready, next.is_first, l.failures, l.subscription_code,
      coalesce((select o.subscription_code from locks o where o.course_id = l.course_id and o.boom_media = l.boom_media
        and o.purpose = 'students' and o.lock_id <> l.lock_id and o.is_wanted and o.ready_at is not null),
        l.former_code) as students_code)"};

// Nothing wakes a lock that waits for new grants, so it is looked at each second.
constexpr db::statement select_next_due{"access.next_due_lock", R"(
    select least(15000, ceil(extract(epoch from min(due_at) - now()) * 1000), (select min(1000) from locks l
        where l.due_at <= now() and l.course_id in (select course_id from locks where left_former)))::bigint as ms
    from locks where due_at > now())"};

constexpr db::statement add_visitor{"access.add_visitor_buyer",
    "insert into visitor_buyers (lock_id, day, hash) values ($1, (now() at time zone 'UTC')::date, $2) on conflict do nothing"};

constexpr db::statement select_visitors{"access.select_visitor_buyers", R"(
    select day::text, hash, (day + 2)::timestamp at time zone 'UTC' as ends_at, is_live,
      not $2::boolean or day < (now() at time zone 'UTC')::date - 1 as is_over
    from visitor_buyers where lock_id = $1 order by visitor_buyers.day desc)"};

constexpr db::statement renew_claim{"access.renew_lock", R"(
    update locks set due_at = now() + $3::bigint * interval '1 millisecond'
    where lock_id = $1 and claims = $2 and not exists (select from accounts.v_boomstream_pause))"};

constexpr db::statement note_code{"access.note_lock_made",
    "update locks set subscription_code = $3, ready_at = null where lock_id = $1 and claims = $2"};

// If the wish has changed during the work, the lock is due again at once.
constexpr db::statement note_done{"access.note_lock_ready", R"(
    update locks l set ready_at = case when $3::boolean then coalesce(ready_at, now()) else ready_at end,
      left_former = left_former or $4::boolean, failures = 0, problem = null, detail = '',
      due_at = case when is_wanted <> $3 then now() when is_wanted and purpose = 'visitors'
        then (select (max(day) + 1)::timestamp at time zone 'UTC' from visitor_buyers b where b.lock_id = l.lock_id) end
    where lock_id = $1 and claims = $2)"};

constexpr db::statement note_visitors{"access.note_visitor_buyers", R"(
    with gone as (delete from visitor_buyers where lock_id = $1 and hash = any($2::text[]))
    update visitor_buyers set is_live = true where lock_id = $1 and hash <> all($2::text[]))"};

constexpr db::statement note_failure{"access.note_lock_failed", R"(
    update locks set failures = failures + 1, problem = nullif($3, ''), detail = $4,
      due_at = now() + $5::bigint * interval '1 millisecond' where lock_id = $1 and claims = $2)"};

constexpr db::statement forget_code{"access.remake_lock", R"(
    with gone as (update locks set subscription_code = null, ready_at = null, problem = null, due_at = now(),
        claims = claims + 1 where course_id = $1 and subscription_code = $2 returning lock_id),
      buyers as (delete from visitor_buyers where lock_id in (table gone))
    table gone)"};

constexpr db::statement select_is_lock{
    "access.is_lock", "select 1 from locks where course_id = $1 and subscription_code = $2"};

void tell_of_change(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(show_locks, course_id);
    mark_course(tx, course_id);
}

} // namespace

bool follow_lock_wishes(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(hold_course, course_id);
    if (!db::get<bool>(tx.exec(follow_wishes, course_id)[0], "changed"))
        return false;
    tx.exec(show_locks, course_id);
    tx.wake_after_commit(locks_topic);
    return true;
}

std::vector<std::int64_t> courses_with_locks(db::transaction& tx)
{
    std::vector<std::int64_t> out;
    for (const auto& row : tx.exec(select_courses_with_locks))
        out.push_back(db::get<std::int64_t>(row, "course_id"));
    return out;
}

std::set<std::string> videos_awaiting_locks(db::transaction& tx, std::int64_t course_id)
{
    std::set<std::string> out;
    for (const auto& row : tx.exec(select_awaiting, course_id))
        out.insert(db::get<std::string>(row, "boom_media"));
    return out;
}

lock_turn take_lock(db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim)
{
    const auto courses = read_courses(tx);
    std::vector<std::int64_t> ids;
    std::map<std::int64_t, base::secret> key_of;
    for (const auto& c : courses) {
        std::string problem;
        auto key = c.key_works && !c.writes_paused ? open_key(keys, c, problem) : base::secret();
        if (key.empty())
            continue;
        ids.push_back(c.course_id);
        key_of.emplace(c.course_id, std::move(key));
    }
    lock_turn out;
    const auto rows = tx.exec(claim_lock, ids, static_cast<std::int64_t>(claim.count()));
    if (rows.empty()) {
        out.next_in = std::chrono::milliseconds(db::get<std::int64_t>(tx.exec(select_next_due)[0], "ms"));
        return out;
    }
    auto& w = out.work.emplace(db::read<lock_work>(rows[0]));
    w.api_key = key_of.at(w.course_id);
    if (!w.is_for_visitors)
        return out;
    if (w.is_wanted) {
        std::vector<known_code> none; // so the code is new, and no student has it
        const auto code = project_codes(tx, keys, courses).choose(none, w.lock_id, w.course_id, 0).code;
        tx.exec(add_visitor, w.lock_id, code.expose());
    }
    w.visitors = db::read_all<visitor_buyer>(tx.exec(select_visitors, w.lock_id, w.is_wanted));
    return out;
}

bool renew_lock(db::transaction& tx, const lock_work& w, std::chrono::milliseconds claim)
{
    return tx.exec(renew_claim, w.lock_id, w.claims, static_cast<std::int64_t>(claim.count()))
               .affected_rows() == 1;
}

void note_lock_made(db::transaction& tx, const lock_work& w)
{
    tx.exec(note_code, w.lock_id, w.claims, w.subscription_code);
}

void note_lock_ready(db::transaction& tx, const lock_work& w, bool left_former)
{
    tx.exec(hold_course, w.course_id);
    if (tx.exec(note_done, w.lock_id, w.claims, w.is_wanted, left_former).affected_rows() == 0)
        return;
    if (!w.is_for_visitors) {
        if (w.is_wanted && !w.is_ready)
            tell_of_change(tx, w.course_id);
        return;
    }
    std::vector<std::string> over;
    for (const auto& b : w.visitors)
        if (b.is_over)
            over.push_back(b.hash);
    tx.exec(note_visitors, w.lock_id, over);
}

void note_lock_failed(db::transaction& tx, const lock_work& w, const std::string& problem,
    const std::string& detail, std::optional<std::chrono::milliseconds> again)
{
    std::optional<std::int64_t> ms;
    if (again)
        ms = again->count();
    tx.exec(hold_course, w.course_id);
    const bool is_ours = tx.exec(note_failure, w.lock_id, w.claims, problem, detail, ms).affected_rows() == 1;
    if (is_ours && !problem.empty() && !w.is_for_visitors && !w.is_first)
        mark_course(tx, w.course_id); // students who waited for the lock get the author's subscription
}

bool remake_lock(db::transaction& tx, std::int64_t course_id, const std::string& subscription)
{
    if (tx.exec(select_is_lock, course_id, subscription).empty())
        return false;
    tx.exec(hold_course, course_id);
    tx.exec(forget_code, course_id, subscription);
    tell_of_change(tx, course_id);
    tx.wake_after_commit(locks_topic);
    return true;
}

} // namespace coursegate::boomstream_grant
