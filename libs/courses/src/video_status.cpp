#include "coursegate/courses/video_status.hpp"

#include "coursegate/base/enum_names.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::courses {
namespace {

constexpr base::enum_names<video_status, 5> video_status_names{{{{video_status::not_checked, "not_checked"},
    {video_status::ready, "ready"}, {video_status::processing, "processing"},
    {video_status::missing, "missing"}, {video_status::not_in_subscription, "not_in_subscription"}}}};

} // namespace

std::string_view to_string(video_status status)
{
    return video_status_names.name_of(status);
}

video_status parse_video_status(std::string_view name)
{
    return video_status_names.find(name).value_or(video_status::not_checked);
}

std::string_view label_of(video_status status)
{
    switch (status) {
    case video_status::ready:
        return texts::say("ready to play");
    case video_status::processing:
        return texts::say("Boomstream is processing it");
    case video_status::missing:
        return texts::say("not found in Boomstream");
    case video_status::not_in_subscription:
        return texts::say("not in the subscription");
    case video_status::not_checked:
        break;
    }
    return texts::say("not checked");
}

} // namespace coursegate::courses
