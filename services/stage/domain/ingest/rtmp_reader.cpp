#include "domain/ingest/rtmp_reader.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::stage {
namespace {

constexpr std::size_t set_chunk_size_type = 1, amf3_command_type = 17, amf0_command_type = 20;

std::size_t from_big_endian(std::string_view bytes)
{
    std::size_t out = 0;
    for (const char c : bytes)
        out = out << 8 | static_cast<unsigned char>(c);
    return out;
}

std::string_view take_bytes(std::string_view& bytes, std::size_t count)
{
    if (bytes.size() < count)
        throw rtmp_error("a message is truncated");
    return std::exchange(bytes, bytes.substr(count)).substr(0, count);
}

// Objects are never decoded, so their nesting costs nothing.
rtmp_command parse_rtmp_command(std::string_view body)
{
    auto name = take_amf_string(body);
    const auto transaction = take_bytes(body, 9);
    if (transaction.front() != '\0')
        throw rtmp_error("a command has no transaction number");
    return {std::move(name), std::string(transaction), std::string(body)};
}

} // namespace

std::string take_amf_string(std::string_view& bytes)
{
    if (take_bytes(bytes, 1) != "\x02")
        throw rtmp_error("a string is missing");
    const auto length = from_big_endian(take_bytes(bytes, 2));
    return std::string(take_bytes(bytes, length));
}

rtmp_reader::chunk_stream* rtmp_reader::read_chunk()
{
    const auto bytes = unread().substr(0, max_rtmp_preamble_bytes - position_);
    const auto first = from_big_endian(bytes.substr(0, 1));
    const auto format = first >> 6, id = first & 63;
    auto header_size = std::array<std::size_t, 4>{12, 8, 4, 1}.at(format);
    if (bytes.size() < header_size)
        return nullptr;
    if (id < 2) // these announce an ID of 64 or more, which nginx refuses, too
        throw rtmp_error("a chunk stream ID is too large");

    auto& stream = streams_[id];
    auto header = stream.header;
    if (format <= 2)
        header.has_extended_time = from_big_endian(bytes.substr(1, 3)) == 0xffffff;
    if (format <= 1) {
        header.length = from_big_endian(bytes.substr(4, 3));
        header.type = from_big_endian(bytes.substr(7, 1));
    }
    if (header.length > max_rtmp_preamble_bytes || header.length < stream.body.size())
        throw rtmp_error("a message has an invalid length");

    header_size += header.has_extended_time ? 4 : 0;
    const auto size = std::min(chunk_size_, header.length - stream.body.size());
    if (bytes.size() < header_size + size)
        return nullptr;
    stream.header = header;
    stream.body += bytes.substr(header_size, size);
    position_ += header_size + size;
    return &stream;
}

std::optional<rtmp_command> rtmp_reader::next_command()
{
    while (auto* const stream = read_chunk()) {
        if (stream->body.size() < stream->header.length)
            continue;
        const auto message = std::exchange(stream->body, {});
        std::string_view body = message;
        const auto type = stream->header.type;
        if (type == set_chunk_size_type)
            chunk_size_ = from_big_endian(take_bytes(body, 4));
        if (type == amf3_command_type)
            take_bytes(body, 1); // AMF0 follows this marker
        if (type == amf0_command_type || type == amf3_command_type)
            return parse_rtmp_command(body);
    }
    if (received_.size() >= max_rtmp_preamble_bytes)
        throw rtmp_error("too many bytes precede the stream key");
    return std::nullopt;
}

} // namespace coursegate::stage
