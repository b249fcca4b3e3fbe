#include "handlers/middleware/site_urls.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/http/content_security_policy.hpp"

#include "coursegate/base/url.hpp"

namespace coursegate::web_gateway {

std::string site_urls::link_stepik_url() const
{
    return has_stepik_sign_in ? std::string(courses::connect_stepik_path) : std::string();
}

void site_urls::allow_player(http::response& page) const
{
    page.headers.set("Referrer-Policy", "strict-origin"); // Boomstream may check which site embeds it
    http::set_csp_directive(page, "frame-src", "'self' " + origin_of(player));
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
