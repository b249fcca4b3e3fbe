// Watches MEDIA_DIR and its disk, joins and deletes recordings, and sends them to Boomstream. Of all instances with
// the folder, the one that holds its lock does this work.
//
// nginx's `/control/record/stop` lasts only until the next keyframe. So on a full disk the worker closes and deletes
// the current segment every second.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

// Does nothing without MEDIA_DIR.
void start_recorder(wiring& wiring);

} // namespace coursegate::stage
