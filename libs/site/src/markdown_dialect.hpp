// Where our Markdown differs from CommonMark. Characters that people seldom mean as markup are hidden from cmark behind
// private-use code points. Unlike a backslash, this works in code and in URLs too, so no second parser has to find
// those.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::site {

// The result is valid UTF-8 with "\n" as its only line break. cmark finds no HTML and no entity in it.
std::string mask_literals(std::string_view text);
std::string unmask_literals(std::string_view masked);

} // namespace coursegate::site
