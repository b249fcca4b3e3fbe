// Reassembles the first messages of an RTMP connection from their chunks (RTMP specification, section 5.3).
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace coursegate::stage {

// The connection has to be closed. The message quotes nothing that the peer has sent.
struct rtmp_error : std::runtime_error
{
    using std::runtime_error::runtime_error;
};

// Encoders send less than 1 KB between the handshake and `publish`.
inline constexpr std::size_t max_rtmp_preamble_bytes = 4096;

struct rtmp_command
{
    std::string name;
    std::string transaction; // an AMF0 number, encoded
    std::string arguments;   // AMF0, encoded
};

// Removes an AMF0 string from the front of `bytes`. Throws rtmp_error if there is none.
std::string take_amf_string(std::string_view& bytes);

class rtmp_reader
{
public:
    void append(std::string_view bytes) { received_ += bytes; }

    // Skips other messages. nullopt: more bytes are needed. Throws rtmp_error if the chunks are malformed, or if the
    // command cannot end within the first max_rtmp_preamble_bytes.
    std::optional<rtmp_command> next_command();

    std::string_view received() const { return received_; }
    std::string_view unread() const { return received().substr(position_); }

private:
    struct chunk_header
    {
        std::size_t length = 0, type = 0; // of the message
        bool has_extended_time = false;
    };
    struct chunk_stream
    {
        chunk_header header;
        std::string body;
    };

    chunk_stream* read_chunk(); // null, and nothing is consumed: the chunk is incomplete

    std::string received_;
    std::size_t position_ = 0;
    std::size_t chunk_size_ = 128;
    std::map<std::size_t, chunk_stream> streams_;
};

} // namespace coursegate::stage
