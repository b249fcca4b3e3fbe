#include "storage/sweep_store.hpp"
#include "storage/discovery_store.hpp"
#include "storage/student_activity.hpp"
#include "storage/submission_hints.hpp"

#include "coursegate/db/lease.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/structure_sync_due.hpp"
#include "coursegate/events/sync_completed.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "domain/sweep_plan.hpp"
#include "storage/course_row_parsing.hpp"
#include "storage/email_lookup_store.hpp"
#include "storage/progress_source_store.hpp"
#include "storage/student_lookup_store.hpp"
#include "storage/sync_request_store.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

// Column: learning.sweeps.outcome.
enum class sweep_outcome
{
    good,
    failed,
    refused,   // Stepik denied the gradebook
    abandoned, // the course was paused or removed
};
BOOST_DESCRIBE_ENUM(sweep_outcome, good, failed, refused, abandoned)

// What the leader finds due besides sweeps and polls.
enum class due_work
{
    structure,       // never read or due, and not claimed; a lost message is sent again after two minutes
    stalled_sweep,   // it has made no progress
    expired_request, // an unanswered "Refresh progress", whose message is a dead letter
};
BOOST_DESCRIBE_ENUM(due_work, structure, stalled_sweep, expired_request)

namespace {

constexpr const char* service = "stepik-sync";
constexpr const char* lease_name = "schedule";
// An idle leader still renews its lease, and notices what other processes have stored, such as an open page.
constexpr double max_idle_seconds = 3;

// ---- the schedule -----------------------------------------------------------------------------------------

// One statement for all due_work, because it runs in every tick and mostly finds nothing.
constexpr db::statement find_due{"learning.find_due", R"(
    select 'structure' as kind,
      v.course_id,
      null::uuid as id,
      0 as stalled_seconds
    from catalog.v_courses v
    left join courses c using (course_id)
    where v.state = 'connected'
      and (c.course_id is null
        or (c.structure_due_at <= now()
          and coalesce(c.structure_requested_at < now() - interval '2 minutes', true)
          and coalesce(c.structure_claimed_until < now(), true)))
    union all
    select 'stalled_sweep', s.course_id, s.sweep_id,
      extract(epoch from now() - greatest(s.last_progress_at, b.paused_until))::int
    from sweeps s
    cross join lateral (
      select greatest(
        paused_until,
        (select max(paused_until)
         from credential_pauses p
         where p.course_id = s.course_id)) as paused_until
      from call_budgets
      where provider = 'stepik') b
    where s.finished_at is null
      and greatest(s.last_progress_at, b.paused_until) < now() - interval '60 seconds'
    union all
    select 'expired_request', r.course_id, r.request_id, 0
    from sync_requests r
    where r.finished_at is null and r.requested_at < now() - interval '15 minutes')"};

constexpr db::statement mark_structure_requested{"learning.mark_structure_requested", R"(
    insert into courses (course_id, structure_requested_at)
    values ($1::bigint, now())
    on conflict (course_id) do update
    set structure_requested_at = now())"};

// The self-join `old` gives sweep_due_at as it was before the update.
constexpr db::statement begin_sweep{"learning.begin_sweep", R"(
    update courses c
    set sweep_due_at = 'infinity'
    from courses old
    where c.course_id = $1::bigint and old.course_id = c.course_id
    returning old.sweep_due_at <= now() as is_requested,
      c.last_page, c.learners_count, c.page_rows, c.last_sweep_good,
      c.first_sweep_done_at is null as is_first,
      c.deleted_step_ids <> '{}' as has_deleted_steps)"};

// When an author deletes a task, the rows of students who had not solved it don't change, although it may
// have been their last open task. Clear their digests, so that this sweep decides them again.
constexpr db::statement invalidate_row_digests{"learning.invalidate_row_digests", R"(
    with gone as (
      select deleted_step_ids
      from courses
      where course_id = $1::bigint),
    affected as (
      select e.stepik_user_id
      from enrollments e, gone
      where e.course_id = $1::bigint
        and exists (
          select from lesson_progress p
          where p.course_id = e.course_id
            and p.stepik_user_id = e.stepik_user_id
            and not p.passed
            and (p.steps_passed > 0 or p.steps_in_review <> '{}')
            and p.missing_steps && gone.deleted_step_ids)
      order by e.stepik_user_id
      for update of e),
    done as (
      update courses
      set deleted_step_ids = '{}'
      where course_id = $1::bigint)
    update enrollments e
    set results_digest = null
    from affected c
    where e.course_id = $1::bigint and e.stepik_user_id = c.stepik_user_id)"};

// Pages of ended sweeps are deleted here, not when the sweep ends: other transactions may still hold a page,
// and the lock order is pages before sweeps.
constexpr db::statement drop_old_pages{"learning.drop_old_pages", R"(
    delete from sweep_pages p
    using sweeps s
    where s.course_id = $1::bigint and s.finished_at is not null and p.sweep_id = s.sweep_id)"};

// $1 sweep, $2 course, $3 the leader's term, $4 it is the course's first, $5 pages expected, $6 pages
// scheduled, $7 somebody waits for it
constexpr db::statement insert_sweep{"learning.insert_sweep", R"(
    insert into sweeps (sweep_id, course_id, term, is_first, pages_expected, pages_scheduled, is_requested)
    values ($1::uuid, $2::bigint, $3::bigint, $4::boolean, $5::int, $6::int, $7::boolean))"};

constexpr db::statement insert_pages{"learning.insert_pages", R"(
    insert into sweep_pages (sweep_id, page)
    select $1::uuid, n
    from generate_series($2::int, $3::int) n
    on conflict do nothing)"};

// Takes the first $2 due pages of a course's running sweep. It skips locked pages, because its caller may
// already hold the sweep's row.
constexpr db::statement take_due_pages{"learning.take_due_pages", R"(
    with due as (
      select p.sweep_id, p.page, p.sent_at is not null as is_retry
      from sweeps s
      join sweep_pages p using (sweep_id)
      where s.course_id = $1::bigint
        and s.finished_at is null
        and p.done_at is null
        and p.retry_at <= now()
        and p.page <= coalesce(s.last_page, p.page)
      order by p.page
      limit $2::int
      for update of p skip locked),
    sent as (
      update sweep_pages p
      set retry_at = null,
          sent_at = now()
      from due
      where p.sweep_id = due.sweep_id and p.page = due.page)
    select *
    from due
    order by page)"};

constexpr db::statement adopt_sweep{"learning.adopt_sweep", R"(
    update sweeps
    set term = $2::bigint,
        last_progress_at = now()
    where sweep_id = $1::uuid and finished_at is null)"};

constexpr db::statement count_outstanding{"learning.count_outstanding", R"(
    select count(*)::int as pages
    from sweep_pages p
    join sweeps s using (sweep_id)
    where s.finished_at is null and p.done_at is null and p.page <= coalesce(s.last_page, p.page))"};

// Makes due again the pages that were published, but are neither done nor claimed. The claim of a killed instance
// expires.
constexpr db::statement reschedule_stuck_pages{"learning.reschedule_stuck_pages", R"(
    update sweep_pages p
    set failures = p.failures + 1,
        retry_at = now()
    from sweeps s
    where p.sweep_id = $1::uuid
      and s.sweep_id = p.sweep_id
      and p.done_at is null
      and p.retry_at is null
      and coalesce(p.claimed_until < now(), true)
      and p.page <= coalesce(s.last_page, p.page)
    returning p.failures)"};

constexpr db::statement expire_request{"learning.expire_request", R"(
    update sync_requests
    set finished_at = now(),
        outcome = 'failed',
        detail = $2::text
    where request_id = $1::uuid and finished_at is null
    returning course_id, stepik_user_id, finished_at)"};

// Deletes rows that are no longer read. Once an hour is enough.
constexpr db::statement purge_sweeps{"learning.purge_sweeps", R"(
    delete from sweeps s
    where s.finished_at < now() - interval '7 days'
      and s.started_at < (
        select max(started_at)
        from sweeps l
        where l.course_id = s.course_id))"};

constexpr db::statement purge_requests{
    "learning.purge_requests", "delete from sync_requests where finished_at < now() - interval '90 days'"};

constexpr db::statement purge_pauses{
    "learning.purge_pauses", "delete from credential_pauses where paused_until < now() - interval '1 hour'"};

constexpr db::statement purge_checks{
    "learning.purge_checks", "delete from student_checks where requested_at < now() - interval '1 day'"};

// ---- pages ------------------------------------------------------------------------------------------------

// The same message may claim again (it was delivered again after a crash), even when another leader took the
// sweep over meanwhile; another message may not until the claim expires.
constexpr db::statement claim_page{"learning.claim_page", R"(
    with claimed as (
      update sweep_pages p
      set claimed_by = $3::uuid,
          claimed_until = now() + interval '15 minutes'
      from sweeps s
      where p.sweep_id = $1::uuid
        and p.page = $2::int
        and s.sweep_id = p.sweep_id
        and s.finished_at is null
        and (s.term <= $4::bigint or p.claimed_by = $3::uuid)
        and p.done_at is null
        and p.page <= coalesce(s.last_page, p.page)
        and (p.claimed_until is null or p.claimed_until < now() or p.claimed_by = $3::uuid)
      returning s.course_id, s.is_first)
    select c.course_id, c.is_first,
      clock_timestamp() as claimed_at,
      (select learners_count
       from courses
       where course_id = c.course_id),
      coalesce(h.failed_calls > 0 or h.token_state <> 'ok' or not h.can_view_grades, true) as was_unhealthy,
      v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext, v.sweep_interval_seconds, v.updated_at
    from claimed c
    left join catalog.v_courses v using (course_id)
    left join course_health h using (course_id))"};

// Counts the page once, even if two transactions finish it. The sweep's row is locked last, and briefly.
// $1 sweep, $2 page, $3 rows read, $4 rows changed, $5 rows skipped, $6 new passes, $7 the page again if it
// is the last one, otherwise null
constexpr db::statement count_page_as_done{"learning.count_page_as_done", R"(
    with done as (
      update sweep_pages
      set done_at = now(),
          retry_at = null
      where sweep_id = $1::uuid and page = $2::int and done_at is null
      returning 1)
    update sweeps s
    set pages_done = s.pages_done + (select count(*) from done),
        rows_read = s.rows_read + $3::int * (select count(*) from done),
        rows_changed = s.rows_changed + $4::int,
        rows_skipped = s.rows_skipped + $5::int * (select count(*) from done),
        passes = s.passes + $6::int,
        last_progress_at = now(),
        last_page = least(s.last_page, $7::int),
        pages_expected = greatest(s.pages_expected, $2::int)
    where s.sweep_id = $1::uuid and s.finished_at is null
    returning s.course_id, s.term, s.pages_expected, s.pages_scheduled, s.last_page, s.pages_done)"};

constexpr db::statement extend_sweep{"learning.extend_sweep", R"(
    update sweeps
    set pages_scheduled = $2::int,
        pages_expected = greatest(pages_expected, $2::int)
    where sweep_id = $1::uuid)"};

constexpr db::statement count_done{"learning.count_done", R"(
    select count(*)::int as pages
    from sweep_pages
    where sweep_id = $1::uuid and page <= $2::int and done_at is not null)"};

// In a course that uses students' tokens, a sweep that skipped a page and read no row is stored as failed. It does not
// prove that the gradebook is readable again, and switching back would delete the students' tokens.
constexpr db::statement end_sweep{"learning.end_sweep", R"(
    update sweeps
    set finished_at = now(),
        outcome = case
          when $2::text = 'good'
            and pages_skipped > 0
            and rows_read = 0
            and course_id in (select course_id from v_token_courses)
            then 'failed'
          else $2::text
        end
    where sweep_id = $1::uuid and finished_at is null
    returning outcome, course_id, started_at, last_page, rows_read, rows_skipped, pages_skipped,
      extract(epoch from now() - started_at)::double precision as seconds)"};

// ungraded_step_ids: gradable steps that were known before the sweep and that no row of it lists. Rows without any
// result (students who never opened the course) say nothing about them.
// $1 course, $2 when the sweep began, $3 its last page, $4 rows read, $5 rows skipped, $6 pages skipped
constexpr db::statement mark_sweep_succeeded{"learning.mark_sweep_succeeded", R"(
    with layouts as (
      select distinct layout
      from enrollments
      where course_id = $1::bigint and last_read_at >= $2::timestamptz and layout is not null),
    seen as (
      select distinct unnest(r.step_ids) as step_id
      from row_layouts r
      join layouts using (layout)
      where r.course_id = $1::bigint)
    update courses
    set first_sweep_done_at = coalesce(first_sweep_done_at, now()),
        good_sweep_started_at = $2::timestamptz,
        good_sweep_ended_at = now(),
        last_page = $3::int,
        progress_source = 'grade_book',
        grade_book_refused_since = null,
        needed_plan = '',
        last_sweep_good = true,
        students = $4::int,
        skipped_rows = $5::int,
        skipped_pages = $6::int,
        structure_due_at = case
          when structure_failures > 0 then least(structure_due_at, now())
          else structure_due_at
        end,
        ungraded_step_ids = case
          when not exists (select from seen) then '{}'
          else array(
            select s.step_id
            from stepik_steps s
            join stepik_lessons l using (course_id, lesson_id)
            where s.course_id = $1::bigint
              and s.gradable
              and s.removed_at is null
              and l.removed_at is null
              and s.first_seen_at < $2::timestamptz
              and not exists (
                select from seen
                where seen.step_id = s.step_id)
            order by s.step_id)
        end
    where course_id = $1::bigint)"};

constexpr db::statement end_refusal{"learning.end_refusal", R"(
    update courses
    set grade_book_refused_since = null
    where course_id = $1::bigint and grade_book_refused_since is not null)"};

constexpr db::statement mark_sweep_failed{"learning.mark_sweep_failed", R"(
    update courses
    set last_sweep_good = false
    where course_id = $1::bigint)"};

constexpr db::statement update_page_rows{"learning.update_page_rows", R"(
    update courses
    set page_rows = $2::int
    where course_id = $1::bigint and page_rows <> $2::int)"};

constexpr db::statement lock_page{"learning.lock_page", R"(
    select failures
    from sweep_pages
    where sweep_id = $1::uuid and page = $2::int and done_at is null
    for update)"};

constexpr db::statement back_off_page{"learning.back_off_page", R"(
    update sweep_pages
    set failures = $3::int,
        claimed_by = null,
        claimed_until = null,
        retry_at = now() + $4::bigint * interval '1 second'
    where sweep_id = $1::uuid and page = $2::int)"};

constexpr db::statement record_sweep_progress{"learning.record_sweep_progress", R"(
    update sweeps
    set last_progress_at = now()
    where sweep_id = $1::uuid and finished_at is null)"};

constexpr db::statement count_skipped_page{"learning.count_skipped_page", R"(
    update sweeps
    set pages_skipped = pages_skipped + 1
    where sweep_id = $1::uuid and finished_at is null
    returning pages_skipped,
      pages_done + 1 - pages_skipped as pages_read,
      greatest(
        pages_expected,
        (select (learners_count - 1) / nullif(page_rows, 0) + 1
         from courses c
         where c.course_id = sweeps.course_id)) as pages_expected)"};

constexpr db::statement select_previous_page{"learning.select_previous_page", R"(
    select coalesce(s.last_page < $2::int, false) or s.finished_at is not null as ends_before,
      exists (
        select from sweep_pages p
        where p.sweep_id = s.sweep_id and p.page = $2::int - 1 and p.done_at is not null) as is_announced
    from sweeps s
    where s.sweep_id = $1::uuid)"};

constexpr db::statement postpone_page{"learning.postpone_page", R"(
    update sweep_pages p
    set claimed_by = null,
        claimed_until = null,
        retry_at = greatest(b.paused_until, now() + interval '2 seconds')
    from call_budgets b
    where p.sweep_id = $1::uuid and p.page = $2::int and p.done_at is null and b.provider = 'stepik')"};

// Puts up to `count` due pages of a course into the outbox. Returns how many of them were sent before.
int publish_due_pages(
    db::transaction& tx, std::int64_t course_id, int count, std::int64_t term, const events::cause& cause)
{
    int retried = 0;
    std::vector<events::envelope> messages;
    for (const auto& row : tx.exec(take_due_pages, course_id, count)) {
        events::sweep_page_due page_due;
        page_due.sweep_id = db::get<base::uuid>(row, "sweep_id");
        page_due.course_id = course_id;
        page_due.page = db::get<int>(row, "page");
        page_due.term = term;
        messages.push_back(events::wrap(service, page_due, cause));
        retried += db::get<bool>(row, "is_retry") ? 1 : 0;
    }
    outbox::add_envelopes(tx, messages);
    return retried;
}

void record_sweep_metrics(sweep_outcome outcome, std::chrono::duration<double> elapsed)
{
    static auto& seconds = metrics::get_histogram("coursegate_stepik_sweep_seconds",
        "Full sweeps of a course", {}, {0.1, 0.3, 1, 3, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600});
    metrics::get_counter("coursegate_stepik_sweeps_total", "Sweeps, by outcome",
        {{"outcome", std::string(base::name_of(outcome))}})
        .increment();
    if (outcome == sweep_outcome::good)
        seconds.observe(elapsed);
}

// True if this transaction ended the sweep.
bool finish_sweep(db::transaction& tx, const base::uuid& sweep_id, sweep_outcome outcome)
{
    const auto ended = tx.exec(end_sweep, sweep_id, outcome);
    if (ended.empty())
        return false;
    const auto row = ended[0];
    const auto course_id = db::get<std::int64_t>(row, "course_id");
    const auto stored_outcome = db::get<sweep_outcome>(row, "outcome");
    if (stored_outcome == sweep_outcome::good) {
        const auto started_at = db::get<base::time_point>(row, "started_at");
        tx.exec(mark_sweep_succeeded, course_id, started_at, db::get<int>(row, "last_page"),
            db::get<int>(row, "rows_read"), db::get<int>(row, "rows_skipped"),
            db::get<int>(row, "pages_skipped"));
        enqueue_student_lookups(tx, course_id, started_at);
        enqueue_email_lookups(tx, course_id);
    }
    else
        tx.exec(mark_sweep_failed, course_id);
    const std::chrono::duration<double> elapsed(db::get<double>(row, "seconds"));
    tx.after_commit([stored_outcome, elapsed] { record_sweep_metrics(stored_outcome, elapsed); });
    return true;
}

struct page_facts
{
    int read = 0, changed = 0, skipped = 0, passes = 0;
    std::optional<int> last_page;
    bool is_skipped = false;
};

// Marks the page done, and then schedules the next pages or ends the sweep.
void mark_page_done(db::transaction& tx, const page_claim& claim, const page_facts& facts,
    const events::cause& cause, page_saved& saved)
{
    const auto rows = tx.exec(count_page_as_done, claim.sweep_id, claim.page, facts.read, facts.changed,
        facts.skipped, facts.passes, facts.last_page);
    if (rows.empty())
        return; // the sweep ended meanwhile; the rows are still saved
    const auto row = rows[0];
    const auto last_page = db::get_optional<int>(row, "last_page");
    if (last_page) {
        // Count in a separate statement: now that the sweep's row is locked, it sees every finished page.
        if (db::get<int>(row, "pages_done") < *last_page ||
            db::get<int>(tx.exec(count_done, claim.sweep_id, *last_page)[0], "pages") < *last_page)
            return;
        saved.sweep_ended = finish_sweep(tx, claim.sweep_id, sweep_outcome::good);
        return;
    }
    const int scheduled = db::get<int>(row, "pages_scheduled");
    // After a skipped page only the next one is tried, in case Stepik is down.
    const int last_page_needed =
        pages_to_schedule(claim.page, scheduled, facts.is_skipped ? 0 : db::get<int>(row, "pages_expected"));
    if (last_page_needed <= scheduled)
        return;
    tx.exec(insert_pages, claim.sweep_id, scheduled + 1, last_page_needed);
    tx.exec(extend_sweep, claim.sweep_id, last_page_needed);
    tx.wake_after_commit(schedule_topic);
    // Beyond the expected end, pages are discovered one by one. Each takes the place of the page before it,
    // because waiting for the next plan would limit the sweep to one page a second.
    if (last_page_needed == scheduled + 1)
        publish_due_pages(tx, claim.course.course_id, /*count=*/1, db::get<std::int64_t>(row, "term"), cause);
}

// False if the sweep has to fail instead. The students of a skipped page are looked up one by one after the sweep.
bool skip_page(db::transaction& tx, const page_claim& claim)
{
    const auto rows = tx.exec(count_skipped_page, claim.sweep_id);
    if (rows.empty())
        return false;
    const int expected = db::get<int>(rows[0], "pages_expected");
    if (!may_skip_page(db::get<int>(rows[0], "pages_skipped"), db::get<int>(rows[0], "pages_read"), expected))
        return false;
    page_saved ignored;
    mark_page_done(tx, claim,
        {.last_page = claim.page >= expected ? std::optional(claim.page) : std::nullopt, .is_skipped = true},
        /*cause=*/{}, ignored);
    return true;
}

// Records a page's failure: the page backs off or is skipped, or the sweep fails.
void record_page_failure(db::transaction& tx, const page_claim& claim, bool is_permanent = false)
{
    const auto rows = tx.exec(lock_page, claim.sweep_id, claim.page);
    if (rows.empty())
        return; // the page is done or the sweep ended meanwhile
    const int failures = db::get<int>(rows[0], "failures") + 1;
    const auto backoff = page_backoff(failures);
    if (is_permanent || !backoff) {
        if (is_permanent || !skip_page(tx, claim))
            finish_sweep(tx, claim.sweep_id, sweep_outcome::failed);
        return;
    }
    tx.exec(back_off_page, claim.sweep_id, claim.page, failures, static_cast<std::int64_t>(backoff->count()));
    tx.exec(record_sweep_progress, claim.sweep_id);
}

// One transaction of the schedule's leader.
struct schedule_run
{
    db::transaction& tx;
    const sweep_store::settings& settings;
    std::int64_t term;
    schedule_report report{};
    std::vector<events::envelope> envelopes{};
    std::optional<int> outstanding_pages{}; // pages of all sweeps; counted when first needed

