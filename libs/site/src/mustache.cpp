#include "coursegate/site/mustache.hpp"

#include "coursegate/base/bidi_controls.hpp"
#include "coursegate/base/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <stdexcept>

namespace coursegate::site {
namespace {

std::vector<std::string> split_dotted_name(std::string_view name)
{
    std::vector<std::string> out;
    while (name != "." && !name.empty()) {
        const auto dot = name.find('.');
        out.emplace_back(name.substr(0, dot));
        name = dot == name.npos ? std::string_view() : name.substr(dot + 1);
    }
    return out;
}

constexpr std::string_view html_entity_for(char c)
{
    switch (c) {
    case '&':
        return "&amp;";
    case '<':
        return "&lt;";
    case '>':
        return "&gt;";
    case '"':
        return "&quot;";
    case '\'':
        return "&apos;";
    default:
        return {};
    }
}

// True for a byte that needs no escaping and can't begin a direction mark: nearly every byte of a text.
constexpr auto is_plain_byte = [] {
    std::array<bool, 256> out{};
    for (std::size_t byte = 0; byte < out.size(); ++byte)
        out[byte] = html_entity_for(static_cast<char>(byte)).empty() && byte != 0xE2 && byte != 0xD8;
    return out;
}();

// Converts a JSON scalar to a mustache value; objects and lists stay JSON.
mustache::value from_json_value(const nlohmann::json& json)
{
    if (json.is_string())
        return std::string_view(json.get_ref<const std::string&>());
    if (json.is_boolean())
        return json.get<bool>();
    if (json.is_number_integer())
        return json.get<std::int64_t>();
    if (json.is_null())
        return {};
    return &json;
}

mustache::value find_member(const mustache::value& object, std::string_view name)
{
    if (const auto* all = std::get_if<const mustache::fields*>(&object))
        return (*all)->find(name);
    if (const auto* json = std::get_if<const nlohmann::json*>(&object);
        json != nullptr && (*json)->is_object())
        if (const auto found = (*json)->find(name); found != (*json)->end())
            return from_json_value(*found);
    return {};
}

// A JSON member that is present but null ends the lookup: no other scope is searched.
bool has_null_member(const mustache::value& object, std::string_view name)
{
    const auto* json = std::get_if<const nlohmann::json*>(&object);
    return json != nullptr && (*json)->is_object() && (*json)->contains(name);
}

bool is_falsy(const mustache::value& content)
{
    if (const auto* flag = std::get_if<bool>(&content))
        return !*flag;
    if (const auto* text = std::get_if<std::string_view>(&content))
        return text->empty();
    if (const auto* json = std::get_if<const nlohmann::json*>(&content))
        return (*json)->is_array() && (*json)->empty();
    if (const auto* all = std::get_if<const mustache::list*>(&content))
        return (*all)->is_empty();
    return std::holds_alternative<std::monostate>(content);
}

} // namespace

void append_html(std::string& out, std::string_view text)
{
    std::size_t copied = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (is_plain_byte[static_cast<unsigned char>(text[i])])
            continue;
        const auto entity = html_entity_for(text[i]);
        const auto mark = base::bidi_control_length(text, i);
        if (entity.empty() && mark == 0)
            continue;
        (out += text.substr(copied, i - copied)) += entity;
        copied = i + std::max<std::size_t>(mark, 1);
        i = copied - 1;
    }
    out += text.substr(copied);
}

