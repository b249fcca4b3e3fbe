// The videos of a course: one row per lesson, with or without videos, and a form that edits one lesson's
// videos in place.
#pragma once

#include "handlers/catalog/boomstream_lookup.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/input/error_message.hpp"
#include "coursegate/site/page_translator.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// A lesson whose videos are being changed.
struct edited_lesson
{
    std::int64_t lesson_id = 0;
    std::map<int, std::string> entered{}; // by part; 0: a new part
    std::string error{};
    project_videos available{};
};

struct media_page_state
{
    std::string table{}; // as it was pasted; empty: the current map
    std::string error{}; // what is wrong with that table
    std::string done{};
    std::string action_error{}; // why a button beside a video has failed
    std::optional<edited_lesson> edited{};
};

http::response render_media(
    gateway& g, const visitor& who, const media_view& v, const media_page_state& what);

// The rows as text that people can edit and send back. It has a heading, because an empty column is only
// recognised by its heading.
std::string media_table_text(const page_translator& tr, const std::vector<media_part>& rows);

// Why a row was rejected although it could be parsed.
input::error_message row_error_message(const request_error& error);

// GET /admin/courses/{course_id}/media; ?lesson=N opens the form of that lesson
async::task<http::response> media_page(gateway& g, http::request& request, const visitor& who);
// POST /admin/courses/{course_id}/media/lesson
async::task<http::response> media_lesson_form(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
