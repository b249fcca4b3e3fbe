#include "handlers/sign_in/reauthentication.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/error_pages.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/passwords.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

struct available_methods
{
    bool has_password = false;
    std::map<identity_provider, std::string> linked;
    bool by_email = false;
    bool by_code = false; // the access code, if it is enough to sign in
    nlohmann::json contacts{};
};

// The value of `failed` in the page's URL and its sentence, in the order of reauth_failure.
constexpr auto reauth_failure_texts = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"late", msg("Sign-in timed out, or the link has already been used. Please try again.")},
    {"not_agreed", msg("Sign-in with {method} was cancelled. Try again or use another sign-in method.")},
    {"no_answer", msg("{method} is not responding. Please try again in a minute.")},
    {"other_account",
        msg("A different {method} account is linked to your profile. Switch accounts in {method} or use "
            "another sign-in method.")},
    {"misconfigured",
        msg("Sign-in with {method} is not set up correctly on this site. Use another sign-in method, or "
            "contact the site admin.")},
});

// Empty if the URL names no failure.
std::string failure_message_from_query(
    const gateway& app, const http::request& request, const visitor& viewer)
{
    const auto provider = parse_provider(request.query.get("method").value_or(""));
    for (const auto& [name, sentence] : reauth_failure_texts)
        if (request.query.get("failed") == name)
            return app.pages.text(
                viewer.language, sentence, {{"method", std::string(provider ? title_of(*provider) : "")}});
    return {};
}

// Telegram alone is not enough for staff without a second factor.
bool telegram_suffices_for_reauth(const visitor& viewer)
{
    return !rights_of(viewer, right::member).is_staff() || viewer.auth.has_factor;
}

async::task<http::response> render_reauth_page(
    gateway& app, const visitor& viewer, std::string error, bool is_mailed, int status = 200)
{
    const auto account = co_await app.db.transact([&](db::transaction& tx) {
        available_methods out;
        out.has_password = password_hash_of(tx, viewer.user_id).has_value();
        out.linked = list_verified_identities(tx, viewer.user_id);
        out.by_code = has_access_code(tx, viewer.user_id) && !needs_extra_verification(tx, viewer.user_id);
        if (rights_of(viewer, right::member).is_staff() && !viewer.has_role(role::admin))
            out.contacts = access_contacts_json(tx, {});
        out.by_email = find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
        return out;
    });
    nlohmann::json data;
    data["methods"] = nlohmann::json::array();
    for (const auto provider : enabled_providers(app)) {
        if (!account.linked.contains(provider) ||
            (provider == identity_provider::telegram && !telegram_suffices_for_reauth(viewer)))
            continue;
        const values args{{"method", std::string(title_of(provider))}};
        nlohmann::json item;
        item["address"] = "/login/" + std::string(name_of(provider)) + "?next=" + resume_path;
        item["label"] = app.pages.text(viewer.language, msg("Sign in with {method}"), args);
        data["methods"].push_back(std::move(item));
    }
    const bool by_bot = has_bot(app) && account.linked.contains(identity_provider::telegram) &&
                        telegram_suffices_for_reauth(viewer);
    data["bot"] = by_bot ? app.urls.bot_link() + "?start=site" : std::string();
    data["email"] = display_email(viewer.email);
    data["has_password"] = account.has_password;
    data["can_email_link"] = account.by_email && app.passwords.can_send_email_to(viewer.email);
    data["not_by_telegram"] =
        !telegram_suffices_for_reauth(viewer) && is_telegram_sign_in(viewer.auth.signed_in_by);
    data["error"] = std::move(error);
    data["is_mailed"] = is_mailed;
    if (account.by_code && is_sign_in_method_enabled(app, sign_in_option::code))
        data["by_code"] = std::string("/login?again=1&next=") + resume_path;
    data["has_method"] = account.has_password || !data["methods"].empty() || by_bot ||
                         data["can_email_link"].get<bool>() || data.contains("by_code");
    data["is_site_admin"] = viewer.has_role(role::admin);
    data["account"] = base::to_string(viewer.user_id);
    data["access_contacts"] = account.contacts;
    co_return app.pages.render("reauthentication", data, reader_of(viewer), status);
}

} // namespace

async::task<http::response> reauth_page(gateway& app, http::request& request, const visitor& viewer)
{
    auto failure = failure_message_from_query(app, request, viewer);
    if (!failure.empty() &&
        !needs_fresh_sign_in(viewer)) // a reload, or a second press, after the first has worked
        co_return http::response::redirect(resume_path);
    co_return co_await render_reauth_page(
        app, viewer, std::move(failure), request.query.get("sent").has_value());
}

