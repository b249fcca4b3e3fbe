// A service's pages/templates/*.html and pages/assets/*, which the build embeds in the program (embed.cmake).
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace coursegate::site {

// By name, without folders: "layout.html". The contents live as long as the program.
using files = std::map<std::string, std::string_view, std::less<>>;

// The files of this program's service.
const files& built_in_files();

} // namespace coursegate::site
