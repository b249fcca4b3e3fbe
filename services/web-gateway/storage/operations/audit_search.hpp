// Reading the audit log: who did what, when, why and from where.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct audit_row
{
    std::int64_t id = 0;
    base::time_point at{};
    std::string actor;
    std::optional<base::uuid> actor_id{}; // these two: of "user/<id>"
    std::string actor_email;
    std::optional<std::string> on_behalf_of{};
    std::string action;
    std::string target;
    std::optional<base::uuid> target_id{}; // these two: of "user/<id>/…"
    std::string target_email;
    std::optional<std::int64_t> course_id{};
    std::optional<std::string> before{}; // JSON
    std::optional<std::string> after{};
    std::optional<std::string> reason{};
    std::string request_id;
    std::optional<std::string> address{};
    std::optional<base::uuid> api_key_id{};        // the API key that `actor` used
    std::optional<std::string> via_daemon{};       // the daemon that acted for `actor`
    std::optional<std::string> daemon{};           // the daemon that wrote the row; nothing in old rows
    std::optional<base::time_point> received_at{}; // when another daemon's audit event arrived
};
// Its database columns and API response fields.
BOOST_DESCRIBE_STRUCT(audit_row, (),
    (id, at, actor, on_behalf_of, action, target, course_id, before, after, reason, request_id, address,
        api_key_id, via_daemon, daemon, received_at))

struct audit_filter
{
    // Authors see what was done in their courses, and what they did themselves. They do not see the addresses
    // of other people.
    std::optional<std::vector<std::int64_t>> visible_courses{}; // nothing: everything
    std::string own;                                            // "user/<id>", with `visible_courses`

    std::optional<std::string> person{}; // part of an email or name, or the name in the log
    std::optional<std::string> action{}; // "grant" or "grant.revoke"
    std::optional<std::string> target{}; // this target and all below it; an email means that user
    std::optional<std::int64_t> course_id{};
    std::optional<std::string> daemon{}; // rows that this daemon wrote, or that were done through it
    std::optional<base::time_point> from{};
    std::optional<base::time_point> to{}; // not included
};

// Newest first; `before` is the last id of the previous page.
std::vector<audit_row> find_audit_rows(
    db::transaction& tx, const audit_filter& filter, const std::optional<std::int64_t>& before, int limit);

} // namespace coursegate::web_gateway
