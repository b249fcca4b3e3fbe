#include "handlers/sign_in/choose_sign_in_method.hpp"

#include "domain/sign_in/session.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/ownership_verification.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

std::string permanent_method_path(const std::string& next)
{
    const auto wanted = safe_redirect_path(next);
    // A person who is going to the profile, or to link an account, finds the choice there. A person who had to sign in again
    // continues the interrupted action.
    return wanted.starts_with("/profile") || wanted.starts_with("/connect/") ||
                   wanted.starts_with("/login/add-method") || wanted.starts_with(resume_path)
               ? wanted
               : "/profile/sign-in-methods?next=" + base::percent_encode(wanted);
}

async::task<std::optional<http::response>> redirect_if_delegated_session(
    gateway& app, const visitor& viewer, std::string next)
{
    const bool is_delegated = co_await app.db.transact(
        [&](db::transaction& tx) { return find_session_issuer(tx, viewer.session_id).has_value(); });
    if (!is_delegated)
        co_return std::nullopt;
    co_return http::response::redirect(
        "/profile/sign-in-methods?needed=1&next=" + base::percent_encode(next));
}

async::task<http::response> permanent_method_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto next = safe_redirect_path(request.query.get("next").value_or(""));
    const bool has_method = co_await app.db.transact([&](db::transaction& tx) {
        return has_permanent_sign_in_method(tx, viewer.user_id) &&
               !find_session_issuer(tx, viewer.session_id);
    });
    if (has_method)
        co_return http::response::redirect(next);
    nlohmann::json data;
    data["next"] = next;
    data["is_needed"] = request.query.get("needed").has_value();
    data["can_send_email"] = app.passwords.can_send_email();
    data["methods"] = nlohmann::json::array();
    for (const auto provider : enabled_providers(app)) {
        nlohmann::json item;
        item["method"] = name_of(provider);
        item["label"] = app.pages.text(
            viewer.language, msg("Sign in with {method}"), {{"method", std::string(title_of(provider))}});
        data["methods"].push_back(std::move(item));
    }
    data["by_bot"] = has_bot(app) && !enabled_providers(app).contains(identity_provider::telegram);
    data["by_password"] =
        is_sign_in_method_enabled(app, sign_in_option::password) && !is_placeholder_email(viewer.email);
    co_return app.pages.render("choose_sign_in_method", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
