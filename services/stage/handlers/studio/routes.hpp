// The studio: the author's page of a stream, its API, and the encoder at the origin.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

void wire_studio(wiring& wiring); // calls the two below

void add_stream_api(wiring& wiring);
void start_encoder_monitor(wiring& wiring);

} // namespace coursegate::stage
