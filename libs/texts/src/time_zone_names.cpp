#include "coursegate/texts/time_zone_names.hpp"

#include <cctz/time_zone.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>

namespace coursegate::texts {
namespace {

constexpr std::array<city, 14> all_cities{{
    {"Europe/London", msg("London")},
    {"Europe/Berlin", msg("Berlin")},
    {"Europe/Kyiv", msg("Kyiv")},
    {"Europe/Kaliningrad", msg("Kaliningrad")},
    {"Europe/Minsk", msg("Minsk")},
    {"Europe/Moscow", msg("Moscow")},
    {"Europe/Samara", msg("Samara")},
    {"Asia/Yekaterinburg", msg("Yekaterinburg")},
    {"Asia/Almaty", msg("Almaty")},
    {"Asia/Omsk", msg("Omsk")},
    {"Asia/Novosibirsk", msg("Novosibirsk")},
    {"Asia/Irkutsk", msg("Irkutsk")},
    {"Asia/Yakutsk", msg("Yakutsk")},
    {"Asia/Vladivostok", msg("Vladivostok")},
}};

} // namespace

std::span<const city> cities()
{
    return all_cities;
}

int offset_of_zone(const std::string& time_zone, base::time_point moment)
{
    cctz::time_zone zone;
    cctz::load_time_zone(time_zone, &zone);
    return zone.lookup(std::chrono::floor<std::chrono::seconds>(moment)).offset / 60;
}

std::string format_time_zone(const localizer& tr, const std::string& time_zone, base::time_point moment)
{
    const auto minutes = offset_of_zone(time_zone, moment);
    std::string offset = "UTC";
    if (minutes != 0)
        offset += (minutes < 0 ? "−" : "+") + std::to_string(std::abs(minutes) / 60);
    if (minutes % 60 != 0)
        offset += ":" + std::to_string(std::abs(minutes) % 60);
    for (const auto& c : cities())
        if (c.time_zone == time_zone)
            return tr.text(c.name) + ", " + offset;
    auto name = time_zone.substr(time_zone.rfind('/') + 1);
    std::ranges::replace(name, '_', ' ');
    return name == offset ? offset : name + ", " + offset;
}

} // namespace coursegate::texts
