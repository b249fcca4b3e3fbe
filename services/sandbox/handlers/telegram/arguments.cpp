#include "handlers/telegram/arguments.hpp"

#include "domain/telegram/api_error.hpp"
#include "domain/telegram/text_formatting.hpp"
#include "handlers/images/placeholder_image.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "domain/string_helpers.hpp"

#include "coursegate/base/text.hpp"

namespace coursegate::sandbox {

namespace {

// The value of `name=…` in a header such as `form-data;name="photo"; filename="a.png"`.
std::string header_parameter(std::string_view header, std::string_view name)
{
    while (true) {
        const auto semicolon = header.find(';');
        const auto equals = header.find('=', std::min(semicolon, header.size()));
        if (semicolon == std::string_view::npos || equals == std::string_view::npos)
            return {};
        const auto found =
            base::to_lower(base::trimmed(header.substr(semicolon + 1, equals - semicolon - 1)));
        header.remove_prefix(equals + 1);
        if (found != name)
            continue;
        const auto value = base::trimmed(header);
        return std::string(value.starts_with('"') ? value.substr(1, value.find('"', 1) - 1)
                                                  : base::trimmed(value.substr(0, value.find(';'))));
    }
}

} // namespace

telegram_arguments telegram_arguments::from_request(const http::request& request)
{
    telegram_arguments out;
    out.server_url_ = absolute_url(request, "");
    for (const auto& [name, value] : request.query.all())
        out.add(name, value);
    const auto type = request.headers.get("Content-Type").value_or("");
    const auto plain = base::to_lower(base::trimmed(std::string_view(type).substr(0, type.find(';'))));
    if (plain == "application/json")
        out.add_json(request.body);
    else if (plain == "multipart/form-data")
        out.add_multipart(type, request.body);
    else if (plain == "application/x-www-form-urlencoded") {
        const auto form = http::query::parse(request.body);
        for (const auto& [name, value] : form.all())
            out.add(name, value);
    }
    return out;
}

telegram_arguments telegram_arguments::from_json_body(const std::string& body)
{
    telegram_arguments out;
    out.add_json(body);
    return out;
}

nlohmann::json telegram_arguments::form_fields() const
{
    nlohmann::json out = texts_;
    for (const auto& [name, uploaded] : files_)
        out[name] = {{"upload", uploaded.name}};
    return out;
}

void telegram_arguments::add_json(const std::string& body)
{
    if (base::trimmed(body).empty())
        return;
    auto object = nlohmann::json::parse(body, nullptr, false);
    if (!object.is_object())
        throw telegram::bad_request("can't parse JSON object");
    for (auto& [name, value] : object.items())
        if (value.is_structured())
            objects_.emplace(name, std::move(value));
        else if (!value.is_null())
            add(name, value.is_string() ? std::move(value.get_ref<std::string&>()) : value.dump());
}

void telegram_arguments::add_multipart(std::string_view content_type, std::string_view body)
{
    const auto mark = "--" + header_parameter(content_type, "boundary");
    if (mark.size() == 2)
        throw telegram::bad_request("boundary not found");
    for (auto offset = body.find(mark); offset != std::string_view::npos;) {
        const auto begin = offset + mark.size();
        const auto next = body.find(mark, begin);
        if (next == std::string_view::npos)
            break; // the closing mark, or a part that was cut off
        auto part = body.substr(begin, next - begin);
        offset = next;
        const auto head_end = part.find("\r\n\r\n");
        if (head_end == std::string_view::npos)
            continue;
        auto content = part.substr(head_end + 4);
        if (content.ends_with("\r\n"))
            content.remove_suffix(2);

        std::string name, file_name, type;
        bool is_file = false;
        for (auto head = part.substr(0, head_end); !head.empty();) {
            const auto end = std::min(head.find("\r\n"), head.size());
            const auto line = head.substr(0, end);
            head.remove_prefix(std::min(end + 2, head.size()));
            const auto colon = line.find(':');
            if (colon == std::string_view::npos)
                continue;
            const auto field = base::to_lower(base::trimmed(line.substr(0, colon)));
            if (field == "content-type")
                type = base::trimmed(line.substr(colon + 1));
            if (field != "content-disposition")
                continue;
            name = header_parameter(line, "name");
            file_name = header_parameter(line, "filename");
            is_file = base::to_lower(line).contains("filename");
        }
        if (is_file)
            files_.emplace(name, upload{file_name, type, std::string(content)});
        else
            add(name, std::string(content));
    }
}

void telegram_arguments::add(std::string name, std::string value)
{
    if (!telegram::measure_text(name) || !telegram::measure_text(value))
        throw telegram::bad_request("strings must be encoded in UTF-8");
    texts_.emplace(std::move(name), std::move(value));
}

std::string telegram_arguments::text(const std::string& name) const
{
    if (const auto at = texts_.find(name); at != texts_.end())
        return at->second;
    const auto at = objects_.find(name);
    return at == objects_.end() ? std::string() : at->second.dump();
}

nlohmann::json telegram_arguments::object(const std::string& name) const
{
    if (const auto at = texts_.find(name); at != texts_.end() && !at->second.empty())
        return nlohmann::json::parse(at->second, nullptr, false);
    const auto at = objects_.find(name);
    return at == objects_.end() ? nlohmann::json() : at->second;
}

bool telegram_arguments::flag(const std::string& name) const
{
    const auto value = base::to_lower(base::trimmed(text(name)));
    return value == "true" || value == "yes" || value == "1";
}

std::int64_t telegram_arguments::integer(
    const std::string& name, std::int64_t when_absent, std::int64_t min_value, std::int64_t max_value) const
{
    const auto at = texts_.find(name);
    if (at == texts_.end())
        return when_absent;
    std::int64_t value = 0;
    std::from_chars(at->second.data(), at->second.data() + at->second.size(), value);
    return std::clamp(value, min_value, max_value);
}

const telegram_arguments::upload* telegram_arguments::file(const std::string& name) const
{
    constexpr std::string_view attached = "attach://";
    const auto value = text(name);
    const auto at = files_.find(value.starts_with(attached) ? value.substr(attached.size()) : name);
    return at == files_.end() ? nullptr : &at->second;
}

} // namespace coursegate::sandbox