http::response reauth_failed_redirect(identity_provider provider, reauth_failure reason)
{
    const auto failure = reauth_failure_texts.at(static_cast<std::size_t>(reason)).first;
    auto out = http::response::redirect(
        "/login/reauthenticate?method=" + std::string(name_of(provider)) + "&failed=" + std::string(failure));
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// A crash before COMMIT keeps the old session. After a crash between COMMIT and the response, the browser is signed
// out, and the person signs in.
async::task<http::response> complete_provider_reauth(
    gateway& app, http::request& request, const visitor& viewer, const identity& proved)
{
    const auto method = name_of(proved.provider);
    const auto token = generate_token();
    auto session = prepare_session(request, token, sign_in_kind_of(proved.provider));
    session.user_id = viewer.user_id;
    const bool is_confirmed = co_await app.db.transact([&](db::transaction& tx) {
        const bool is_own = find_identity_owner(tx, proved) == viewer.user_id &&
                            list_verified_identities(tx, viewer.user_id).contains(proved.provider);
        if (is_own)
            start_session(tx, viewer.as_actor(request), session);
        return is_own;
    });
    if (!is_confirmed) {
        log_failed_sign_in(
            app, request, method, sign_in_failure::unknown, std::string(method) + "/" + proved.subject);
        co_return reauth_failed_redirect(proved.provider, reauth_failure::other_account);
    }
    count_sign_in();
    co_return signed_in_response(token, resume_path, session.signed_in_by);
}

// Attempts are counted by user ID, apart from those on the sign-in page, so a stranger cannot exhaust them. A crash
// before COMMIT keeps the old session. After a crash between COMMIT and the response, the browser is signed out, and
// the person signs in.
async::task<http::response> reauth_password_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const base::secret password(submitted.text("password"));
    submitted.reject_unread_fields();
    const auto keys =
        attempt_keys_of(app, request, base::to_string(viewer.user_id), attempt_purpose::own_password);
    std::string hash;
    std::optional<std::chrono::seconds> wait;
    co_await app.db.transact([&](db::transaction& tx) {
        const auto state = load_sign_in_state(tx, keys, /*email=*/"");
        wait = lockout_remaining(state.failures, state.now);
        hash = password_hash_of(tx, viewer.user_id).value_or("");
    });
    if (wait)
        co_return with_retry_after(
            *wait, co_await render_reauth_page(app, viewer, too_many_attempts_message(app, request, *wait),
                       /*is_mailed=*/false, 429));
    const bool matches_hash =
        co_await verify_password(app.passwords, password, hash, base::to_string(viewer.user_id));
    const auto token = generate_token();
    auto session = prepare_session(request, token, sign_in_kind::password);
    session.user_id = viewer.user_id;
    const auto by = viewer.as_actor(request);
    const bool is_confirmed = co_await app.db.transact([&](db::transaction& tx) {
        const bool is_correct = matches_hash && lock_password_if_current(tx, viewer.user_id, hash);
        if (is_correct)
            start_session(tx, by, session);
        else
            record_sign_in_failure(tx, keys);
        return is_correct;
    });
    if (is_confirmed) {
        count_sign_in();
        co_return signed_in_response(token, resume_path);
    }
    log_failed_sign_in(app, request, "password", sign_in_failure::wrong, viewer.email);
    auto wrong = app.pages.text(viewer.language, msg("Incorrect password."));
    co_return co_await render_reauth_page(app, viewer, std::move(wrong), /*is_mailed=*/false, 422);
}

// A crash before COMMIT stores nothing, and the person asks again. After COMMIT the timer of any gateway sends the
// email.
async::task<http::response> reauth_email_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!app.passwords.can_send_email_to(viewer.email))
        co_return app.pages.error_page(404, reader_of(viewer));
    const auto keys = email_request_keys(app, request, viewer.email, attempt_purpose::password_email);
    const auto token = generate_token();
    const auto wait = co_await app.db.transact([&](db::transaction& tx) {
        return queue_sign_in_link_email(tx, app, keys, viewer.email, token, viewer.user_id);
    });
    if (wait)
        co_return with_retry_after(
            *wait, co_await render_reauth_page(app, viewer, too_many_attempts_message(app, request, *wait),
                       /*is_mailed=*/false, 429));
    co_return http::response::redirect("/login/reauthenticate?sent=1");
}

} // namespace coursegate::web_gateway