    void request_structure_sync(std::int64_t course_id)
    {
        tx.exec(mark_structure_requested, course_id);
        events::structure_sync_due sync_due;
        sync_due.course_id = course_id;
        sync_due.term = term;
        envelopes.push_back(events::wrap(service, sync_due));
        ++report.structures_due;
    }

    void handle_due_work()
    {
        for (const auto& row : tx.exec(find_due)) {
            const auto course_id = db::get<std::int64_t>(row, "course_id");
            switch (db::get<due_work>(row, "kind")) {
            case due_work::structure:
                request_structure_sync(course_id);
                break;
            case due_work::stalled_sweep:
                reschedule_stalled_sweep(row);
                break;
            case due_work::expired_request:
                fail_request(row, course_id);
                break;
            }
        }
        if (!envelopes.empty())
            outbox::add_envelopes(tx, envelopes);
    }

    void start_sweep(std::int64_t course_id)
    {
        const auto rows = tx.exec(begin_sweep, course_id);
        if (rows.empty())
            return;
        const auto course = rows[0];
        const int expected = expected_pages(db::get_optional<int>(course, "last_page"),
            db::get_optional<int>(course, "learners_count"), db::get<int>(course, "page_rows"));
        const int pages = pages_at_start(expected, db::get<bool>(course, "last_sweep_good"));
        const auto sweep_id = base::new_uuid();
        if (db::get<bool>(course, "has_deleted_steps"))
            tx.exec(invalidate_row_digests, course_id);
        tx.exec(drop_old_pages, course_id);
        tx.exec(insert_sweep, sweep_id, course_id, term, db::get<bool>(course, "is_first"), expected, pages,
            db::get<bool>(course, "is_requested"));
        tx.exec(insert_pages, sweep_id, 1, pages);
        ++report.sweeps_begun;
    }

