#include "handlers/catalog/media_view.hpp"

#include "storage/catalog/lesson_statuses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/subscriptions.hpp"

#include "coursegate/courses/video_view.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

media_view read_media_view(db::transaction& tx, const gateway& app, std::int64_t course_id)
{
    media_view out;
    out.course = require_course(tx, course_id, "course");
    out.media = load_media_catalog(tx, out.course);
    out.api_key = load_course_keys(tx, app.keys, course_id).boomstream_api_key;
    out.boomstream_titles = load_boomstream_titles(tx, course_id);
    out.summary = load_course_summary(tx, course_id);
    out.missing_subscriptions = list_missing_subscriptions(tx, course_id);
    return out;
}

const lesson& require_course_lesson(const media_view& view, std::int64_t lesson_id)
{
    const auto found = std::ranges::find(view.media.structure, lesson_id, &lesson::id);
    if (found == view.media.structure.end())
        throw request_error(error_kind::not_found, slug::lesson_not_found, "Lesson not found.", "lesson_id");
    return *found;
}

std::string video_caption(const media_view& view, const media_part& video)
{
    const auto found = view.boomstream_titles.find(video.boom_media);
    const auto& title = found == view.boomstream_titles.end() ? video.title : found->second;
    return (title.empty() ? video.boom_media : title) +
           (video.seconds ? " · " + format_video_time(*video.seconds) : "");
}

bool previous_video_plays(const media_view& view, const media_part& video)
{
    return video.awaits_replacement() && view.missing_subscriptions.empty();
}

std::string path_of_lesson_row(std::int64_t course_id, std::int64_t lesson_id, const std::string& outcome)
{
    const auto id = std::to_string(lesson_id);
    return "/admin/courses/" + std::to_string(course_id) + "?lesson=" + id +
           (outcome.empty() ? "" : "&done=" + outcome) + "#lesson-" + id;
}

std::string path_of_media(std::int64_t course_id)
{
    return "/admin/courses/" + std::to_string(course_id) + "/media";
}

} // namespace coursegate::web_gateway
