#include "domain/package.hpp"

#include "domain/multiline_text.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <set>

namespace coursegate::fulfilment {
namespace {

using texts::msg;
using namespace std::chrono_literals;

constexpr std::size_t max_lines = 20;

std::vector<std::string> validate_lines(std::vector<std::string> lines, const std::string& field)
{
    for (auto& line : lines)
        line = site::validate_line(line, field, 200);
    std::erase(lines, "");
    if (lines.size() > max_lines)
        throw site::validation_error(field, texts::msg("Enter no more than 20 lines."));
    return lines;
}

std::chrono::seconds validate_duration(std::chrono::seconds duration, const std::string& field,
    std::chrono::seconds min_value, std::chrono::seconds max_value)
{
    return std::chrono::seconds(
        site::validate_range(duration.count(), field, min_value.count(), max_value.count()));
}

site::request_error missing_field_error(const std::string& field)
{
    auto out = site::request_error(
        site::error_kind::invalid, site::slug::missing_field, "This field is required.", field);
    out.set_user_message({std::string(msg("This field is required.")), {}});
    return out;
}

} // namespace

std::string_view file_too_large_text(const package& package)
{
    return package.link_types.empty()
               ? msg("The file is larger than 5 MB. Compress it or upload only part of it.")
               : msg("The file is larger than 5 MB. Compress it, or send a link.");
}

package validate_input(package package)
{
    site::validate_id(package.course_id, "course_id");
    package.title = site::validate_line(package.title, "title", 100, 1);
    package.description = validate_multiline_text(package.description, "description", 1000);
    package.category = site::validate_line(package.category, "category", 50);
    site::validate_range(package.submissions_per_day, "submissions_per_day", 1, 1000);
    package.features = validate_lines(std::move(package.features), "features");
    package.size_limits = validate_lines(std::move(package.size_limits), "size_limits");
    if (package.fields.size() > max_lines)
        throw site::validation_error("fields", texts::msg("A package can have up to 20 fields."));
    std::set<std::string> names;
    for (std::size_t i = 0; i < package.fields.size(); ++i) {
        const auto field = "fields[" + std::to_string(i) + "].name";
        package.fields[i].name = site::validate_line(package.fields[i].name, field, 50, 1);
        if (!names.insert(package.fields[i].name).second)
            throw site::validation_error(field, texts::msg("Field names must be unique."));
    }
    validate_duration(package.lease, "lease_seconds", 5s, 7 * 24h);
    site::validate_range(package.max_attempts, "max_attempts", 1, 100);
    validate_duration(package.retry_delay, "retry_seconds", 0s, 24h);
    if (package.due)
        validate_duration(*package.due, "turnaround_seconds", 1min, 365 * 24h);
    return package;
}

submission validate_input(submission content, const package& package)
{
    content.address = package.link_types.empty() || content.address.empty()
                          ? std::string()
                          : validate_link(content.address, package.link_types, "address");
    if (!package.accepts_file)
        content.file_name.clear();
    if (content.file_name.empty())
        content.file.clear();
    content.file_name = site::validate_line(content.file_name, "file", 200);
    if (content.file.size() > max_file_bytes)
        throw site::invalid("file", input::error_message{std::string(file_too_large_text(package)), {}});
    const bool needs_link_or_file = !package.link_types.empty() || package.accepts_file;
    if (needs_link_or_file && !content.reply_to && content.address.empty() && content.file_name.empty())
        throw missing_field_error(package.link_types.empty() ? "file" : "address");
    content.comment = validate_multiline_text(content.comment, "comment", 2000);
    if (content.reply_to && content.comment.empty())
        throw missing_field_error("comment");
    for (const auto& [name, text] : content.fields)
        if (std::none_of(package.fields.begin(), package.fields.end(),
                [&name = name](const custom_field& f) { return f.name == name; }))
            throw site::request_error(site::error_kind::invalid, site::slug::unknown_field,
                "Unknown field for this package.", name);
    for (const auto& field : package.fields) {
        auto& text = content.fields[field.name];
        text = site::validate_line(text, field.name, 500);
        if (text.empty() && field.is_required)
            throw missing_field_error(field.name);
    }
    std::erase_if(content.fields, [](const auto& field) { return field.second.empty(); });
    return content;
}

} // namespace coursegate::fulfilment
