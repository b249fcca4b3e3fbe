#include "coursegate/site/form.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

request_error malformed_form_error(const char* problem)
{
    return invalid({}, std::string("Malformed form data: ") + problem + ".");
}

// The name comes from outside and goes into a response.
std::string safe_field_name(const std::string& name)
{
    return utf8_length(name) <= 100 ? name : std::string("?");
}

} // namespace

std::string decode_form_text(std::string_view part)
{
    std::string spaced(part);
    std::replace(spaced.begin(), spaced.end(), '+', ' ');
    auto out = base::percent_decode(spaced);
    if (!out)
        throw malformed_form_error("invalid percent-encoding");
    // PostgreSQL can store neither.
    if (!is_utf8(*out) || out->find('\0') != out->npos)
        throw malformed_form_error("a field is not valid UTF-8");
    return std::move(*out);
}

bool is_form_type(std::string_view content_type)
{
    auto plain = base::to_lower(content_type);
    std::erase_if(plain, [](char c) { return c == ' ' || c == '\t' || c == '"'; });
    constexpr std::string_view type = "application/x-www-form-urlencoded";
    return plain == type || plain == std::string(type) + ";charset=utf-8";
}

form form::parse(std::string_view body, const limits& bounds)
{
    if (body.size() > bounds.bytes)
        throw malformed_form_error("too long");
    form out;
    while (!body.empty()) {
        const auto end = body.find('&');
        const auto pair = body.substr(0, end);
        body = end == body.npos ? std::string_view{} : body.substr(end + 1);
        if (pair.empty())
            continue;
        const auto equals = pair.find('=');
        const auto name = decode_form_text(pair.substr(0, equals));
        const auto value = equals == pair.npos ? std::string() : decode_form_text(pair.substr(equals + 1));
        if (!out.fields_.emplace(name, value).second)
            throw invalid(safe_field_name(name), "Duplicate field.");
        if (out.fields_.size() > bounds.fields)
            throw malformed_form_error("too many fields");
    }
    return out;
}

const std::string& form::text(const char* name)
{
    read_names_.insert(name);
    const auto found = fields_.find(name);
    if (found == fields_.end())
        throw request_error(error_kind::invalid, slug::missing_field, "This field is required.", name);
    return found->second;
}

std::string form::text_or(const char* name, std::string fallback)
{
    return text_if_sent(name).value_or(std::move(fallback));
}

std::optional<std::string> form::text_if_sent(const char* name)
{
    read_names_.insert(name);
    const auto found = fields_.find(name);
    return found == fields_.end() ? std::nullopt : std::optional(found->second);
}

std::int64_t form::id(const char* name)
{
    return validate_stepik_id(text(name), name);
}

std::vector<std::string> form::checked_boxes(const std::string& prefix)
{
    std::vector<std::string> out;
    for (const auto& [name, value] : fields_)
        if (name.starts_with(prefix)) {
            if (value != "on")
                throw invalid(safe_field_name(name), "A selected checkbox must have the value “on”.");
            read_names_.insert(name);
            out.push_back(name.substr(prefix.size()));
        }
    return out;
}

void form::reject_unread_fields() const
{
    for (const auto& [name, value] : fields_)
        if (read_names_.count(name) == 0)
            throw request_error(
                error_kind::invalid, slug::unknown_field, "Unknown field.", safe_field_name(name));
}

} // namespace coursegate::site
