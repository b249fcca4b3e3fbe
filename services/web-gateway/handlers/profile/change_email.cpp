#include "handlers/profile/change_email.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/email_delay.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/input/mailbox.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr const char* change_email_path = "/profile/email";
constexpr auto email_change_expired_text =
    msg("Your account email is {email}. The link has already been used, is more than an hour old, "
        "or belongs to another account.");
constexpr auto link_expired_no_email_text =
    msg("The link has already been used, is more than an hour old, or belongs to another account.");
constexpr auto not_changed_text = msg("Your email address was not changed");
constexpr auto email_taken_text =
    msg("Another account uses this email address. Sign in to that account or enter a different "
        "address.");

struct email_feedback
{
    std::string error{};
    std::string done{};
    std::string entered{};
};

async::task<email_recipient> load_email_status(gateway& app, const visitor& viewer)
{
    co_return co_await app.db.transact(
        [&](db::transaction& tx) { return find_email_recipient(tx, viewer.email, viewer.user_id); });
}

http::response render_email_page(const gateway& app, const visitor& viewer, const email_recipient& current,
    const email_feedback& feedback, int status = 200)
{
    nlohmann::json data;
    data["email"] = display_email(viewer.email);
    data["is_verified"] = current.is_verified;
    data["can_sign_in"] = current.can_sign_in;
    data["error"] = feedback.error;
    data["done"] = feedback.done;
    data["typed"] = feedback.entered;
    return app.pages.render("change_email", data, reader_of(viewer), status);
}

// Returns how long to wait if the limit is reached. Nullopt: an email is queued.
std::optional<std::chrono::seconds> queue_verification_email(db::transaction& tx, const gateway& app,
    const visitor& viewer, const attempt_keys& requester, const attempt_keys& mailbox,
    const std::string& email, const std::string& token)
{
    const auto requester_state = load_sign_in_state(tx, requester, /*email=*/"");
    if (const auto wait = lockout_remaining(requester_state.failures, requester_state.now))
        return wait;
    const auto state = load_sign_in_state(tx, mailbox, email);
    if (const auto wait = lockout_remaining(state.failures, state.now))
        return wait;
    record_sign_in_failure(tx, requester); // each email counts, so nobody can flood other people's mailboxes
    record_sign_in_failure(tx, mailbox);
    const bool is_own = base::to_lower(email) == base::to_lower(viewer.email);
    if (!is_email_available(tx, email, viewer.user_id) && !is_own && state.user_id)
        queue_account_email(
            tx, app.keys, *state.user_id, account_email_kind::email_taken, {}, {}, {}, mailbox.source);
    else {
        save_email_link(tx, viewer.user_id, email, base::sha256(token));
        queue_account_email(tx, app.keys, viewer.user_id, account_email_kind::email_link, base::secret(token),
            email, {}, mailbox.source);
    }
    return std::nullopt;
}

// False: the link is used up or expired.
bool confirm_email(
    db::transaction& tx, const gateway& app, const actor& by, const visitor& viewer, const std::string& hash)
{
    const auto email = consume_email_link(tx, viewer.user_id, hash);
    if (!email)
        return false;
    ownership_proof proof;
    proof.method = proof_method::email_code;
    proof.emails = {*email};
    proof.changes_email = *email != viewer.email;
    proof.session_id = viewer.session_id;
    // An old address that cannot sign in may be an author's, so it is not notified of the new one.
    if (proof.changes_email && find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in)
        queue_account_email(tx, app.keys, viewer.user_id, account_email_kind::email_changed);
    apply_ownership_proof(tx, by, viewer.user_id, proof);
    return true;
}

// Most often the link was just opened again, so the page shows the account's current email.
async::task<http::response> email_change_expired_page(gateway& app, const visitor& viewer)
{
    email_feedback feedback;
    feedback.done =
        is_placeholder_email(viewer.email)
            ? app.pages.text(viewer.language, link_expired_no_email_text)
            : app.pages.text(viewer.language, email_change_expired_text, {{"email", viewer.email}});
    const auto own = co_await load_email_status(app, viewer);
    co_return render_email_page(app, viewer, own, feedback);
}

