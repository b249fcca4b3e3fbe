// The SQL view behind an extension point.
#pragma once

#include "coursegate/db/migrations.hpp"
#include "coursegate/slices/extension_views.hpp"

#include <vector>

namespace coursegate::slices {

// How often a change of views is tried, a second apart, while a long transaction reads them.
inline constexpr int max_view_attempts = 120;

// Creates the view without rows. An existing view keeps its rows, and gets the columns that it lacks.
db::migration extension_point_migration(const extension_point& point);

// What the enabled slices add to the point.
std::vector<extension> extensions_of(const extension_point& point);

// rebuild_extension_view() inside the caller's transaction.
void replace_union_view(
    db::transaction& tx, const extension_point& point, const std::vector<extension>& parts);

} // namespace coursegate::slices
