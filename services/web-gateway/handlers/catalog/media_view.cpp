#include "handlers/catalog/media_view.hpp"

#include "storage/catalog/media.hpp"

namespace coursegate::web_gateway {

media_view read_media_view(db::transaction& tx, const gateway& g, std::int64_t course_id)
{
    media_view out;
    out.course = require_course(tx, course_id, "course");
    out.media = load_media_catalog(tx, out.course);
    out.api_key = load_course_keys(tx, g.keys, course_id).boomstream_api_key;
    out.lessons_awaiting_video = list_lessons_awaiting_video(tx, course_id);
    return out;
}

std::string path_of_media(std::int64_t course_id)
{
    return "/admin/courses/" + std::to_string(course_id) + "/media";
}

} // namespace coursegate::web_gateway
