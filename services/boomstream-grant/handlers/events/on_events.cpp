#include "handlers/events/on_events.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/events/access_ended.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/boom_code_rotated.hpp"
#include "coursegate/events/course_connected.hpp"
#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/lesson_media_changed.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/lesson_sent_for_review.hpp"
#include "coursegate/events/student_enrolled.hpp"
#include "coursegate/events/student_left.hpp"
#include "handlers/events/on_requests.hpp"
#include "storage/audits/audits.hpp"
#include "storage/audits/lost_codes.hpp"
#include "storage/calls/due_calls.hpp"
#include "storage/calls/duplicate_email_probes.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/videos/free_videos.hpp"
#include "storage/videos/video_metadata.hpp"

namespace coursegate::boomstream_grant {

namespace {

// The RabbitMQ queues. They are unrelated to the fresh and backfill work queues, which a mark's rank selects.
constexpr auto passes_queue = "boomstream-grant.passes";
constexpr auto changes_queue = "boomstream-grant.changes";
constexpr std::size_t max_marks_per_batch = 200;

// Measured on 2 cores: batching raises the throughput from 750 to 970 unlocked videos a second.
using dirty_passes = async::batcher<dirty_pass>;

// A student passed a lesson, or sent it for review. Unless that is old news (`backfill`), they get the first rank of
// the fresh work queue. Passes come in bursts: those that arrive during one commit are batched into the next.
template <class E>
struct on_passed_or_in_review
{
    std::shared_ptr<dirty_passes> passes;

    async::task<events::verdict> operator()(const E& event, events::message_context&) const
    {
        dirty_pass mark;
        mark.stepik_user_id = event.stepik_user_id;
        mark.rank = event.backfill ? student_rank::backfill : student_rank::new_pass;
        co_await passes->add(mark);
        co_return events::verdict::ack();
    }
};

// Accounts and enrollments come in bursts too: an import links thousands. Measured on 2 cores: batching raises the
// throughput from 2,800 to 8,000 such events a second.
using dirty_students = async::batcher<dirty_student>;

// A student joined, rejoined or left a course.
template <class E>
struct on_enrollment
{
    std::shared_ptr<dirty_students> students;

    async::task<events::verdict> operator()(const E& event, events::message_context&) const
    {
        dirty_student mark;
        mark.course_id = event.course_id;
        mark.stepik_user_id = event.stepik_user_id;
        co_await students->add(mark);
        co_return events::verdict::ack();
    }
};

// Uses the backfill work queue: an import links thousands of accounts, and their earlier passes are backfill anyway.
struct on_account_linked
{
    std::shared_ptr<dirty_students> students;

    async::task<events::verdict> operator()(
        const events::account_linked& event, events::message_context&) const
    {
        dirty_student mark;
        mark.user_id = event.user_id;
        mark.rank = student_rank::backfill;
        co_await students->add(mark);
        co_return events::verdict::ack();
    }
};

// A change to one account. The student waits for it, so it uses the fresh work queue.
template <class E>
struct on_account_changed
{
    std::shared_ptr<dirty_students> students;

    async::task<events::verdict> operator()(const E& event, events::message_context&) const
    {
        dirty_student mark;
        mark.user_id = event.user_id;
        co_await students->add(mark);
        co_return events::verdict::ack();
    }
};

// Wakes the email probe and free video loops, which find out from the catalog what has changed.
void wake_jobs(db::transaction& tx)
{
    wake_email_probes(tx);
    wake_free_videos(tx);
}

// Media, rules, structure and the access expiry concern everybody in the course.
template <class E>
struct on_course_changed
{
    db::pool& db;

