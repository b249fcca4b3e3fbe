#include "handlers/sign_in/password_sign_in_and_reset.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/email_delay.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "handlers/sign_in/sign_out_everywhere.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/authenticated_user.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/passwords.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/input/password_strength.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view sign_in_purpose = "password_csrf";
constexpr std::string_view reset_purpose = "password_email_csrf";
constexpr std::string_view set_purpose = "password_set_csrf";
constexpr std::size_t min_password_length = 10; // characters
// Unauthenticated bodies are limited to 4 KB. The form holds the new password twice, at up to 12 bytes per character
// when percent-encoded, which leaves no room for `next`, so that goes in the form's URL. The limit applies only to new
// passwords.
constexpr std::size_t max_password_length = 128; // characters

constexpr auto wrong_password_text = msg("Incorrect email or password.");
constexpr auto reset_link_heading = msg("Invalid or expired link");
constexpr auto reset_link_expired_text =
    msg("The link has already been used or is more than an hour old. Request a new email.");

http::response not_found_page(const gateway& app, const http::request& request)
{
    return app.pages.error_page(404, reader_of(request));
}

http::response hashing_overloaded_page(const gateway& app, const http::request& request)
{
    request.log.warning("the password hashing queue is full");
    auto out = app.pages.error_page(503, reader_of(request));
    out.headers.set("Retry-After", "5");
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// One of the forms below, as somebody sent it.
struct password_input
{
    std::string csrf; // empty: no such form came
    std::string email;
    std::string password;
    std::string confirmation;
    std::string token;
    std::string next;
    std::set<std::string> kept_methods{};
    nlohmann::json current_methods{}; // the sign-in methods, for the checkboxes
};

password_input parse_password_form(const http::request& request,
    const std::vector<std::pair<const char*, std::string password_input::*>>& expected_fields)
{
    password_input out;
    try {
        if (!is_form_type(request.headers.get("Content-Type").value_or("")))
            return out;
        auto submitted = form::parse(request.body);
        out.csrf = submitted.text("csrf");
        for (const auto& [name, member] : expected_fields)
            out.*member = submitted.text_or(name, "");
        out.kept_methods = parse_kept_methods(submitted);
        out.kept_methods.insert("password"); // the password that is being set
        submitted.reject_unread_fields();
    }
    catch (const request_error&) {
        out.csrf.clear();
    }
    return out;
}

http::response render_password_form(const gateway& app, const http::request& request,
    std::string_view purpose, std::string_view page, const password_input& input, std::string error = {},
    int status = 200)
{
    nlohmann::json data;
    data["email"] = input.email.size() <= 254 ? input.email : std::string();
    data["next"] = input.next.empty() ? std::string() : safe_redirect_path(input.next);
    data["sign_in"] = with_next_param("/login", input.next);
    data["reset_path"] = with_next_param("/login/password/email", input.next);
    data["set_password_path"] = with_next_param("/login/password/set", input.next);
    data["token"] = input.token;
    data["current_methods"] = input.current_methods;
    data["error"] = std::move(error);
    data["can_send_email"] = app.passwords.can_send_email();
    data["here"] = data["sign_in"];
    return render_login_form(app, request, purpose, page, data, status);
}

http::response rate_limited_page(const gateway& app, const http::request& request, std::string_view purpose,
    std::string_view page, const password_input& input, std::chrono::seconds wait)
{
    return with_retry_after(wait, render_password_form(app, request, purpose, page, input,
                                      too_many_attempts_message(app, request, wait), 429));
}

// ---- Signing in ----

struct password_candidates
{
    std::optional<std::chrono::seconds> wait{};
    std::vector<stored_password> passwords{}; // of the accounts with this email
    std::optional<stored_password> matching{};
    attempt_keys keys{}; // under which the attempt counts
};

password_candidates load_password_candidates(db::transaction& tx, const attempt_keys& keys,
    const std::string& email, const std::optional<std::pair<base::uuid, attempt_keys>>& trusted_keys)
{
    password_candidates out;
    out.keys = keys;
    out.passwords = find_passwords_by_email(tx, email);
    auto state = load_sign_in_state(tx, keys, /*email=*/"");
    if (trusted_keys && lockout_remaining(state.failures, state.now)) {
        out.keys = trusted_keys->second;
        state = load_sign_in_state(tx, out.keys, /*email=*/"");
        std::erase_if(
            out.passwords, [&](const stored_password& p) { return p.user_id != trusted_keys->first; });
    }
    out.wait = lockout_remaining(state.failures, state.now);
    return out;
}

struct password_attempt
{
    bool is_valid = false;
    bool is_email_verified = false; // by the account that the password matches
    std::optional<std::chrono::seconds> wait{};
};

// Guesses that were hashed concurrently are counted one after the other. Once the limit is reached, even a right guess
// is rejected.
password_attempt finish_password_attempt(db::transaction& tx, const http::request& request,
    const std::string& email, const password_candidates& candidates, new_session session)
{
    password_attempt out;
    const auto state = load_sign_in_state(tx, candidates.keys, /*email=*/"");
    out.wait = lockout_remaining(state.failures, state.now);
    if (out.wait)
        return out;
    if (!candidates.matching ||
        !lock_password_if_current(tx, candidates.matching->user_id, candidates.matching->hash))
    {
        record_sign_in_failure(tx, candidates.keys);
        return out;
    }
    visitor signing_in;
    signing_in.user_id = session.user_id = candidates.matching->user_id;
    start_session(tx, signing_in.as_actor(request), session);
    out.is_valid = true;
    out.is_email_verified = find_email_recipient(tx, email, session.user_id).is_verified;
    return out;
}

// Rehashes the password while it is at hand, if the costs have grown since it was hashed. The person is
// signed in already. If a crash or an outage prevents the rehash, the next sign-in does it.
async::task<void> rehash_password_if_needed(
    gateway& app, base::uuid user_id, std::string hash, base::secret password)
{
    if (!needs_rehash(hash))
        co_return;
    try {
        const auto renewed = co_await hash_password(app.passwords, std::move(password));
        co_await app.db.transact(
            [&](db::transaction& tx) { update_password_hash(tx, user_id, hash, renewed); });
    }
    catch (const base::dependency_down&) {
    }
    catch (const async::busy&) {
    }
}

async::task<http::response> sign_in_with_password(
    gateway& app, http::request& request, const password_input& input)
{
    const auto keys = attempt_keys_of(app, request, input.email, attempt_purpose::sign_in);
    const auto email = normalized_email_or_empty(input.email);
    auto attempt = co_await begin_throttled_attempt(app, request, keys);
    password_candidates candidates;
    candidates.wait = attempt.wait;
    if (!candidates.wait) {
        const auto trusted_keys = trusted_browser_attempt_keys(app, request, input.email);
        candidates = co_await app.db.transact(
            [&](db::transaction& tx) { return load_password_candidates(tx, keys, email, trusted_keys); });
    }
    if (candidates.wait) {
        log_failed_sign_in(app, request, "password", sign_in_failure::must_wait, input.email);
        co_return rate_limited_page(app, request, sign_in_purpose, "password", input, *candidates.wait);
    }
    // Pad the list with empty hashes, which take as long to check and match nothing. Without a mail server, an author
    // can set a password on an account with somebody else's address, and must not learn from the response time whether
    // another account has that address.
    const std::size_t hashes = app.passwords.can_send_email() ? 1 : max_passwords_per_email;
    candidates.passwords.resize(std::max(candidates.passwords.size(), hashes));
    const base::secret password(input.password);
    for (const auto& candidate : candidates.passwords) {
        const bool is_correct = co_await app.user_limits.yield_share_during(request,
            verify_password(app.passwords, password, candidate.hash, attempt.network, attempt.is_known));
        if (is_correct) {
            candidates.matching = candidate;
            break;
        }
    }
    const auto token = generate_token();
    const auto session = prepare_session(request, token, sign_in_kind::password);
    const auto result = co_await app.db.transact([&](db::transaction& tx) {
        return finish_password_attempt(tx, request, email, candidates, session);
    });
    if (result.wait) {
        log_failed_sign_in(app, request, "password", sign_in_failure::must_wait, input.email);
        co_return rate_limited_page(app, request, sign_in_purpose, "password", input, *result.wait);
    }
    if (!result.is_valid) {
        attempt.record_failure();
        log_failed_sign_in(app, request, "password", sign_in_failure::wrong, input.email);
        co_return render_password_form(app, request, sign_in_purpose, "password", input,
            translate_for_request(app, request, wrong_password_text), 422);
    }
    count_sign_in();
    co_await rehash_password_if_needed(
        app, candidates.matching->user_id, candidates.matching->hash, password);
    const auto landing = co_await landing_path(app, token, input.next);
    auto response = signed_in_response(token, landing, sign_in_kind::password);
    if (result.is_email_verified)
        trust_browser(app, input.email, response);
    else
        trust_browser_for_account(app, input.email, candidates.matching->user_id, "password", response);
    co_return response;
}

// ---- Emails ----

// One transaction stores the link, its email, and the count for the limit.
void queue_reset_link(db::transaction& tx, const gateway& app, const email_recipient& recipient,
    const std::string& token, const std::string& next, const std::string& source)
{
    save_password_link(tx, recipient.sign_in_user_id(), base::sha256(token));
    queue_credential_email(tx, app.keys, recipient, account_email_kind::password_link,
        token_with_next_param(token, next), source);
}

// ---- Setting a password by an emailed link ----

// Returns the link's owner; nothing if the link is used up or expired.
std::optional<base::uuid> redeem_reset_link(db::transaction& tx, const http::request& request,
    const password_input& input, const std::string& hash, new_session session)
{
    const auto user_id = consume_password_link(tx, base::sha256(input.token));
    if (!user_id)
        return std::nullopt;
    visitor viewer;
    viewer.user_id = *user_id;
    const auto by = viewer.as_actor(request);
    apply_email_proof(tx, by, *user_id);
    set_password(tx, by, *user_id, hash);
    remove_methods_except(tx, by, *user_id, input.kept_methods);
    session.user_id = *user_id;
    start_session(tx, by, session);
    return user_id;
}

// A person who is already signed in is led to the profile, which shows that a password is set.
async::task<http::response> expired_reset_link_page(gateway& app, http::request& request, std::string next)
{
    const auto current_viewer = co_await find_viewer(app, request);
    if (current_viewer)
        co_return http::response::redirect(next.empty() ? "/profile/password" : safe_redirect_path(next));
    log_failed_sign_in(app, request, "password_link", sign_in_failure::refused);
    co_return render_message_page(app, reader_of(request), 404, reset_link_heading, reset_link_expired_text,
        with_next_param("/login/password/email", next));
}

// If the form was sent twice, the second request finds the session that the first one started.
async::task<http::response> handle_repeated_reset(
    gateway& app, http::request& request, const std::string& session_token, const std::string& next)
{
    const bool is_signed_in = co_await is_session_active(app, session_token);
    if (is_signed_in) {
        const auto landing = co_await landing_path(app, session_token, next);
        co_return signed_in_response(session_token, landing, sign_in_kind::password);
    }
    co_return co_await expired_reset_link_page(app, request, next);
}

// Adds the other sign-in methods of the link's owner to the form.
async::task<password_input> with_sign_in_methods(
    gateway& app, http::request& request, password_input input, base::uuid owner)
{
    const auto current_viewer = co_await find_viewer(app, request);
    std::vector<sign_in_method> methods;
    co_await app.db.transact([&](db::transaction& tx) { methods = list_sign_in_methods(tx, owner); });
    // The old password gets no checkbox, because the form replaces it.
    std::erase_if(methods, [](const sign_in_method& w) { return w.name == "password"; });
    const page_translator tr(app.pages, reader_of(request));
    input.current_methods = sign_in_method_checkboxes(tr, methods,
        current_viewer && current_viewer->user_id == owner ? current_viewer->auth.signed_in_by
                                                           : std::nullopt);
    co_return input;
}

async::task<http::response> set_password_by_link(
    gateway& app, http::request& request, const password_input& input)
{
    const auto token_hash = base::sha256(input.token);
    std::vector<std::string> personal_words;
    const auto owner = co_await app.db.transact([&](db::transaction& tx) {
        const auto found = find_password_link_owner(tx, token_hash);
        if (const auto account = found ? find_authenticated_user(tx, *found) : std::nullopt)
            personal_words = {account->email, account->first_name, account->last_name};
        return found;
    });
    const auto session_token = derive_session_token(app, request, input.token);
    if (!owner) // before anything is hashed
        co_return co_await handle_repeated_reset(app, request, session_token, input.next);
    if (const auto error = validate_new_password(input.password, input.confirmation, personal_words);
        !error.empty())
    {
        const auto again = co_await with_sign_in_methods(app, request, input, *owner);
        co_return render_password_form(app, request, set_purpose, "set_password", again,
            translate_for_request(app, request, error), 422);
    }
    const base::secret password(input.password);
    const auto hash =
        co_await app.user_limits.yield_share_during(request, hash_password(app.passwords, password));
    const auto session = prepare_session(request, session_token, sign_in_kind::password);
    const auto done = co_await app.db.transact(
        [&](db::transaction& tx) { return redeem_reset_link(tx, request, input, hash, session); });
    if (!done)
        co_return co_await handle_repeated_reset(app, request, session_token, input.next);
    count_sign_in();
    const auto landing = co_await landing_path(app, session_token, input.next);
    co_return signed_in_response(session_token, landing, sign_in_kind::password);
}

// Shared by the forms for anonymous people: responds with 503 while the database is down or hashing is overloaded.
using password_step = async::task<http::response> (*)(gateway&, http::request&, const password_input&);

async::task<http::response> run_password_step(
    gateway& app, http::request& request, const password_input& input, password_step step)
{
    try {
        co_return co_await step(app, request, input);
    }
    catch (const base::dependency_down&) {
    }
    catch (const async::busy&) {
        co_return hashing_overloaded_page(app, request);
    }
    co_return database_unavailable_page(app, request);
}

async::task<http::response> handle_reset_request(
    gateway& app, http::request& request, const password_input& input)
{
    const auto keys = email_request_keys(app, request, input.email, attempt_purpose::password_email);
    const auto email = normalized_email_or_empty(input.email);
    const auto token = generate_token();
    auto attempt = co_await begin_throttled_attempt(app, request, keys, attempt_kind::email);
    auto wait = attempt.wait;
    if (!wait) {
        wait = co_await app.db.transact([&](db::transaction& tx) {
            return request_password_reset(tx, app, keys, email, token, std::nullopt, input.next);
        });
        attempt.record_failure();
    }
    if (wait)
        co_return rate_limited_page(app, request, reset_purpose, "password_reset", input, *wait);
    nlohmann::json data;
    const bool is_delayed = co_await is_email_delayed(app, request);
    data["is_delayed"] = is_delayed;
    data["done"] = true;
    data["sign_in"] = data["here"] = with_next_param("/login", input.next);
    co_return render_login_form(app, request, reset_purpose, "password_reset", data);
}

async::task<http::response> render_set_password_page(
    gateway& app, http::request& request, const password_input& input)
{
    const auto hash = base::sha256(input.token);
    const auto owner =
        co_await app.db.transact([&](db::transaction& tx) { return find_password_link_owner(tx, hash); });
    if (!owner)
        co_return co_await expired_reset_link_page(app, request, input.next);
    const auto listed = co_await with_sign_in_methods(app, request, input, *owner);
    co_return render_password_form(app, request, set_purpose, "set_password", listed);
}

} // namespace

