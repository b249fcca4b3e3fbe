#include "coursegate/site/multipart.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <optional>

namespace coursegate::site {
namespace {

constexpr std::string_view type = "multipart/form-data";
constexpr std::string_view line_end = "\r\n";
constexpr std::size_t max_boundary_length = 70; // RFC 2046 5.1.1
// A route's large body limit is for files. Headers and texts cost far more for each byte.
constexpr std::size_t max_part_header_bytes = 8 << 10;
constexpr std::size_t max_form_text_bytes = 6 << 20;

request_error malformed_multipart_error(const char* problem)
{
    return invalid({}, std::string("Malformed form data: ") + problem + ".");
}

// The value of `name=…` behind a semicolon, with or without quotes.
std::optional<std::string> find_header_parameter(std::string_view header, std::string_view name)
{
    const auto plain = base::to_lower(header);
    for (auto pos = plain.find(';'); pos != plain.npos; pos = plain.find(';', pos)) {
        pos = plain.find_first_not_of(" \t", pos + 1);
        if (pos == plain.npos || plain.compare(pos, name.size(), name) != 0 ||
            pos + name.size() >= plain.size() || plain[pos + name.size()] != '=')
            continue;
        auto value = header.substr(pos + name.size() + 1);
        if (value.starts_with('"')) {
            const auto end = value.find('"', 1);
            if (end == value.npos)
                return std::nullopt;
            return std::string(value.substr(1, end - 1));
        }
        return std::string(value.substr(0, value.find_first_of("; \t")));
    }
    return std::nullopt;
}

// A part's Content-Disposition.
std::string_view find_disposition(std::string_view head)
{
    while (!head.empty()) {
        const auto end = std::min(head.find(line_end), head.size());
        const auto line = head.substr(0, end);
        head.remove_prefix(std::min(end + line_end.size(), head.size()));
        if (base::to_lower(line).starts_with("content-disposition:"))
            return line;
    }
    return {};
}

std::string parse_part_name(std::string_view disposition)
{
    const auto name = find_header_parameter(disposition, "name");
    if (!name || name->empty() || name->size() > 100 || !is_utf8(*name))
        throw malformed_multipart_error("a part has no name");
    return *name;
}

std::string parse_file_name(std::string_view disposition)
{
    try {
        return validate_line(find_header_parameter(disposition, "filename").value_or(""), "file", 100);
    }
    catch (const request_error&) {
        return {};
    }
}

} // namespace

bool is_multipart_type(std::string_view content_type)
{
    const auto plain = base::to_lower(content_type.substr(0, content_type.find(';')));
    return plain.substr(0, plain.find_last_not_of(" \t") + 1) == type;
}

multipart multipart::parse(std::string_view content_type, std::string_view body)
{
    const auto boundary = find_header_parameter(content_type, "boundary");
    if (!boundary || boundary->empty() || boundary->size() > max_boundary_length)
        throw malformed_multipart_error("missing boundary");
    const auto mark = "--" + *boundary;
    if (!body.starts_with(mark))
        throw malformed_multipart_error("the body does not begin with the boundary");
    body.remove_prefix(mark.size());

    multipart out;
    const auto next_mark = std::string(line_end) + mark;
    while (!body.starts_with("--")) {
        if (!body.starts_with(line_end))
            throw malformed_multipart_error("a part does not begin on a new line");
        const auto end = body.find(next_mark);
        // A part without any header would begin with the empty line.
        const auto head_end = body.find("\r\n\r\n");
        if (end == body.npos || head_end == body.npos || head_end > end)
            throw malformed_multipart_error("unterminated part");
        if (head_end > max_part_header_bytes)
            throw malformed_multipart_error("the header of a part is too long");
        const auto head = body.substr(0, head_end);
        const auto disposition = find_disposition(head.substr(std::min(line_end.size(), head.size())));
        const auto name = parse_part_name(disposition);
        const auto from = std::min(head_end + 4, end);
        if (out.parts_.size() == max_parts)
            throw malformed_multipart_error("too many parts");
        part parsed{body.substr(from, end - from), parse_file_name(disposition)};
        if (!out.parts_.emplace(name, std::move(parsed)).second)
            throw malformed_multipart_error("duplicate field");
        body.remove_prefix(end + next_mark.size());
    }
    return out;
}

std::vector<std::string> multipart::names() const
{
    std::vector<std::string> out;
    for (const auto& entry : parts_)
        out.push_back(entry.first);
    return out;
}

std::string_view multipart::content(const std::string& name) const
{
    const auto found = parts_.find(name);
    return found == parts_.end() ? std::string_view() : found->second.content;
}

std::string multipart::text(const std::string& name) const
{
    const auto found = parts_.find(name);
    if (found == parts_.end())
        throw request_error(error_kind::invalid, slug::missing_field, "This field is required.", name);
    const auto content = found->second.content;
    text_bytes_ += content.size();
    if (text_bytes_ > max_form_text_bytes)
        throw invalid(name, "The form has too much text.");
    if (!is_utf8(content) || content.contains('\0'))
        throw invalid(name, "Must be valid UTF-8 text.");
    return std::string(content);
}

std::string multipart::file_name(const std::string& name) const
{
    const auto found = parts_.find(name);
    return found == parts_.end() ? std::string() : found->second.file_name;
}

} // namespace coursegate::site