    void execute_plan(const polling_plan& plan, const polling_demand& demand, const polled_courses& courses)
    {
        std::map<std::int64_t, int> pages;
        for (const auto& call : plan.calls) {
            if (call.stepik_user_id)
                report.student_polls.push_back(demand.students.at(call));
            else if (call.lesson_id)
                report.lesson_polls.push_back(demand.lessons.at(call));
            else
                ++pages[call.course_id];
        }
        for (const auto& [course_id, count] : pages)
            report.pages_retried += publish_due_pages(tx, course_id, count, term, {});
        report.is_budget_used_up = std::ssize(plan.calls) >= demand.budget.available_calls();
        // `demand` omits the calls in progress, and whatever the budget has no room for.
        if (report.is_budget_used_up || demand.budget.pages_in_flight + demand.budget.polls_in_flight > 0)
            return;
        report.idle_seconds = seconds_until_next_call(demand.courses, plan, max_idle_seconds);
        for (const auto& [course_id, course] : courses)
            report.idle_seconds = std::min(report.idle_seconds, course.next_sweep_in);
    }

    void reschedule_stalled_sweep(const pqxx::row& row)
    {
        if (!outstanding_pages)
            outstanding_pages = db::get<int>(tx.exec(count_outstanding)[0], "pages");
        const auto timeout = stall_timeout(*outstanding_pages, settings.requests_per_second);
        if (std::chrono::seconds(db::get<int>(row, "stalled_seconds")) < timeout)
            return;
        const auto sweep_id = db::get<base::uuid>(row, "id");
        bool has_exhausted_page = false;
        for (const auto& stuck : tx.exec(reschedule_stuck_pages, sweep_id))
            has_exhausted_page |= !page_backoff(db::get<int>(stuck, "failures"));
        tx.exec(adopt_sweep, sweep_id, term); // messages of an earlier leader are void from here on
        if (has_exhausted_page)
            finish_sweep(tx, sweep_id, sweep_outcome::failed);
    }

