#include "storage/student_lookup_store.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/events/student_left.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "domain/missing_students.hpp"
#include "storage/course_row_parsing.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(lookup_claim, (), (stepik_user_id, not_found_count))
BOOST_DESCRIBE_STRUCT(absence_facts, (), (enrolled, missing, listed, learners))

namespace {

constexpr db::statement delete_resolved{"learning.delete_resolved", R"(
    delete from lookups l
    using enrollments e
    where l.course_id = $1::bigint
      and e.course_id = l.course_id
      and e.stepik_user_id = l.stepik_user_id
      and e.left_at is null
      and not e.is_teacher
      and e.last_read_at >= $2::timestamptz)"};

constexpr db::statement enqueue_missing{"learning.enqueue_missing", R"(
    insert into lookups (course_id, stepik_user_id, was_enrolled, due_at)
    select course_id, stepik_user_id, true, now()
    from enrollments
    where course_id = $1::bigint and left_at is null and not is_teacher and last_read_at < $2::timestamptz
    order by stepik_user_id
    on conflict (course_id, stepik_user_id) do update
    set was_enrolled = true,
        due_at = now(),
        not_found_count = 0)"};

// Sweeps list students, but no page lists staff. So this looks up known staff, and visitors who study in no other
// course. Only after a sweep with skipped pages may any account be missing. Keeps the results of earlier lookups.
constexpr db::statement enqueue_unlisted{"learning.enqueue_unlisted", R"(
    with students as not materialized (
      select *
      from enrollments
      where left_at is null and not is_teacher),
    visitors as (
      select stepik_user_id
      from accounts.v_visits
      where at > now() - interval '1 day'
      union
      select stepik_user_id
      from accounts.v_online_students),
    candidates as (
      select stepik_user_id
      from enrollments
      where course_id = $1::bigint and is_teacher and left_at is null
      union
      select stepik_user_id
      from visitors v
      where not exists (
        select from students
        where stepik_user_id = v.stepik_user_id)
      union
      select stepik_user_id
      from accounts.v_students, courses c
      where c.course_id = $1::bigint and c.skipped_pages > 0),
    given_up as (
      delete from lookups l
      where course_id = $1::bigint
        and not_found_count > 2
        and not exists (
          select from candidates
          where stepik_user_id = l.stepik_user_id)
        and not exists (
          select from enrollments
          where course_id = l.course_id and stepik_user_id = l.stepik_user_id))
    insert into lookups (course_id, stepik_user_id, was_enrolled, due_at)
    select $1::bigint, stepik_user_id, false, now()
    from candidates c
    join accounts.v_students using (stepik_user_id)
    where not exists (
      select from students
      where course_id = $1::bigint and stepik_user_id = c.stepik_user_id)
    order by stepik_user_id
    on conflict do nothing)"};

constexpr db::statement clear_unconfirmed_absences{"learning.clear_unconfirmed_absences", R"(
    update courses
    set unconfirmed_absences = 0
    where course_id = $1::bigint and unconfirmed_absences > 0)"};

// request_reads() sets due_at to '-infinity', so ordering by isfinite() puts requested reads first.
constexpr db::statement claim_lookup{"learning.claim_lookup", R"(
    with next as (
      select l.course_id, l.stepik_user_id
      from lookups l
      join catalog.v_courses v using (course_id)
      where v.state = 'connected'
        and l.due_at <= now()
        and coalesce(l.claimed_until < now(), true)
        and l.course_id not in (select course_id from paused_courses)
        and (l.course_id, l.stepik_user_id) not in (table paused_students)
      order by isfinite(l.due_at), l.was_enrolled desc, l.not_found_count, l.due_at
      limit 1
      for update of l skip locked),
    claimed as (
      update lookups l
      set claimed_until = now() + interval '2 minutes'
      from next n
      where l.course_id = n.course_id and l.stepik_user_id = n.stepik_user_id
      returning l.course_id, l.stepik_user_id, l.not_found_count)
    select c.course_id, c.stepik_user_id, c.not_found_count, v.state, v.stepik_client_id,
      v.stepik_client_secret_ciphertext, v.sweep_interval_seconds, v.updated_at
    from claimed c
    join catalog.v_courses v using (course_id))"};

constexpr db::statement delete_lookup{"learning.delete_lookup",
    "delete from lookups where course_id = $1::bigint and stepik_user_id = $2::bigint"};

constexpr db::statement postpone_lookup{"learning.postpone_lookup", R"(
    update lookups
    set due_at = now() + $3::bigint * interval '1 second',
        not_found_count = $4::int,
        was_enrolled = false,
        claimed_until = null
    where course_id = $1::bigint and stepik_user_id = $2::bigint)"};

constexpr db::statement deprioritize_lookup{"learning.deprioritize_lookup", R"(
    update lookups
    set not_found_count = not_found_count + 1,
        claimed_until = null
    where course_id = $1::bigint and stepik_user_id = $2::bigint)"};

constexpr db::statement back_off_rejected{"learning.back_off_rejected", R"(
    update lookups
    set not_found_count = not_found_count + 1,
        claimed_until = null,
        due_at = now() + $3::bigint * interval '1 second'
    where course_id = $1::bigint and stepik_user_id = $2::bigint)"};

constexpr db::statement postpone_course_lookups{"learning.postpone_course_lookups", R"(
    update lookups
    set due_at = greatest(due_at, now() + $2::bigint * interval '1 second'),
        claimed_until = null
    where course_id = $1::bigint and due_at <= now() + $2::bigint * interval '1 second')"};

// Counts only students, although the person looked up may be a teacher.
constexpr db::statement read_absence{"learning.read_absence", R"(
    select count(*) filter (where not e.is_teacher)::int as enrolled,
      count(*) filter (where not e.is_teacher and e.last_read_at < c.good_sweep_started_at)::int as missing,
      c.students as listed,
      c.learners_count as learners,
      coalesce(bool_or(e.stepik_user_id = $2::bigint), false) as was_enrolled,
      exists (
        select from enrollments o
        where o.stepik_user_id = $2::bigint
          and o.course_id <> $1::bigint
          and o.left_at is null) as is_elsewhere
    from courses c
    left join enrollments e on e.course_id = c.course_id and e.left_at is null
    where c.course_id = $1::bigint
    group by c.course_id)"};

// A page or a "Refresh progress" may have listed the student since. Setting last_read_at makes save_rows() ignore pages
// that were read before the empty response.
constexpr db::statement mark_left{"learning.mark_left", R"(
    update enrollments e
    set left_at = $3::timestamptz,
        last_read_at = $3::timestamptz
    from courses c
    where e.course_id = $1::bigint
      and e.stepik_user_id = $2::bigint
      and e.left_at is null
      and c.course_id = e.course_id
      and e.last_read_at < $3::timestamptz
      and (e.is_teacher or e.last_read_at < c.good_sweep_started_at)
    returning true as has_left)"};

constexpr db::statement flag_unconfirmed_absences{"learning.flag_unconfirmed_absences", R"(
    update courses c
    set unconfirmed_absences = (
          select count(*)
          from enrollments e
          where e.course_id = c.course_id
            and e.left_at is null
            and not e.is_teacher
            and e.last_read_at < c.good_sweep_started_at)
    where c.course_id = $1::bigint)"};

constexpr db::statement purge_lookups{"learning.purge_lookups", R"(
    delete from lookups l
    where not exists (
        select from accounts.v_students s
        where s.stepik_user_id = l.stepik_user_id)
      and not exists (
        select from enrollments e
        where e.course_id = l.course_id and e.stepik_user_id = l.stepik_user_id and e.left_at is null))"};

constexpr std::chrono::seconds staff_lookup_interval = std::chrono::hours(24);

} // namespace

