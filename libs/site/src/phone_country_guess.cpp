#include "coursegate/site/phone_country_guess.hpp"

#include "coursegate/site/time_zones.hpp"

#include <fstream>
#include <map>
#include <sstream>

namespace coursegate::site {
namespace {

constexpr const char* zone_tables_folder = "/usr/share/zoneinfo";

// tzdata's lines of "country <tab> coordinates <tab> zone <tab> comment".
std::map<std::string, std::string, std::less<>> load_countries_by_zone()
{
    std::map<std::string, std::string, std::less<>> out;
    std::ifstream table(std::string(zone_tables_folder) + "/zone.tab");
    for (std::string line; std::getline(table, line);) {
        std::istringstream fields(line);
        std::string country;
        std::string coordinates;
        std::string zone;
        if (!line.starts_with('#') && fields >> country >> coordinates >> zone)
            out.emplace(std::move(zone), std::move(country));
    }
    return out;
}

} // namespace

std::vector<std::string> guess_countries(std::string_view time_zone, std::string_view language)
{
    static const auto by_zone = load_countries_by_zone();
    std::vector<std::string> out;
    if (const auto found = by_zone.find(canonical_zone_name(time_zone)); found != by_zone.end())
        out.push_back(found->second);
    if (language == "uk")
        out.emplace_back("UA");
    if (language == "ru")
        out.emplace_back("RU");
    return out;
}

} // namespace coursegate::site
