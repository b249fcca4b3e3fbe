// Failed grants and the students who wait for them, as boomstream-grant publishes them, grouped by cause.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Grants of one course that failed for the same reason and wait for the same thing.
struct failure_cause
{
    std::int64_t course_id = 0;
    std::string reason;        // the provider's reason, or our name for it
    bool needs_action = false; // not retried automatically
};

struct failure_group
{
    failure_cause cause;
    std::string course_title;
    int grants = 0;
    int people = 0;
    base::time_point since{};
    std::optional<base::time_point> next_attempt_at{};
};

// The largest groups first; skips `skip` and returns up to `limit`. No `courses`: all courses.
std::vector<failure_group> failures_by_cause(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int skip, int limit);

struct failed_grant
{
    base::uuid user_id{};
    std::string email; // empty: the person is gone
    std::int64_t lesson_id = 0;
    std::string lesson_title;
    int attempts = 0;
    base::time_point since{};
    std::optional<base::time_point> next_attempt_at{};
};

// Up to `limit` grants, the longest waiting first.
std::vector<failed_grant> list_failed_grants(db::transaction& tx, const failure_cause& cause, int limit);

} // namespace coursegate::web_gateway
