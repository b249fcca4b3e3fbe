#include "storage/work_requests.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/audit_requested.hpp"
#include "coursegate/events/buyer_import_requested.hpp"
#include "coursegate/events/device_reset_requested.hpp"
#include "coursegate/events/grant_requested.hpp"
#include "coursegate/events/grant_revoke_requested.hpp"
#include "coursegate/events/sync_requested.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

namespace {

constexpr db::statement insert_request{"accounts.insert_request", R"(
    insert into accounts.requests (request_id, kind, course_id, lesson_id, user_id, stepik_user_id, actor, reason, message_to_student)
    values ($1, $2, $3, $4, $5, case when $2 = 'revoke' then accounts.stepik_id_in_course($5, $3) else $6::bigint end, $7, $8, $9))"};

constexpr db::statement select_work_request{"accounts.select_work_request",
    "select request_id, kind, course_id, lesson_id, user_id, stepik_user_id, actor, requested_at"
    " from accounts.requests where request_id = $1"};

// Grants, revocations and resets are never deleted, because these manual decisions stay in force.
constexpr db::statement delete_old_requests{"accounts.delete_old_requests",
    "delete from accounts.requests where request_id in (select request_id from accounts.requests"
    " where kind not in ('grant', 'revoke', 'reset') and requested_at < now() - interval '30 days' limit $1)"};

// Finds a repair request to reuse. $4: the new request is automatic. The reason 'waits' marks the requests of
// prioritize_lesson(), which are not repairs.
constexpr db::statement select_recent_repair{"accounts.select_recent_repair", R"(
    select request_id from accounts.requests
    where kind = 'devices' and user_id = $1 and course_id = $2 and lesson_id = $3 and reason <> 'waits'
      and case when $4 then requested_at > now() - interval '1 hour'
        else requested_at > now() - interval '2 minutes' and reason <> 'automatic' end
    order by requested_at desc limit 1)"};

constexpr db::statement select_last_lesson_request{"accounts.select_last_lesson_request", R"(
    select 1 from accounts.requests where kind = 'devices' and user_id = $1 and course_id = $2 and lesson_id = $3
      and requested_at > now() - interval '5 seconds')"};

work_request new_request(const actor& by, work_request_kind kind, std::int64_t course_id)
{
    work_request out;
    out.request_id = base::new_uuid();
    out.kind = kind;
    out.course_id = course_id;
    out.actor = by.name();
    return out;
}

void write_request(db::transaction& tx, const work_request& request, const std::string& reason = {},
    const std::optional<std::string>& message_to_student = {})
{
    tx.exec(insert_request, request.request_id, request.kind, request.course_id, request.lesson_id,
        request.user_id, request.stepik_user_id, request.actor, reason, message_to_student);
}

std::string course_audit_target(std::int64_t course_id)
{
    return "course/" + std::to_string(course_id);
}

std::string lesson_audit_target(const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    return audit_user_name(user_id) + "/" + course_audit_target(course_id) + "/lesson/" +
           std::to_string(lesson_id);
}

// boomstream-grant reads the `reason` through accounts.v_requests.
base::uuid create_device_request(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::optional<std::int64_t> lesson_id, const std::string& reason)
{
    auto request = new_request(by, work_request_kind::devices, course_id);
    request.user_id = user_id;
    request.lesson_id = lesson_id;
    write_request(tx, request, reason);
    events::device_reset_requested event;
    event.request_id = request.request_id;
    event.user_id = user_id;
    event.course_id = course_id;
    event.lesson_id = lesson_id;
    event.actor = request.actor;
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

// grant_requested and grant_revoke_requested have the same fields.
template <class Event>
base::uuid create_lesson_request(db::transaction& tx, const actor& by, work_request_kind kind,
    const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    auto request = new_request(by, kind, course_id);
    request.lesson_id = lesson_id;
    request.user_id = user_id;
    write_request(tx, request, by.reason.value_or(""), by.message_to_student);
    nlohmann::json after;
    after["request_id"] = base::to_string(request.request_id);
    if (by.message_to_student)
        after["message_to_student"] = *by.message_to_student;
    write_audit(tx, by, kind == work_request_kind::grant ? "grant.grant" : "grant.revoke",
        lesson_audit_target(user_id, course_id, lesson_id), nullptr, after);
    Event event;
    event.request_id = request.request_id;
    event.user_id = user_id;
    event.course_id = course_id;
    event.lesson_id = lesson_id;
    event.actor = request.actor;
    event.reason = by.reason.value_or("");
    event.message_to_student = by.message_to_student;
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

} // namespace

base::uuid request_grant(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id)
{
    return create_lesson_request<events::grant_requested>(
        tx, by, work_request_kind::grant, user_id, course_id, lesson_id);
}

base::uuid request_revoke(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id)
{
    return create_lesson_request<events::grant_revoke_requested>(
        tx, by, work_request_kind::revoke, user_id, course_id, lesson_id);
}

base::uuid request_student_sync(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::int64_t stepik_user_id, const std::optional<base::uuid>& user_id)
{
    auto request = new_request(by, work_request_kind::sync, course_id);
    request.user_id = user_id;
    request.stepik_user_id = stepik_user_id;
    write_request(tx, request);
    write_audit(tx, by, "sync.request",
        course_audit_target(course_id) + "/student/" + std::to_string(stepik_user_id), nullptr,
        nlohmann::json{{"request_id", base::to_string(request.request_id)}});
    events::sync_requested event;
    event.request_id = request.request_id;
    event.course_id = course_id;
    event.stepik_user_id = stepik_user_id;
    event.requested_by = request.actor;
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

base::uuid request_boomstream_audit(
    db::transaction& tx, const actor& by, std::int64_t course_id, bool dry_run, int max_repairs)
{
    const auto request = new_request(by, work_request_kind::audit, course_id);
    write_request(tx, request);
    write_audit(tx, by, "audit.request", course_audit_target(course_id), nullptr,
        nlohmann::json{{"request_id", base::to_string(request.request_id)}, {"dry_run", dry_run},
            {"max_repairs", max_repairs}});
    events::audit_requested event;
    event.request_id = request.request_id;
    event.course_id = course_id;
    event.dry_run = dry_run;
    event.max_repairs = max_repairs;
    event.actor = request.actor;
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

base::uuid request_more_devices(
    db::transaction& tx, const actor& by, const base::uuid& user_id, std::int64_t course_id)
{
    const auto request_id = create_device_request(tx, by, user_id, course_id, std::nullopt, "");
    write_audit(tx, by, "devices.increase_limit",
        audit_user_name(user_id) + "/" + course_audit_target(course_id), nullptr,
        nlohmann::json{{"request_id", base::to_string(request_id)}});
    return request_id;
}

base::uuid request_playback_repair(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id, bool is_automatic)
{
    if (const auto recent = tx.exec(select_recent_repair, user_id, course_id, lesson_id, is_automatic);
        !recent.empty())
        return db::get<base::uuid>(recent[0], "request_id");
    return create_device_request(tx, by, user_id, course_id, lesson_id, is_automatic ? "automatic" : "");
}

void prioritize_lesson(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id)
{
    if (tx.exec(select_last_lesson_request, user_id, course_id, lesson_id).empty())
        create_device_request(tx, by, user_id, course_id, lesson_id, "waits");
}

base::uuid request_buyer_import(db::transaction& tx, const actor& by, std::int64_t course_id,
    const base::uuid& buyer_id, const base::uuid& user_id, bool keeps_what_is_open)
{
    auto request = new_request(by, work_request_kind::takeover, course_id);
    request.user_id = user_id;
    write_request(tx, request);
    events::buyer_import_requested event;
    event.request_id = request.request_id;
    event.course_id = course_id;
    event.resolution = keeps_what_is_open ? events::buyer_resolution::keep : events::buyer_resolution::rules;
    event.buyer_id = base::to_string(buyer_id);
    event.user_id = base::to_string(user_id);
    event.actor = request.actor;
    event.reason = by.reason.value_or("");
    write_audit(tx, by, "buyer.import", "user/" + *event.user_id + "/" + course_audit_target(course_id),
        nullptr,
        nlohmann::json{{"request_id", base::to_string(request.request_id)},
            {"resolution", base::name_of(event.resolution)}});
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

base::uuid request_ignore_buyers(db::transaction& tx, const actor& by, std::int64_t course_id)
{
    const auto request = new_request(by, work_request_kind::takeover, course_id);
    write_request(tx, request);
    write_audit(tx, by, "buyer.ignore", course_audit_target(course_id), nullptr,
        nlohmann::json{{"request_id", base::to_string(request.request_id)}});
    events::buyer_import_requested event;
    event.request_id = request.request_id;
    event.course_id = course_id;
    event.resolution = events::buyer_resolution::leave;
    event.actor = request.actor;
    event.reason = by.reason.value_or("");
    outbox::add(tx, service_name, event, cause_of(by));
    return request.request_id;
}

std::optional<work_request> find_request(db::transaction& tx, const base::uuid& request_id)
{
    return db::read_first<work_request>(tx.exec(select_work_request, request_id));
}

int purge_requests(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_requests, limit).affected_rows());
}

} // namespace coursegate::web_gateway
