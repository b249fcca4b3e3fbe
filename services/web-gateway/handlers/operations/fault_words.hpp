// A fault as the trouble page, Today and the API word it.
#pragma once

#include "storage/operations/faults.hpp"

#include <string>

namespace coursegate::web_gateway {

// Names the student where the fault is one student's.
std::string sentence_of(const texts::voice& v, const named_fault& f);
// The student's page, or the page that the kind declares.
std::string path_of(const named_fault& f);

} // namespace coursegate::web_gateway
