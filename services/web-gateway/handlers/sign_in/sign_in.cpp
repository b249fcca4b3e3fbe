#include "handlers/sign_in/sign_in.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_up.hpp"
#include "handlers/sign_in/stepik_sign_in.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/sign_in/one_time_sign_in_tokens.hpp"
#include "storage/sign_in/sign_in_failures.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/input/access_code.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_email_length = 254;
constexpr std::size_t code_digits = 9;

// One sentence for a wrong code, an ended code, an unknown email and an invalid email. The page must not reveal who
// has an account, or which part was right.
constexpr auto wrong_code_text =
    msg("Incorrect email or access code. The code has 9 digits. If you have added another sign-in "
        "method, the code no longer works: use that method instead.");
constexpr auto link_emailed_text =
    msg("The code is correct. To finish signing in, open the link we just emailed you. Accounts "
        "with a staff role or courses from several authors require this extra step.");
constexpr auto code_insufficient_text =
    msg("The code is correct, but it is not enough for accounts with a staff role or courses from "
        "several authors. Sign in with Stepik or Telegram, or ask an admin for a sign-in link.");

// What somebody typed, to be shown again.
struct login_input
{
    std::string email{};
    std::string code{};
    std::string next{};
};

struct login_feedback
{
    std::string error{};
    std::string next_step{};
    std::string email_error{}; // of the form for signing in by email alone
};

// The most common methods come first. The other methods are folded away, if any method comes before them.
async::task<http::response> render_login_page(
    gateway& app, const http::request& request, int status, login_feedback feedback, login_input entered)
{
    const auto next = entered.next.empty() ? std::string() : safe_redirect_path(entered.next);
    nlohmann::json data;
    data["stepik"] = co_await pending_stepik_sign_in_json(app, request);
    data["email"] = entered.email.size() <= max_email_length ? entered.email : std::string();
    if (entered.email.empty() && data["stepik"].contains("has_account"))
        data["email"] = data["stepik"]["has_account"]["email"];
    data["next"] = next;
    data["encoded_next"] = base::percent_encode(next);
    data["error"] = feedback.error;
    data["next_step"] = feedback.next_step;
    data["purpose"] = co_await sign_in_prompt_for(app, request, next);
    data["email_error"] = feedback.email_error;
    data["by_email"] = is_sign_in_method_enabled(app, sign_in_option::email);
    data["no_code"] = !is_sign_in_method_enabled(app, sign_in_option::code);
    data["no_password"] = !is_sign_in_method_enabled(app, sign_in_option::password);
    auto methods = provider_buttons_json(app, reader_of(request).language, next);
    data["first"] = methods.at("first");
    const bool came_by_stepik = data["stepik"].contains("has_account"); // and needs another method once
    // A buyer may have neither Stepik nor Telegram, so checkout begins with the email field and its button.
    const bool is_email_first =
        is_checkout_path(next) && is_sign_in_method_enabled(app, sign_in_option::email);
    for (auto& method : data["first"])
        method["main"] = method["main"].get<bool>() && !came_by_stepik && !is_email_first;
    // Telegram provides no email address, so its button takes the one from the field and checkout need not ask later.
    const bool keeps_receipt =
        needs_receipt_email(next) && !data["first"].empty() && data["first"].back()["is_stepik"] == false;
    data["keeps_receipt"] = keeps_receipt;
    if (is_email_first || keeps_receipt)
        data["after_email"].swap(data["first"]);
    data["others"] = methods.at("others");
    const bool has_others = is_sign_in_method_enabled(app, sign_in_option::code) ||
                            is_sign_in_method_enabled(app, sign_in_option::password) ||
                            !methods.at("others").empty();
    data["collapses_other_methods"] =
        has_others && (!methods.at("first").empty() || is_sign_in_method_enabled(app, sign_in_option::email));
    data["has_first"] = !data["first"].empty();
    data["expands_other_methods"] = !feedback.error.empty() || !feedback.next_step.empty() || came_by_stepik;
    data["here"] = with_next_param("/login", next);
    co_return render_login_form(app, request, login_purpose, "login", data, status);
}

