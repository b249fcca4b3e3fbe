// A form with a file in it, as a browser sends it: multipart/form-data (RFC 7578), read strictly.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

bool is_multipart_type(std::string_view content_type);

class multipart
{
public:
    static constexpr std::size_t max_parts = 64;

    // Throws `request_error` (invalid_value, without a field) for a missing boundary, a part that does not end, a part
    // without a name, a duplicate name, or more than max_parts. The message never quotes the input. `body` must
    // outlive the result.
    static multipart parse(std::string_view content_type, std::string_view body);

    std::vector<std::string> names() const;
    // The part's raw bytes; empty if there is no such part.
    std::string_view content(const std::string& name) const;
    // The part as text. Throws `request_error` (missing_field, invalid_value) naming the field if it is missing, is
    // not UTF-8 or has a zero byte.
    std::string text(const std::string& name) const;
    // The file's name where it is text of at most 100 characters, else empty.
    std::string file_name(const std::string& name) const;

private:
    struct part
    {
        std::string_view content;
        std::string file_name;
    };
    std::map<std::string, part> parts_;
    mutable std::size_t text_bytes_ = 0; // how much text() has returned
};

} // namespace coursegate::site
