#include "handlers/sign_in/email_sign_in.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/email_delay.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/email_account_lookup.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/sign_in/email_sign_ins.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr auto wrong_email_code_text = msg("Incorrect verification code. Check the email and try again.");
constexpr auto code_expired_text =
    msg("This code has expired. Use the link in the same email or request a new code.");
constexpr auto code_length_text = msg("The verification code has 8 digits.");
constexpr auto email_link_expired_text =
    msg("This link has already been used or is more than an hour old. Request a new one.");
constexpr auto too_many_emails_text =
    msg("If you already received an email, its link is valid for one hour.");

// The fields of all forms here; those that a form lacks are empty.
struct email_form
{
    std::string csrf{}; // empty: none of our forms came
    std::string email{};
    std::string next{};
    std::string id{};
    std::string code{};
    std::string token{};
    bool creates_new_account = false;
};

email_form parse_email_form(const http::request& request)
{
    try {
        if (!is_form_type(request.headers.get("Content-Type").value_or("")))
            return {};
        auto submitted = form::parse(request.body);
        email_form out{submitted.text("csrf"), submitted.text_or("email", ""), submitted.text_or("next", ""),
            submitted.text_or("id", ""), submitted.text_or("code", ""), submitted.text_or("token", ""),
            submitted.text_or("new_account", "") == "on"};
        submitted.reject_unread_fields();
        return out;
    }
    catch (const request_error&) {
        return {};
    }
}

// The token is derived from the sign-in's ID and our key, so that a correct code can lead to the link's page.
std::string derive_link_token(const gateway& app, const base::uuid& sign_in_id)
{
    return base::to_hex(app.keys.hmac("email_sign_in_link", base::to_string(sign_in_id)));
}

email_secrets derive_email_secrets(
    const gateway& app, const http::request& request, const std::string& digits)
{
    const auto browser = identify_browser(request).id;
    email_secrets out;
    out.browser_hash = base::sha256(browser);
    out.code_hmac = app.keys.hmac("email_sign_in_code", browser + "/" + digits);
    return out;
}

