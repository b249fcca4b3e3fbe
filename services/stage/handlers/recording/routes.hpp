// The recording of a stream: its page for the staff, its API, and its parts of the viewer's page and the studio.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::stage {

void wire_recording(wiring& wiring);

// Sets data["recording"] for live_recording_note.part.html and the player. Its member `file` is
// "recording/index.m3u8" if the viewer may play the recording now, and else empty.
void add_recording_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data);

// Sets data["disk"] for live_disk_space.part.html.
void add_disk_space_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data);

} // namespace coursegate::stage