    void fail_request(const pqxx::row& row, std::int64_t course_id)
    {
        const auto request_id = db::get<base::uuid>(row, "id");
        const std::string detail = "the request was not processed within 15 minutes";
        for (const auto& request : tx.exec(expire_request, request_id, detail)) {
            events::sync_completed completed;
            completed.request_id = request_id;
            completed.course_id = course_id;
            completed.stepik_user_id = db::get<std::int64_t>(request, "stepik_user_id");
            request_reads(tx, course_id, {completed.stepik_user_id});
            completed.outcome = events::sync_outcome::failed;
            completed.detail = detail;
            completed.checked_at = db::get<base::time_point>(request, "finished_at");
            envelopes.push_back(events::wrap(service, completed));
            ++report.requests_expired;
        }
    }
};

} // namespace

sweep_store::sweep_store(db::pool& pool, settings configuration)
    : pool_(pool), settings_(std::move(configuration))
{}

async::task<schedule_report> sweep_store::run_schedule_tick(std::set<planned_call> calls_in_flight)
{
    const std::chrono::duration<double> now = std::chrono::steady_clock::now().time_since_epoch();
    co_return co_await pool_.transact([&](db::transaction& tx) {
        const auto lease = db::acquire_lease(tx, lease_name, settings_.instance, settings_.lease);
        if (!lease)
            return schedule_report{};
        schedule_run run{tx, settings_, lease->term};
        run.handle_due_work();
        const auto courses = read_polled_courses(tx, settings_.sweep_interval_seconds);
        for (const auto& [course_id, course] : courses)
            if (course.is_sweep_due)
                run.start_sweep(course_id);
        const auto demand = read_polling_demand(tx, courses,
            {.calls_per_second = settings_.requests_per_second, .concurrency = settings_.concurrency},
            calls_in_flight);
        const auto plan = plan_calls(demand.courses, demand.budget, rotation_, now.count());
        run.execute_plan(plan, demand, courses);
        rotation_ = plan.rotation; // if the transaction fails, a course loses one turn
        run.report.is_leader = true;
        run.report.term = lease->term;
        return run.report;
    });
}

