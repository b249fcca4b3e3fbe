// fulfilment.packages: what authors sell by the day. Whoever may change a course may change its packages.
#pragma once

#include "domain/package.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

#include <optional>
#include <vector>

namespace coursegate::fulfilment {

inline constexpr std::string_view service = "fulfilment"; // as events and the audit log name it

// Of the courses that they see, by title.
std::vector<package> packages(db::transaction& tx, const site::staff_rights& may);

std::optional<package> find_package(db::transaction& tx, const base::uuid& package_id);

// A new one, or changes to one that is there; the same again changes nothing. Throws `refused`: what checked() finds, a course that is
// not theirs or not connected, another course than before, and fewer units a day than somebody has bought ("units_a_day").
package save_package(db::transaction& tx, const site::actor& by, const site::staff_rights& may, package p);

} // namespace coursegate::fulfilment