login_input parse_login_form(const http::request& request, std::string& csrf)
{
    if (!is_form_type(request.headers.get("Content-Type").value_or("")))
        throw invalid({}, "Invalid form data.");
    auto submitted = form::parse(request.body);
    login_input out;
    csrf = submitted.text("csrf");
    out.email = submitted.text("email");
    out.code = submitted.text("code");
    out.next = submitted.text_or("next", "");
    submitted.reject_unread_fields();
    return out;
}

// Returns empty fields if the request is not one of our forms.
login_input parse_login_form_or_empty(const http::request& request, std::string& csrf)
{
    try {
        return parse_login_form(request, csrf);
    }
    catch (const request_error&) {
        csrf.clear();
    }
    return {};
}

// ---- One attempt ----

enum class attempt_outcome
{
    signed_in,
    wrong,
    mailed,            // the code is right; an emailed link completes the sign-in
    code_insufficient, // the code is right but not enough, and no email can be sent
    must_wait,
};

struct access_code_attempt
{
    attempt_outcome result = attempt_outcome::wrong;
    std::chrono::seconds wait{0};
    base::uuid user_id{}; // who has signed in
};

struct attempt
{
    attempt_keys keys;
    std::optional<std::pair<base::uuid, attempt_keys>> trusted_keys{};
    std::string email;
    base::secret code;
    new_session session;    // without its user
    std::string mail_token; // for the email, if one is needed
    std::string next;
};

attempt make_code_attempt(
    const gateway& app, const http::request& request, const login_input& entered, const std::string& token)
{
    attempt out;
    out.keys = attempt_keys_of(app, request, entered.email, attempt_purpose::sign_in);
    out.trusted_keys = trusted_browser_attempt_keys(app, request, entered.email);
    out.email = normalized_email_or_empty(entered.email);
    out.code = base::secret(input::normalize_access_code(entered.code));
    out.session = prepare_session(request, token, sign_in_kind::code);
    out.mail_token = generate_token();
    out.next = entered.next;
    return out;
}

bool is_access_code_superseded(const gateway& app, const sign_in_state& state)
{
    const auto enabled = enabled_providers(app);
    return std::any_of(state.linked.begin(), state.linked.end(), [&](identity_provider provider) {
        return enabled.contains(provider) ||
               (provider == identity_provider::telegram && !app.urls.telegram_bot.empty());
    });
}

// Runs the same statements and the same comparison whether or not the email is known. While the limit is reached, the
// right code is rejected like a wrong one; otherwise the response would reveal a right guess.
access_code_attempt sign_in_with_access_code(
    db::transaction& tx, const gateway& app, const http::request& request, attempt code_attempt)
{
    access_code_attempt out;
    const auto code_owner = find_user_by_access_code(tx, app.keys, code_attempt.email, code_attempt.code);
    auto state = load_sign_in_state(tx, code_attempt.keys, code_attempt.email, code_owner);
    if (code_attempt.trusted_keys && lockout_remaining(state.failures, state.now)) {
        code_attempt.keys = code_attempt.trusted_keys->second;
        state =
            load_sign_in_state(tx, code_attempt.keys, code_attempt.email, code_attempt.trusted_keys->first);
    }
    if (const auto wait = lockout_remaining(state.failures, state.now)) {
        out.result = attempt_outcome::must_wait;
        out.wait = *wait;
        return out;
    }
    const auto user_id = state.user_id.value_or(base::uuid{});
    const bool is_correct = verify_access_code(app.keys, user_id, code_attempt.code, state.access_code);
    if (!is_correct || is_access_code_superseded(app, state) ||
        !lock_access_code_if_current(tx, user_id, state.access_code))
    {
        record_sign_in_failure(tx, code_attempt.keys);
        return out;
    }
    if (needs_extra_verification(tx, user_id) &&
        !(code_attempt.session.stepik_proof &&
            is_verified_owner(tx, user_id, *code_attempt.session.stepik_proof)))
    {
        record_sign_in_failure(tx, code_attempt.keys); // each email counts as a failed attempt
        out.result = attempt_outcome::code_insufficient;
        if (app.passwords.can_send_email_to(code_attempt.email)) {
            out.result = attempt_outcome::mailed;
            save_emailed_link(tx, user_id, base::sha256(code_attempt.mail_token));
            queue_account_email(tx, app.keys, user_id, account_email_kind::sign_in_link,
                token_with_next_param(code_attempt.mail_token, code_attempt.next));
        }
        return out;
    }
    visitor viewer;
    viewer.user_id = user_id;
    code_attempt.session.user_id = user_id;
    start_session(tx, viewer.as_actor(request), code_attempt.session);
    out.result = attempt_outcome::signed_in;
    out.user_id = user_id;
    return out;
}

} // namespace

