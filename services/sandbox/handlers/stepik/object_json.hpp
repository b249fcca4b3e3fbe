// Stepik's visibility rules, and the JSON of each object.
#pragma once

#include "domain/simulation/world.hpp"

#include "coursegate/http/server.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::sandbox {

struct caller
{
    std::int64_t account = 0; // 0: anonymous
    std::string base_url{};   // the sandbox's own URL, for image links
};

// "2025-07-01T09:00:00Z" or with three digits of fraction.
std::string format_stepik_time(base::time_point time);

// Objects are those of recorded responses (course/templates.json). nullopt: there is none, or the caller may not see
// it.
class stepik_objects
{
public:
    using json = nlohmann::ordered_json;

    explicit stepik_objects(world& state);

    // Returns nullopt for an unknown or expired token. A request without a token is anonymous and may see
    // what is public.
    std::optional<caller> authenticate(const http::request& request) const;
    bool is_staff(const caller& requester, const sandbox::course& course) const;
    bool may_see_grades(const caller& requester, const sandbox::course& course) const;
    bool may_see_learners(const caller& requester, const sandbox::course& course) const;
    bool may_see_lesson(
        const classroom& course_state, const sandbox::lesson& lesson, const caller& requester) const;
    classroom* find_by_group(std::int64_t group) const;

    std::optional<json> course_json(std::int64_t id, const caller& requester) const;
    std::optional<json> section_json(std::int64_t id) const;
    std::optional<json> unit_json(std::int64_t id) const;
    std::optional<json> lesson_json(std::int64_t id, const caller& requester) const;
    std::optional<json> step_json(std::int64_t id, const caller& requester) const;
    // For the course's staff alone.
    std::optional<json> step_source_json(std::int64_t id, const caller& requester) const;
    std::optional<json> user_json(std::int64_t id) const;
    json class_json(std::int64_t id, const sandbox::course& course, std::int64_t students) const;

private:
    world& world_;
    const json templates_;
};

} // namespace coursegate::sandbox
