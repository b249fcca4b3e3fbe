// The checks of typed text in the namespace of billing, which names them everywhere.
#pragma once

#include "coursegate/site/written.hpp"

namespace coursegate::billing {

using site::written_line;
using site::wrong;

} // namespace coursegate::billing
