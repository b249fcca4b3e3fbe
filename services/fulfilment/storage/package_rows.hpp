// Reads a package from its row. Private to storage/.
#pragma once

#include "domain/package.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::fulfilment {

#define PACKAGE_COLUMNS                                                                                      \
    " p.package_id, p.course_id, p.title, p.about, p.category, p.units_a_day, p.features, p.ranges,"         \
    " p.address_kinds, p.takes_file, p.fields as asked, p.lease_seconds, p.most_tries, p.retry_seconds,"     \
    " p.due_seconds"

package read_package(const pqxx::row& r);

} // namespace coursegate::fulfilment
