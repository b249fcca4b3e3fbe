// Finds the users who would get access through a rule change.
#pragma once

#include "domain/catalog/media_map.hpp"
#include "domain/course.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/people/user_lesson.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct affected_person
{
    base::uuid user_id{};
    std::string email;
    std::vector<std::int64_t> lessons;
};

// The most lessons of students that one change may lock. Each takes a request, and all are written in the transaction
// that saves the rule.
inline constexpr std::size_t max_lockable = 20'000;

struct rule_impact
{
    std::vector<affected_person> people; // the first `limit`, oldest account first
    int people_count = 0;                // all, including outsiders
    int unenrolled_count = 0;            // people unrelated to the course
    std::map<std::int64_t, int> per_lesson;
    std::vector<user_lesson> lockable; // unlocked only by the former rule; cut off at max_lockable + 1
};

// Finds who would unlock which lessons at once if the rules `after` replaced `before`. People unrelated to the course
// count only with `sees_everybody`, because their number reveals the size of the whole school. For a change of dates,
// `redated` has the lessons with their new dates.
rule_impact compute_rule_impact(db::transaction& tx, const course& course, const media_catalog& media,
    const std::vector<access_rule>& before, const std::vector<access_rule>& after, bool sees_everybody,
    std::size_t limit, const std::vector<lesson>* redated = nullptr);

} // namespace coursegate::web_gateway
