// A course as its students see it: lessons in modules, each with its videos and the rule that unlocks them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/courses/rule_kind.hpp"
#include "coursegate/courses/states.hpp"
#include "coursegate/courses/video_status.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::courses {

// A student who joins after `since` gets only what they bought, were given or won.
struct reservation
{
    base::time_point since{};
    std::string path;                         // the page of the site that offers access: "/shop?course=5"
    std::vector<std::int64_t> free_lessons{}; // lessons that still unlock for everybody

    bool operator==(const reservation&) const = default;
};

struct course
{
    std::int64_t id = 0; // Stepik's
    std::string title;
    course_state state = course_state::connected;
    std::optional<std::string> default_subscription{};
    // How students reach the author: an email, "@name" at Telegram, a URL; may be empty.
    std::string contact{};
    std::optional<base::time_point> access_until{}; // the end of access to its videos; empty: never
    std::optional<reservation> reserved{};          // empty: the course is open to everybody
    std::optional<base::time_point> archived_at{};  // an archived course is also paused
    bool unlock_on_review = false;                  // a task that was sent for review is enough for the video

    bool has_ended(base::time_point now) const { return access_until && *access_until <= now; }

    // For display: the title, or the id if the title is empty.
    std::string name() const { return title.empty() ? "course " + std::to_string(id) : title; }
};

// One lesson of the structure, with its module.
struct lesson
{
    std::int64_t id = 0;
    std::string title;
    int position = 0;
    std::int64_t module_id = 0;
    std::string module_title;
    int module_position = 0;
    int gradable_steps = 0;
    bool is_removed = false; // was there once; Stepik no longer lists it
    // Stepik accepts answers only between these two.
    std::optional<base::time_point> begins_at{};
    std::optional<base::time_point> closes_at{};

    // The author's calendar. A module's date is stored for the module, so it also holds for a lesson added later.
    std::optional<base::time_point> own_date{};
    std::optional<base::time_point> module_date{};
    bool is_free = false; // anybody may watch it, so it has no date

    // No rule unlocks the lesson before this time.
    std::optional<base::time_point> not_before() const
    {
        if (is_free)
            return std::nullopt;
        return own_date ? own_date : module_date;
    }

    // For display: the title, or the id if Stepik has no title.
    std::string name() const { return title.empty() ? std::to_string(id) : title; }
};

// One video of a lesson.
struct media_part
{
    std::int64_t lesson_id = 0;
    int part = 1; // 1, 2, …: the order in which the lesson's videos are shown
    std::string boom_media;
    std::optional<std::string> subscription_code{}; // left out: the course's default subscription
    std::string title;
    // Metadata from Boomstream.
    std::optional<int> seconds{}; // the duration; empty: not known yet
    std::string poster{};         // URL of its image on our site; empty: none
    video_status status = video_status::not_checked;
    bool was_ready = false; // at some time since it was attached

    // The videos that this one has replaced, newest first. Each plays for its students until they have this one.
    std::vector<std::string> previous_videos{};
    // Students who had the video in this lesson keep it. Set only when the author moves a video with its access.
    std::vector<std::int64_t> former_lesson_ids{}; // from which it was moved

    // Students still watch one of the previous videos.
    bool awaits_replacement() const { return !was_ready && !previous_videos.empty(); }

    // Compares only the fields that authors set.
    bool operator==(const media_part& other) const
    {
        return lesson_id == other.lesson_id && part == other.part && boom_media == other.boom_media &&
               subscription_code == other.subscription_code && title == other.title;
    }
};

// The author has moved all videos of one lesson to another. Students keep them (unlock_history.hpp).
struct video_move
{
    std::int64_t from_lesson_id = 0;
    std::int64_t to_lesson_id = 0;
    base::time_point moved_at{};
};

using events::rule_scope;

// A rule that an author set on a course, a module or a lesson.
struct access_rule
{
    rule_scope scope{};
    std::int64_t scope_id = 0;
    rule_kind rule = rule_kind::on_pass;
    std::optional<int> days{};

    bool operator==(const access_rule&) const = default;
};

// The rule that governs a lesson: the lesson's own, else its module's, else the course's, else the default.
struct governing_rule
{
    rule_kind rule = rule_kind::on_pass;
    std::optional<rule_scope> scope{}; // empty: the default
    std::int64_t scope_id = 0;
    std::optional<int> days{};
};

// The rule as boomstream-grant applies it. A lesson without tasks unlocks with the previous lesson, unless the author
// set a rule on that lesson itself, or a rule other than on_pass on its module or course.
governing_rule rule_for(const lesson& target, const std::vector<access_rule>& rules);

} // namespace coursegate::courses
