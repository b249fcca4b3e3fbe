// A page of our own templates as a list of tags that can be changed. This is no HTML parser: it relies on lower-case
// names, values in double quotes, and data that the templates have escaped.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

struct html_tag
{
    std::string name{};   // "input", "/form"; empty for the text before the first tag
    std::string source{}; // from "<" to ">"
    std::string text{};   // what follows until the next tag

    // The escaped value; empty for an attribute without one. nullopt: the tag lacks the attribute.
    std::optional<std::string> get(std::string_view attribute) const;
    // `value` is escaped already.
    void set_attribute(std::string_view attribute, std::string_view value);
    void set_boolean_attribute(std::string_view attribute, bool is_enabled);
};

std::vector<html_tag> split_tags(std::string_view html);
std::string join_tags(const std::vector<html_tag>& tags);

// The index of the tag that closes the one at `index`; the last index if none does.
std::size_t end_of_element(const std::vector<html_tag>& tags, std::size_t index);

} // namespace coursegate::site
