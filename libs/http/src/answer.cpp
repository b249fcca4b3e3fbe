#include "answer.hpp"

#include "text.hpp"

namespace coursegate::http {

namespace {

// simdjson parses in place when the string has this much room behind its end (simdjson::SIMDJSON_PADDING).
constexpr std::size_t padding = 64;

} // namespace

whole_answer::verdict whole_answer::begin(int s, http::headers h, std::optional<std::uint64_t> length)
{
    status = s;
    headers = std::move(h);
    const auto coding = headers.get("Content-Encoding");
    if (coding && (equal_without_case(*coding, "gzip") || equal_without_case(*coding, "x-gzip"))) {
        inflate_.emplace();
        headers.remove("Content-Encoding"); // the caller gets the decoded body
        headers.remove("Content-Length");
    }
    else if (coding && !coding->empty() && !equal_without_case(*coding, "identity"))
        return verdict::bad_coding;
    else if (length && !is_cut_) {
        if (*length > most_)
            return verdict::too_large;
        body.reserve(static_cast<std::size_t>(*length) + padding);
    }
    return verdict::go_on;
}

whole_answer::verdict whole_answer::take(std::string_view bytes)
{
    if (!inflate_) {
        const bool fits = bytes.size() <= most_ - body.size();
        if (!fits && !is_cut_)
            return verdict::too_large;
        body += bytes.substr(0, most_ - body.size());
        return fits ? verdict::go_on : verdict::enough;
    }
    switch (inflate_->feed(bytes, body, most_)) {
    case inflate::outcome::broken:
        return verdict::bad_coding;
    case inflate::outcome::too_large:
        body.resize(most_);
        return is_cut_ ? verdict::enough : verdict::too_large;
    case inflate::outcome::ok:
        break;
    }
    return verdict::go_on;
}

whole_answer::verdict whole_answer::finish()
{
    if (inflate_ && !inflate_->is_whole())
        return verdict::bad_coding;
    if (body.capacity() < body.size() + padding)
        body.reserve(body.size() + padding);
    return verdict::go_on;
}

void whole_answer::reset()
{
    status = 0;
    headers = {};
    body.clear();
    inflate_.reset();
}

} // namespace coursegate::http
