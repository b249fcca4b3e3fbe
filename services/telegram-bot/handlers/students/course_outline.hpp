// A course as a chat shows it: modules and lessons, each with a status icon, and the card of a single lesson.
// Facts and wording are the site's (libs/courses). Only the texts that a message shows are rendered, because
// menus are the most used screens.
#pragma once

#include "coursegate/courses/certificate_view.hpp"
#include "coursegate/courses/progress.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

struct outlined_lesson
{
    std::int64_t id = 0;
    std::string title;
    courses::display_state state = courses::display_state::locked;
    bool is_passed = false;
    bool lacks_video = false;
    std::optional<base::time_point> opened_at{}; // set if the lesson is unlocked
};

// ✅ passed and unlocked, 🔓 unlocked, ⏳ unlocking, 🔒 locked, ▫️ no video yet
std::string_view lesson_icon(const outlined_lesson& lesson);

struct outlined_module
{
    std::int64_t id = 0;
    std::string title;
    courses::progress_count progress;
    std::vector<outlined_lesson> lessons;
};

// A lesson with all details shown on its card.
struct lesson_card
{
    std::int64_t course_id = 0;
    std::string course_title;
    std::int64_t module_id = 0;
    std::string module_title;
    std::size_t position = 0; // among the shown lessons of its module
    outlined_lesson lesson;
    std::string sentence;
    std::string action;     // what the student can do; empty where there is nothing
    std::string link;       // where to do it; empty if there is no such page
    bool to_author = false; // the action is to write to the author, at `link`
    std::vector<courses::media_part> parts;
    std::string date_note{}; // see courses::unlock_date_note(); `sentence` includes it

    bool leads_to_site() const { return !to_author && link.starts_with('/'); }
    bool needs_stepik_link() const { return link == courses::connect_stepik_path; }
    bool leads_to_shop() const { return leads_to_site() && !needs_stepik_link(); }
};

struct outline
{
    std::int64_t course_id = 0;
    std::string title;
    std::string expiry_text; // as courses::access_expiry_text says it
    courses::progress_count progress;
    std::string stepik_benefit; // as courses::stepik_benefit_text says it
    std::vector<outlined_module> modules;
    std::optional<courses::certificate_view> certificate{};

    const outlined_module* find_module(std::int64_t id) const;
};

outline build_outline(const texts::localizer& localizer, const courses::student_snapshot& snapshot,
    const courses::student_course& course);

// Returns nullopt if the course does not have the lesson (any more).
std::optional<lesson_card> build_lesson_card(const texts::localizer& localizer,
    const courses::student_snapshot& snapshot, const courses::student_course& course, std::int64_t lesson_id);

// The same for a lesson that is already evaluated; the caller sets `position`.
lesson_card build_lesson_card(const texts::localizer& localizer, const courses::visible_lesson& lesson);

} // namespace coursegate::telegram_bot
