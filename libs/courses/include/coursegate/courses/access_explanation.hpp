// Explains to a student why a lesson is locked: one sentence and one action. The explanation never contains a reason
// written for staff, but does contain a note written for the student.
#pragma once

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/texts/localizer.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::courses {

struct access_explanation
{
    std::string sentence;
    std::string action;
    std::optional<std::string> link{}; // where to do it, when that is a page, or the author's contact
    bool to_author = false;            // the action is to write to the author, and `link` leads there
};

// Formats a day: in the reader's format if that is known, else as "2026-01-05".
using day_formatter = std::function<std::string(base::time_point)>;

// `link_stepik` is the path of the page where students link a Stepik account themselves; empty: they are told to ask an
// admin, who can always do it.
access_explanation explain_access(const texts::localizer& tr, const access_trail& trail, stage current_stage,
    const day_formatter& day = {}, std::string_view link_stepik = {});

// Says when a purchase or a gift has ended. There is no action if nothing is for sale.
access_explanation explain_expired_access(const texts::localizer& tr, const expired_access& expired);

// Explains that the course is closed for the student, with the author's message.
access_explanation explain_closure(
    const texts::localizer& tr, const course& course, const course_closure& closure);

// "The video will not unlock before 5 January 2027 at 09:00 (Moscow, UTC+3)." for a lesson that has a date ahead and
// whose rule is not met yet; else empty. explain_access() includes it.
std::string unlock_date_note(const texts::localizer& tr, const access_trail& trail);

// For a course whose access ends within a week, or has ended: "Videos available until 5 January 2027"; else empty.
std::string access_expiry_text(const texts::localizer& tr, const course& course);

// For a student who has no course at all.
access_explanation explain_no_courses(
    const texts::localizer& tr, const trail_student& student, std::string_view link_stepik);

} // namespace coursegate::courses
