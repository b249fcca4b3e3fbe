// HTML's entities, for imported texts. cmark knows all two thousand.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::site {

// The characters of the entity whose `name` stands between & and ;, such as "le" or "#8804". Empty if it is none.
std::string decode_html_entity(std::string_view name);

} // namespace coursegate::site
