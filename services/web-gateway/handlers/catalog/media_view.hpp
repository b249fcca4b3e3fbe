// What the pages about a course's videos read in one transaction.
#pragma once

#include "domain/catalog/media_map.hpp"
#include "handlers/middleware/gateway_context.hpp"
#include "storage/catalog/course_summaries.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/base/secret.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct media_view
{
    web_gateway::course course;
    media_catalog media;
    std::optional<base::secret> api_key{};
    std::map<std::string, std::string> boomstream_titles{}; // by video code
    course_summary summary{};
    std::vector<std::string> missing_subscriptions{}; // in use, but deleted in Boomstream
};

// Throws `request_error` (course_not_found).
media_view read_media_view(db::transaction& tx, const gateway& app, std::int64_t course_id);

// Throws `request_error` (lesson_not_found).
const lesson& require_course_lesson(const media_view& view, std::int64_t lesson_id);

// "Working with text · 11:05". The title is the one in Boomstream, by which an author notices a wrong video.
std::string video_caption(const media_view& view, const media_part& video);

// False while a subscription is missing, because it may be that of the previous video.
bool previous_video_plays(const media_view& view, const media_part& video);

// Where the forms about videos are sent.
std::string path_of_media(std::int64_t course_id);
// The lesson's row on the Lessons tab. `outcome` selects the message above it.
std::string path_of_lesson_row(
    std::int64_t course_id, std::int64_t lesson_id, const std::string& outcome = {});

} // namespace coursegate::web_gateway
