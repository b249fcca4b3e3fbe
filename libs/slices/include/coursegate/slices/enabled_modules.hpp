// Which modules this process treats as enabled: the setting MODULES. The core is always enabled.
#pragma once

#include "coursegate/slices/slices.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::slices {

using module_set = std::set<std::string>; // the names of their folders

module_set all_modules();

// Reads "" (none), "all", or names with commas between them. Throws std::invalid_argument with a message for the
// operator if a name is no module's, or if a module that another one requires is missing.
module_set parse_modules(std::string_view text);

// `modules` and all that they require, directly or not. Throws std::logic_error on an unknown name.
module_set with_required(module_set modules);

// The core and `modules`, sorted by name. The core has only its integrations with these modules, and the
// binding "*" only these slices' events. The reference stays valid until the process ends.
const std::vector<slice>& slices_for(const module_set& modules);

// Applies to the whole process. Until the first call, all modules are enabled.
void set_enabled(const module_set& modules);
module_set enabled_modules();
const std::vector<slice>& enabled_slices(); // slices_for(enabled_modules())
bool is_enabled(std::string_view service);  // true for the core, false for an unknown name

// Enables exactly these modules during its lifetime.
class scoped_modules
{
public:
    explicit scoped_modules(const module_set& modules) { set_enabled(modules); }
    ~scoped_modules() { set_enabled(before_); }
    scoped_modules(const scoped_modules&) = delete;
    scoped_modules& operator=(const scoped_modules&) = delete;

private:
    module_set before_ = enabled_modules();
};

} // namespace coursegate::slices
