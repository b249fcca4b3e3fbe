#include "handlers/events/on_requests.hpp"

#include "coursegate/events/audit_requested.hpp"
#include "coursegate/events/buyer_import_requested.hpp"
#include "coursegate/events/device_reset_requested.hpp"
#include "coursegate/events/grant_requested.hpp"
#include "coursegate/events/grant_revoke_requested.hpp"
#include "coursegate/events/undo_requested.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "storage/audits/audits.hpp"
#include "storage/audits/external_buyers.hpp"
#include "storage/calls/awaited_lesson_priority.hpp"
#include "storage/calls/device_activations.hpp"
#include "storage/calls/stalled_players.hpp"
#include "storage/requests/buyer_requests.hpp"
#include "storage/requests/grant_requests.hpp"
#include "storage/requests/request_verification.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {

namespace {

using events::work_request_kind;

constexpr auto requests_queue = "boomstream-grant.requests";

// The student is at a lesson's page, and either waits for its grant or has a player that did not start.
void handle_waiting_student(db::transaction& tx, const events::device_reset_requested& event)
{
    const auto reason = load_lesson_request(tx, event.request_id);
    const auto priority =
        reason == lesson_request::automatic_repair ? call_priority::backfill : call_priority::fresh;
    if (reason == lesson_request::awaits_grant)
        finish_buyer_request(
            tx, event.request_id, /*is_done=*/true, "Boomstream requests for this lesson were prioritized.");
    else
        repair_playback(tx, event.user_id, event.course_id, *event.lesson_id, priority);
    prioritize_awaited_lessons(tx, {event.user_id});
    mark_user_dirty(tx, event.user_id, rank_in(priority)); // the grant may not be planned yet
}

// The consumer logs it as a dead letter.
events::verdict reject_unrecorded_request()
{
    metrics::get_counter("coursegate_unmatched_request_events_total",
        "Request events with no matching request recorded by web-gateway")
        .increment();
    return events::verdict::dead_letter("request was not recorded by web-gateway");
}

recorded_request expected_record_of(const events::grant_requested& event)
{
    return {event.request_id, work_request_kind::grant, event.course_id, event.lesson_id, event.user_id};
}

recorded_request expected_record_of(const events::grant_revoke_requested& event)
{
    return {event.request_id, work_request_kind::revoke, event.course_id, event.lesson_id, event.user_id};
}

recorded_request expected_record_of(const events::undo_requested& event)
{
    const auto kind = base::find_enum<work_request_kind>(base::name_of(event.kind)).value();
    const bool is_undone = kind != work_request_kind::reset;
    return {event.request_id, kind, event.course_id, event.lesson_id, event.user_id, is_undone};
}

template <class E>
struct on_manual_request
{
    db::pool& db;

    async::task<events::verdict> operator()(const E& event, events::message_context& context) const
    {
        const auto message_id = context.message_id();
        const auto expected_request = expected_record_of(event);
        const bool is_recorded = co_await db.transact([&](db::transaction& tx) {
            if (!is_request_recorded(tx, expected_request))
                return false;
            if (outbox::is_first_delivery(tx, context.handler, message_id))
                receive_request(tx, event.request_id);
            return true;
        });
        if (!is_recorded)
            co_return reject_unrecorded_request();
        context.log.info(expected_request.is_undone ? "request undone" : "manual request received",
            {{"request_id", event.request_id}, {"kind", base::name_of(expected_request.kind)},
                {"user_id", event.user_id}, {"course_id", event.course_id}, {"lesson_id", event.lesson_id},
                {"actor", event.actor}});
        co_return events::verdict::ack();
    }
};

struct on_audit_requested
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::audit_requested& event, events::message_context& context) const
    {
        audit_request request;
        request.request_id = event.request_id;
        request.course_id = event.course_id;
        request.dry_run = event.dry_run;
        request.max_repairs = event.max_repairs;
        request.actor = event.actor;
        const auto message_id = context.message_id();
        const recorded_request expected_request{event.request_id, work_request_kind::audit, event.course_id};
        const bool is_recorded = co_await db.transact([&](db::transaction& tx) {
            if (!is_request_recorded(tx, expected_request))
                return false;
            if (outbox::is_first_delivery(tx, context.handler, message_id))
                add_audit(tx, request);
            return true;
        });
        co_return is_recorded ? events::verdict::ack() : reject_unrecorded_request();
    }
};