async::task<void> sweep_store::choose_discovery()
{
    co_await pool_.transact([this](db::transaction& tx) {
        choose_discovery_methods(tx, settings_.sweep_interval_seconds.has_value());
    });
}

async::task<void> sweep_store::release_leadership()
{
    co_await pool_.transact([this](db::transaction& tx) {
        // Renewing shows whether we hold the lease; release it only then.
        if (const auto lease = db::acquire_lease(tx, lease_name, settings_.instance, settings_.lease))
            db::release_lease(tx, *lease);
    });
}

async::task<void> sweep_store::purge_old_records()
{
    co_await pool_.transact([](db::transaction& tx) {
        tx.exec(purge_sweeps);
        tx.exec(purge_requests);
        tx.exec(purge_checks);
        tx.exec(purge_pauses);
        purge_submission_hints(tx);
    });
}

async::task<std::optional<page_claim>> sweep_store::claim_sweep_page(
    const events::sweep_page_due& event, base::uuid message_id)
{
    // If the commit is in doubt, the message is redelivered, and its own claim does not block it.
    co_return co_await pool_.autocommit([&](db::transaction& tx) -> std::optional<page_claim> {
        const auto rows = tx.exec(claim_page, event.sweep_id, event.page, message_id, event.term);
        if (rows.empty())
            return std::nullopt;
        page_claim claim;
        claim.claimed_at_steady = std::chrono::steady_clock::now();
        claim.claimed_at = db::get<base::time_point>(rows[0], "claimed_at");
        claim.sweep_id = event.sweep_id;
        claim.page = event.page;
        claim.is_first_sweep = db::get<bool>(rows[0], "is_first");
        claim.learners_count = db::get_optional<int>(rows[0], "learners_count");
        claim.was_unhealthy = db::get<bool>(rows[0], "was_unhealthy");
        claim.course = read_course(rows[0], db::get<std::int64_t>(rows[0], "course_id"));
        return claim;
    });
}

