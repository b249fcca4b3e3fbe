// The personal data that slices keep. Every slice with `personal_data` in its slice.json exposes the data in
// its own view. accounts.v_personal_data is the union of these views, from which people download their data
// as a file. README.md has the columns.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::slices {

// The name of each slice's part in that view: the schema of the slice's own view ("guests").
std::vector<std::string> personal_data_parts();

// Recreates accounts.v_personal_data if the set of slices has changed, like join_entitlements.
void join_personal_data(db::session& owner);

} // namespace coursegate::slices
