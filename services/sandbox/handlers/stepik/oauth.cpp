#include "handlers/stepik/oauth.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/stepik/html_pages.hpp"
#include "handlers/stepik/responses.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// RFC 6749, 2.3.1: both halves of an application's Basic credentials are encoded as in a form.
std::string form_decoded(const std::string& text)
{
    std::string value = "v=";
    for (const char c : text)
        value += c == '&' ? std::string("%26") : std::string(1, c);
    return http::query::parse(value).get("v").value_or("");
}

} // namespace

http::response issue_stepik_token(world& state, const http::request& request, response_info& info)
{
    const auto form = http::query::parse(request.body);
    std::string id = form.get("client_id").value_or("");
    std::string secret = form.get("client_secret").value_or("");
    const auto header = request.headers.get("Authorization").value_or("");
    if (header.starts_with("Basic ")) {
        const auto plain = base::from_base64(header.substr(6));
        const auto colon = plain ? plain->find(':') : std::string::npos;
        if (colon != std::string::npos) {
            id = form_decoded(plain->substr(0, colon));
            secret = form_decoded(plain->substr(colon + 1));
        }
    }
    info.detail = "client " + id.substr(0, 40);
    const auto grant = form.get("grant_type").value_or("");
    if (grant != "client_credentials" && grant != "authorization_code" && grant != "refresh_token")
        return json_response(
            400, json{{"error", grant.empty() ? "invalid_request" : "unsupported_grant_type"}});
    const auto* const client = state.find_application(id);
    if (client == nullptr || !base::equal_in_constant_time(secret, client->client_secret) ||
        !state.settings.client_secret_ok)
        return json_response(401, json{{"error", "invalid_client"}});
    auto account = std::optional(client->account);
    if (grant == "authorization_code")
        account = state.redeem_auth_code(form.get("code").value_or(""), *client,
            form.get("redirect_uri").value_or(""), form.get("code_verifier").value_or(""));
    if (grant == "refresh_token")
        account = state.redeem_refresh_token(form.get("refresh_token").value_or(""), *client);
    if (!account || (grant == "refresh_token" && state.settings.false_assumption == "S8"))
        return json_response(400, json{{"error", "invalid_grant"}});
    json out{{"access_token", state.issue_token(*account)}, {"scope", "read write"},
        {"expires_in", state.settings.token_seconds}, {"token_type", "Bearer"}};
    if (grant != "client_credentials")
        out["refresh_token"] = state.issue_refresh_token(*client, *account);
    return json_response(200, out);
}

http::response authorize_at_stepik(world& state, const http::request& request, response_info& info)
{
    const auto query = request.method == "POST" ? http::query::parse(request.body) : request.query;
    const auto id = query.get("client_id").value_or("");
    const auto redirect_uri = query.get("redirect_uri").value_or("");
    info.detail = "client " + id.substr(0, 40);
    const auto* const client = state.find_application(id);
    if (client == nullptr || !redirect_uri.starts_with("http") || query.get("response_type") != "code")
        return http::response::html(
            400, "<!doctype html><title>Error</title><h1>Error: invalid_request</h1>");
    if (request.method != "POST")
        return sign_in_page(state, query);
    auto location = redirect_uri + (redirect_uri.contains('?') ? "&" : "?");
    const auto allowed = query.get("allow"); // a person's button, or the button beside the id field
    auto person = to_integer(query.get("user").value_or(""));
    if (!person && allowed)
        person = to_integer(*allowed);
    const bool is_known = allowed && person && state.find_person(*person) != nullptr;
    if (is_known)
        location += "code=" + state.issue_auth_code(
                                  *client, *person, redirect_uri, query.get("code_challenge").value_or(""));
    else
        location += "error=access_denied";
    if (const auto client_state = query.get("state"))
        location += "&state=" + base::percent_encode(*client_state);
    auto out = http::response::redirect(location, 302);
    if (is_known) // the sandbox's pages continue as the same person
        out.headers.set("Set-Cookie", "student=" + std::to_string(*person) + "; Path=/; SameSite=Lax");
    return out;
}

} // namespace coursegate::sandbox
