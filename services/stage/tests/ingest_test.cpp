#include "domain/ingest/fair_slots.hpp"
#include "domain/ingest/rtmp_preamble.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <utility>
#include <vector>

namespace {

using namespace coursegate::stage;
using namespace std::string_literals;

const auto sample_secret = "0123456789abcdef0123456789abcdef"s;
const auto sample_key = "01900000-0000-7000-8000-000000000035?key=" + sample_secret;

std::string with_length(const std::string& text)
{
    return std::string{static_cast<char>(text.size() >> 8), static_cast<char>(text.size())} + text;
}

// One RTMP message in chunks. Its `type` is 1 (set chunk size), 9 (video), 17 (AMF3 command) or 20 (AMF0 command).
std::string chunks_of(char type, const std::string& body, std::size_t chunk_size = 128)
{
    auto out = "\3\0\0\0\0"s + with_length(body).substr(0, 2) + type + "\0\0\0\0"s;
    for (std::size_t offset = 0; offset < body.size(); offset += chunk_size)
        out += (offset == 0 ? "" : "\xc3") + body.substr(offset, chunk_size);
    return out;
}

std::string command_body(const std::string& name, const std::string& argument = "")
{
    return "\2" + with_length(name) + "\0\x40\0\0\0\0\0\0\0\5\2"s + with_length(argument);
}

std::string command_chunks(const std::string& name, const std::string& argument = "")
{
    return chunks_of(20, command_body(name, argument));
}

} // namespace

TEST_CASE("the stream key is found however an encoder splits its commands", "[ingest]")
{
    const auto connect = command_body("connect", std::string(300, 'a'));
    const auto rest = command_chunks("releaseStream") + command_chunks("createStream") +
                      command_chunks("publish", sample_key);
    const auto with_extended_time =
        command_chunks("connect").replace(1, 3, "\xff\xff\xff").insert(12, "\1\1\1\1");
    const auto with_short_header = command_chunks("connect").replace(0, 1, 1, '\x43').erase(8, 4);
    for (const auto& sent : {chunks_of(20, connect) + rest, chunks_of(17, '\0' + connect) + rest,
             chunks_of(1, "\0\0\x10\0"s) + chunks_of(20, connect, 4096) + rest, with_extended_time + rest,
             with_short_header + rest, chunks_of(20, connect) + rest + chunks_of(9, std::string(9000, 'v'))})
        for (const std::size_t step : {1U, 7U, 20'000U}) {
            rtmp_preamble preamble;
            std::string responses;
            for (std::size_t offset = 0; offset < sent.size(); offset += step)
                responses += preamble.respond_to(sent.substr(offset, step));
            CHECK(preamble.key().value().secret == sample_secret);
            CHECK(preamble.received() == sent);
            CHECK(preamble.answered_commands() == 2);
            CHECK(responses.ends_with("_result\0\x40\0\0\0\0\0\0\0\5\0\x3f\xf0\0\0\0\0\0\0"s));
        }
}

TEST_CASE("hostile RTMP is refused before the stream key is checked", "[ingest]")
{
    const auto connect = command_chunks("connect");
    const auto video = chunks_of(9, std::string(3000, 'v'));
    const std::vector<std::pair<std::string, std::string>> cases{
        {"\3\0\0\0\x0f\0\0\x14\0\0\0\0"s, "a message has an invalid length"},
        {video.substr(0, 140) + connect, "a message has an invalid length"},
        {connect + video + video + command_chunks("publish", sample_key),
            "too many bytes precede the stream key"},
        {chunks_of(1, "\0\0\0\0"s) + video.substr(0, 12) + std::string(5000, '\xc3'),
            "too many bytes precede the stream key"},
        {std::string(12, '\1'), "a chunk stream ID is too large"},
        {chunks_of(20, "\3\0\1a\3\0\1a"s), "a string is missing"},
        {chunks_of(20, "\2\xff\xff"), "a message is truncated"},
        {chunks_of(17, ""), "a message is truncated"},
        {connect + connect, "connect must come first, and only once"},
        {command_chunks("publish", sample_key), "connect must come first, and only once"},
        {connect + command_chunks("play", sample_key), "viewers must use an edge"},
        {connect + command_chunks("publish", "../x?key=" + sample_secret), "the stream key is malformed"},
        {connect + command_chunks("publish", sample_key.substr(0, 72) + "\n"), "the stream key is malformed"},
    };
    for (const auto& test_case : cases)
        CHECK_THROWS_WITH(rtmp_preamble().respond_to(test_case.first), test_case.second);
    CHECK_THROWS_AS(rtmp_handshake_response("GET / HTTP/1.1"), rtmp_error);
}

TEST_CASE("the owner with the most slots loses its oldest", "[ingest]")
{
    fair_slots slots(3);
    std::string evicted;
    std::vector<fair_slots::slot> held;
    // A name's first letter is its owner. Returns the names of the slots that were evicted.
    const auto take = [&](const std::vector<std::string>& names) {
        evicted.clear();
        for (const auto& name : names)
            held.push_back(slots.take(name.substr(0, 1), [&evicted, name] { evicted += name; }));
        return evicted;
    };
    CHECK(take({"z1", "b1", "b2", "b3", "b4"}) == "b1b2");
    CHECK(take({"c1", "d1"}) == "b3z1");
    held.clear();
    CHECK(take({"e1", "e2", "e3", "e4"}) == "e1");
}
