// Reads the rows that modules supply for the home page and the library.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/library.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::courses {

// The rows of both extension points, with one statement. The home page has its rows in student_snapshot.
std::vector<library_item> load_library_items(db::transaction& tx, const base::uuid& user_id);

// Parses json_agg() of such rows, with the nulls stripped.
std::vector<library_item> parse_library_items(std::string_view json);

} // namespace coursegate::courses
