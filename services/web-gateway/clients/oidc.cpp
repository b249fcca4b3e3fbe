#include "clients/oidc.hpp"

#include "clients/json_member.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace coursegate::web_gateway {
namespace {

using namespace std::chrono_literals;

constexpr auto call_deadline = 8s; // the person waits
constexpr std::size_t max_response_bytes = 256 * 1024;

async::task<base::result<http::client_response>> fetch(
    http::client& web, http::destination destination, std::string url)
{
    http::client_request request;
    request.url = std::move(url);
    request.destination = destination;
    request.headers.set("Accept", "application/json");
    request.deadline = call_deadline;
    request.max_response_bytes = max_response_bytes;
    request.retries = 1;
    auto response = co_await web.send(std::move(request));
    if (!response.has_value())
        co_return base::fail(oidc_errc::unreachable, response.error().code.message());
    if (response->status != 200)
        co_return base::fail(
            oidc_errc::unreachable, "the provider returned status " + std::to_string(response->status));
    co_return std::move(*response);
}

// If the issuer uses TLS, all its endpoints must use TLS.
bool is_secure_endpoint(const std::string& url, const std::string& issuer)
{
    return url.starts_with("https://") || (url.starts_with("http://") && issuer.starts_with("http://"));
}

} // namespace

std::chrono::seconds cache_lifetime(const http::headers& headers)
{
    const auto text = headers.get("Cache-Control").value_or("");
    const auto position = text.find("max-age=");
    if (position == text.npos)
        return 1h;
    std::int64_t seconds = 0;
    std::from_chars(text.data() + position + 8, text.data() + text.size(), seconds);
    return std::clamp<std::chrono::seconds>(std::chrono::seconds(seconds), 1min, 24h);
}

async::task<base::result<oidc_client::endpoints>> oidc_client::discover_endpoints()
{
    if (endpoints_ && base::now() < endpoints_until_)
        co_return *endpoints_;
    const auto response =
        co_await fetch(web_, settings_.destination, settings_.issuer + "/.well-known/openid-configuration");
    if (!response.has_value())
        co_return response.error();
    const auto document = nlohmann::json::parse(response->body, nullptr, false);
    if (!document.is_object() || string_or_empty(document, "issuer") != settings_.issuer)
        co_return base::fail(oidc_errc::bad_response, "issuer mismatch in the discovery document");
    endpoints found;
    found.authorize = string_or_empty(document, "authorization_endpoint");
    found.token = string_or_empty(document, "token_endpoint");
    found.keys = string_or_empty(document, "jwks_uri");
    for (const auto* url : {&found.authorize, &found.token, &found.keys})
        if (!is_secure_endpoint(*url, settings_.issuer))
            co_return base::fail(
                oidc_errc::bad_response, "the discovery document has a missing or non-HTTPS endpoint");
    endpoints_ = found;
    endpoints_until_ = base::now() + cache_lifetime(response->headers);
    co_return found;
}

async::task<base::result<key_set>> oidc_client::fetch_keys(const endpoints& urls, bool force_refresh)
{
    if (!force_refresh && keys_ && base::now() < keys_until_)
        co_return *keys_;
    const auto response = co_await fetch(web_, settings_.destination, urls.keys);
    if (!response.has_value())
        co_return response.error();
    auto parsed = key_set::parse(response->body);
    if (parsed.has_value()) {
        keys_ = *parsed;
        keys_until_ = base::now() + cache_lifetime(response->headers);
    }
    co_return parsed;
}

async::task<base::result<std::string>> oidc_client::authorization_url(oidc_auth_request start)
{
    const auto urls = co_await discover_endpoints();
    if (!urls.has_value())
        co_return urls.error();
    std::string out = urls->authorize + (urls->authorize.contains('?') ? "&" : "?");
    out += "response_type=code&client_id=" + base::percent_encode(settings_.client_id);
    out += "&scope=" + base::percent_encode(settings_.scope);
    out += "&redirect_uri=" + base::percent_encode(start.redirect_uri);
    out += "&state=" + base::percent_encode(start.state) + "&nonce=" + base::percent_encode(start.nonce);
    out += "&code_challenge=" + base::percent_encode(start.challenge) + "&code_challenge_method=S256";
    co_return out;
}

