// The forms that edit videos: those of one lesson, and the table of the whole course.
#pragma once

#include "handlers/catalog/boomstream_lookup.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/input/error_message.hpp"
#include "coursegate/site/page_translator.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

// `table` is what was pasted, or empty for the current videos. `error` says what is wrong with it.
http::response render_media_import(gateway& app, const visitor& viewer, const media_view& view,
    const std::string& table, const std::string& error);

// The rows as text that people can edit and send back. It has a heading, because an empty column is only
// recognised by its heading.
std::string media_table_text(const page_translator& tr, const std::vector<media_part>& rows);

// The title, with the code only if the title does not identify the video.
std::string video_option_label(const available_video& video, const std::vector<available_video>& all);

// Why a row was rejected although it could be parsed.
input::error_message row_error_message(const request_error& error);

// GET /admin/courses/{course_id}/media/import
async::task<http::response> media_import_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/courses/{course_id}/lessons/{lesson_id}/video
async::task<http::response> lesson_videos_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/media/lesson
async::task<http::response> media_lesson_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
