// A slice.json as a value, and what several of them must agree on.
#pragma once

#include "coursegate/slices/enabled_modules.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::slices {

// `file` is for error messages; `folder` is the service's folder. Does not add migrations. Merges in the
// integrations with `modules`, or all of them if it is null. Throws std::logic_error.
slice read_slice(const std::string& file, const std::string& folder, std::string_view text,
    const module_set* modules = nullptr);

// Checks that each schema and path has one owner, and that no slice listens to another slice's `work_items`.
// Expands the binding "*". Throws std::logic_error.
void link_slices(std::vector<slice>& all);

} // namespace coursegate::slices
