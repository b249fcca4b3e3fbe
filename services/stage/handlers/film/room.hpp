// Two more ways into the origin beside RTMP: filming from a page, and SRT. Both end in an ffmpeg that publishes
// with the stream's key, so the studio's rules hold for them.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::stage {

void wire_film(wiring& w);
void wire_srt(wiring& w);

// Sets data["srt"] for live_srt.part.html, unless SRT is off. Only for somebody who may read the stream's key.
void add_srt_data(db::transaction& tx, const context& d, const stream& s, nlohmann::json& data);

} // namespace coursegate::stage