std::optional<std::chrono::seconds> queue_sign_in_link_email(db::transaction& tx, const gateway& app,
    const attempt_keys& keys, const std::string& email, const std::string& token,
    const std::optional<base::uuid>& only_user_id)
{
    const auto state = load_sign_in_state(tx, keys, /*email=*/"");
    if (const auto wait = lockout_remaining(state.failures, state.now))
        return wait;
    record_sign_in_failure(tx, keys);
    const auto recipient = find_email_recipient(tx, email, only_user_id);
    save_emailed_link(tx, recipient.sign_in_user_id(), base::sha256(token));
    queue_credential_email(
        tx, app.keys, recipient, account_email_kind::sign_in_link, base::secret(token), keys.source);
    return std::nullopt;
}

async::task<http::response> login_page_with_email_error(gateway& app, const http::request& request,
    int status, std::string email, std::string next, std::string error)
{
    login_feedback feedback;
    feedback.email_error = std::move(error);
    login_input entered;
    entered.email = std::move(email);
    entered.next = std::move(next);
    co_return co_await render_login_page(app, request, status, feedback, entered);
}

std::string email_validation_message(
    const gateway& app, const http::request& request, const std::string& email)
{
    const auto read = input::parse_email(email);
    if (!read.value)
        return translate_error(app.pages, reader_of(request).language, read.error);
    return is_placeholder_email(*read.value)
               ? translate_for_request(
                     app, request, msg("Enter a valid email address, such as name@example.org."))
               : std::string();
}

http::response signed_out_response()
{
    auto out = http::response::redirect("/login");
    out.headers.add("Set-Cookie", format_expired_cookie(session_cookie));
    out.headers.set("Clear-Site-Data", "\"storage\""); // what scripts stored; pages are never cached
    return out;
}

