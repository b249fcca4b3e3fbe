// The pages on which a person acts as a student or a buyer: static files, embedded; everything they show and do goes
// through the control API. The sample videos are served here, too.
#include "handlers/control/routes.hpp"

#include "domain/boomstream/sample_videos.hpp"
#include "domain/string_helpers.hpp"
#include "embedded.hpp"

#include <fmt/format.h>

namespace coursegate::sandbox {
namespace {

// Browsers seek with a single range, "bytes=FIRST-" or "bytes=FIRST-LAST". Any other is ignored, as RFC 9110 allows.
http::response video_response(std::string_view file, std::string_view range)
{
    auto out = http::response::text(200, "", "video/mp4");
    out.headers.set("Accept-Ranges", "bytes");
    const auto size = static_cast<std::int64_t>(file.size());
    const auto dash = range.find('-');
    const auto first = range.starts_with("bytes=") && dash != range.npos
                           ? to_integer(range.substr(6, dash - 6))
                           : std::nullopt;
    const auto last = first ? std::min(to_integer(range.substr(dash + 1)).value_or(size), size - 1) : 0;
    if (!first)
        out.body = file;
    else if (*first > last) {
        out.status = 416;
        out.headers.set("Content-Range", fmt::format("bytes */{}", size));
    }
    else {
        out.status = 206;
        out.headers.set("Content-Range", fmt::format("bytes {}-{}/{}", *first, last, size));
        out.body = file.substr(static_cast<std::size_t>(*first), static_cast<std::size_t>(last - *first + 1));
    }
    return out;
}

} // namespace

std::vector<http::route> page_routes()
{
    struct file
    {
        const char* route;
        const char* name;
        const char* content_type;
    };
    static constexpr file files[] = {
        {"/", "page/index.html", "text/html; charset=utf-8"},
        // where links to Stepik lead
        {"/course/{course}", "page/index.html", "text/html; charset=utf-8"},
        {"/lesson/{lesson}", "page/index.html", "text/html; charset=utf-8"},
        {"/lesson/{lesson}/step/{position}", "page/index.html", "text/html; charset=utf-8"},
        {"/page/page.css", "page/page.css", "text/css; charset=utf-8"},
        {"/page/page.js", "page/page.js", "text/javascript; charset=utf-8"},
        {"/page/helpers.js", "page/helpers.js", "text/javascript; charset=utf-8"},
        {"/page/icon.svg", "page/icon.svg", "image/svg+xml"},
        {"/phone", "page/phone.html", "text/html; charset=utf-8"},
        {"/page/phone.css", "page/phone.css", "text/css; charset=utf-8"},
        {"/page/phone.js", "page/phone.js", "text/javascript; charset=utf-8"},
        {"/yookassa/pay/{payment}", "page/pay.html", "text/html; charset=utf-8"},
        {"/stripe/pay/{payment}", "page/pay.html", "text/html; charset=utf-8"},
        {"/crypto-pay/pay/{payment}", "page/pay.html", "text/html; charset=utf-8"},
        {"/page/pay.css", "page/pay.css", "text/css; charset=utf-8"},
        {"/page/pay.js", "page/pay.js", "text/javascript; charset=utf-8"},
        {"/page/player.css", "page/player.css", "text/css; charset=utf-8"},
        {"/page/player.js", "page/player.js", "text/javascript; charset=utf-8"},
    };
    std::vector<http::route> out;
    for (const auto& file : files) {
        out.push_back({"GET", file.route,
            [&file](http::request&) -> async::task<http::response> {
                auto response =
                    http::response::text(200, std::string(embedded_file(file.name)), file.content_type);
                response.headers.set("Cache-Control", "no-cache");
                response.headers.set("X-Content-Type-Options", "nosniff");
                // The phone shows Mini Apps and the posters of posts, which have other origins.
                response.headers.set("Content-Security-Policy",
                    "default-src 'self'; img-src http: https:; frame-src http: https:; frame-ancestors 'none'");
                co_return response;
            }});
    }
    for (const auto& video : sample_videos) {
        const auto path = fmt::format("videos/{}.mp4", video.name);
        out.push_back({"GET", "/" + path,
            [file = embedded_file(path)](http::request& request) -> async::task<http::response> {
                co_return video_response(file, request.headers.get("Range").value_or(""));
            }});
    }
    return out;
}

} // namespace coursegate::sandbox
