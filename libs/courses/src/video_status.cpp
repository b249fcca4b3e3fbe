#include "coursegate/courses/video_status.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::courses {

std::string_view to_string(video_status status)
{
    return base::name_of(status);
}

video_status parse_video_status(std::string_view name)
{
    return base::find_enum<video_status>(name).value_or(video_status::not_checked);
}

std::string_view label_of(video_status status)
{
    switch (status) {
    case video_status::ready:
        return texts::msg("ready to play");
    case video_status::processing:
        return texts::msg("Boomstream is processing it");
    case video_status::missing:
        return texts::msg("not found in Boomstream");
    case video_status::not_in_subscription:
        return texts::msg("not in the subscription");
    case video_status::not_checked:
        break;
    }
    return texts::msg("not checked");
}

} // namespace coursegate::courses
