#include "storage/planning/grant_events.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/grant_failed.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/grant_revoked.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::boomstream_grant {
namespace {

template <class Event>
Event event_about(const grant& row)
{
    Event event;
    event.grant_id = row.grant_id;
    event.user_id = row.user_id;
    event.stepik_user_id = row.stepik_user_id;
    event.course_id = row.course_id;
    event.lesson_id = row.lesson_id;
    event.subscription_code = row.subscription_code;
    return event;
}

events::envelope issued_event(const grant& row)
{
    auto event = event_about<events::grant_issued>(row);
    event.cause = row.cause;
    event.priority = row.priority;
    event.earliest_passed_at = row.earliest_passed_at;
    event.latest_passed_at = row.latest_passed_at;
    event.seen_at = row.seen_at;
    event.queued_at = row.queued_at;
    event.requested_at = row.requested_at;
    event.confirmed_at = *row.confirmed_at;
    return events::wrap(service_name, event);
}

events::envelope failed_event(const grant& row)
{
    auto event = event_about<events::grant_failed>(row);
    event.reason = row.provider_reason.value_or("Boomstream gave no reason.");
    event.attempts = row.attempts;
    event.next_attempt_at = row.next_attempt_at;
    event.failed_at = *row.failed_at;
    return events::wrap(service_name, event);
}

events::envelope revoked_event(const grant& row, const std::optional<std::string>& message_to_student)
{
    auto event = event_about<events::grant_revoked>(row);
    event.actor = *row.revoked_by;
    event.reason = *row.revoke_reason;
    if (event.reason.empty()) // forget_deleted_accounts() has erased it, but the event's schema requires one
        event.reason = "The account was deleted.";
    event.message_to_student = message_to_student;
    event.revoked_at = *row.revoked_at;
    return events::wrap(service_name, event);
}

void count_confirmation(db::transaction& tx, const grant& row)
{
    static auto& fresh = metrics::get_counter(
        "coursegate_grants_confirmed_total", "Confirmed grants, by priority", {{"priority", "fresh"}});
    static auto& backfill = metrics::get_counter(
        "coursegate_grants_confirmed_total", "Confirmed grants, by priority", {{"priority", "backfill"}});
    static auto& seconds = metrics::get_histogram("coursegate_grant_seconds",
        "Time from detecting a passed lesson on Stepik to confirmation by Boomstream, excluding backfill");
    const bool is_fresh = row.priority == call_priority::fresh;
    tx.after_commit([is_fresh, seen_at = row.seen_at, confirmed_at = *row.confirmed_at] {
        (is_fresh ? fresh : backfill).increment();
        if (is_fresh && seen_at)
            seconds.observe(confirmed_at - *seen_at);
    });
}

} // namespace

void publish_grant_events(db::transaction& tx, const std::vector<grant_event>& changes)
{
    std::vector<events::envelope> envelopes;
    for (const auto& [row, message_to_student] : changes) {
        if (row.state == grant_state::confirmed)
            count_confirmation(tx, row);
        if (row.entitled_by == canary_source)
            continue;
        if (row.state == grant_state::confirmed)
            envelopes.push_back(issued_event(row));
        else if (row.state == grant_state::failed)
            envelopes.push_back(failed_event(row));
        else
            envelopes.push_back(revoked_event(row, message_to_student));
    }
    outbox::add_envelopes(tx, envelopes);
}

} // namespace coursegate::boomstream_grant
