#include "storage/planning/grant_events.hpp"

#include "domain/desired_grants.hpp"

#include "coursegate/events/grant_failed.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/grant_revoked.hpp"
#include "coursegate/metrics/metrics.hpp"

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

template <class E>
E make_grant_event(const pqxx::row& row)
{
    E event;
    event.grant_id = get<base::uuid>(row, "grant_id");
    event.user_id = get<base::uuid>(row, "user_id");
    event.stepik_user_id = get_optional<std::int64_t>(row, "stepik_user_id");
    event.course_id = get<std::int64_t>(row, "course_id");
    event.lesson_id = get<std::int64_t>(row, "lesson_id");
    event.subscription_code = get<std::string>(row, "subscription_code");
    return event;
}

template <class E>
void add_event_unless_canary(event_list& to, const pqxx::row& row, const E& event)
{
    if (get_optional<std::string>(row, "entitled_by") != canary_source)
        to.push_back(events::wrap(service_name, event));
}

} // namespace

void add_grant_issued_event(event_list& to, const pqxx::row& row)
{
    auto event = make_grant_event<events::grant_issued>(row);
    event.cause = get<std::string>(row, "cause");
    event.priority = get<std::string>(row, "priority");
    event.earliest_passed_at = get_optional<base::time_point>(row, "earliest_passed_at");
    event.latest_passed_at = get_optional<base::time_point>(row, "latest_passed_at");
    event.seen_at = get_optional<base::time_point>(row, "seen_at");
    event.queued_at = get<base::time_point>(row, "queued_at");
    event.requested_at = get_optional<base::time_point>(row, "requested_at");
    event.confirmed_at = get<base::time_point>(row, "confirmed_at");
    add_event_unless_canary(to, row, event);
}

void add_grant_failed_event(event_list& to, const pqxx::row& row)
{
    auto event = make_grant_event<events::grant_failed>(row);
    event.reason = get<std::string>(row, "provider_reason");
    event.attempts = get<int>(row, "attempts");
    event.next_attempt_at = get_optional<base::time_point>(row, "next_attempt_at");
    event.failed_at = get<base::time_point>(row, "failed_at");
    add_event_unless_canary(to, row, event);
}

void add_grant_revoked_event(event_list& to, const pqxx::row& row)
{
    auto event = make_grant_event<events::grant_revoked>(row);
    event.actor = get<std::string>(row, "revoked_by");
    event.reason = get<std::string>(row, "revoke_reason");
    if (event.reason.empty()) // forget_deleted_accounts() has erased it, but the event's schema requires one
        event.reason = "The account was deleted.";
    event.message_to_student = get_optional<std::string>(row, "message_to_student");
    event.revoked_at = get<base::time_point>(row, "revoked_at");
    add_event_unless_canary(to, row, event);
}

confirmation read_confirmation_row(const pqxx::row& row)
{
    confirmation out;
    out.priority = get<call_priority>(row, "priority");
    if (const auto seen = get_optional<base::time_point>(row, "seen_at"))
        out.latency = get<base::time_point>(row, "confirmed_at") - *seen;
    return out;
}

void record_confirmation_metrics(const std::vector<confirmation>& confirmed)
{
    static auto& fresh = metrics::get_counter(
        "coursegate_grants_confirmed_total", "Confirmed grants, by priority", {{"priority", "fresh"}});
    static auto& backfill = metrics::get_counter(
        "coursegate_grants_confirmed_total", "Confirmed grants, by priority", {{"priority", "backfill"}});
    static auto& seconds = metrics::get_histogram("coursegate_grant_seconds",
        "Time from detecting a passed lesson on Stepik to confirmation by Boomstream, excluding backfill");
    for (const auto& c : confirmed) {
        (c.priority == call_priority::fresh ? fresh : backfill).increment();
        if (c.priority == call_priority::fresh && c.latency)
            seconds.observe(*c.latency);
    }
}

} // namespace coursegate::boomstream_grant
