// The client of an OpenID Connect provider (Google, Telegram, or any other by its issuer): builds the URL to send a
// browser to, and identifies the person who comes back. Endpoints and keys come from discovery and are cached as long
// as the provider allows.
#pragma once

#include "clients/id_token.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct oidc_settings
{
    std::string issuer;
    std::string client_id;
    base::secret client_secret;
    std::string scope = "openid";
    // How the client sends its secret: client_secret_basic (Telegram), else in the form (Google).
    bool secret_in_header = false;
    // Telegram's tokens may have no nonce. PKCE and the state still bind the code to the attempt.
    bool may_omit_nonce = false;
    http::destination destination = http::destination::external;
};

// The parameters that the browser takes to the provider. `challenge` is made from a PKCE verifier, which the
// provider does not get yet.
struct oidc_auth_request
{
    std::string redirect_uri;
    std::string state;
    std::string nonce;
    std::string challenge;
};

struct oidc_callback
{
    std::string code;
    std::optional<std::string> issuer{}; // the parameter `iss` (RFC 9207), if present
    std::string redirect_uri;
    std::string nonce;
    std::string verifier;
};

// Runs on one executor. Errors are oidc_errc; their details contain neither the code nor the token.
class oidc_client
{
public:
    oidc_client(http::client& web, oidc_settings settings) : web_(web), settings_(std::move(settings)) {}

    async::task<base::result<std::string>> authorization_url(oidc_auth_request start);

    // Exchanges the code for an id_token and checks the token. A code is single-use: after a failure the person starts
    // the sign-in again.
    async::task<base::result<id_token_claims>> exchange_code(oidc_callback callback);

private:
    struct endpoints
    {
        std::string authorize;
        std::string token;
        std::string keys;
    };
    async::task<base::result<endpoints>> discover_endpoints();
    async::task<base::result<key_set>> fetch_keys(const endpoints& urls, bool force_refresh);
    async::task<base::result<std::string>> fetch_id_token(
        const endpoints& urls, const oidc_callback& callback);

    http::client& web_;
    oidc_settings settings_;
    std::optional<endpoints> endpoints_;
    base::time_point endpoints_until_{};
    std::optional<key_set> keys_;
    base::time_point keys_until_{};
};

// The cache lifetime from "Cache-Control: max-age=n", clamped between a minute and a day; an hour without
// max-age.
std::chrono::seconds cache_lifetime(const http::headers& headers);

} // namespace coursegate::web_gateway
