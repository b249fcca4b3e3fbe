// What the author and Stepik say about a course. It is the same for all its students.
#pragma once

#include "coursegate/courses/unlock_history.hpp"
#include "domain/facts/lookup.hpp"
#include "domain/grant_enums.hpp"

#include <memory>
#include <vector>

namespace coursegate::boomstream_grant {

enum class subscription_type
{
    group,   // one code plays all its videos
    single,  // each video needs a code of its own
    unknown, // the author must specify the type
};
BOOST_DESCRIBE_ENUM(subscription_type, group, single, unknown)

constexpr subscription_type fallback_of(subscription_type)
{
    return subscription_type::unknown;
}

// Which of a course's API keys has *seen* a subscription, which proves that the subscription belongs to the key's
// project (storage/courses/seen_subscriptions.hpp).
enum class sighting
{
    none,
    former_key, // the key was changed, and the new one has not been checked yet
    current_key,
};

struct course_settings : courses::course
{
    std::vector<courses::unlock_conditions> conditions;             // of its lessons, in their order
    std::map<std::int64_t, std::vector<courses::media_part>> media; // by lesson, in the order of parts
    std::vector<courses::video_move> moves;
    // When we first saw a video of this subscription in this lesson. No entry: the video is new.
    std::map<std::pair<std::int64_t, std::string>, base::time_point> media_first_seen;
    std::map<std::string, subscription_type> types; // by subscription
    std::map<std::string, sighting> sightings;      // by subscription
    // Set while its API key is rejected or removed: the last time at which the key may still have worked.
    std::optional<base::time_point> key_dead_since;

    subscription_type type_of(const std::string& subscription) const
    {
        const auto* type = find_value(types, subscription);
        return type ? *type : subscription_type::group;
    }

    const std::optional<std::string>& subscription_of(const courses::media_part& part) const
    {
        return part.subscription_code ? part.subscription_code : default_subscription;
    }

    std::vector<std::string> videos_of(std::int64_t lesson_id) const
    {
        std::vector<std::string> videos;
        for (const auto& part : value_or_empty(media, lesson_id))
            videos.push_back(part.boom_media);
        return videos;
    }
};

using course_map = std::map<std::int64_t, std::shared_ptr<const course_settings>>; // by course

} // namespace coursegate::boomstream_grant
