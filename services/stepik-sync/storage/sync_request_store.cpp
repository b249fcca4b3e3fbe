#include "storage/sync_request_store.hpp"
#include "storage/student_activity.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/sync_completed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "storage/course_row_parsing.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

using events::sync_outcome;

constexpr db::statement open_request{"learning.open_request", R"(
    with inserted as (
      insert into sync_requests (request_id, course_id, stepik_user_id, requested_by)
      values ($1::uuid, $2::bigint, $3::bigint, $4::text)
      on conflict (request_id) do nothing)
    select coalesce(r.finished_at is not null, false) as answered,
      exists (
        select from catalog.v_courses
        where state = 'connected' and course_id <> $2::bigint) as has_other_courses,
      v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext, v.sweep_interval_seconds, v.updated_at
    from (select 1) one
    left join sync_requests r on r.request_id = $1::uuid
    left join catalog.v_courses v on v.course_id = $2::bigint)"};

// One row per student. A request may call Stepik only if this returns the row. The same request gets the row
// again after a redelivery or a crash.
constexpr db::statement start_check{"learning.start_check", R"(
    insert into student_checks as c (course_id, stepik_user_id, request_id, requested_at)
    values ($1::bigint, $2::bigint, $3::uuid, now())
    on conflict (course_id, stepik_user_id) do update
    set request_id = excluded.request_id,
        requested_at = now()
    where c.request_id = excluded.request_id or c.requested_at < now() - $4::bigint * interval '1 second'
    returning true as may_call)"};

constexpr db::statement read_check{"learning.read_check", R"(
    select ceil(extract(epoch from requested_at + $3::bigint * interval '1 second' - now()))::int
      as seconds_left
    from student_checks
    where course_id = $1::bigint and stepik_user_id = $2::bigint)"};

// A failed check does not start the cooldown.
constexpr db::statement delete_check{"learning.delete_check", R"(
    delete from student_checks
    where course_id = $1::bigint and stepik_user_id = $2::bigint and request_id = $3::uuid)"};

constexpr db::statement finish_request{"learning.finish_request", R"(
    update sync_requests
    set finished_at = now(),
        outcome = $2::text,
        detail = $3::text
    where request_id = $1::uuid and finished_at is null
    returning finished_at)"};

struct sync_response
{
    sync_outcome outcome;
    std::optional<std::string> detail;
    std::vector<std::int64_t> newly_passed_lesson_ids{};
};

// Publishes `envelopes`, and then the response unless the request is already answered.
void finish_and_publish_response(db::transaction& tx, const events::sync_requested& request,
    sync_response response, const events::cause& cause, std::vector<events::envelope> envelopes = {})
{
    const auto rows = tx.exec(finish_request, request.request_id, response.outcome, response.detail);
    if (rows.empty()) {
        outbox::add_envelopes(tx, envelopes);
        return;
    }
    events::sync_completed completed;
    completed.request_id = request.request_id;
    completed.course_id = request.course_id;
    completed.stepik_user_id = request.stepik_user_id;
    completed.outcome = response.outcome;
    completed.newly_passed_lesson_ids = std::move(response.newly_passed_lesson_ids);
    completed.detail = response.detail;
    completed.checked_at = db::get<base::time_point>(rows[0], "finished_at");
    envelopes.push_back(events::wrap("stepik-sync", completed, cause));
    outbox::add_envelopes(tx, envelopes);
}

} // namespace

request_store::request_store(db::pool& pool, std::chrono::seconds cooldown) : pool_(pool), cooldown_(cooldown)
{}

async::task<request_claim> request_store::begin_request(
    const events::sync_requested& request, events::cause cause)
{
    const auto cooldown = static_cast<std::int64_t>(cooldown_.count());
    co_return co_await pool_.transact([&](db::transaction& tx) {
        request_claim out;
        const auto row = tx.exec(open_request, request.request_id, request.course_id, request.stepik_user_id,
            request.requested_by)[0];
        if (db::get<bool>(row, "answered"))
            return out;
        out.course = read_course(row, request.course_id);
        out.has_other_courses = db::get<bool>(row, "has_other_courses");
        if (tx.exec(start_check, request.course_id, request.stepik_user_id, request.request_id, cooldown)
                .empty())
        {
            const auto cooldown_rows =
                tx.exec(read_check, request.course_id, request.stepik_user_id, cooldown);
            const int seconds =
                cooldown_rows.empty() ? 0 : std::max(0, db::get<int>(cooldown_rows[0], "seconds_left"));
            finish_and_publish_response(tx, request,
                {sync_outcome::cooldown,
                    "Progress was just refreshed. Try again in " + std::to_string(seconds) + " s."},
                cause);
            return out;
        }
        out.is_answered = false;
        return out;
    });
}

async::task<rows_saved> request_store::complete_request(
    const events::sync_requested& request, const progress_snapshot& snapshot, events::cause cause)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        auto saved = save_progress_snapshot(tx, snapshot, cause);
        record_served_request(tx, request.course_id, request.stepik_user_id);
        std::vector<std::int64_t> lessons;
        for (const auto& [student, lesson] : saved.passes)
            if (student == request.stepik_user_id)
                lessons.push_back(lesson);
        std::optional<std::string> detail;
        if (saved.skipped > 0)
            detail = "Part of the Stepik response is invalid: " + saved.first_error + ".";
        if (saved.teachers > 0)
            detail = "This Stepik account teaches the course, so it has no progress.";
        if (!snapshot.row)
            detail = "This Stepik account is not enrolled in the course.";
        finish_and_publish_response(tx, request,
            {saved.teachers > 0 || !snapshot.row ? sync_outcome::not_enrolled : sync_outcome::checked, detail,
                std::move(lessons)},
            cause, std::move(saved.events));
        return saved;
    });
}

async::task<void> request_store::fail_request(
    const events::sync_requested& request, std::string detail, events::cause cause)
{
    co_await pool_.transact([&](db::transaction& tx) {
        request_reads(tx, request.course_id, {request.stepik_user_id});
        tx.exec(delete_check, request.course_id, request.stepik_user_id, request.request_id);
        finish_and_publish_response(tx, request, {sync_outcome::failed, detail}, cause);
    });
}

} // namespace coursegate::stepik_sync
