// The rules for changing a course to a subscription of type single, and for the subscription of free lessons.
#pragma once

#include "domain/catalog/media_map.hpp"

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

struct subscription_change
{
    std::string code;
    std::optional<subscription_type> kind{};
    std::vector<media_part> videos{}; // all that do not name a subscription of type single already
    // Those of `videos` that the subscription lacks; nullopt if Boomstream's list is unreadable.
    std::optional<std::vector<media_part>> missing{};
};

// `subscription_videos` holds the codes of the videos that Boomstream has in the subscription.
subscription_change plan_subscription_change(const media_catalog& media, const std::string& code,
    std::optional<subscription_type> kind, const std::optional<std::set<std::string>>& subscription_videos);

// Why the change must not be made, as a translatable message; empty if it may. With `is_confirmed` the author vouches
// for the type and the videos where Boomstream does not report them.
std::string_view subscription_change_error(
    const subscription_change& change, const course& course, bool is_confirmed);

// Why visitors must not get codes in this subscription, as a translatable message; empty if nothing is known against
// it.
std::string_view free_subscription_error(const media_catalog& media, const std::string& code);

} // namespace coursegate::web_gateway
