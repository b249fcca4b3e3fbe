// fulfilment.packages: what authors sell by the day. Staff who may change a course may change its packages.
#pragma once

#include "domain/package.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <vector>

namespace coursegate::fulfilment {

// A package's columns, and members of the API's response.
BOOST_DESCRIBE_STRUCT(package, (),
    (package_id, course_id, title, description, category, submissions_per_day, features, size_limits,
        accepts_file, max_attempts))

inline constexpr std::string_view service = "fulfilment"; // as events and the audit log name it

// The packages of the courses that the staff member sees, sorted by title.
std::vector<package> list_packages(db::transaction& tx, const site::staff_rights& rights);

std::optional<package> find_package(db::transaction& tx, const base::uuid& package_id);

// Creates or updates the package; idempotent. Throws `request_error` for: the errors of validate_input(); a course that
// the staff member may not change or that is not connected; a change of course; fewer units a day than a buyer has
// bought ("submissions_per_day").
package save_package(db::transaction& tx, const site::actor& by, const site::visitor& viewer, package draft);

} // namespace coursegate::fulfilment
