// Grants for the live list of authors and staff, with student, lesson and timestamps; and how long it took from
// a pass to an unlocked video.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct live_grant
{
    base::uuid grant_id{};
    base::uuid user_id{};
    std::string email; // empty: the user is gone
    std::int64_t course_id = 0;
    std::string course_title;
    std::int64_t lesson_id = 0;
    std::string lesson_title;
    grant_state state = grant_state::pending;
    std::optional<events::grant_cause> cause{};
    std::optional<events::call_priority> priority{};
    std::optional<std::string> provider_reason{};
    std::optional<std::string> revoke_reason{};
    std::optional<base::time_point> earliest_passed_at{}; // the pass happened after this time
    std::optional<base::time_point> seen_at{};
    std::optional<base::time_point> queued_at{};
    std::optional<base::time_point> requested_at{};
    std::optional<base::time_point> confirmed_at{};
    std::optional<base::time_point> notified_at{}; // when the student was notified that the video is unlocked
    std::optional<base::time_point> updated_at{};
    bool is_video_broken = false; // missing, or not in the subscription
};

struct live_filter
{
    // What the reader may see; nothing: all courses.
    std::optional<std::vector<std::int64_t>> visible_courses{};
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::string> student{}; // part of email or name, or the Stepik id
    std::optional<grant_state> state{};
    std::optional<events::grant_cause> cause{};
    std::optional<base::time_point> from{}; // confirmed at or after this
    std::optional<base::time_point> to{};   // confirmed before this
};

// Newest first; `before` is the last id of the previous page.
std::vector<live_grant> find_grants(
    db::transaction& tx, const live_filter& filter, const std::optional<base::uuid>& before, int limit);

// How events of the log name a grant: by its id, by the pass that caused it, or by the notification about it.
struct affected_grants
{
    std::vector<base::uuid> ids;
    struct pass
    {
        std::int64_t course_id = 0;
        std::int64_t lesson_id = 0;
        std::int64_t stepik_user_id = 0;
    };
    std::vector<pass> passes;
    struct notification
    {
        base::uuid user_id{};
        std::int64_t course_id = 0;
        std::int64_t lesson_id = 0;
    };
    std::vector<notification> notifications;
};
// The grants that match the filter, the last changed first.
std::vector<live_grant> find_affected_grants(
    db::transaction& tx, const live_filter& filter, const affected_grants& affected);

// Seconds from the earliest possible time of a pass to the unlocked video. Counts only new passes: a backfill says
// nothing about speed.
struct latency_percentiles
{
    int bar = 0; // the index in `bounds`; -1: the whole period
    int count = 0;
    bool is_sample = false; // a bar had thousands of unlocks, of which only the latest are counted
    double p50 = 0;
    double p95 = 0;
    double p99 = 0;
};
// `bounds` are those of a site::report_period. Only the filter's `course_id` and `visible_courses` apply. Returns the
// whole period first, then the bars that had grants; empty if there were none.
std::vector<latency_percentiles> load_unlock_latency(db::transaction& tx, const live_filter& filter,
    const std::vector<base::time_point>& bounds, std::int64_t max_unlocks_measured = 200'000);

} // namespace coursegate::web_gateway
