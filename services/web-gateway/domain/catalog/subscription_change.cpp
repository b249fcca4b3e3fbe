#include "domain/catalog/subscription_change.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

constexpr auto group_is_unsuitable =
    msg("This is a “group” subscription, where one code unlocks all videos. Use a “single” "
        "subscription.");
constexpr auto subscription_is_shared =
    msg("Free lessons require a separate subscription that students do not use.");

} // namespace

subscription_change plan_subscription_change(const media_catalog& media, const std::string& code,
    std::optional<subscription_type> kind, const std::optional<std::set<std::string>>& subscription_videos)
{
    subscription_change out{code, kind, media.existing};
    std::erase_if(out.videos, [&](const media_part& video) {
        return video.subscription_code &&
               type_of_subscription(media, *video.subscription_code) == subscription_type::single;
    });
    if (subscription_videos) {
        out.missing = out.videos;
        std::erase_if(*out.missing,
            [&](const media_part& video) { return subscription_videos->contains(video.boom_media); });
    }
    return out;
}

std::string_view subscription_change_error(
    const subscription_change& change, const course& course, bool is_confirmed)
{
    if (change.kind == subscription_type::group)
        return group_is_unsuitable;
    if (change.code == course.free_lessons_subscription_code)
        return subscription_is_shared;
    if (change.missing && !change.missing->empty())
        return msg("Some course videos are missing from the subscription. Add them in Boomstream, then check "
                   "again.");
    if ((!change.kind || !change.missing) && !is_confirmed)
        return msg("Boomstream does not report the type or the videos of this subscription. Check both in "
                   "Boomstream, then confirm.");
    return {};
}

std::string_view free_subscription_error(const media_catalog& media, const std::string& code)
{
    if (type_of_subscription(media, code) == subscription_type::group)
        return group_is_unsuitable;
    if (code == media.default_subscription ||
        std::ranges::any_of(
            media.existing, [&](const media_part& video) { return video.subscription_code == code; }))
        return subscription_is_shared;
    return {};
}

} // namespace coursegate::web_gateway
