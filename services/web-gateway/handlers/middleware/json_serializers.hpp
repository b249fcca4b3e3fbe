// JSON serializers for API responses.
#pragma once

#include "domain/catalog/media_map.hpp"
#include "domain/course.hpp"
#include "domain/people/role_assignment.hpp"
#include "domain/user.hpp"
#include "storage/access_grants.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/sync_estimate.hpp"
#include "coursegate/site/json_of.hpp"

#include <optional>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(role_assignment, (), (role, course_id))
BOOST_DESCRIBE_STRUCT(course_health, (),
    (ok, token_state, can_view_grades, has_learners_group, last_good_sweep_at, structure_synced_at,
        last_error, checked_at, students, pages_done, pages_expected))
BOOST_DESCRIBE_STRUCT(provider_health, (),
    (ok, last_ok_at, circuit, rate_per_second, pending_new_grants, pending_backfill_grants,
        pending_expiry_updates))

using site::json_of;
nlohmann::json json_of(const user& account);
nlohmann::json json_of(const course& course);
nlohmann::json json_of(const lesson& lesson);
nlohmann::json json_of(const media_part& video);
nlohmann::json json_of(const access_rule& rule);
nlohmann::json json_of(const governing_rule& rule);
nlohmann::json json_of(const subscription_use& usage);
// A course that was never read is not healthy.
nlohmann::json json_of(const std::optional<course_health>& health);
nlohmann::json json_of(const std::optional<provider_health>& health, const course& course);
nlohmann::json json_of(const trail_grant& grant);
nlohmann::json json_of(const sync_estimate& estimate);
nlohmann::json json_of(const boomstream_audit& audit); // without its findings
nlohmann::json progress_json(const access_trail& trail);

} // namespace coursegate::web_gateway