std::optional<std::chrono::seconds> request_password_reset(db::transaction& tx, const gateway& app,
    const attempt_keys& keys, const std::string& email, const std::string& token,
    const std::optional<base::uuid>& only_user_id, const std::string& next)
{
    const auto state = load_sign_in_state(tx, keys, /*email=*/"");
    if (const auto wait = lockout_remaining(state.failures, state.now))
        return wait;
    record_sign_in_failure(tx, keys); // each email counts as a failed attempt, so nobody can flood a mailbox
    // Same statements for an unknown email.
    queue_reset_link(tx, app, find_email_recipient(tx, email, only_user_id), token, next, keys.source);
    return std::nullopt;
}

std::string_view validate_new_password(
    const std::string& password, const std::string& confirmation, std::vector<std::string> personal_words)
{
    if (password != confirmation)
        return msg("Passwords do not match.");
    if (!is_utf8(password) || utf8_length(password) < min_password_length ||
        utf8_length(password) > max_password_length)
        return msg("Password must be 10 to 128 characters.");
    personal_words.push_back(site::name_of_school());
    if (input::is_easy_to_guess(password, personal_words))
        return msg("This password is easy to guess: it is common or based on your name or email address. Try "
                   "a few unrelated words.");
    return {};
}

async::task<http::response> password_sign_in_page(gateway& app, http::request& request)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    password_input input;
    input.next = request.query.get("next").value_or("");
    const auto viewer = co_await find_viewer(app, request);
    if (viewer && input.next != self_merge_path) // a user who merges accounts signs in to the second one
        co_return http::response::redirect(safe_redirect_path(input.next));
    co_return render_password_form(app, request, sign_in_purpose, "password", input);
}

