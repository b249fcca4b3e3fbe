#include "handlers/middleware/api_description.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::string enabled_api_description(std::string_view description)
{
    constexpr std::string_view begin_marker = "# module ";
    std::string out;
    out.reserve(description.size());
    bool is_served = true;
    while (!description.empty()) {
        const auto text = description.substr(0, description.find('\n'));
        description.remove_prefix(std::min(text.size() + 1, description.size()));
        const auto trimmed = text.substr(std::min(text.find_first_not_of(' '), text.size()));
        if (trimmed.starts_with(begin_marker))
            is_served = slices::is_enabled(trimmed.substr(begin_marker.size()));
        else if (trimmed == "# end module")
            is_served = true;
        else if (is_served)
            out.append(text).push_back('\n');
    }
    return out;
}

site::files served_files()
{
    auto out = site::built_in_files();
    static const auto description = enabled_api_description(out.at("openapi.yaml")); // `out` holds only views
    out.at("openapi.yaml") = description;
    return out;
}

} // namespace coursegate::web_gateway
