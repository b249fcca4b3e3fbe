#include "handlers/middleware/public_routes.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/legacy_errors.hpp"

#include "coursegate/http/gzip.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/form.hpp"

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

// Assets are few, so each is compressed once and cached.
const std::string& compressed_asset(const std::string& name, const std::string& content)
{
    thread_local std::map<std::string, std::string> all;
    auto& out = all[name];
    if (out.empty())
        out = http::gzip(content);
    return out;
}

} // namespace

async::task<http::response> asset_route(gateway& app, http::request& request)
{
    const auto& name = request.path_parameters.at("file");
    auto found = app.pages.find_asset(name);
    if (!found)
        co_return app.pages.error_page(404, reader_of(request));
    found->headers.set("Vary", "Accept-Encoding");
    const auto encodings = request.headers.get("Accept-Encoding");
    if (http::accepts_gzip(encodings.value_or(""))) {
        found->body = compressed_asset(name, found->body);
        found->headers.set("Content-Encoding", "gzip");
    }
    co_return std::move(*found);
}

http::response gzip_if_accepted(const http::request& request, http::response response)
{
    if (response.body.empty() || !http::accepts_gzip(request.headers.get("Accept-Encoding").value_or("")))
        return response;
    response.body = http::gzip(response.body, http::gzip_for::one);
    response.headers.set("Content-Encoding", "gzip");
    if (const auto tag = response.headers.get("ETag"))
        response.headers.set("ETag", "W/" + std::string(*tag)); // the same page, in other bytes
    return response;
}

async::task<http::response> api_description_route(gateway& app, http::request&)
{
    co_return http::response::redirect(app.pages.asset_path("openapi.yaml"));
}

async::task<http::response> language_route(gateway& app, http::request& request)
{
    std::string language;
    std::string return_path;
    try {
        auto f = form::parse(request.body);
        language = f.text_or("lang", "");
        return_path = f.text_or("back", "/");
    }
    catch (const request_error&) { // none of our pages sends such a form
    }
    if (std::find(languages.begin(), languages.end(), language) == languages.end())
        co_return app.pages.error_page(404, reader_of(request));
    auto out = http::response::redirect(safe_local_path(std::move(return_path)));
    // The cookie holds no secret, so it is also set where the site has no TLS.
    const bool has_tls = app.urls.site.starts_with("https://");
    out.headers.set("Set-Cookie", "lang=" + language + "; Path=/; Max-Age=31536000; HttpOnly; SameSite=Lax" +
                                      (has_tls ? "; Secure" : ""));
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

std::string safe_local_path(std::string path)
{
    // "//evil.example" and "/\evil.example" lead a browser elsewhere.
    const bool is_local =
        path.starts_with('/') && !path.starts_with("//") && std::all_of(path.begin(), path.end(), [](char c) {
            return c > ' ' && c != '\\' && static_cast<unsigned char>(c) < 0x7f;
        });
    return is_local ? path : "/";
}

bool accepts_html(const http::request& request)
{
    const auto& path = request.path;
    const bool is_for_machines =
        path == "/healthz" || path == "/v1" || path.starts_with("/v1/") || is_legacy_api_path(path);
    return !is_for_machines && request.headers.get("Accept").value_or("").contains("text/html");
}

void render_server_error(const pages& site, const http::request& request, http::response& response)
{
    if (is_legacy_api_path(request.path))
        convert_to_legacy_error(response);
    if (!accepts_html(request))
        return;
    try {
        auto page = site.error_page(response.status, reader_of(request));
        page.headers.set("Cache-Control", "no-store");
        for (const auto* name : {"Allow", "Retry-After"})
            if (const auto value = response.headers.get(name))
                page.headers.set(name, *value);
        response = std::move(page);
    }
    catch (const std::exception& error) {
        request.log.error("could not render the error page", {{"detail", error.what()}});
    }
}

} // namespace coursegate::web_gateway
