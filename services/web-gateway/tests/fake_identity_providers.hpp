// Fake identity providers: one small server simulates Google, Telegram and Stepik, and a gateway is configured with
// all of them.
#pragma once

#include "browser.hpp"
#include "token_signer.hpp"

#include "handlers/sign_in/oauth_sign_in.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway::tests {

inline const std::string bot_token = "123456:test-token";

inline const token_signer& provider_signer(int number)
{
    static const token_signer first("key-1", /*is_rsa=*/false);
    static const token_signer second("key-2", /*is_rsa=*/true);
    return number == 1 ? first : second;
}

// What a provider that checks PKCE takes (RFC 7636 §4.1).
inline bool is_pkce_verifier(std::string_view text)
{
    return text.size() >= 43 && text.size() <= 128 &&
           text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~") ==
               std::string_view::npos;
}

// All identity providers. `code` in a callback identifies the user: for Stepik an id, else the name of an entry of
// `people`.
class fake_identity_providers
{
public:
    explicit fake_identity_providers(running_gateway& gateway_under_test)
        : gateway_(gateway_under_test), server_(gateway_under_test.executor(), settings(), route_table())
    {
        gateway_.run([this]() -> async::task<void> { co_await server_.start(); });
        url = "http://127.0.0.1:" + std::to_string(server_.port());
    }
    ~fake_identity_providers()
    {
        gateway_.run([this]() -> async::task<void> { co_await server_.stop(); });
    }

    std::string url;
    std::map<std::string, nlohmann::json> people;            // claims beyond those of every token
    std::map<std::int64_t, std::vector<std::string>> emails; // verified addresses, by Stepik ID
    std::map<std::int64_t, std::vector<std::int64_t>> enrolled_in;
    std::string nonce; // of the sign-in under way
    int key = 1;       // which provider_signer() signs the tokens
    int keys_read = 0;
    bool is_down = false;
    bool rejects_client = false;

private:
    static http::server_settings settings()
    {
        http::server_settings out;
        out.access_log = false;
        return out;
    }

    std::vector<http::route> route_table()
    {
        const auto by =
            [this](http::response (fake_identity_providers::*serve)(http::request&)) -> http::handler {
            return [this, serve](http::request& request) -> async::task<http::response> {
                co_return is_down ? http::response::text(503, "") : (this->*serve)(request);
            };
        };
        return {{"GET", "/.well-known/openid-configuration", by(&fake_identity_providers::serve_discovery)},
            {"GET", "/keys", by(&fake_identity_providers::serve_jwks)},
            {"POST", "/token", by(&fake_identity_providers::serve_token)},
            {"POST", "/oauth2/token/", by(&fake_identity_providers::serve_stepik_token)},
            {"GET", "/api/stepics/1", by(&fake_identity_providers::serve_stepik_profile)},
            {"GET", "/api/email-addresses", by(&fake_identity_providers::serve_email_addresses)},
            {"GET", "/api/courses", by(&fake_identity_providers::serve_courses)}};
    }

