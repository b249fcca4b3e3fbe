// "Put it into a lesson" for the recording of a live stream. web-gateway makes the calls that need the course's key,
// and stage gets only the address to which it sends the file.
#pragma once

#include "integrations.hpp"

namespace coursegate::web_gateway {

void register_recording_uploads(gateway& g, integrations& to);

} // namespace coursegate::web_gateway