http::response email_taken_page(const gateway& app, const visitor& viewer)
{
    return render_message_page(
        app, reader_of(viewer), 409, not_changed_text, email_taken_text, change_email_path);
}

} // namespace

async::task<http::response> change_email_page(gateway& app, http::request& request, const visitor& viewer)
{
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    email_feedback feedback;
    if (request.query.get("changed"))
        feedback.done = app.pages.text(viewer.language, msg("Saved."));
    const auto own = co_await load_email_status(app, viewer);
    co_return render_email_page(app, viewer, own, feedback);
}

// A crash before COMMIT stores nothing, and the person asks again. After COMMIT the timer of any gateway sends the
// email.
async::task<http::response> change_email_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    require_fresh_sign_in(viewer);
    email_feedback feedback;
    std::string email;
    try {
        auto submitted = submitted_form(request);
        feedback.entered = submitted.text("email");
        submitted.reject_unread_fields();
        email = validate_email(feedback.entered, "email");
    }
    catch (const request_error& error) {
        feedback.error = record_form_error(app.pages, viewer, error).sentence;
    }
    const auto current = co_await load_email_status(app, viewer);
    if (feedback.error.empty() && email == viewer.email && current.is_verified)
        feedback.error = app.pages.text(viewer.language, msg("This is already your email address."));
    if (!feedback.error.empty())
        co_return render_email_page(app, viewer, current, feedback, 422);
    // The limits are the same whether or not an account has the address. These emails sign nobody in, so they must not
    // use up the quota of sign-in emails.
    const auto requester = attempt_keys{app.keys.hmac("confirmation_email_by",
        current.is_verified ? input::normalize_mailbox(viewer.email) : base::to_string(viewer.user_id))};
    const auto mailbox = email_request_keys(app, request, email, attempt_purpose::confirmation_email);
    const auto token = generate_token();
    auto attempt = co_await begin_throttled_attempt(app, request, mailbox, attempt_kind::email);
    auto wait = attempt.wait;
    if (!wait) {
        wait = co_await app.db.transact([&](db::transaction& tx) {
            return queue_verification_email(tx, app, viewer, requester, mailbox, email, token);
        });
        attempt.record_failure();
    }
    if (wait) {
        auto out = app.pages.error_page(429, reader_of(viewer));
        out.headers.set("Retry-After", std::to_string(wait->count()));
        co_return out;
    }
    feedback.entered.clear();
    const bool is_delayed = co_await is_email_delayed(app, request);
    feedback.done = app.pages.text(viewer.language,
        is_delayed ? msg("Our emails are delayed right now. If nothing arrives at {email}, try again later.")
                   : msg("We sent an email to {email}."),
        {{"email", email}});
    co_return render_email_page(app, viewer, current, feedback);
}

async::task<http::response> confirm_email_page(gateway& app, http::request& request, const visitor& viewer)
{
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    const auto token = request.query.get("token").value_or("");
    const auto hash = base::sha256(token);
    const auto email = co_await app.db.transact(
        [&](db::transaction& tx) { return find_email_to_verify(tx, viewer.user_id, hash); });
    if (!email)
        co_return co_await email_change_expired_page(app, viewer);
    nlohmann::json data;
    data["token"] = token;
    data["new_email"] = *email;
    data["email"] = *email == viewer.email ? std::string() : display_email(viewer.email);
    co_return app.pages.render("confirm_email", data, reader_of(viewer));
}

// A crash before COMMIT keeps the link and the old email. After COMMIT the email is changed and the link is used up.
async::task<http::response> confirm_email_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    auto submitted = submitted_form(request);
    const auto hash = base::sha256(submitted.text("token"));
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto body = [&](db::transaction& tx) { return confirm_email(tx, app, by, viewer, hash); };
    try {
        const bool done = co_await app.db.transact(body);
        if (done)
            co_return http::response::redirect(std::string(change_email_path) + "?changed=1");
        co_return co_await email_change_expired_page(app, viewer);
    }
    catch (const request_error& error) { // another user got the address after the email was written
        if (error.kind() != error_kind::conflict)
            throw;
    }
    catch (const db::constraint_violation&) { // another user got it at the same moment
    }
    co_return email_taken_page(app, viewer);
}

} // namespace coursegate::web_gateway
