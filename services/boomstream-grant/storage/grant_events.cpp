#include "storage/grant_events.hpp"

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
    E e;
    e.grant_id = get<base::uuid>(row, "grant_id");
    e.user_id = get<base::uuid>(row, "user_id");
    e.stepik_user_id = get_optional<std::int64_t>(row, "stepik_user_id");
    e.course_id = get<std::int64_t>(row, "course_id");
    e.lesson_id = get<std::int64_t>(row, "lesson_id");
    e.subscription_code = get<std::string>(row, "subscription_code");
    return e;
}

template <class E>
void add_event_unless_canary(event_list& to, const pqxx::row& row, const E& e)
{
    if (get_optional<std::string>(row, "entitled_by") != canary_source)
        to.push_back(events::wrap(service_name, e));
}

} // namespace

void add_grant_issued_event(event_list& to, const pqxx::row& row)
{
    if (get<bool>(row, "is_migration"))
        return;
    auto e = make_grant_event<events::grant_issued>(row);
    e.cause = get<std::string>(row, "cause");
    e.priority = get<std::string>(row, "priority");
    e.earliest_passed_at = get_optional<base::time_point>(row, "earliest_passed_at");
    e.latest_passed_at = get_optional<base::time_point>(row, "latest_passed_at");
    e.seen_at = get_optional<base::time_point>(row, "seen_at");
    e.queued_at = get<base::time_point>(row, "queued_at");
    e.requested_at = get_optional<base::time_point>(row, "requested_at");
    e.confirmed_at = get<base::time_point>(row, "confirmed_at");
    add_event_unless_canary(to, row, e);
}

void add_grant_failed_event(event_list& to, const pqxx::row& row)
{
    if (get<bool>(row, "is_migration"))
        return;
    auto e = make_grant_event<events::grant_failed>(row);
    e.reason = get<std::string>(row, "provider_reason");
    e.attempts = get<int>(row, "attempts");
    e.next_attempt_at = get_optional<base::time_point>(row, "next_attempt_at");
    e.failed_at = get<base::time_point>(row, "failed_at");
    add_event_unless_canary(to, row, e);
}

void add_grant_revoked_event(event_list& to, const pqxx::row& row)
{
    auto e = make_grant_event<events::grant_revoked>(row);
    e.actor = get<std::string>(row, "revoked_by");
    e.reason = get<std::string>(row, "revoke_reason");
    e.message_to_student = get_optional<std::string>(row, "message_to_student");
    e.revoked_at = get<base::time_point>(row, "revoked_at");
    add_event_unless_canary(to, row, e);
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