    http::response serve_discovery(http::request&)
    {
        return http::response::json(
            200, {{"issuer", url}, {"authorization_endpoint", url + "/auth"},
                     {"token_endpoint", url + "/token"}, {"jwks_uri", url + "/keys"}});
    }
    http::response serve_jwks(http::request&)
    {
        ++keys_read;
        return http::response::json(200, {{"keys", {provider_signer(key).jwk()}}});
    }
    http::response serve_token(http::request& request)
    {
        const auto form = http::query::parse(request.body);
        const auto person = people.find(form.get("code").value_or(""));
        const bool is_telegram = form.get("client_id") == "telegram-client";
        if (rejects_client)
            return http::response::json(is_telegram ? 200 : 401, {{"error", "invalid_client"}});
        if (person == people.end() || !is_pkce_verifier(form.get("code_verifier").value_or("")))
            return http::response::json(is_telegram ? 200 : 400, {{"error", "invalid_grant"}});
        const auto now = std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch());
        nlohmann::json claims{{"iss", url}, {"aud", form.get("client_id").value_or("")}, {"iat", now.count()},
            {"exp", now.count() + 600}};
        if (!is_telegram)
            claims["nonce"] = nonce;
        claims.update(person->second);
        return http::response::json(200, {{"id_token", provider_signer(key).sign_token(claims)}});
    }
    http::response serve_stepik_token(http::request& request)
    {
        const auto form = http::query::parse(request.body);
        if (request.headers.get("Authorization") !=
                "Basic " + base::to_base64("stepik-client:stepik-secret") ||
            form.get("code") == "bad")
            return http::response::json(400, {{"error", "invalid_grant"}});
        return http::response::json(200, {{"access_token", "of-" + form.get("code").value_or("")}});
    }
    static std::int64_t caller_id(const http::request& request)
    {
        return std::stoll(request.headers.get("Authorization").value_or("").substr(10));
    }
    http::response serve_stepik_profile(http::request& request)
    {
        const auto id = caller_id(request);
        const nlohmann::json person{{"id", id}, {"first_name", "Vera"}, {"last_name", "Petrova"}};
        const nlohmann::json profile{{"id", id}, {"is_guest", id == 13}, {"email_addresses", {id}}};
        return http::response::json(200,
            {{"users", nlohmann::json::array({person})}, {"profiles", nlohmann::json::array({profile})}});
    }
    http::response serve_email_addresses(http::request& request)
    {
        auto all = nlohmann::json::array();
        all.push_back({{"email", "not.verified@example.org"}, {"is_verified", false}, {"is_primary", false}});
        for (const auto& email : emails[caller_id(request)])
            all.push_back({{"email", email}, {"is_verified", true}, {"is_primary", true}});
        return http::response::json(200, {{"email-addresses", all}});
    }
    http::response serve_courses(http::request& request)
    {
        const auto own = enrolled_in[caller_id(request)];
        auto all = nlohmann::json::array();
        for (const auto& id : request.query.get_all("ids[]")) {
            const auto is_in = std::find(own.begin(), own.end(), std::stoll(id)) != own.end();
            all.push_back(
                {{"id", std::stoll(id)}, {"enrollment", is_in ? nlohmann::json(7) : nlohmann::json()}});
        }
        return http::response::json(200, {{"courses", all}});
    }

    running_gateway& gateway_;
    http::server server_;
};

inline http::client_settings no_breaker_settings()
{
    http::client_settings out;
    out.circuit_after = 1000;
    return out;
}

// A gateway with all sign-in methods enabled.
class site_with_providers
{
public:
    running_gateway gateway;
    fake_identity_providers stubs{gateway};
    http::client web{gateway.executor(), no_breaker_settings()};
    provider_settings settings = all_providers_enabled();
    identity_providers providers{web, settings};
    second_gateway site{gateway, gateway_stubs{&providers, settings}};

    test_browser new_browser() { return test_browser(gateway, site.port()); }

    std::string add_account(const std::string& email, const std::string& code)
    {
        return gateway.add_user_with_code(email, code, R"(, "locale": "en")");
    }

    // Completes the provider redirect as the user that `code` identifies.
    page_response complete_callback(
        const std::string& provider, const page_response& away, test_browser& client, const std::string& code)
    {
        REQUIRE(away.status == 303);
        const auto location = away.header("Location");
        const auto sent = http::query::parse(location.substr(location.find('?') + 1));
        stubs.nonce = sent.get("nonce").value_or("");
        last_callback =
            "/login/" + provider + "/callback?state=" + sent.get("state").value_or("") + "&code=" + code;
        return client.get(last_callback);
    }
    page_response sign_in(const std::string& provider, test_browser& client, const std::string& code,
        const std::string& next = {})
    {
        return complete_callback(provider,
            client.get("/login/" + provider + (next.empty() ? "" : "?next=" + base::percent_encode(next))),
            client, code);
    }
    page_response link(const std::string& provider, test_browser& client, const std::string& code)
    {
        const auto csrf = client.csrf();
        return complete_callback(provider,
            client.post("/profile/identities/" + provider + "/link", {{"csrf", csrf}}), client, code);
    }
    page_response unlink(const std::string& provider, test_browser& client)
    {
        return client.post("/profile/identities/" + provider + "/unlink", {{"csrf", client.csrf()}});
    }

    std::string last_callback;

private:
    provider_settings all_providers_enabled()
    {
        provider_settings out;
        out.site = "https://watch.example.org";
        oidc_settings google;
        google.issuer = stubs.url;
        google.client_id = "google-client";
        google.client_secret = base::secret("google-secret");
        out.google = google;
        google.client_id = "telegram-client";
        google.secret_in_header = true;
        google.may_omit_nonce = true;
        out.telegram = google;
        stepik_login_settings stepik;
        stepik.url = stubs.url;
        stepik.client_id = "stepik-client";
        stepik.client_secret = base::secret("stepik-secret");
        out.stepik = stepik;
        out.telegram_bot_token = base::secret(bot_token);
        return out;
    }
};

} // namespace coursegate::web_gateway::tests
