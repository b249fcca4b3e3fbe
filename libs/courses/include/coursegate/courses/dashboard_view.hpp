// View models of the student dashboard. The site's page, the Mini App and students' own programs share them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/courses/certificate_view.hpp"
#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/progress.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/video_view.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::courses {

struct lesson_view
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string title;
    std::string path; // the path of the lesson's page
    display_state state = display_state::locked;
    std::string_view icon{}; // see icon_of
    std::string state_label;
    std::string sentence;
    std::string action;     // empty: nothing to do
    std::string link;       // where to do it; may be empty
    bool to_author = false; // the action is to write to the author, and `link` leads there
    video_view video{};
    // Short forms of `sentence` and `action`, shown beside the lesson's name; empty: use the long forms.
    std::string short_sentence;
    std::string button;
    int solved = 0; // how many of `tasks` are solved
    int tasks = 0;
    int number = 0;                 // in the course, from 1; 0: it has left the course
    std::string task_count;         // "11 of 12 tasks"; only while unsolved tasks lock the video
    bool is_done = false;           // passed on Stepik
    bool expanded = false;          // it is next, and neither the card nor `task_count` says why it is locked
    bool has_extra_message = false; // `sentence` says more than that the video is unlocked
    std::optional<base::time_point> not_before{}; // as in `verdict`
    std::string date_note{};                      // see unlock_date_note
    std::string unlock_day{};                     // of `not_before`, for the lesson's row
};

// How far the student is, in a module or a course.
struct progress_view : progress_count
{
    std::string label;
    std::string count; // count_text() of a course, short_count_text() of a module
};

struct module_view
{
    std::int64_t module_id = 0;
    std::string title;
    progress_view progress;
    bool expanded = false; // the student is here
    std::vector<lesson_view> lessons;
};

// The card at the top of a course: the one thing to do there now.
struct next_step_card
{
    lesson_view lesson; // unlocked: a new video; unlocking: about to be ready; locked: what to solve next
    std::string label;  // the lesson's progress, in words
};

// An entitlement has expired and no other has replaced it, or the course is closed for the student.
struct expired_access_view
{
    std::string sentence; // "Your access expired on 22 December 2026."
    std::string action;   // "Buy again"; empty: nothing is for sale
    std::string link;     // where to do it
};

std::optional<expired_access_view> make_expired_access_view(
    const texts::localizer& tr, const student_course& studied);

// The buttons of a course's card.
enum class course_action
{
    none,
    lesson,
    certificate,
    renewal,
    results,
};

struct course_view
{
    std::int64_t course_id = 0;
    std::string title;
    std::string end;          // when access ends: the text from access_expiry_text
    std::string cover;        // URL of its image; empty: none
    bool is_selected = false; // the home page shows its card and its outline
    std::optional<base::time_point> last_read_at{};
    std::string last_synced_text; // how old the results are
    bool can_refresh_progress = false;
    std::string check; // how the last check went, or how long it takes
    progress_view progress;
    std::string stepik_benefit; // see stepik_benefit_text; empty if the student cannot act on it
    std::string stepik_action;
    std::string stepik_link;
    next_action next{};
    std::optional<next_step_card> card{};       // the lesson of `next`
    std::optional<expired_access_view> lapse{}; // for two weeks, and for as long as no video is unlocked
    std::optional<certificate_view> certificate{};
    std::vector<module_view> modules;
    std::vector<item_view> recordings{};
    course_action primary = course_action::none; // the page's primary action, if it is in this card
};

struct dashboard_view
{
    std::vector<item_view> now{};                      // above the course's card; see home_view.hpp
    std::vector<item_view> later{};                    // below it
    std::optional<std::int64_t> requested_course_id{}; // as given to select_course()
    std::vector<course_view> courses;                  // in the order of comes_before()
    std::optional<lesson_view> next{};                 // the first course's card
    bool in_progress = false;                          // a lesson or a check is in progress: poll again soon
    bool may_miss_courses = false; // further courses may appear when the student connects Stepik
    bool can_find_courses = false; // there is no course, and a refresh would look for one
    std::string sentence;          // why there is no course
    std::string action;
    std::string link; // where to do it; may be empty
};

// For an unlocked lesson: true if staff wrote a note about it to this student, or a grant has no devices left.
bool has_extra_message(const access_trail& trail);
// "Solved 3 of 12 tasks"; empty for a lesson without any.
std::string task_progress_text(const texts::localizer& tr, const access_trail& trail);

// `link_stepik` as for explain_access.
dashboard_view make_dashboard_view(
    const texts::localizer& tr, const student_snapshot& snapshot, std::string_view link_stepik);
// The view of one course of `snapshot`.
course_view make_course_view(
    const texts::localizer& tr, const student_snapshot& snapshot, const student_course& studied);

} // namespace coursegate::courses
