// What a student has had, and what staff have decided about it. boomstream-grant, pages and previews all read it from
// accounts.v_unlock_history, and replay it here.
//
// Nothing is copied when accounts are merged or a Stepik ID changes accounts. The view then returns other rows.
#pragma once

#include "coursegate/courses/access_verdict.hpp"
#include "coursegate/events/enums.hpp"

#include <map>

namespace coursegate::courses {

using events::manual_request_kind; // the kinds of accounts.v_manual_requests

// A decision of staff about one lesson.
struct manual_request
{
    base::uuid request_id{};
    std::int64_t lesson_id = 0;
    manual_request_kind kind = manual_request_kind::grant;
    base::time_point requested_at{};
    bool is_undone = false;
    // Set for a lock or a reset in another account, which had this Stepik ID then. It only clears what the ID held.
    std::optional<std::int64_t> only_for_stepik_id{};
    std::string actor{};
    std::string reason{}; // for staff
    std::optional<std::string> message_to_student{};
};

// Of one student in one course, in any order.
struct unlock_history
{
    std::vector<unlock> unlocks{};
    std::vector<manual_request> requests{};
};

struct held_lesson
{
    std::vector<unlock> unlocks{};            // sent or not
    std::optional<manual_request> decision{}; // the last grant or lock, unless a reset has followed it
};
using held_lessons = std::map<std::int64_t, held_lesson>; // by lesson

// Applies everything in the order of time. A move adds what the first lesson holds to the second, and makes its unsent
// unlocks count. A lock or a reset clears the lesson. Undone requests, and the unlocks that they gave, are skipped.
held_lessons replay_unlocks(const unlock_history& history, const std::vector<video_move>& moves);

// Sets the members of `status` that come from the history.
void apply_history(const held_lessons& held, std::int64_t lesson_id, lesson_status& status);

// `column`: json_agg(entry) over rows of accounts.v_unlock_history.
unlock_history parse_unlock_history(std::string_view column);

} // namespace coursegate::courses