async::task<base::result<std::string>> oidc_client::fetch_id_token(
    const endpoints& urls, const oidc_callback& callback)
{
    http::client_request request;
    request.method = "POST";
    request.url = urls.token;
    request.destination = settings_.destination;
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    request.headers.set("Accept", "application/json");
    request.body = "grant_type=authorization_code&code=" + base::percent_encode(callback.code) +
                   "&redirect_uri=" + base::percent_encode(callback.redirect_uri) +
                   "&client_id=" + base::percent_encode(settings_.client_id) +
                   "&code_verifier=" + base::percent_encode(callback.verifier);
    const auto secret = base::percent_encode(settings_.client_secret.expose());
    if (settings_.secret_in_header)
        request.headers.set("Authorization",
            "Basic " + base::to_base64(base::percent_encode(settings_.client_id) + ":" + secret));
    else
        request.body += "&client_secret=" + secret;
    request.deadline = call_deadline;
    request.max_response_bytes = max_response_bytes;
    const auto response = co_await web_.send(std::move(request));
    if (!response.has_value())
        co_return base::fail(oidc_errc::unreachable, response.error().code.message());
    const auto document = nlohmann::json::parse(response->body, nullptr, false);
    // Telegram may send an error with the status 200. Repeat only the standard's codes: other text may echo what we
    // sent.
    const auto error = document.is_object() ? string_or_empty(document, "error") : std::string();
    if (error == "invalid_client" || error == "unauthorized_client")
        co_return base::fail(
            std::errc::permission_denied, "the provider rejected the sign-in application: " + error);
    const bool is_known = error == "invalid_grant" || error == "invalid_request";
    if (is_known || (response->status < 500 && (response->status >= 400 || !error.empty())))
        co_return base::fail(oidc_errc::refused, "the token endpoint returned " +
                                                     std::to_string(response->status) +
                                                     (is_known ? " " + error : std::string()));
    if (response->status != 200)
        co_return base::fail(
            oidc_errc::unreachable, "the token endpoint returned " + std::to_string(response->status));
    auto token = document.is_object() ? string_or_empty(document, "id_token") : std::string();
    if (token.empty())
        co_return base::fail(oidc_errc::bad_response, "the token endpoint returned no id_token");
    co_return token;
}

async::task<base::result<id_token_claims>> oidc_client::exchange_code(oidc_callback callback)
{
    if (callback.issuer && *callback.issuer != settings_.issuer)
        co_return base::fail(oidc_errc::wrong_claims, "issuer mismatch in the authorization response");
    const auto urls = co_await discover_endpoints();
    if (!urls.has_value())
        co_return urls.error();
    const auto token = co_await fetch_id_token(*urls, callback);
    if (!token.has_value())
        co_return token.error();
    const auto known = co_await fetch_keys(*urls, /*force_refresh=*/false);
    if (!known.has_value())
        co_return known.error();
    auto claims = known->verify_token(*token);
    if (!claims.has_value() && claims.error().code == oidc_errc::unknown_key) {
        // Providers rotate their keys. Reload them only once, so that a token with a made-up key costs one
        // call.
        const auto fresh = co_await fetch_keys(*urls, /*force_refresh=*/true);
        if (!fresh.has_value())
            co_return fresh.error();
        claims = fresh->verify_token(*token);
    }
    if (!claims.has_value())
        co_return claims.error();
    id_token_expectations expected;
    expected.issuer = settings_.issuer;
    expected.client_id = settings_.client_id;
    expected.nonce = callback.nonce;
    expected.may_omit_nonce = settings_.may_omit_nonce;
    auto error = validate_claims(*claims, expected, base::now());
    if (!error.empty())
        co_return base::fail(oidc_errc::wrong_claims, std::move(error));
    co_return std::move(*claims);
}

} // namespace coursegate::web_gateway
