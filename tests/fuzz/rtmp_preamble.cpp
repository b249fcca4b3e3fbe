#include "target.hpp"

#include "domain/ingest/rtmp_preamble.hpp"

using namespace coursegate::stage;

// Anybody can send these bytes to the RTMP port.
void fuzz(std::string_view bytes)
try {
    rtmp_preamble preamble;
    preamble.respond_to(bytes.substr(0, bytes.size() / 2));
    preamble.respond_to(bytes.substr(bytes.size() / 2));
    must(preamble.key() || bytes.size() < max_rtmp_preamble_bytes, "a sender without a key is cut off");
}
catch (const rtmp_error&) {
    return;
}
