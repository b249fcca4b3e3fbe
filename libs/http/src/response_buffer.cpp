#include "response_buffer.hpp"

#include "text.hpp"

namespace coursegate::http {

namespace {

// simdjson parses in place when the string has this much room behind its end (simdjson::SIMDJSON_PADDING).
constexpr std::size_t padding = 64;

} // namespace

response_buffer::verdict response_buffer::begin(
    int response_status, http::headers response_headers, std::optional<std::uint64_t> length)
{
    status = response_status;
    headers = std::move(response_headers);
    const auto coding = headers.get("Content-Encoding");
    if (coding && (equals_ignore_case(*coding, "gzip") || equals_ignore_case(*coding, "x-gzip"))) {
        inflate_.emplace();
        headers.remove("Content-Encoding"); // the caller gets the decoded body
        headers.remove("Content-Length");
    }
    else if (coding && !coding->empty() && !equals_ignore_case(*coding, "identity"))
        return verdict::bad_coding;
    else if (length && !truncates_) {
        if (*length > limit_)
            return verdict::too_large;
        body.reserve(static_cast<std::size_t>(*length) + padding);
    }
    return verdict::proceed;
}

response_buffer::verdict response_buffer::append(std::string_view bytes)
{
    if (!inflate_) {
        const bool fits = bytes.size() <= limit_ - body.size();
        if (!fits && !truncates_)
            return verdict::too_large;
        body += bytes.substr(0, limit_ - body.size());
        return fits ? verdict::proceed : verdict::enough;
    }
    switch (inflate_->decompress_chunk(bytes, body, limit_)) {
    case inflate::outcome::broken:
        return verdict::bad_coding;
    case inflate::outcome::too_large:
        body.resize(limit_);
        return truncates_ ? verdict::enough : verdict::too_large;
    case inflate::outcome::ok:
        break;
    }
    return verdict::proceed;
}

response_buffer::verdict response_buffer::finish()
{
    if (inflate_ && !inflate_->is_complete())
        return verdict::bad_coding;
    if (body.capacity() < body.size() + padding)
        body.reserve(body.size() + padding);
    return verdict::proceed;
}

void response_buffer::reset()
{
    status = 0;
    headers = {};
    body.clear();
    inflate_.reset();
}

} // namespace coursegate::http