mustache::mustache(std::string_view source, escaping mode) : escaping_(mode)
{
    std::vector<std::size_t> open; // sections
    for (std::size_t pos = 0; pos < source.size();) {
        const auto begin = std::min(source.find("{{", pos), source.size());
        if (begin > pos)
            parts_.push_back({part::kind::text, std::string(source.substr(pos, begin - pos))});
        if (begin == source.size())
            break;
        const bool is_markup = source.substr(begin, 3) == "{{{";
        const std::string_view closing = is_markup ? "}}}" : "}}";
        const auto end = source.find(closing, begin);
        if (end == source.npos)
            throw std::invalid_argument("unterminated tag: " + std::string(source.substr(begin, 40)));
        auto name = source.substr(begin + closing.size(), end - begin - closing.size());
        pos = end + closing.size();
        const char sign = is_markup || name.empty() ? '\0' : name.front();
        if (sign != '#' && sign != '^' && sign != '/' && sign != '!') {
            parts_.push_back({is_markup ? part::kind::markup : part::kind::value, {},
                split_dotted_name(base::trimmed(name))});
            continue;
        }
        // A tag alone on its line leaves no empty line.
        if ((begin == 0 || source[begin - 1] == '\n') && pos < source.size() && source[pos] == '\n')
            ++pos;
        name = base::trimmed(name.substr(1));
        if (sign == '#' || sign == '^') {
            open.push_back(parts_.size());
            parts_.push_back(
                {sign == '#' ? part::kind::section : part::kind::inverted, {}, split_dotted_name(name)});
        }
        else if (sign == '/') {
            if (open.empty() || parts_[open.back()].path != split_dotted_name(name))
                throw std::invalid_argument("{{/" + std::string(name) + "}} has no matching opening tag");
            parts_[open.back()].end = parts_.size();
            open.pop_back();
        }
    }
    if (!open.empty())
        throw std::invalid_argument("the section " + parts_[open.back()].path.front() + " is not closed");
}

std::string mustache::render(scopes data) const
{
    std::string out;
    out.reserve(parts_.size() < 20 ? 0 : 32 * 1024); // avoids regrowing for a whole page
    render_range(0, parts_.size(), data, out);
    return out;
}

mustache::value mustache::find(const scopes& stack, const std::vector<std::string>& path)
{
    if (path.empty())
        return stack.back();
    for (auto scope = stack.rbegin(); scope != stack.rend(); ++scope) {
        if (std::holds_alternative<bool>(*scope)) // most sections are conditions, which have no members
            continue;
        auto found = find_member(*scope, path.front());
        if (std::holds_alternative<std::monostate>(found) && !has_null_member(*scope, path.front()))
            continue;
        for (std::size_t i = 1; i < path.size(); ++i)
            found = find_member(found, path[i]);
        return found;
    }
    return {};
}

void mustache::render_range(std::size_t from, std::size_t to, scopes& stack, std::string& out) const
{
    for (std::size_t i = from; i < to;) {
        const auto& current = parts_[i++];
        if (current.type == part::kind::text) {
            out += current.text;
            continue;
        }
        const auto found = find(stack, current.path);
        if (current.type == part::kind::value || current.type == part::kind::markup) {
            const bool is_unescaped = current.type == part::kind::markup || escaping_ == escaping::none;
            if (const auto* text = std::get_if<std::string_view>(&found))
                is_unescaped ? void(out += *text) : append_html(out, *text);
            else if (const auto* number = std::get_if<std::int64_t>(&found))
                out += std::to_string(*number);
            else if (const auto* json = std::get_if<const nlohmann::json*>(&found))
                out += (*json)->is_number() ? (*json)->dump() : std::string();
            continue;
        }
        const auto render_section = [&](value content) {
            stack.push_back(content);
            render_range(i, current.end, stack, out);
            stack.pop_back();
        };
        const auto* json = std::get_if<const nlohmann::json*>(&found);
        if (is_falsy(found) != (current.type == part::kind::inverted))
            ; // left out
        else if (current.type == part::kind::inverted)
            render_range(i, current.end, stack, out);
        else if (const auto* all = std::get_if<const list*>(&found))
            (*all)->each(render_section);
        else if (json != nullptr && (*json)->is_array())
            for (const auto& element : **json)
                render_section(from_json_value(element));
        else
            render_section(found);
        i = current.end;
    }
}

} // namespace coursegate::site
