// Reads a package from its row. Private to storage/.
#pragma once

#include "domain/package.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::fulfilment {

// `row` has the columns of fulfilment.packages.
package read_package(const pqxx::row& row);

} // namespace coursegate::fulfilment
