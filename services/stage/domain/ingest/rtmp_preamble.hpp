// The server's side of an RTMP connection, up to the `publish` command that carries the stream key.
#pragma once

#include "domain/ingest/rtmp_reader.hpp"

#include "coursegate/base/uuid.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::stage {

// Each side of a handshake sends a version byte and two packets of this size.
inline constexpr std::size_t rtmp_handshake_packet_bytes = 1536;

// The server's whole handshake, for the client's version byte and first packet. Throws rtmp_error for another protocol.
std::string rtmp_handshake_response(std::string_view greeting);

struct offered_key
{
    base::uuid show_id{};
    std::string secret;
};

// Reads "<show_id>?key=<32 hex digits>", and ignores what an encoder has appended.
std::optional<offered_key> parse_stream_key(std::string_view text);

// Answers the encoder exactly as nginx would, so that nginx can take the connection over after `publish`.
class rtmp_preamble
{
public:
    // Takes bytes that follow the handshake, and returns those to send back. Throws rtmp_error.
    std::string respond_to(std::string_view bytes);

    const std::optional<offered_key>& key() const { return key_; } // set when `publish` has arrived
    std::string_view received() const { return reader_.received(); }
    int answered_commands() const { return answered_commands_; }

private:
    std::string respond_to_command(const rtmp_command& command);

    rtmp_reader reader_;
    std::optional<offered_key> key_;
    int answered_commands_ = 0;
};

} // namespace coursegate::stage
