// Collects a whole response body in one string, decompressed and bounded.
#pragma once

#include "inflate.hpp"

#include "coursegate/http/client.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::http {

class response_buffer
{
public:
    // With `is_cut`, a body longer than `limit` is truncated; without it, such a body is too_large.
    explicit response_buffer(std::size_t limit, bool is_cut = false) : limit_(limit), truncates_(is_cut) {}

    enum class verdict
    {
        proceed,
        enough, // the rest is not wanted: no error
        too_large,
        bad_coding, // broken or truncated gzip, or a coding that we did not ask for
    };

    int status = 0;
    http::headers headers;
    std::string body;

    // Call when the head is complete. `length`: the body's length, if known.
    verdict begin(int status, http::headers response_headers, std::optional<std::uint64_t> length);
    verdict append(std::string_view bytes);
    verdict finish();

    // True if bytes may be read straight into `body`.
    bool is_plain() const { return !inflate_ && !truncates_; }

    void reset(); // for the next attempt

private:
    std::size_t limit_;
    bool truncates_;
    std::optional<inflate> inflate_;
};

} // namespace coursegate::http
