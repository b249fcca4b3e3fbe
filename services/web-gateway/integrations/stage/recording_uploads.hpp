// Adds the recording of a live stream to a lesson. web-gateway makes the calls that need the course's key, and stage
// gets only the URL to which it sends the file.
#pragma once

#include "integrations.hpp"

namespace coursegate::web_gateway {

void register_recording_uploads(gateway& app, integrations& registry);

} // namespace coursegate::web_gateway
