#include "handlers/sign_in/duplicate_account_prompt.hpp"

#include "domain/sign_in/session.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "storage/accounts/identities.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view last_method_cookie = "__Host-method";
constexpr std::chrono::hours last_method_ttl{400 * 24}; // browsers keep no cookie longer

std::optional<std::string> last_sign_in_method(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    return find_cookie(header.value_or(""), last_method_cookie);
}

} // namespace

void set_last_method_cookie(http::response& response, sign_in_kind signed_in_by)
{
    const auto method = sign_in_method_name(signed_in_by);
    response.headers.add("Set-Cookie", format_set_cookie(last_method_cookie, method, last_method_ttl));
}

void clear_last_method_cookie(http::response& response)
{
    response.headers.add("Set-Cookie", format_expired_cookie(last_method_cookie));
}

bool is_returning_browser(const http::request& request)
{
    return last_sign_in_method(request) || session_token_of(request);
}

bool last_method_was_telegram(const http::request& request)
{
    return last_sign_in_method(request) == "telegram";
}

nlohmann::json last_method_json(const gateway& app, const http::request& request, const std::string& next)
{
    const auto language = reader_of(request).language;
    const auto last = last_sign_in_method(request).value_or("");
    nlohmann::json out;
    out["sign_in"] = with_next_param("/login", next);
    const auto offer = [&](std::string_view sentence, std::string_view label, const std::string& address,
                           std::string_view title = {}) {
        const values args{{"method", std::string(title)}};
        out["last"] = {{"sentence", app.pages.text(language, sentence, args)},
            {"label", app.pages.text(language, label, args)}, {"address", address}};
    };
    if (const auto last_provider = parse_provider(last);
        last_provider && enabled_providers(app).contains(*last_provider))
        offer(msg("You last signed in with {method} on this browser."), msg("Sign in with {method}"),
            provider_sign_in_path(*last_provider, next), title_of(*last_provider));
    else if (last == "password" && is_sign_in_method_enabled(app, sign_in_option::password))
        offer(msg("You last signed in with a password on this browser."), msg("Sign in with password"),
            with_next_param("/login/password", next));
    else if (last == "mail_link" && is_sign_in_method_enabled(app, sign_in_option::email))
        offer(msg("You last signed in with email on this browser."), msg("Sign in with email"),
            with_next_param("/login", next));
    return out;
}

http::response existing_account_prompt(
    const gateway& app, const http::request& request, identity_provider provider, const std::string& next)
{
    const auto page_reader = reader_of(request);
    auto data = last_method_json(
        app, request, with_next_param("/login/add-method?method=" + std::string(name_of(provider)), next));
    if (last_sign_in_method(request) == name_of(provider)) { // its button would lead back here
        data.erase("last");
        data["same_provider"]["method"] = title_of(provider);
    }
    data["no_account_text"] = app.pages.text(page_reader.language,
        msg("We found no account for this {method} sign-in."), {{"method", std::string(title_of(provider))}});
    data["new_account_path"] = with_next_param(provider_sign_in_path(provider, "") + "?new_account=1", next);
    data["here"] = with_next_param("/login", next);
    auto out = app.pages.render("existing_account_prompt", data, page_reader);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

http::response unlinked_telegram_page(
    const gateway& app, const http::request& request, const std::string& next)
{
    return sign_in_error_page(app, request, 403,
        msg("This {method} account is not linked to any user. Sign in another way and confirm linking it. "
            "After that, you can sign in with {method}."),
        title_of(identity_provider::telegram), with_next_param("/login/add-method?method=telegram", next));
}

async::task<http::response> add_sign_in_method_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto next = safe_redirect_path(request.query.get("next").value_or(""));
    const auto provider = parse_provider(request.query.get("method").value_or(""));
    const auto linked = co_await app.db.transact(
        [&](db::transaction& tx) { return list_verified_identities(tx, viewer.user_id); });
    if (!provider || !enabled_providers(app).contains(*provider) || linked.contains(*provider))
        co_return http::response::redirect(next);
    nlohmann::json data;
    data["method"] = title_of(*provider);
    data["method_name"] = name_of(*provider);
    data["next"] = next;
    co_return app.pages.render("add_sign_in_method", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
