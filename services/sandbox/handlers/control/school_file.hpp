// Reads the file that SANDBOX_SCHOOL names.
#pragma once

#include "domain/simulation/school.hpp"

#include <string>

namespace coursegate::sandbox {

// Throws if the file, or an image that it names, is missing or invalid.
school read_school(const std::string& path);

} // namespace coursegate::sandbox
