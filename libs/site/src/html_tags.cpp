#include "html_tags.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

// The first of `characters` at or after `pos` that is not between double quotes; the size of `text` if there is none.
std::size_t find_unquoted(std::string_view text, std::size_t pos, std::string_view characters)
{
    for (bool is_quoted = false; pos < text.size(); ++pos)
        if (text[pos] == '"')
            is_quoted = !is_quoted;
        else if (!is_quoted && characters.find(text[pos]) != characters.npos)
            break;
    return std::min(pos, text.size());
}

// ` name="value"` or ` name`, as a part of `source`; empty if the tag lacks the attribute.
std::string_view find_attribute(std::string_view source, std::string_view name)
{
    for (auto pos = find_unquoted(source, 0, " \n"); pos < source.size();) {
        const auto end = find_unquoted(source, pos + 1, " \n>");
        const auto attribute = source.substr(pos + 1, end - pos - 1);
        if (attribute.substr(0, attribute.find('=')) == name)
            return source.substr(pos, end - pos);
        pos = end;
    }
    return {};
}

} // namespace

std::optional<std::string> html_tag::get(std::string_view attribute) const
{
    const auto found = find_attribute(source, attribute);
    if (found.empty())
        return std::nullopt;
    const auto quote = found.find('"');
    return quote == found.npos ? std::string()
                               : std::string(found.substr(quote + 1, found.size() - quote - 2));
}

void html_tag::set_attribute(std::string_view attribute, std::string_view value)
{
    const auto markup = " " + std::string(attribute) + "=\"" + std::string(value) + "\"";
    if (const auto found = find_attribute(source, attribute); !found.empty())
        source.replace(static_cast<std::size_t>(found.data() - source.data()), found.size(), markup);
    else
        source.insert(source.size() - 1, markup);
}

void html_tag::set_boolean_attribute(std::string_view attribute, bool is_enabled)
{
    const auto found = find_attribute(source, attribute);
    if (is_enabled && found.empty())
        source.insert(source.size() - 1, " " + std::string(attribute));
    else if (!is_enabled && !found.empty())
        source.erase(static_cast<std::size_t>(found.data() - source.data()), found.size());
}

std::vector<html_tag> split_tags(std::string_view html)
{
    std::vector<html_tag> out(1);
    for (;;) {
        const auto begin = std::min(html.find('<'), html.size());
        out.back().text = html.substr(0, begin);
        if (begin == html.size())
            return out;
        const auto source = html.substr(begin, find_unquoted(html, begin, ">") + 1 - begin);
        out.push_back({std::string(source.substr(1, source.find_first_of(" \n>") - 1)), std::string(source)});
        html.remove_prefix(begin + source.size());
    }
}

std::string join_tags(const std::vector<html_tag>& tags)
{
    std::string out;
    for (const auto& tag : tags)
        (out += tag.source) += tag.text;
    return out;
}

std::size_t end_of_element(const std::vector<html_tag>& tags, std::size_t index)
{
    const auto& name = tags[index].name;
    const auto closing = "/" + name;
    int depth = 0;
    for (auto i = index; i < tags.size(); ++i)
        if (tags[i].name == name)
            ++depth;
        else if (tags[i].name == closing && --depth == 0)
            return i;
    return tags.size() - 1;
}

} // namespace coursegate::site