async::task<page_saved> sweep_store::save_page(
    const page_claim& claim, bool is_last, int rows_on_page, int malformed, const rows_to_save& rows)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        page_saved saved;
        saved.rows = save_rows(tx, rows);
        outbox::add_envelopes(tx, saved.rows.events);
        page_facts facts;
        facts.read = saved.rows.read;
        facts.changed = saved.rows.changed;
        facts.skipped = saved.rows.skipped + malformed;
        facts.passes = static_cast<int>(saved.rows.passes.size());
        if (is_last)
            facts.last_page = claim.page;
        else if (claim.page == 1 && rows_on_page > 0)
            // A page with a successor is full, so it gives the page size.
            tx.exec(update_page_rows, claim.course.course_id, rows_on_page);
        mark_page_done(tx, claim, facts, rows.cause, saved);
        if (claim.was_unhealthy)
            tx.exec(end_refusal, claim.course.course_id);
        return saved;
    });
}

async::task<bool> sweep_store::handle_missing_page(const page_claim& claim)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        const auto rows = tx.exec(select_previous_page, claim.sweep_id, claim.page);
        if (rows.empty() || db::get<bool>(rows[0], "ends_before"))
            return true;
        // The previous page was read and said that this page exists.
        if (db::get<bool>(rows[0], "is_announced"))
            record_page_failure(tx, claim);
        else
            tx.exec(postpone_page, claim.sweep_id, claim.page);
        return false;
    });
}

async::task<void> sweep_store::postpone_sweep_page(const page_claim& claim)
{
    co_await pool_.transact([&](db::transaction& tx) { tx.exec(postpone_page, claim.sweep_id, claim.page); });
}

async::task<void> sweep_store::fail_sweep_page(const page_claim& claim, bool is_permanent)
{
    co_await pool_.transact([&](db::transaction& tx) { record_page_failure(tx, claim, is_permanent); });
}

async::task<bool> sweep_store::handle_gradebook_denied(
    const page_claim& claim, std::string needed_plan, bool is_admin)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        finish_sweep(tx, claim.sweep_id, sweep_outcome::refused);
        return record_gradebook_denial(tx, claim.course.course_id, needed_plan, is_admin);
    });
}

async::task<void> sweep_store::abandon_sweep(const page_claim& claim)
{
    co_await pool_.transact(
        [&](db::transaction& tx) { finish_sweep(tx, claim.sweep_id, sweep_outcome::abandoned); });
}

} // namespace coursegate::stepik_sync