void enqueue_student_lookups(db::transaction& tx, std::int64_t course_id, base::time_point started_at)
{
    tx.exec(delete_resolved, course_id, started_at);
    if (tx.exec(enqueue_missing, course_id, started_at).affected_rows() == 0)
        tx.exec(clear_unconfirmed_absences, course_id);
    tx.exec(enqueue_unlisted, course_id);
}

lookup_store::lookup_store(db::pool& pool, std::chrono::seconds sweep_every)
    : pool_(pool), sweep_every_(sweep_every)
{}

async::task<std::optional<lookup_claim>> lookup_store::claim_next_lookup()
{
    co_return co_await pool_.autocommit([](db::transaction& tx) -> std::optional<lookup_claim> {
        const auto rows = tx.exec(claim_lookup);
        if (rows.empty())
            return std::nullopt;
        auto out = db::read<lookup_claim>(rows[0]);
        out.course = read_course(rows[0], db::get<std::int64_t>(rows[0], "course_id"));
        return out;
    }); // if the commit is in doubt, the claim expires
}

async::task<rows_saved> lookup_store::record_enrolled(
    const lookup_claim& claim, const progress_snapshot& snapshot)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        auto saved = save_progress_snapshot(tx, snapshot);
        outbox::add_envelopes(tx, saved.events);
        // No sweep lists staff, so only a daily lookup notices when a person stops being staff.
        if (saved.teachers > 0)
            tx.exec(postpone_lookup, claim.course.course_id, claim.stepik_user_id,
                static_cast<std::int64_t>(staff_lookup_interval.count()), /*not_found_count=*/0);
        else
            tx.exec(delete_lookup, claim.course.course_id, claim.stepik_user_id);
        return saved;
    });
}

