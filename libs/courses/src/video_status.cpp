#include "coursegate/courses/video_status.hpp"

namespace coursegate::courses {

std::string_view to_string(video_status status)
{
    return base::name_of(status);
}

video_status parse_video_status(std::string_view name)
{
    return base::find_enum<video_status>(name).value_or(video_status::not_checked);
}

} // namespace coursegate::courses
