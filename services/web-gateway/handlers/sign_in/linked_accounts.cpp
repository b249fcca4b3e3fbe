#include "handlers/sign_in/linked_accounts.hpp"

#include "domain/sign_in/identity_provider.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr auto unlink_failed_text = msg("Could not unlink account");
constexpr auto only_method_text =
    msg("{method} is your only sign-in method. Link another account or set a password before "
        "unlinking it.");

} // namespace

async::task<http::response> linked_accounts_page(gateway& app, http::request& request, const visitor& viewer)
{
    bool is_unlisted = false; // the Stepik account that is linked is in no course here
    bool email_signs_in = false;
    const auto linked = co_await app.db.transact([&](db::transaction& tx) {
        auto out = list_identities(tx, viewer.user_id);
        const auto stepik = out.find(identity_provider::stepik);
        is_unlisted = stepik != out.end() && !is_enrolled_in_any_course(tx, std::stoll(stepik->second));
        email_signs_in = app.passwords.can_send_email_to(viewer.email) &&
                         find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
        return out;
    });
    const auto enabled = enabled_providers(app);
    nlohmann::json data;
    data["methods"] = nlohmann::json::array();
    for (const auto provider : all_identity_providers) {
        const auto it = linked.find(provider);
        const bool by_bot = provider == identity_provider::telegram && has_bot(app);
        if (it == linked.end() && enabled.count(provider) == 0 && !by_bot)
            continue;
        const values args{{"method", std::string(title_of(provider))}};
        nlohmann::json item;
        item["method"] = name_of(provider);
        item["title"] = title_of(provider);
        item["linked"] = it != linked.end();
        item["by_site"] = enabled.count(provider) > 0;
        item["by_bot"] = by_bot;
        item["shown"] = it != linked.end() ? it->second : std::string();
        item["link"] = app.pages.text(viewer.language, msg("Link {method}"), args);
        item["unlink"] = app.pages.text(viewer.language, msg("Unlink {method}"), args);
        if (provider == identity_provider::stepik && it != linked.end() && enabled.count(provider) > 0) {
            item["switch"]["is_unlisted"] = is_unlisted;
            item["switch"]["site"] = app.providers.stepik_site;
        }
        data["methods"].push_back(std::move(item));
    }
    if (const auto next = request.query.get("next"))
        data["next"] = safe_redirect_path(*next);
    if (email_signs_in) {
        data["mailbox"]["email"] = viewer.email;
        data["mailbox"]["is_warning"] = request.query.get("replaced").has_value();
    }
    data["none"] = data["methods"].empty();
    co_return app.pages.render("identities", data, reader_of(viewer));
}

// A crash before COMMIT leaves the account linked. After COMMIT the person sees the result at the next visit.
async::task<http::response> unlink_identity_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto provider = parse_provider(request.path_parameters.at("method"));
    if (!provider)
        co_return app.pages.error_page(404, reader_of(viewer));
    require_fresh_sign_in(viewer);
    const auto by = viewer.as_actor(request);
    const enabled_sign_in_methods enabled{enabled_providers(app),
        is_sign_in_method_enabled(app, sign_in_option::password),
        is_sign_in_method_enabled(app, sign_in_option::email)};
    const auto done = co_await app.db.transact([&](db::transaction& tx) {
        return unlink_identity(tx, by, viewer.user_id, *provider, enabled, viewer.session_id);
    });
    if (done == unlink_result::last_method)
        co_return render_message_page(app, reader_of(viewer), 409, unlink_failed_text, only_method_text,
            "/profile/identities", title_of(*provider));
    co_return http::response::redirect("/profile/identities");
}

} // namespace coursegate::web_gateway
