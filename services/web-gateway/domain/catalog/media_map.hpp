// The media map, as pure decisions: which Boomstream video belongs to which lesson. A change is planned against the
// current map, row by row, with a reason for each error. Only a plan without errors is carried out.
#pragma once

#include "domain/catalog/subscription_type.hpp"
#include "domain/course.hpp"
#include "domain/errors.hpp"

#include "coursegate/base/enums.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

enum class media_outcome
{
    added,
    changed,
    unchanged,
    refused,
};
BOOST_DESCRIBE_ENUM(media_outcome, added, changed, unchanged, refused)
std::string_view to_string(media_outcome outcome);

struct media_row_plan
{
    media_outcome outcome = media_outcome::unchanged;
    // Names the row's field: "lesson_id", "part", "boom_media", …
    std::optional<site::request_error> reason{};
};

struct media_plan
{
    std::vector<media_row_plan> rows; // in the order of the input
    std::vector<media_part> to_remove;
    std::vector<media_part> to_write;
    std::vector<std::int64_t> changed_lessons; // ascending

    // The index of the first refused row.
    std::optional<std::size_t> first_refused() const;
};

// The current videos, lessons and subscriptions of a course, against which a change is planned.
struct media_catalog
{
    std::vector<media_part> existing;                              // of the whole course
    std::vector<lesson> structure;                                 // of the whole course
    std::map<std::string, std::optional<subscription_type>> kinds; // by subscription
    std::optional<std::string> default_subscription{};
    std::set<std::string> missing_videos{};        // codes that Boomstream does not know
    std::set<std::string> created_subscriptions{}; // those that Coursegate has created
};

// The subscription that opens a video: its own, else the course's default; nothing if neither is set.
const std::optional<std::string>& subscription_of(const media_catalog& media, const media_part& video);

std::optional<subscription_type> type_of_subscription(const media_catalog& media, const std::string& code);

// Plans to set `rows`; parts that they do not name stay. With `whole_lesson` the rows replace all parts of that
// lesson, with `whole_course` all parts of the course. It rejects a lesson that is not (or no longer) in the
// structure, the same part twice, a missing video, and a video that is already attached elsewhere in the course.
media_plan plan_media_changes(const media_catalog& media, const std::vector<media_part>& rows,
    std::optional<std::int64_t> whole_lesson = {}, bool whole_course = false);

// A subscription and what its code unlocks.
struct subscription_use
{
    std::string code;
    std::optional<subscription_type> kind{};
    bool is_default = false;
    std::vector<std::int64_t> lessons; // ascending
    int videos = 0;
    // Lessons whose videos anybody with the subscription's code can open at Boomstream, passed or not: only
    // our own player keeps them closed. 0 for `single` and for groups of one lesson.
    int exposed_lesson_count = 0;
    std::string sentence; // what that means, for an author
};

// Every subscription that is named anywhere, by code.
std::vector<subscription_use> subscription_uses(const media_catalog& media);

// The subscriptions that would expose more lessons after the plan than they do now.
std::vector<subscription_use> subscriptions_exposed_by(const media_catalog& media, const media_plan& plan);

// `row` with the previous_videos and former_lesson_ids that it inherits from the part in its place.
media_part with_history(const media_catalog& media, media_part row);

// The current lessons to which videos can move.
std::vector<lesson> lessons_without_videos(const media_catalog& media);

} // namespace coursegate::web_gateway
