// Course settings. The part that students see is in libs/courses.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/courses/course.hpp"
#include "coursegate/events/enums.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

using namespace courses; // lessons, their videos and rules, and how far a student is in them
using events::course_source;

struct course : courses::course
{
    course_source source = course_source::admin;
    std::string stepik_client_id;
    bool has_boomstream_key = false;
    std::optional<int> sweep_interval_seconds{}; // empty: stepik-sync's configured interval
    base::time_point connected_at{};
    base::time_point updated_at{};
    std::optional<base::time_point> stepik_keys_updated_at{}; // when entered; empty: before this was stored
    std::optional<base::time_point> boomstream_key_updated_at{}; // the same
    std::optional<std::string> free_lessons_subscription_code{}; // in which visitors watch free lessons
};

// Settings from a PUT or from the environment. An empty optional keeps the current value (the default for a
// new course); an empty inner optional clears the value.
struct course_settings
{
    std::int64_t id = 0;
    std::optional<std::string> title{};
    std::optional<courses::course_state> state{};
    std::optional<std::string> stepik_client_id{};
    std::optional<base::secret> stepik_client_secret{};
    std::optional<std::optional<base::secret>> boomstream_api_key{};
    std::optional<std::optional<std::string>> default_subscription{};
    std::optional<std::optional<base::time_point>> access_until{};
    std::int64_t students_losing_access = 0; // how many people lose access earlier, as the author was told
    std::optional<std::optional<int>> sweep_interval_seconds{};
    std::optional<std::string> contact{}; // in the form of domain/catalog/author_contact.hpp
    std::optional<bool> unlock_on_review{};
};

} // namespace coursegate::web_gateway
