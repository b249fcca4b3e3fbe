// A course's subscriptions at Boomstream: their types, and the change from a group to a code for each video.
#pragma once

#include "domain/catalog/subscription_change.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct subscription_status
{
    // Codes of the subscriptions in use whose type is unknown.
    std::vector<std::string> subscriptions_of_unknown_kind{};
    int videos_without_subscription_count = 0; // videos without any subscription
    int exposed_video_count = 0; // the most videos of several lessons that a new student's code would unlock
    bool is_pending = false;     // we are creating the subscription of the videos that have none
    bool is_gone = false;        // Boomstream no longer has a subscription that some videos are in

    bool lacks_subscription() const { return videos_without_subscription_count > 0 && !is_pending; }
    bool needs_attention() const
    {
        return !subscriptions_of_unknown_kind.empty() || lacks_subscription() || exposed_video_count > 0 ||
               is_gone;
    }
};

// The course must exist.
subscription_status subscription_status_of(db::transaction& tx, std::int64_t course_id);

// Puts the videos of `change` into its subscription, which is stored as single. Each video stores the subscription's
// code, unless that is the default of `course`. Stores the audit rows and the events in the caller's transaction.
void apply_subscription_change(
    db::transaction& tx, const actor& by, const course& course, const subscription_change& change);

// Claims a course whose subscription types are due to be read from Boomstream; nullopt if there is none. Schedules the
// next reading: in an hour, or for an unknown type after a delay that doubles from 2 seconds to 5 minutes.
std::optional<std::int64_t> claim_due_type_check(db::transaction& tx);

extern const db::due_condition type_check_is_due;

// What needs a subscription, apart from the videos that the course assigns to it.
struct subscription_dependents
{
    std::string code;
    bool has_free_lessons = false;
    bool has_other_courses = false;
    bool has_students = false; // with a working code, such as that of a replaced video
};

std::vector<subscription_dependents> list_subscription_dependents(
    db::transaction& tx, std::int64_t course_id);

// The subscriptions that the course needs and Boomstream no longer has.
std::vector<std::string> list_missing_subscriptions(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
