#include "coursegate/http/sse.hpp"

#include <algorithm>

namespace coursegate::http {

namespace {

void append_field_line(std::string& out, std::string_view name, std::string_view value)
{
    out += name;
    out += ": ";
    for (const char c : value)
        out += c == '\r' || c == '\n' || c == '\0' ? ' ' : c;
    out += '\n';
}

} // namespace

std::string format_sse(const sse_event& event)
{
    std::string out;
    out.reserve(event.id.size() + event.event.size() + event.data.size() + 32);
    if (!event.id.empty())
        append_field_line(out, "id", event.id);
    if (!event.event.empty())
        append_field_line(out, "event", event.event);
    std::string_view rest = event.data;
    for (;;) {
        const auto end = rest.find_first_of("\r\n");
        out += "data: ";
        out += rest.substr(0, end);
        out += '\n';
        if (end == std::string_view::npos)
            break;
        rest.remove_prefix(rest.substr(end, 2) == "\r\n" ? end + 2 : end + 1);
    }
    out += '\n';
    return out;
}

bool sse_parser::parse_chunk(std::string_view bytes, const std::function<bool(const sse_event&)>& on_event)
{
    while (!bytes.empty()) {
        if (after_cr_) {
            after_cr_ = false;
            if (bytes.front() == '\n') {
                bytes.remove_prefix(1);
                continue;
            }
        }
        const auto end = bytes.find_first_of("\r\n");
        const auto part = bytes.substr(0, end);
        if (!line_too_long_ && line_.size() + part.size() > limit_) {
            line_too_long_ = true;
            line_.clear();
        }
        if (end == std::string_view::npos) {
            if (!line_too_long_)
                line_ += part;
            return true;
        }
        after_cr_ = bytes[end] == '\r';
        bytes.remove_prefix(end + 1);
        if (line_too_long_) {
            line_too_long_ = false;
            too_long_ = true;
            continue;
        }
        bool can_continue = true;
        if (line_.empty())
            can_continue = parse_line(part, on_event);
        else {
            line_ += part;
            const auto complete_line = std::move(line_);
            line_.clear();
            can_continue = parse_line(complete_line, on_event);
        }
        if (!can_continue)
            return false;
    }
    return true;
}

bool sse_parser::parse_line(std::string_view line, const std::function<bool(const sse_event&)>& on_event)
{
    if (at_start_ && line.substr(0, 3) == "\xEF\xBB\xBF")
        line.remove_prefix(3);
    at_start_ = false;

    if (line.empty()) {
        auto event = std::move(current_);
        const bool is_event = has_data_ && !too_long_;
        dropped_ += too_long_ ? 1 : 0;
        current_ = {};
        has_data_ = false;
        too_long_ = false;
        if (!is_event)
            return true;
        event.id = last_id_;
        return on_event(event);
    }
    const auto colon = line.find(':');
    if (colon == 0)
        return true; // a comment
    const auto name = line.substr(0, colon);
    auto value = colon == std::string_view::npos ? std::string_view{} : line.substr(colon + 1);
    if (!value.empty() && value.front() == ' ')
        value.remove_prefix(1);
    if (name == "id" && !value.contains('\0'))
        last_id_ = value;
    else if (name == "event")
        current_.event = value;
    else if (name == "data") {
        if (current_.data.size() + value.size() + 1 > limit_)
            too_long_ = true;
        if (too_long_)
            current_.data.clear();
        else {
            if (has_data_)
                current_.data += '\n';
            current_.data += value;
        }
        has_data_ = true;
    }
    return true;
}

} // namespace coursegate::http