// A crash before the second COMMIT stores neither the session nor the failure. A crash between COMMIT and the
// response leaves a session whose token nobody knows; it shows in the person's list and expires.
async::task<http::response> password_sign_in_form(gateway& app, http::request& request)
{
    if (!is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    const auto input = parse_password_form(
        request, {{"email", &password_input::email}, {"password", &password_input::password},
                     {"next", &password_input::next}});
    if (const auto error_text = login_csrf_error(app, request, sign_in_purpose, input.csrf);
        !error_text.empty())
    {
        log_failed_sign_in(app, request, "password", sign_in_failure::refused, input.email);
        co_return render_password_form(app, request, sign_in_purpose, "password", input,
            translate_for_request(app, request, error_text), 403);
    }
    if (is_malformed_email(input.email))
        co_return render_password_form(app, request, sign_in_purpose, "password", input,
            email_validation_message(app, request, input.email), 422);
    co_return co_await run_password_step(app, request, input, sign_in_with_password);
}

async::task<http::response> password_reset_page(gateway& app, http::request& request)
{
    if (!app.passwords.can_send_email() || !is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    password_input input;
    input.next = request.query.get("next").value_or("");
    co_return render_password_form(app, request, reset_purpose, "password_reset", input);
}

// A crash before COMMIT stores nothing, and the person asks again. After COMMIT the timer of any gateway sends the
// email.
async::task<http::response> password_reset_form(gateway& app, http::request& request)
{
    if (!app.passwords.can_send_email() || !is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    const auto input =
        parse_password_form(request, {{"email", &password_input::email}, {"next", &password_input::next}});
    if (const auto error_text = login_csrf_error(app, request, reset_purpose, input.csrf);
        !error_text.empty())
        co_return render_password_form(app, request, reset_purpose, "password_reset", input,
            translate_for_request(app, request, error_text), 403);
    if (is_malformed_email(input.email))
        co_return render_password_form(app, request, reset_purpose, "password_reset", input,
            email_validation_message(app, request, input.email), 422);
    co_return co_await run_password_step(app, request, input, handle_reset_request);
}

async::task<http::response> set_password_page(gateway& app, http::request& request)
{
    if (!app.passwords.can_send_email() || !is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    password_input input;
    input.token = request.query.get("token").value_or("");
    input.next = request.query.get("next").value_or("");
    if (!is_well_formed_token(input.token))
        co_return co_await expired_reset_link_page(app, request, input.next);
    co_return co_await run_password_step(app, request, input, render_set_password_page);
}

// A crash before COMMIT keeps the link and the old password. After a crash between COMMIT and the response,
// the same browser sends the form again and gets the session that was started.
async::task<http::response> set_password_form(gateway& app, http::request& request)
{
    if (!app.passwords.can_send_email() || !is_sign_in_method_enabled(app, sign_in_option::password))
        co_return not_found_page(app, request);
    auto input = parse_password_form(
        request, {{"token", &password_input::token}, {"password", &password_input::password},
                     {"again", &password_input::confirmation}});
    input.next = request.query.get("next").value_or("");
    if (!is_well_formed_token(input.token))
        co_return app.pages.error_page(403, reader_of(request));
    if (const auto error_text = login_csrf_error(app, request, set_purpose, input.csrf); !error_text.empty())
        co_return render_password_form(app, request, set_purpose, "set_password", input,
            translate_for_request(app, request, error_text), 403);
    co_return co_await run_password_step(app, request, input, set_password_by_link);
}

} // namespace coursegate::web_gateway
