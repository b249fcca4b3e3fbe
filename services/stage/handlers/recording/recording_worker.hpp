// Watches MEDIA_DIR and its disk, joins and deletes recordings, and sends them to Boomstream. Of all instances with
// the folder, the one that holds its lock does this work.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

// Does nothing without MEDIA_DIR.
void start_recorder(wiring& wiring);

} // namespace coursegate::stage
