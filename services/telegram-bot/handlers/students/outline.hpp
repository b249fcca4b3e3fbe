// A course as a chat shows it: modules and lessons, each with a status icon, and the card of a single lesson.
// Facts and wording are the site's (libs/courses). Only the texts that a message shows are rendered, because
// menus are the most used screens.
#pragma once

#include "coursegate/courses/certificate.hpp"
#include "coursegate/courses/view.hpp"
#include "coursegate/texts/voice.hpp"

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
    courses::look seen = courses::look::locked;
    bool is_passed = false;
    bool lacks_video = false;
    std::optional<base::time_point> opened_at{}; // set if the lesson is open
};

// ✅ passed and open, 🔓 open, ⏳ on its way, 🔒 locked, ▫️ no video yet
std::string_view sign_of(const outlined_lesson& l);

struct outlined_progress
{
    std::int64_t passed = 0;
    std::int64_t passable = 0; // a lesson without tasks can't be passed
    std::int64_t open = 0;
    std::string words(const texts::voice& v) const; // "Passed 3 of 5 lessons · 4 videos open"
    bool is_whole() const { return passable > 0 && passed == passable; }
};

struct outlined_module
{
    std::int64_t id = 0;
    std::string title;
    outlined_progress progress;
    std::vector<outlined_lesson> lessons;
};

// One lesson with everything that is said of it.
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

    bool leads_to_site() const { return !to_author && link.starts_with('/'); }
    bool asks_to_connect() const { return link == courses::connect_stepik_path; }
    bool leads_to_shop() const { return leads_to_site() && !asks_to_connect(); }
};

struct outline
{
    std::int64_t course_id = 0;
    std::string title;
    std::string end; // as courses::tell_end says it
    outlined_progress progress;
    std::vector<outlined_module> modules;
    std::optional<lesson_card> next{};   // the first lesson that waits for the student to do something
    std::optional<lesson_card> unseen{}; // the first open lesson not watched to the end
    std::optional<courses::told_certificate> certificate{};

    const outlined_module* module(std::int64_t id) const;
};

outline outline_of(const texts::voice& v, const courses::student_view& all, const courses::student_course& c);

// Returns nullopt if the course does not have the lesson (any more).
std::optional<lesson_card> card_of(const texts::voice& v, const courses::student_view& all,
    const courses::student_course& c, std::int64_t lesson_id);

// The same for a lesson that is already evaluated; the caller sets `position`.
lesson_card card_of(const texts::voice& v, const courses::seen_lesson& l);

} // namespace coursegate::telegram_bot
