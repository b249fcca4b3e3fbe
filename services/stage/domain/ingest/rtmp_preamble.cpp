#include "domain/ingest/rtmp_preamble.hpp"

#include <bit>
#include <cstdint>
#include <initializer_list>
#include <utility>

namespace coursegate::stage {
namespace {

// As chunk_size and ack_window in media/origin.conf.
constexpr std::uint64_t origin_chunk_size = 4096, origin_ack_window = 5'000'000;
constexpr char amf_null = '\x05';
// Chunk streams and message types (RTMP specification, sections 5.4 and 7.1).
constexpr char control_chunk_stream = 2, command_chunk_stream = 3;
constexpr char chunk_size_message = 1, ack_window_message = 5, peer_bandwidth_message = 6,
               command_message = 20;

std::string to_big_endian(std::uint64_t value, int size)
{
    std::string out;
    while (size-- > 0)
        out += static_cast<char>(value >> (8 * size));
    return out;
}

std::string amf_string(const std::string& text)
{
    return '\x02' + to_big_endian(text.size(), 2) + text;
}

std::string amf_number(double value)
{
    return '\0' + to_big_endian(std::bit_cast<std::uint64_t>(value), 8);
}

std::string amf_object(std::initializer_list<std::pair<std::string, std::string>> members)
{
    std::string out = "\x03";
    for (const auto& [name, value] : members)
        out.append(to_big_endian(name.size(), 2)).append(name).append(value);
    return out + to_big_endian(9, 3);
}

// One chunk, with the time 0 and the message stream 0.
std::string rtmp_message(char chunk_stream, char type, const std::string& body)
{
    return chunk_stream + to_big_endian(0, 3) + to_big_endian(body.size(), 3) + type + to_big_endian(0, 4) +
           body;
}

std::string rtmp_result(const rtmp_command& command, const std::string& values)
{
    return rtmp_message(
        command_chunk_stream, command_message, amf_string("_result") + command.transaction + values);
}

std::string connect_response(const rtmp_command& command)
{
    const auto ack_window =
        rtmp_message(control_chunk_stream, ack_window_message, to_big_endian(origin_ack_window, 4));
    const auto peer_bandwidth = rtmp_message(
        control_chunk_stream, peer_bandwidth_message, to_big_endian(origin_ack_window, 4) + '\x02');
    const auto chunk_size =
        rtmp_message(control_chunk_stream, chunk_size_message, to_big_endian(origin_chunk_size, 4));
    const auto server =
        amf_object({{"fmsVer", amf_string("FMS/3,0,1,123")}, {"capabilities", amf_number(31)}});
    const auto status =
        amf_object({{"level", amf_string("status")}, {"code", amf_string("NetConnection.Connect.Success")},
            {"description", amf_string("Connection succeeded.")}, {"objectEncoding", amf_number(0)}});
    return ack_window + peer_bandwidth + chunk_size + rtmp_result(command, server + status);
}

offered_key key_of_publish(std::string_view arguments)
{
    if (!arguments.starts_with(amf_null))
        throw rtmp_error("publish is malformed");
    arguments.remove_prefix(1);
    auto key = parse_stream_key(take_amf_string(arguments));
    if (!key)
        throw rtmp_error("the stream key is malformed");
    return std::move(*key);
}

} // namespace

// A first packet without a server version selects the plain handshake, which has no digests.
std::string rtmp_handshake_response(std::string_view greeting)
{
    if (!greeting.starts_with('\x03'))
        throw rtmp_error("the protocol is not RTMP");
    return '\x03' + std::string(rtmp_handshake_packet_bytes, '\0') + std::string(greeting.substr(1));
}

std::optional<offered_key> parse_stream_key(std::string_view text)
{
    constexpr std::string_view separator = "?key=";
    constexpr std::size_t digits = 32;
    const auto offset = text.find(separator);
    if (offset == std::string_view::npos)
        return std::nullopt;
    const auto show_id = base::parse_uuid(text.substr(0, offset));
    const auto secret = text.substr(offset + separator.size(), digits);
    if (!show_id || secret.size() != digits ||
        secret.find_first_not_of("0123456789abcdef") != std::string_view::npos)
        return std::nullopt;
    return offered_key{*show_id, std::string(secret)};
}

std::string rtmp_preamble::respond_to(std::string_view bytes)
{
    reader_.append(bytes);
    std::string out;
    while (!key_) {
        const auto command = reader_.next_command();
        if (!command)
            break;
        out += respond_to_command(*command);
    }
    return out;
}

std::string rtmp_preamble::respond_to_command(const rtmp_command& command)
{
    const bool is_connect = command.name == "connect";
    if (is_connect != (answered_commands_ == 0))
        throw rtmp_error("connect must come first, and only once");
    if (command.name == "play")
        throw rtmp_error("viewers must use an edge");
    if (command.name == "publish")
        key_ = key_of_publish(command.arguments);
    if (!is_connect && command.name != "createStream")
        return {}; // nginx does not answer releaseStream or FCPublish either
    ++answered_commands_;
    return is_connect ? connect_response(command) : rtmp_result(command, amf_null + amf_number(1));
}

} // namespace coursegate::stage
