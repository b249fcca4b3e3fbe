// An export has all rows of its list, or it is refused.
#pragma once

#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <set>

namespace coursegate::site {

// `listed_by` is the permission that opens the list, and `courses` are those of its rows. Throws `request_error` unless
// the reader has both that permission and `exports` in all of them.
void require_can_export(const visitor& viewer, right listed_by, const std::set<std::int64_t>& courses);

} // namespace coursegate::site
