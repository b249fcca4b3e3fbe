// Swarm testing: each history favours some actions and arguments and omits the others. A few actions then meet in the
// same lesson far more often than they would if all were equally likely.
#pragma once

#include "step.hpp"

#include <cstdint>

namespace coursegate::histories {

// The same seed gives the same history on every machine. Each of its steps is possible and has an effect.
history random_history(std::uint64_t seed);

} // namespace coursegate::histories
