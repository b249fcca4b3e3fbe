#include "coursegate/site/time_zones.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace coursegate::site {
namespace {

constexpr const char* tzdata = "/usr/share/zoneinfo/";
constexpr std::size_t max_name_length = 64;

// Lines of "country <tab> coordinates <tab> zone <tab> comment".
std::vector<std::string> read_zones()
{
    std::vector<std::string> out{"UTC"};
    std::ifstream table(std::string(tzdata) + "zone.tab");
    for (std::string line; std::getline(table, line);) {
        if (line.starts_with('#'))
            continue;
        std::istringstream fields(line);
        std::string country;
        std::string coordinates;
        std::string zone;
        if (fields >> country >> coordinates >> zone)
            out.push_back(std::move(zone));
    }
    std::sort(out.begin(), out.end());
    return out;
}

// A name has no dots, so it can't lead outside the tzdata folder.
bool is_safe_zone_name(std::string_view name)
{
    const auto is_allowed = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
               c == '+' || c == '-' || c == '/';
    };
    const auto begins_with = [&](std::string_view other) { return name.starts_with(other); };
    constexpr std::array<std::string_view, 5> excluded{"/", "posix/", "right/", "posixrules", "localtime"};
    return !name.empty() && name.size() <= max_name_length &&
           std::all_of(name.begin(), name.end(), is_allowed) &&
           std::none_of(excluded.begin(), excluded.end(), begins_with);
}

} // namespace

const std::vector<std::string>& time_zones()
{
    static const auto all = read_zones();
    return all;
}

bool is_time_zone(std::string_view name)
{
    if (name == "UTC")
        return true;
    if (!is_safe_zone_name(name))
        return false;
    std::ifstream file(tzdata + std::string(name), std::ios::binary);
    std::array<char, 4> magic{};
    return file.read(magic.data(), magic.size()) && std::string_view(magic.data(), magic.size()) == "TZif";
}

std::string canonical_zone_name(std::string_view time_zone)
{
    const auto& all = time_zones();
    std::string out(time_zone);
    if (std::binary_search(all.begin(), all.end(), out))
        return out;
    std::error_code error;
    const auto file = std::filesystem::canonical(tzdata + out, error);
    const auto link_target = error ? std::string() : file.lexically_relative(tzdata).string();
    return std::binary_search(all.begin(), all.end(), link_target) ? link_target : out;
}

} // namespace coursegate::site
