#include "handlers/middleware/site_urls.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/http/content_security_policy.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <mutex>

namespace coursegate::web_gateway {
namespace {
std::mutex bot_username_mutex;
} // namespace

bot_username& bot_username::operator=(std::string name)
{
    const std::scoped_lock lock(bot_username_mutex);
    name_ = std::move(name);
    return *this;
}

std::string bot_username::get() const
{
    const std::scoped_lock lock(bot_username_mutex);
    return name_;
}

std::string site_urls::link_stepik_url() const
{
    return has_stepik_sign_in ? std::string(courses::connect_stepik_path) : std::string();
}

std::string site_urls::player_origins() const
{
    const auto configured = origin_of(player);
    auto out = configured;
    for (const auto* domain : {"com", "net", "dev", "org"}) // as in Boomstream's Moodle plugin
        if (const auto origin = fmt::format("https://play.boomstream.{}", domain); origin != configured)
            out += " " + origin;
    return out;
}

std::string site_urls::player_url(const std::string& boom_media, const std::string& access_code) const
{
    return player + "/" + base::percent_encode(boom_media) +
           "?id_recovery=" + base::percent_encode(access_code);
}

// In an iframe's `allow` attribute, a feature without origins covers only the origin of `src`, and so would not follow
// our redirect to the player.
nlohmann::json site_urls::player_frame_json(const std::string& src, const std::string& title) const
{
    const auto origins = player_origins();
    return {{"src", src}, {"frame_title", title}, {"origins", origins}, {"autoplay", true},
        {"allow", fmt::format(
                      "autoplay {0}; encrypted-media {0}; fullscreen {0}; picture-in-picture {0}", origins)}};
}

void site_urls::allow_player(http::response& page) const
{
    page.headers.set("Referrer-Policy", "strict-origin"); // Boomstream may check which site embeds it
    http::set_csp_directive(page, "frame-src", "'self' " + player_origins());
}

void site_urls::allow_live_streams(http::response& page) const
{
    const auto edges = media.empty() ? std::string() : " " + origin_of(media);
    http::set_csp_directive(page, "media-src", "'self' blob:" + edges);
    http::set_csp_directive(page, "connect-src", "'self'" + edges);
}

std::string origin_of(const std::string& url)
{
    return std::string(base::split_url(url).root);
}

std::string lesson_link_path(std::int64_t course_id, std::int64_t lesson_id)
{
    return "/go/" + std::to_string(course_id) + "/" + std::to_string(lesson_id);
}

} // namespace coursegate::web_gateway
