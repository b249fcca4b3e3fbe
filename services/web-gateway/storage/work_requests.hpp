// Work requests to other daemons: grant, revoke, sync, audit, devices, takeover. The gateway writes the request, its
// audit row and the event in one transaction; the daemon that owns the slice carries it out and publishes what became
// of it.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

using events::work_request_kind;

struct work_request
{
    base::uuid request_id{};
    work_request_kind kind{};
    std::int64_t course_id = 0;
    std::optional<std::int64_t> lesson_id{};
    std::optional<base::uuid> user_id{};
    std::optional<std::int64_t> stepik_user_id{};
    std::string actor;
    base::time_point requested_at{};
};
// Its database columns and API response fields.
BOOST_DESCRIBE_STRUCT(
    work_request, (), (request_id, kind, course_id, lesson_id, user_id, stepik_user_id, actor, requested_at))

// Each returns the new request's id. `by.reason` is the reason of grant and revoke. Many at once: lesson_access_batches.hpp.
base::uuid request_grant(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id);
base::uuid request_revoke(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id);
base::uuid request_student_sync(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::int64_t stepik_user_id, const std::optional<base::uuid>& user_id);
base::uuid request_boomstream_audit(
    db::transaction& tx, const actor& by, std::int64_t course_id, bool dry_run, int max_repairs);

// Asks to raise the device limit of each of the student's buyers in the course that has reached it.
base::uuid request_more_devices(
    db::transaction& tx, const actor& by, const base::uuid& user_id, std::int64_t course_id);

// The lesson's player did not start: asks to restore a lost buyer, and to find out how many devices are left. The
// student's own request reuses one of the last two minutes. An automatic one reuses any of the last hour, and waits
// behind fresh grants. Nothing is audited.
base::uuid request_playback_repair(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id, bool is_automatic);

// Moves the lesson's Boomstream call to the front of the queue, because the student is waiting for it. Sent as
// device_reset_requested with the lesson's ID, at most once in 5 s. If the event is lost, the call keeps its place.
void prioritize_lesson(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::int64_t lesson_id);

// Asks to assign an external buyer (a buyer that Coursegate did not create) to the student.
base::uuid request_buyer_import(db::transaction& tx, const actor& by, std::int64_t course_id,
    const base::uuid& buyer_id, const base::uuid& user_id, bool keeps_what_is_open);
// Asks to ignore all external buyers of the course.
base::uuid request_ignore_buyers(db::transaction& tx, const actor& by, std::int64_t course_id);

std::optional<work_request> find_request(db::transaction& tx, const base::uuid& request_id);

// Deletes up to `limit` requests older than 30 days; returns how many.
int purge_requests(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