    async::task<events::verdict> operator()(const E& event, events::message_context& context) const
    {
        const int marked = co_await db.transact([&event](db::transaction& tx) {
            delete_obsolete_findings(tx, event.course_id);
            wake_jobs(tx);
            if constexpr (std::is_same_v<E, events::lesson_media_changed>)
                for (const auto lesson_id : event.lesson_ids)
                    request_video_checks(tx, event.course_id, lesson_id);
            return mark_course_dirty(tx, event.course_id);
        });
        context.log.info("course changed, students queued for reconciliation",
            {{"course_id", event.course_id}, {"students", marked}});
        co_return events::verdict::ack();
    }
};

// The key may have changed, so retry the calls that waited for manual action to fix the connection.
struct on_course_connected
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::course_connected& event, events::message_context& context) const
    {
        const int marked = co_await db.transact([&event](db::transaction& tx) {
            // Locks reconcile_queue rows before buyers, in the same order as reconcile_round(), to avoid deadlocks.
            const int out = mark_course_dirty(tx, event.course_id);
            delete_obsolete_findings(tx, event.course_id);
            schedule_key_probe_now(tx, event.course_id);
            request_lost_code_audit(tx, event.course_id);
            request_video_checks(tx, event.course_id);
            retry_blocked_calls(tx, event.course_id);
            wake_jobs(tx);
            return out;
        });
        context.log.info("course connected, students queued for reconciliation",
            {{"course_id", event.course_id}, {"students", marked}});
        co_return events::verdict::ack();
    }
};

} // namespace

void subscribe(
    events::subscriptions& subscriptions, async::executor ex, db::pool& db, const base::keyring& keys)
{
    auto write_passes = [&db](std::vector<dirty_pass> all) -> async::task<void> {
        co_await db.autocommit([&all](db::transaction& tx) { mark_passes_dirty(tx, all); });
    };
    auto write_students = [&db](std::vector<dirty_student> all) -> async::task<void> {
        co_await db.autocommit([&all](db::transaction& tx) { mark_students_dirty(tx, all); });
    };
    const auto passed = std::make_shared<dirty_passes>(ex, max_marks_per_batch, write_passes);
    const auto students = std::make_shared<dirty_students>(ex, max_marks_per_batch, write_students);
    subscriptions.on<events::lesson_passed>(passes_queue, "boomstream_grant.on_lesson_passed",
        on_passed_or_in_review<events::lesson_passed>{passed});
    subscriptions.on<events::lesson_sent_for_review>(passes_queue,
        "boomstream_grant.on_lesson_sent_for_review",
        on_passed_or_in_review<events::lesson_sent_for_review>{passed});
    subscriptions.on<events::student_enrolled>(changes_queue, "boomstream_grant.on_student_enrolled",
        on_enrollment<events::student_enrolled>{students});
    subscriptions.on<events::student_left>(
        changes_queue, "boomstream_grant.on_student_left", on_enrollment<events::student_left>{students});
    subscriptions.on<events::account_linked>(
        changes_queue, "boomstream_grant.on_account_linked", on_account_linked{students});
    subscriptions.on<events::boom_code_rotated>(changes_queue, "boomstream_grant.on_boom_code_rotated",
        on_account_changed<events::boom_code_rotated>{students});
    subscriptions.on<events::entitlement_changed>(changes_queue, "boomstream_grant.on_entitlement_changed",
        on_account_changed<events::entitlement_changed>{students});
    subscriptions.on<events::lesson_media_changed>(changes_queue, "boomstream_grant.on_lesson_media_changed",
        on_course_changed<events::lesson_media_changed>{db});
    subscriptions.on<events::access_rule_changed>(changes_queue, "boomstream_grant.on_access_rule_changed",
        on_course_changed<events::access_rule_changed>{db});
    subscriptions.on<events::access_ended>(
        changes_queue, "boomstream_grant.on_access_ended", on_course_changed<events::access_ended>{db});
    subscriptions.on<events::course_structure_synced>(changes_queue,
        "boomstream_grant.on_course_structure_synced",
        on_course_changed<events::course_structure_synced>{db});
    subscriptions.on<events::course_connected>(
        changes_queue, "boomstream_grant.on_course_connected", on_course_connected{db});
    subscribe_requests(subscriptions, db, keys);
}

} // namespace coursegate::boomstream_grant