async::task<http::response> login_page(gateway& app, http::request& request)
{
    login_input entered;
    entered.next =
        request.query.get("resume") ? saved_return_path(request) : request.query.get("next").value_or("");
    std::optional<request_session> session;
    try {
        session = co_await authenticate_session(app, session_token_of(request));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    // A public page treats a user who still owes the second factor as anonymous, and redirects them here.
    const bool lacks_factor = session && challenge_for_page(session->viewer.auth) != auth_challenge::none;
    if (session && !request.query.get("again") && (!lacks_factor || allows_self_sign_up(entered.next))) {
        const reauth_required factor(auth_challenge::second_factor_code, safe_redirect_path(entered.next));
        auto redirect = lacks_factor ? redirect_to_reauth(app, request, session->viewer, factor)
                                     : http::response::redirect(safe_redirect_path(entered.next));
        redirect.headers.set("Cache-Control", "no-store");
        co_return redirect;
    }
    const login_feedback no_feedback;
    auto page = co_await render_login_page(app, request, 200, no_feedback, entered);
    save_lesson_return_path(request, page, entered.next);
    co_return page;
}

// A crash before COMMIT stores neither the session nor the failure. A crash between COMMIT and the response
// leaves a session whose token nobody knows; it shows in the person's list and expires. The session that it
// replaced has ended, so the person signs in again. The same holds if the outcome of COMMIT is unknown.
async::task<http::response> login_form(gateway& app, http::request& request)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::code))
        co_return app.pages.error_page(404, reader_of(request));
    std::string csrf;
    const auto entered = parse_login_form_or_empty(request, csrf);
    login_feedback feedback;
    if (const auto error_text = login_csrf_error(app, request, login_purpose, csrf); !error_text.empty()) {
        log_failed_sign_in(app, request, "code", sign_in_failure::refused, entered.email);
        feedback.error = translate_for_request(app, request, error_text);
        co_return co_await render_login_page(app, request, 403, feedback, entered);
    }
    // Input that can't be a code or an address does not count as a guess.
    if (is_malformed_email(entered.email) || input::normalize_access_code(entered.code).size() != code_digits)
    {
        log_failed_sign_in(app, request, "code", sign_in_failure::wrong, entered.email);
        feedback.error = is_malformed_email(entered.email)
                             ? email_validation_message(app, request, entered.email)
                             : translate_for_request(app, request, wrong_code_text);
        co_return co_await render_login_page(app, request, 422, feedback, entered);
    }

    const auto token = generate_token(); // never reuse a token that the browser brought
    const auto code_attempt = make_code_attempt(app, request, entered, token);
    try {
        auto attempt = co_await begin_throttled_attempt(app, request, code_attempt.keys);
        access_code_attempt outcome;
        if (attempt.wait) {
            outcome.result = attempt_outcome::must_wait;
            outcome.wait = *attempt.wait;
        }
        else {
            outcome = co_await app.db.transact([&](db::transaction& tx) {
                return sign_in_with_access_code(tx, app, request, code_attempt);
            });
        }
        if (outcome.result == attempt_outcome::signed_in) {
            count_sign_in();
            const auto landing = co_await landing_path(app, token, entered.next);
            auto response = signed_in_response(token, permanent_method_path(landing), sign_in_kind::code);
            trust_browser_for_account(app, entered.email, outcome.user_id, "code", response);
            co_return response;
        }
        if (outcome.result == attempt_outcome::wrong)
            attempt.record_failure();
        if (outcome.result == attempt_outcome::must_wait) {
            log_failed_sign_in(app, request, "code", sign_in_failure::must_wait, entered.email);
            feedback.error = too_many_attempts_message(app, request, outcome.wait);
            auto page = co_await render_login_page(app, request, 429, feedback, entered);
            co_return with_retry_after(outcome.wait, std::move(page));
        }
        if (outcome.result == attempt_outcome::mailed) {
            log_failed_sign_in(app, request, "code", sign_in_failure::half, entered.email);
            feedback.next_step = translate_for_request(app, request, link_emailed_text);
            co_return co_await render_login_page(app, request, 200, feedback, entered);
        }
        const bool is_correct = outcome.result == attempt_outcome::code_insufficient;
        log_failed_sign_in(app, request, "code",
            is_correct ? sign_in_failure::refused : sign_in_failure::wrong, entered.email);
        feedback.error =
            translate_for_request(app, request, is_correct ? code_insufficient_text : wrong_code_text);
        co_return co_await render_login_page(app, request, 422, feedback, entered);
    }
    catch (const base::dependency_down&) {
    }
    co_return database_unavailable_page(app, request);
}

// Here and below: a crash before COMMIT keeps the session; the person gets no response and tries again. After
// COMMIT the session has ended, whatever cookie the browser still has.
async::task<http::response> logout_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto by = viewer.as_actor(request);
    co_await app.db.transact(
        [&](db::transaction& tx) { return end_session(tx, by, viewer.user_id, viewer.session_id); });
    co_return signed_out_response();
}

// For a session that has already ended, or belongs to somebody else, the response is the same and nothing
// ends.
async::task<http::response> end_session_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto id = validate_uuid(submitted.text("session"), "session");
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) { return end_session(tx, by, viewer.user_id, id); });
    co_return id == viewer.session_id ? signed_out_response() : http::response::redirect("/profile");
}

} // namespace coursegate::web_gateway
