// Reduces a failing history to a short one that a person can read.
#pragma once

#include "player.hpp"

namespace coursegate::histories {

// Returns a history with the same symptom, from which neither one step nor two neighbours can be left out.
playback shrink(player& school, playback failed);

} // namespace coursegate::histories
