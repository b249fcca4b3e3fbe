#include "handlers/sign_in/oauth_verification.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/sign_in/telegram_widget.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/stepik_tokens.hpp"
#include "storage/sign_in/one_time_sign_in_tokens.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <sstream>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_code_length = 2048;

std::string sanitize_name(const std::string& text)
{
    try {
        return validate_line(text, "name", 100);
    }
    catch (const request_error&) {
        return {};
    }
}

identity google_identity(const id_token_claims& claims)
{
    identity out;
    out.provider = identity_provider::google;
    out.subject = claims.subject;
    if (claims.email_verified) {
        try {
            out.display_name = validate_email(claims.email, "email");
            out.verified_emails = {out.display_name};
        }
        catch (const request_error&) {
            out.verified_emails.clear(); // the address fails our validation
        }
    }
    out.first_name = sanitize_name(claims.given_name);
    out.last_name = sanitize_name(claims.family_name);
    return out;
}

std::string sanitize_username(const std::string& name)
{
    try {
        return validate_line(name, "username", 64);
    }
    catch (const request_error&) {
        return {};
    }
}

// Telegram's `sub` is a separate number; bot, widget and Mini App identify a person by `id`.
base::result<identity> telegram_identity(const id_token_claims& claims)
{
    if (!claims.telegram_id || *claims.telegram_id <= 0)
        return base::fail(oidc_errc::bad_response, "the id_token contains no Telegram user ID");
    identity out;
    out.provider = identity_provider::telegram;
    out.subject = std::to_string(*claims.telegram_id);
    out.display_name = sanitize_username(claims.username);
    out.first_name = sanitize_name(claims.given_name);
    out.last_name = sanitize_name(claims.family_name);
    return out;
}

// `state` is our own parameter and arrives beside the signed fields, so it is removed before the check. A
// crash after COMMIT leaves the consent used up: the person presses the button again.
async::task<base::result<identity>> verify_widget_callback(const gateway& app, const http::request& request)
{
    auto fields = request.query.all();
    std::erase_if(fields, [](const auto& f) { return f.first == "state"; });
    widget_login login;
    try {
        login = verify_widget_login(fields, app.providers.telegram_bot_token, base::now());
    }
    catch (const request_error& error) {
        co_return base::fail(oidc_errc::refused, error.message());
    }
    const auto proof = base::sha256(login.signature);
    const bool is_first =
        co_await app.db.transact([&](db::transaction& tx) { return consume_telegram_consent(tx, proof); });
    if (!is_first)
        co_return base::fail(oidc_errc::refused, "this authorization has already been used");
    identity out;
    out.provider = identity_provider::telegram;
    out.subject = std::to_string(login.telegram_id);
    out.display_name = sanitize_username(login.username);
    out.first_name = sanitize_name(request.query.get("first_name").value_or("")); // the signature covers both
    out.last_name = sanitize_name(request.query.get("last_name").value_or(""));
    co_return out;
}

base::result<std::string> authorization_code_of(const http::request& request)
{
    auto code = request.query.get("code").value_or("");
    if (code.empty() || code.size() > max_code_length)
        return base::fail(oidc_errc::bad_response, "the callback has no authorization code");
    return code;
}

} // namespace

std::vector<std::string> read_attempt_cookie(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    std::istringstream cookie(find_cookie(header.value_or(""), attempt_cookie).value_or(""));
    std::vector<std::string> out;
    for (std::string attempt_token; out.size() < max_attempts && std::getline(cookie, attempt_token, '.');)
        if (is_well_formed_token(attempt_token))
            out.push_back(attempt_token);
    return out;
}

void set_attempt_cookie(http::response& response, const std::vector<std::string>& tokens)
{
    std::string value;
    for (std::size_t i = 0; i < std::min(tokens.size(), max_attempts); ++i)
        value += (i == 0 ? "" : ".") + tokens[i];
    response.headers.add("Set-Cookie", value.empty() ? format_expired_cookie(attempt_cookie)
                                                     : format_set_cookie(attempt_cookie, value, attempt_ttl));
}

std::optional<std::string> find_attempt_by_state(const gateway& app, const http::request& request)
{
    const auto state = request.query.get("state").value_or("");
    for (const auto& attempt_token : read_attempt_cookie(request))
        if (base::equal_in_constant_time(state, derive_oauth_state(app, attempt_token)))
            return attempt_token;
    return std::nullopt;
}

std::string derive_oauth_state(const gateway& app, const std::string& cookie)
{
    return base::to_base64url(app.keys.hmac("sign_in_state", cookie));
}

std::string derive_nonce(const gateway& app, const std::string& cookie)
{
    return base::to_base64url(app.keys.hmac("sign_in_nonce", cookie));
}

std::string derive_pkce_verifier(const gateway& app, const std::string& cookie)
{
    return base::to_base64url(app.keys.hmac("sign_in_verifier", cookie));
}

bool uses_telegram_widget(const gateway& app, identity_provider provider)
{
    return provider == identity_provider::telegram && !app.providers.telegram &&
           !app.providers.telegram_bot_token.empty() && !app.urls.telegram_bot.empty();
}

async::task<base::result<stepik_visitor>> verify_stepik_callback(
    const gateway& app, const http::request& request, const std::string& cookie)
{
    const auto code = authorization_code_of(request);
    if (!code.has_value())
        co_return code.error();
    auto stepik_user = co_await app.user_limits.yield_share_during(request,
        app.providers.stepik->exchange_code(
            *code, app.providers.callback_url(identity_provider::stepik), derive_pkce_verifier(app, cookie)));
    if (!stepik_user.has_value())
        co_return stepik_user;
    // The tokens are stored before the account is linked, so a crash can't leave a new link without them.
    co_await app.db.transact([&](db::transaction& tx) {
        save_stepik_connection(tx, app.keys, stepik_user->account.id, stepik_user->tokens);
    });
    co_return stepik_user;
}

async::task<base::result<identity>> verify_provider_callback(
    const gateway& app, const http::request& request, identity_provider idp, const std::string& cookie)
{
    if (uses_telegram_widget(app, idp))
        co_return co_await verify_widget_callback(app, request);
    if (idp == identity_provider::stepik) {
        auto stepik_user = co_await verify_stepik_callback(app, request, cookie);
        if (!stepik_user.has_value())
            co_return stepik_user.error();
        const auto course_ids =
            co_await app.db.transact([](db::transaction& tx) { return courses_using_student_tokens(tx); });
        const auto with_emails = co_await app.user_limits.yield_share_during(
            request, app.providers.stepik->load_account_details(std::move(*stepik_user), course_ids));
        co_return identity_of(with_emails);
    }
    const auto code = authorization_code_of(request);
    if (!code.has_value())
        co_return code.error();
    oidc_callback callback;
    callback.code = *code;
    callback.issuer = request.query.get("iss");
    callback.redirect_uri = app.providers.callback_url(idp);
    callback.nonce = derive_nonce(app, cookie);
    callback.verifier = derive_pkce_verifier(app, cookie);
    auto& provider = idp == identity_provider::google ? *app.providers.google : *app.providers.telegram;
    const auto claims =
        co_await app.user_limits.yield_share_during(request, provider.exchange_code(callback));
    if (!claims.has_value())
        co_return claims.error();
    if (idp == identity_provider::google)
        co_return google_identity(*claims);
    co_return telegram_identity(*claims);
}

} // namespace coursegate::web_gateway
