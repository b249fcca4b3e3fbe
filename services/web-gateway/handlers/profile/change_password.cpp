#include "handlers/profile/change_password.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/password_sign_in_and_reset.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_out_everywhere.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/sessions.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr const char* change_password_path = "/profile/password";

// The page offers an emailed link if emails can reach the person.
async::task<http::response> render_password_settings(
    gateway& app, const visitor& viewer, std::string error, std::string confirmation, int status = 200)
{
    std::vector<sign_in_method> methods;
    const bool is_password_set = co_await app.db.transact([&](db::transaction& tx) {
        methods = list_sign_in_methods(tx, viewer.user_id);
        return password_hash_of(tx, viewer.user_id).has_value();
    });
    // The old password gets no checkbox, because the form replaces it.
    std::erase_if(methods, [](const sign_in_method& w) { return w.name == "password"; });
    nlohmann::json data;
    data["current_methods"] =
        sign_in_method_checkboxes(page_translator(app.pages, viewer), methods, viewer.auth.signed_in_by);
    data["has_password"] = is_password_set;
    data["email"] = display_email(viewer.email);
    data["by_emailed_link"] = app.passwords.can_send_email_to(viewer.email);
    data["error"] = std::move(error);
    data["done"] = std::move(confirmation);
    co_return app.pages.render("change_password", data, reader_of(viewer), status);
}

struct password_change_input
{
    base::secret current;
    std::string password;
    std::string confirmation;
    std::set<std::string> kept_methods{};
};

password_change_input parse_password_change(const http::request& request)
{
    auto submitted = submitted_form(request);
    password_change_input out;
    out.current = base::secret(submitted.text_or("now", ""));
    out.password = submitted.text("password");
    out.confirmation = submitted.text("again");
    out.kept_methods = parse_kept_methods(submitted);
    out.kept_methods.insert("password"); // the new password
    submitted.reject_unread_fields();
    return out;
}

// What is known before anything is hashed.
struct password_state
{
    std::string hash; // of the current password; empty: there is none
    std::optional<std::chrono::seconds> wait{};
};

} // namespace

async::task<http::response> change_password_page(gateway& app, http::request& request, const visitor& viewer)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return app.pages.error_page(404, reader_of(viewer));
    if (!app.passwords.can_send_email_to(
            viewer.email)) // ask now, not after the person has typed a new password
        require_fresh_sign_in(viewer);
    std::string done;
    if (request.query.get("sent"))
        done =
            app.pages.text(viewer.language, msg("We sent an email to {email}."), {{"email", viewer.email}});
    if (request.query.get("saved"))
        done = app.pages.text(viewer.language, msg("Saved."));
    co_return co_await render_password_settings(app, viewer, "", std::move(done));
}

// Somebody at a browser that was left open must not take over the account, so the form asks for the current password,
// and a guess counts as a sign-in attempt. A crash before COMMIT keeps the old password. After a crash between COMMIT
// and the response, the new password is set and the person signs in with it.
async::task<http::response> change_password_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return app.pages.error_page(404, reader_of(viewer));
    if (app.passwords.can_send_email_to(viewer.email) || is_placeholder_email(viewer.email))
        co_return app.pages.error_page(403, reader_of(viewer));
    require_fresh_sign_in(viewer, change_password_path);
    const auto params = parse_password_change(request);
    const auto render_error = [&](std::string_view message) {
        return render_password_settings(app, viewer, app.pages.text(viewer.language, message), "", 422);
    };
    const std::vector<std::string> personal_words{viewer.email, viewer.first_name, viewer.last_name};
    if (const auto error = validate_new_password(params.password, params.confirmation, personal_words);
        !error.empty())
        co_return co_await render_error(error);
    const auto keys =
        attempt_keys_of(app, request, base::to_string(viewer.user_id), attempt_purpose::own_password);
    password_state stored;
    co_await app.db.transact([&](db::transaction& tx) {
        stored.hash = password_hash_of(tx, viewer.user_id).value_or("");
        const auto state = load_sign_in_state(tx, keys, /*email=*/"");
        stored.wait = lockout_remaining(state.failures, state.now);
    });
    if (stored.wait)
        co_return co_await render_password_settings(
            app, viewer, too_many_attempts_message(app, request, *stored.wait), "", 429);
    if (!stored.hash.empty()) {
        const bool is_correct = co_await verify_password(
            app.passwords, params.current, stored.hash, base::to_string(viewer.user_id));
        if (!is_correct) {
            co_await app.db.transact([&](db::transaction& tx) { record_sign_in_failure(tx, keys); });
            log_failed_sign_in(app, request, "password", sign_in_failure::wrong, viewer.email);
            co_return co_await render_error(msg("Your current password is incorrect."));
        }
    }
    const base::secret password(params.password);
    const auto hash = co_await hash_password(app.passwords, password, base::to_string(viewer.user_id));
    const auto token = generate_token();
    auto session = prepare_session(request, token, sign_in_kind::password);
    session.user_id = viewer.user_id;
    session.second_factor_verified_at = viewer.auth.second_factor_verified_at;
    const auto by = viewer.as_actor(request);
    ownership_proof proof;
    proof.method = proof_method::password;
    proof.session_id = viewer.session_id;
    co_await app.db.transact([&](db::transaction& tx) {
        apply_ownership_proof(tx, by, viewer.user_id, proof);
        set_password(tx, by, viewer.user_id, hash);
        remove_methods_except(tx, by, viewer.user_id, params.kept_methods);
        start_session(tx, by, session);
    });
    co_return signed_in_response(token, std::string(change_password_path) + "?saved=1");
}

// As password_reset_form, for a signed-in person.
async::task<http::response> email_password_link_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return app.pages.error_page(404, reader_of(viewer));
    if (!app.passwords.can_send_email_to(viewer.email))
        co_return app.pages.error_page(404, reader_of(viewer));
    auto submitted = submitted_form(request);
    submitted.reject_unread_fields();
    const auto keys = email_request_keys(app, request, viewer.email, attempt_purpose::password_email);
    const auto token = generate_token();
    bool can_sign_in = false;
    const auto wait = co_await app.db.transact([&](db::transaction& tx) {
        can_sign_in = find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
        return can_sign_in ? request_password_reset(tx, app, keys, viewer.email, token, viewer.user_id)
                           : std::nullopt;
    });
    if (!can_sign_in) // that page says that the address has to be confirmed first
        co_return http::response::redirect("/profile/email");
    if (wait) {
        auto out = app.pages.error_page(429, reader_of(viewer));
        out.headers.set("Retry-After", std::to_string(wait->count()));
        co_return out;
    }
    co_return http::response::redirect(std::string(change_password_path) + "?sent=1");
}

// A crash before COMMIT keeps the password. After COMMIT, sending the form again finds no password.
async::task<http::response> remove_password_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return app.pages.error_page(404, reader_of(viewer));
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const enabled_sign_in_methods enabled{.providers = enabled_providers(app),
        .password = false,
        .email = is_sign_in_method_enabled(app, sign_in_option::email)};
    const auto done = co_await app.db.transact([&](db::transaction& tx) {
        const auto others = [&] { return has_passwordless_method(tx, viewer.user_id, enabled); };
        return remove_password(tx, by, viewer.user_id, others);
    });
    if (done == remove_password_result::last_method) {
        auto message = app.pages.text(
            viewer.language, msg("Your password is your only sign-in method. Link an account first."));
        co_return co_await render_password_settings(app, viewer, std::move(message), "", 409);
    }
    co_return http::response::redirect(change_password_path);
}

} // namespace coursegate::web_gateway