http::response uncached_redirect(const std::string& path)
{
    auto out = http::response::redirect(path);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// ---- The email ----

// Returns how long to wait if the address has got too many emails.
std::optional<std::chrono::seconds> queue_code_email(db::transaction& tx, const gateway& app,
    const http::request& request, const attempt_keys& keys, const email_sign_in& pending)
{
    const auto state = load_sign_in_state(tx, keys, /*email=*/"");
    if (const auto wait = lockout_remaining(state.failures, state.now))
        return wait;
    record_sign_in_failure(tx, keys);
    const auto digits = base::random_digits(email_code_digits);
    const auto token = derive_link_token(app, pending.sign_in_id);
    auto secrets = derive_email_secrets(app, request, digits);
    secrets.link_hash = base::sha256(token);
    save_email_sign_in(tx, pending, secrets);
    queue_sign_in_email(tx, app.keys, pending.email, reader_of(request).language,
        base::secret(digits + token), keys.source, state.now + email_code_ttl);
    return std::nullopt;
}

// A crash before COMMIT stores nothing, and the person asks again. After COMMIT the timer of any gateway sends the
// email, whose link works without the lost response.
async::task<http::response> request_email_code(
    gateway& app, http::request& request, const email_form& submitted)
{
    if (const auto error_text = login_csrf_error(app, request, login_purpose, submitted.csrf);
        !error_text.empty())
        co_return co_await login_page_with_email_error(app, request, 403, submitted.email, submitted.next,
            translate_for_request(app, request, error_text));
    if (const auto problem = email_validation_message(app, request, submitted.email); !problem.empty())
        co_return co_await login_page_with_email_error(
            app, request, 422, submitted.email, submitted.next, problem);
    email_sign_in pending;
    pending.sign_in_id = base::new_uuid();
    pending.email = normalized_email_or_empty(submitted.email);
    pending.next = submitted.next.empty() ? std::string() : safe_redirect_path(submitted.next);
    const auto keys = email_request_keys(app, request, submitted.email, attempt_purpose::email_letter);
    auto attempt = co_await begin_throttled_attempt(app, request, keys, attempt_kind::email);
    auto wait = attempt.wait;
    if (!wait) {
        wait = co_await app.db.transact(
            [&](db::transaction& tx) { return queue_code_email(tx, app, request, keys, pending); });
        attempt.record_failure();
    }
    if (!wait)
        co_return uncached_redirect(
            with_next_param("/login/email?id=" + base::to_string(pending.sign_in_id), pending.next));
    log_failed_sign_in(app, request, "email", sign_in_failure::must_wait, submitted.email);
    const auto error = too_many_attempts_message(app, request, *wait) + " " +
                       translate_for_request(app, request, too_many_emails_text);
    auto page =
        co_await login_page_with_email_error(app, request, 429, submitted.email, submitted.next, error);
    co_return with_retry_after(*wait, std::move(page));
}

// ---- Signing in ----

bool needs_account_prompt(const http::request& request, email_match_status match_status)
{
    return match_status == email_match_status::is_new ? is_returning_browser(request)
                                                      : match_status != email_match_status::can_sign_in;
}

// Returns false, and changes nothing, if the person must first answer "Already have an account?".
bool complete_email_sign_in(db::transaction& tx, const gateway& app, const http::request& request,
    const email_sign_in& pending, bool creates_new_account)
{
    const auto found = match_account_by_email(tx, pending.email);
    if (found.status == email_match_status::is_reserved ||
        (!creates_new_account && needs_account_prompt(request, found.status)))
        return false;
    const bool is_requesting_browser = find_email_sign_in_by_browser(
        tx, pending.sign_in_id, derive_email_secrets(app, request, "").browser_hash)
                                           .has_value();
    consume_email_sign_in(tx, pending.sign_in_id);
    visitor viewer;
    viewer.user_id = find_or_create_by_email(
        tx, app.keys, viewer.as_actor(request), pending.email, found, reader_of(request).language);
    auto session = prepare_session(request,
        derive_session_token(app, request, derive_link_token(app, pending.sign_in_id)),
        sign_in_kind::mail_link);
    session.user_id = viewer.user_id;
    start_session(tx, viewer.as_actor(request), session);
    if (!is_requesting_browser)
        mark_session_as_forwardable(tx, session.session_id);
    return true;
}

async::task<http::response> redirect_after_verification(
    gateway& app, const http::request& request, const email_sign_in& pending, bool is_signed_in)
{
    const auto token = derive_link_token(app, pending.sign_in_id);
    if (!is_signed_in)
        co_return uncached_redirect("/login/email/link?token=" + token);
    count_sign_in();
    const auto session_token = derive_session_token(app, request, token);
    const auto landing = co_await landing_path(app, session_token, pending.next);
    auto out = signed_in_response(session_token, landing, sign_in_kind::mail_link);
    trust_browser(app, pending.email, out);
    co_return out;
}

// ---- The code ----

async::task<std::optional<email_sign_in>> find_pending_sign_in(
    gateway& app, const http::request& request, std::string id)
{
    const auto sign_in_id = base::parse_uuid(id);
    if (!sign_in_id.has_value())
        co_return std::nullopt;
    const auto browser = derive_email_secrets(app, request, "").browser_hash;
    co_return co_await app.db.transact(
        [&](db::transaction& tx) { return find_email_sign_in_by_browser(tx, *sign_in_id, browser); });
}

async::task<http::response> render_code_page(gateway& app, const http::request& request,
    const email_sign_in& pending, std::string_view error, int status)
{
    nlohmann::json data;
    data["purpose"] = co_await sign_in_prompt_for(app, request, pending.next);
    data["id"] = base::to_string(pending.sign_in_id);
    data["email"] = pending.email;
    data["next"] = pending.next;
    data["error"] = error.empty() ? std::string() : translate_for_request(app, request, error);
    const bool is_delayed = co_await is_email_delayed(app, request);
    data["is_delayed"] = is_delayed;
    data["methods"] = provider_buttons_json(app, reader_of(request).language, pending.next);
    data["sign_in"] = with_next_param("/login", pending.next);
    data["here"] = with_next_param("/login/email?id=" + base::to_string(pending.sign_in_id), pending.next);
    co_return render_login_form(app, request, login_purpose, "email_code", data, status);
}

// The email has been used, perhaps in another tab, or has expired. The sign-in page leads a signed-in person on.
async::task<http::response> handle_expired_code(
    gateway& app, const http::request& request, const email_form& submitted)
{
    if (const auto id = base::parse_uuid(submitted.id); id.has_value()) {
        const auto token = derive_session_token(app, request, derive_link_token(app, *id));
        const bool is_signed_in = co_await is_session_active(app, token);
        if (is_signed_in) {
            const auto landing = co_await landing_path(app, token, submitted.next);
            co_return signed_in_response(token, landing, sign_in_kind::mail_link);
        }
    }
    co_return uncached_redirect(with_next_param("/login", submitted.next));
}

async::task<http::response> handle_code_page(
    gateway& app, http::request& request, const email_form& submitted)
{
    const auto pending = co_await find_pending_sign_in(app, request, submitted.id);
    if (!pending)
        co_return uncached_redirect(with_next_param("/login", submitted.next));
    co_return co_await render_code_page(app, request, *pending, "", 200);
}

// A crash before COMMIT leaves the email unused and the attempt uncounted, and tells nothing about the code. After a
// crash between COMMIT and the response, the same browser sends the form again and gets the session.
async::task<http::response> verify_submitted_code(
    gateway& app, http::request& request, const email_form& submitted)
{
    if (!login_csrf_error(app, request, login_purpose, submitted.csrf).empty())
        co_return uncached_redirect(with_next_param("/login", submitted.next));
    const auto pending = co_await find_pending_sign_in(app, request, submitted.id);
    if (!pending)
        co_return co_await handle_expired_code(app, request, submitted);
    auto digits = submitted.code;
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    if (digits.size() != email_code_digits) // does not count as a guess
        co_return co_await render_code_page(app, request, *pending, code_length_text, 422);
    const auto entered = derive_email_secrets(app, request, digits);
    email_code_result result;
    const bool is_signed_in = co_await app.db.transact([&](db::transaction& tx) {
        result = verify_email_code(tx, pending->email, entered);
        return result.matching &&
               complete_email_sign_in(tx, app, request, *result.matching, /*creates_new_account=*/false);
    });
    if (result.matching)
        co_return co_await redirect_after_verification(app, request, *result.matching, is_signed_in);
    const auto still_open = co_await find_pending_sign_in(app, request, submitted.id);
    if (!still_open) // the button was pressed twice
        co_return co_await handle_expired_code(app, request, submitted);
    log_failed_sign_in(app, request, "email", sign_in_failure::wrong, pending->email);
    co_return co_await render_code_page(
        app, request, *pending, result.may_try_again ? wrong_email_code_text : code_expired_text, 422);
}

// ---- The link ----

// A signed-in user is redirected; nobody is signed in by a used or expired link.
async::task<http::response> handle_expired_link(
    gateway& app, http::request& request, const std::string& token)
{
    const auto next = co_await app.db.transact(
        [&](db::transaction& tx) { return email_link_return_path(tx, base::sha256(token)); });
    const auto current_viewer = co_await find_viewer(app, request);
    if (current_viewer)
        co_return uncached_redirect(safe_redirect_path(next));
    log_failed_sign_in(app, request, "email", sign_in_failure::refused);
    co_return sign_in_error_page(app, request, 404, email_link_expired_text, "", next);
}

async::task<http::response> handle_link_page(
    gateway& app, http::request& request, const email_form& submitted)
{
    auto match_status = email_match_status::is_new;
    const auto pending = co_await app.db.transact([&](db::transaction& tx) {
        auto found = find_email_sign_in_by_link(tx, base::sha256(submitted.token));
        if (found)
            match_status = match_account_by_email(tx, found->email).status;
        return found;
    });
    if (!pending)
        co_return co_await handle_expired_link(app, request, submitted.token);
    const bool needs_prompt = needs_account_prompt(request, match_status);
    auto data = needs_prompt ? last_method_json(app, request, pending->next) : nlohmann::json::object();
    data["purpose"] = co_await sign_in_prompt_for(app, request, pending->next);
    data["token"] = submitted.token;
    data["email"] = pending->email;
    data["here"] = "/login/email/link?token=" + submitted.token;
    data["may_create_account"] = match_status != email_match_status::is_reserved;
    const values args{{"email", pending->email}};
    data["no_account_text"] = app.pages.text(reader_of(request).language,
        match_status == email_match_status::is_new
            ? msg("There is no account for {email} yet.")
            : msg("{email} belongs to an account but has not been verified. Sign in with Stepik, Telegram, "
                  "Google, or the access code from your course author, then verify the address in your "
                  "profile."),
        args);
    co_return render_login_form(
        app, request, login_purpose, needs_prompt ? "existing_account_prompt" : "email_link", data);
}

// A crash before COMMIT leaves the link unused. After a crash between COMMIT and the response, the same browser
// sends the form again and gets the session that was started.
async::task<http::response> redeem_email_link(
    gateway& app, http::request& request, const email_form& submitted)
{
    if (!is_well_formed_token(submitted.token))
        co_return app.pages.error_page(403, reader_of(request));
    if (!login_csrf_error(app, request, login_purpose, submitted.csrf).empty())
        co_return uncached_redirect("/login/email/link?token=" + submitted.token);
    std::optional<email_sign_in> pending;
    std::string next;
    const bool is_signed_in = co_await app.db.transact([&](db::transaction& tx) {
        pending = find_email_sign_in_by_link(tx, base::sha256(submitted.token));
        next = email_link_return_path(tx, base::sha256(submitted.token));
        return pending && complete_email_sign_in(tx, app, request, *pending, submitted.creates_new_account);
    });
    if (pending)
        co_return co_await redirect_after_verification(app, request, *pending, is_signed_in);
    const auto session_token = derive_session_token(app, request, submitted.token);
    const bool was_signed_in = co_await is_session_active(app, session_token);
    if (was_signed_in) {
        const auto landing = co_await landing_path(app, session_token, next);
        co_return signed_in_response(session_token, landing, sign_in_kind::mail_link);
    }
    co_return co_await handle_expired_link(app, request, submitted.token);
}

using email_step = async::task<http::response> (*)(gateway&, http::request&, const email_form&);

async::task<http::response> run_email_step(gateway& app, http::request& request, email_step step)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::email))
        co_return app.pages.error_page(404, reader_of(request));
    auto submitted = parse_email_form(request);
    if (request.method != "POST") {
        submitted.id = request.query.get("id").value_or("");
        submitted.next = request.query.get("next").value_or("");
        submitted.token = request.query.get("token").value_or("");
    }
    constexpr auto try_again = msg("The account was just updated. Please try again.");
    try {
        co_return co_await step(app, request, submitted);
    }
    catch (const request_error&) { // another sign-in method made an account with this address meanwhile
        co_return sign_in_error_page(app, request, 409, try_again, "", submitted.next);
    }
    catch (const db::constraint_violation&) {
        co_return sign_in_error_page(app, request, 409, try_again, "", submitted.next);
    }
    catch (const async::busy&) {
        co_return with_retry_after(std::chrono::seconds(10), app.pages.error_page(503, reader_of(request)));
    }
    catch (const base::dependency_down&) {
    }
    co_return database_unavailable_page(app, request);
}

} // namespace

async::task<http::response> send_email_code_form(gateway& app, http::request& request)
{
    return run_email_step(app, request, request_email_code);
}

async::task<http::response> email_code_page(gateway& app, http::request& request)
{
    return run_email_step(app, request, handle_code_page);
}

async::task<http::response> email_code_form(gateway& app, http::request& request)
{
    return run_email_step(app, request, verify_submitted_code);
}

async::task<http::response> email_link_page(gateway& app, http::request& request)
{
    return run_email_step(app, request, handle_link_page);
}

async::task<http::response> email_link_form(gateway& app, http::request& request)
{
    return run_email_step(app, request, redeem_email_link);
}

} // namespace coursegate::web_gateway
