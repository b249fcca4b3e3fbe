#include "handlers/boundary/browser_settings.hpp"

#include "domain/names.hpp"
#include "domain/sign_in/session.hpp"

#include "coursegate/site/zones.hpp"

namespace coursegate::web_gateway {

std::string time_zone_of(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    const auto zone = cookie_of(header.value_or(""), "zone");
    return zone && *zone != "UTC" && is_time_zone(*zone) ? name_today(*zone) : std::string();
}

} // namespace coursegate::web_gateway
