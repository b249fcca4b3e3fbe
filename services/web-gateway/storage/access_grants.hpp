// What boomstream-grant publishes, read through its views.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/circuit_state.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/texts/phrase.hpp"

#include <boost/describe/class.hpp>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

// A row of GET /v1/grants.
struct listed_grant
{
    trail_grant grant;
    base::uuid user_id{};
    std::string email; // empty: the user is gone
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string boom_media;
    std::optional<base::time_point> earliest_passed_at{};
    std::optional<base::time_point> latest_passed_at{};
    std::optional<base::time_point> seen_at{};
    std::optional<base::time_point> updated_at{};
};
// Its database columns and API response fields.
BOOST_DESCRIBE_STRUCT(listed_grant, (),
    (user_id, course_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, updated_at))

struct grant_filter
{
    std::optional<std::vector<std::int64_t>> visible_courses{}; // these courses; nothing: all
    std::optional<std::int64_t> course_id{};
    std::optional<base::uuid> user_id{};
    std::optional<std::int64_t> lesson_id{};
    std::optional<grant_state> state{};
    std::optional<events::grant_cause> cause{};
    std::optional<std::string> provider_reason{}; // Boomstream's last response, verbatim
    std::optional<base::time_point> from{};       // confirmed at or after this
    std::optional<base::time_point> to{};         // confirmed before this
    std::optional<base::uuid> before{};           // newest first: ids are ordered by time of creation
    int limit = 50;
};
std::vector<listed_grant> list_grants(db::transaction& tx, const grant_filter& filter);

std::vector<trail_grant> grants_of_lesson(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id);

std::optional<trail_decision> find_access_decision(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id);

// Manual grants and revokes of a student's lessons, shown to staff; keyed by (course, lesson).
struct manual_decision
{
    bool open = false;
    std::string by; // an email if the decider is a user here
    std::string reason;
};
std::map<std::pair<std::int64_t, std::int64_t>, manual_decision> load_manual_decisions(
    db::transaction& tx, const base::uuid& user_id);

// The health of a course's calls to Boomstream, and how much work waits.
struct provider_health
{
    bool ok = true;
    std::vector<texts::phrase> problems{}; // one, or none
    std::optional<base::time_point> last_ok_at{};
    base::circuit_state circuit{};
    double rate_per_second = 0;
    int pending_new_grants = 0;
    int pending_backfill_grants = 0;
    int pending_expiry_updates = 0; // buyers whose new access expiry is not yet sent to Boomstream
};
std::map<std::int64_t, provider_health> provider_health_of_courses(db::transaction& tx);
std::optional<provider_health> provider_health_of(db::transaction& tx, std::int64_t course_id);

struct request_progress
{
    request_state state = request_state::pending;
    std::optional<std::string> detail{};
    std::optional<base::time_point> at{};
};
std::optional<request_progress> find_grant_request(db::transaction& tx, const base::uuid& request_id);

// The state of a request about devices or buyers.
std::optional<request_progress> find_buyer_request(db::transaction& tx, const base::uuid& request_id);

// Column: access.audits.state.
BOOST_DEFINE_ENUM_CLASS(audit_state, waiting, running, done, failed)

constexpr audit_state fallback_of(audit_state)
{
    return audit_state::running;
}

struct boomstream_audit
{
    bool dry_run = true;
    audit_state state = audit_state::waiting;
    int missing = 0;
    int extra = 0;
    int wrong_expiry_count = 0;
    int repaired = 0;
    std::optional<base::time_point> started_at{};
    std::optional<base::time_point> finished_at{};
    std::string findings;                // JSON text
    std::optional<std::string> detail{}; // why it failed
};
std::optional<boomstream_audit> find_audit_request(db::transaction& tx, const base::uuid& request_id);

// The audits of one course, requested or daily, newest first: skips `skip` and returns up to `limit`, without
// findings.
std::vector<boomstream_audit> list_boomstream_audits(
    db::transaction& tx, std::int64_t course_id, int skip, int limit);
// The last three audits of each course, with only the findings about unreadable subscriptions. No `courses`: all courses.
std::map<std::int64_t, std::vector<boomstream_audit>> recent_boomstream_audits(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

} // namespace coursegate::web_gateway