struct on_device_reset_requested
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::device_reset_requested& event, events::message_context& context) const
    {
        buyer_request request;
        request.request_id = event.request_id;
        request.kind = event.lesson_id ? buyer_request_kind::playback : buyer_request_kind::renew;
        request.lesson_id = event.lesson_id;
        request.course_id = event.course_id;
        request.user_id = event.user_id;
        request.actor = event.actor;
        const recorded_request expected_request{
            event.request_id, work_request_kind::devices, event.course_id, event.lesson_id, event.user_id};
        const bool is_recorded = co_await db.transact([&](db::transaction& tx) {
            if (!is_request_recorded(tx, expected_request))
                return false;
            if (!add_buyer_request(tx, request))
                return true;
            if (event.lesson_id)
                handle_waiting_student(tx, event);
            else if (renew_activations(tx, event.user_id, event.course_id) == 0)
                finish_buyer_request(tx, event.request_id, /*is_done=*/false,
                    "The student has no Boomstream access in this course.");
            return true;
        });
        if (!is_recorded)
            co_return reject_unrecorded_request();
        context.log.info(event.lesson_id ? "playback failure reported" : "more devices requested",
            {{"request_id", event.request_id}, {"user_id", event.user_id}, {"course_id", event.course_id}});
        co_return events::verdict::ack();
    }
};

struct on_buyer_import_requested
{
    db::pool& db;
    const base::keyring& keys;

    async::task<events::verdict> operator()(
        const events::buyer_import_requested& event, events::message_context& context) const
    {
        const bool leaves_all = event.resolution == events::buyer_resolution::leave;
        buyer_request request;
        request.request_id = event.request_id;
        request.kind = leaves_all ? buyer_request_kind::leave : buyer_request_kind::take_over;
        request.course_id = event.course_id;
        request.actor = event.actor;
        const auto buyer = base::parse_uuid(event.buyer_id.value_or(""));
        const auto user = base::parse_uuid(event.user_id.value_or(""));
        if (!leaves_all && (!buyer.has_value() || !user.has_value()))
            co_return events::verdict::dead_letter("takeover request lacks a buyer or a student");
        if (user.has_value())
            request.user_id = *user;
        std::string refusal;
        const recorded_request expected_request{
            event.request_id, work_request_kind::takeover, event.course_id, std::nullopt, request.user_id};
        const bool is_recorded = co_await db.transact([&](db::transaction& tx) {
            if (!is_request_recorded(tx, expected_request))
                return false;
            if (!add_buyer_request(tx, request))
                return true;
            if (leaves_all) {
                const auto ignored = ignore_external_buyers(tx, event.course_id);
                finish_buyer_request(tx, event.request_id, /*is_done=*/true,
                    std::to_string(ignored) + " buyers were ignored.");
                return true;
            }
            buyer_import imported;
            imported.external_buyer_id = *buyer;
            imported.user_id = *user;
            imported.keep = event.resolution == events::buyer_resolution::keep;
            imported.request_id = event.request_id;
            refusal = "This course is not connected to this site.";
            for (const auto& c : read_courses(tx))
                if (c.course_id == event.course_id)
                    refusal = import_external_buyer(tx, keys, c, imported);
            finish_buyer_request(
                tx, event.request_id, refusal.empty(), refusal.empty() ? "Buyer imported." : refusal);
            return true;
        });
        if (!is_recorded)
            co_return reject_unrecorded_request();
        context.log.info("external buyer resolved",
            {{"request_id", event.request_id}, {"course_id", event.course_id},
                {"resolution", base::name_of(event.resolution)}, {"refused", refusal}});
        co_return events::verdict::ack();
    }
};

} // namespace

void subscribe_requests(events::subscriptions& subscriptions, db::pool& db, const base::keyring& keys)
{
    subscriptions.on<events::grant_requested>(requests_queue, "boomstream_grant.on_grant_requested",
        on_manual_request<events::grant_requested>{db});
    subscriptions.on<events::grant_revoke_requested>(requests_queue,
        "boomstream_grant.on_grant_revoke_requested", on_manual_request<events::grant_revoke_requested>{db});
    subscriptions.on<events::undo_requested>(
        requests_queue, "boomstream_grant.on_undo_requested", on_manual_request<events::undo_requested>{db});
    subscriptions.on<events::audit_requested>(
        requests_queue, "boomstream_grant.on_audit_requested", on_audit_requested{db});
    subscriptions.on<events::device_reset_requested>(
        requests_queue, "boomstream_grant.on_device_reset_requested", on_device_reset_requested{db});
    subscriptions.on<events::buyer_import_requested>(
        requests_queue, "boomstream_grant.on_buyer_import_requested", on_buyer_import_requested{db, keys});
}

} // namespace coursegate::boomstream_grant