async::task<absence> lookup_store::record_absent(const lookup_claim& claim, base::time_point read_at)
{
    const auto course_id = claim.course.course_id;
    const auto sweep_interval =
        claim.course.sweep_every.count() > 0 ? claim.course.sweep_every : sweep_every_;
    co_return co_await pool_.transact([&](db::transaction& tx) {
        const auto row = tx.exec(read_absence, course_id, claim.stepik_user_id)[0];
        absence out = absence::recorded;
        if (db::get<bool>(row, "was_enrolled")) {
            auto facts = db::read<absence_facts>(row);
            if (!is_absence_plausible(facts)) {
                tx.exec(deprioritize_lookup, course_id, claim.stepik_user_id);
                return absence::implausible;
            }
            tx.exec(clear_unconfirmed_absences, course_id);
            if (tx.exec(mark_left, course_id, claim.stepik_user_id, read_at).empty()) {
                tx.exec(delete_lookup, course_id, claim.stepik_user_id);
                return absence::recorded;
            }
            events::student_left event;
            event.course_id = course_id;
            event.stepik_user_id = claim.stepik_user_id;
            event.left_at = read_at;
            outbox::add(tx, "stepik-sync", event);
            out = absence::left;
        }
        const int not_found_count = claim.not_found_count + 1;
        const auto backoff =
            backoff_after_absence(not_found_count, sweep_interval, db::get<bool>(row, "is_elsewhere"));
        tx.exec(postpone_lookup, course_id, claim.stepik_user_id, static_cast<std::int64_t>(backoff.count()),
            not_found_count);
        return out;
    });
}

async::task<void> lookup_store::record_not_connected(const lookup_claim& claim)
{
    co_await pool_.transact(
        [&](db::transaction& tx) { tx.exec(delete_lookup, claim.course.course_id, claim.stepik_user_id); });
}

async::task<void> lookup_store::record_rejection(const lookup_claim& claim)
{
    const auto sweep_interval =
        claim.course.sweep_every.count() > 0 ? claim.course.sweep_every : sweep_every_;
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(back_off_rejected, claim.course.course_id, claim.stepik_user_id,
            static_cast<std::int64_t>(
                backoff_after_absence(claim.not_found_count + 1, sweep_interval).count()));
    });
}

async::task<void> lookup_store::postpone_course(const lookup_claim& claim, std::chrono::seconds backoff)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(postpone_course_lookups, claim.course.course_id, static_cast<std::int64_t>(backoff.count()));
    });
}

async::task<void> lookup_store::flag_suspicious_absence(
    const lookup_claim& claim, std::chrono::seconds backoff)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(flag_unconfirmed_absences, claim.course.course_id);
        tx.exec(postpone_course_lookups, claim.course.course_id, static_cast<std::int64_t>(backoff.count()));
    });
}

async::task<void> lookup_store::purge_obsolete_lookups()
{
    co_await pool_.transact([](db::transaction& tx) { tx.exec(purge_lookups); });
}

} // namespace coursegate::stepik_sync
