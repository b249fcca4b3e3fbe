// A form that a browser sent: application/x-www-form-urlencoded, read strictly.
#pragma once

#include "coursegate/site/choice.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

// True for "application/x-www-form-urlencoded", in any case, alone or with charset=utf-8.
bool is_form_type(std::string_view content_type);

// Decodes a name or a value of such a form. Throws `request_error` (invalid_value) for an invalid escape, text that is
// not UTF-8, or a zero byte.
std::string decode_form_text(std::string_view part);

class form
{
public:
    struct limits
    {
        std::size_t bytes;
        std::size_t fields;
    };
    static constexpr limits anonymous_limits{16 * 1024, 64};
    // For signed-in users, who may paste a table or select a checkbox for each lesson.
    static constexpr limits signed_in_limits{1024 * 1024, 1024};

    // Throws `request_error` (invalid_value) for a duplicate field, an invalid escape, text that is not UTF-8, a zero
    // byte, or more than `bounds`. The message never quotes a value.
    static form parse(std::string_view body, const limits& bounds = anonymous_limits);

    // A field's text. Throws `request_error` (missing_field) naming the field; an empty field counts as present.
    const std::string& text(const char* name);
    std::string text_or(const char* name, std::string fallback);
    std::optional<std::string> text_if_sent(const char* name);
    template <base::described_enum E>
    E choice(const char* name)
    {
        return validate_choice<E>(text(name), name);
    }
    // A number above 0, or the URL of a Stepik page that contains it. Throws `request_error` (missing_field,
    // invalid_value) naming the field.
    std::int64_t id(const char* name);

    // The selected checkboxes: for each field whose name begins with `prefix` and whose value is "on", the rest of the
    // name.
    std::vector<std::string> checked_boxes(const std::string& prefix);

    // Every field by its name. None of them counts as read.
    const std::map<std::string, std::string>& all() const { return fields_; }

    // Throws `request_error` (unknown_field) when the form has a field that the handler did not read.
    void reject_unread_fields() const;

private:
    std::map<std::string, std::string> fields_;
    std::set<std::string> read_names_;
};

} // namespace coursegate::site
