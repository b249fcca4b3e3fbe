#include "handlers/sign_in/sign_in_links.hpp"

#include "domain/sign_in/session.hpp"
#include "domain/sign_in/telegram_widget.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/users.hpp"
#include "storage/daily_limits.hpp"
#include "storage/sign_in/one_time_sign_in_tokens.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view csrf_purpose = "link_csrf";
constexpr auto heading = msg("Invalid or expired link");
constexpr auto link_expired_text =
    msg("The link has already been used or has expired. Request a new one, or sign in another way.");
constexpr auto not_from_telegram = msg("This Telegram sign-in is invalid or has expired. Please try again.");

std::string sign_in_link_path(const std::string& token)
{
    return "/login/link?token=" + token;
}

stored_response issue_sign_in_link(db::transaction& tx, const gateway& app, const actor& by,
    const sign_in_link& link, const std::string& token)
{
    const auto until = save_sign_in_link(tx, by, link);
    if (!until)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "user");
    const auto site = app.urls.site;
    nlohmann::json out;
    out["path"] = sign_in_link_path(token);
    out["url"] = site.empty() ? nlohmann::json() : nlohmann::json(site + sign_in_link_path(token));
    out["expires_at"] = base::to_iso8601(*until);
    return json_response(201, out);
}

// Anybody with the Telegram account or the bot's token can get a link from the bot, so such a link is marked
// as weaker than an operator's.
stored_response issue_bot_sign_in_link(db::transaction& tx, const gateway& app, const actor& by,
    const base::uuid& user_id, const std::string& token)
{
    sign_in_link link;
    link.token_hash = base::sha256(token);
    link.user_id = user_id;
    link.signed_in_by = by.via_daemon ? sign_in_kind::bot_link : sign_in_kind::staff_link;
    return issue_sign_in_link(tx, app, by, link, token);
}

std::optional<sign_in_link> redeem_sign_in_link(
    db::transaction& tx, const http::request& request, const std::string& hash, new_session session)
{
    auto link = consume_sign_in_link(tx, hash);
    if (!link)
        return std::nullopt;
    visitor viewer;
    viewer.user_id = link->user_id;
    session.user_id = link->user_id;
    session.signed_in_by = link->signed_in_by;
    session.issued_by = link->issued_by;
    if (link->signed_in_by == sign_in_kind::mail_link)
        apply_email_proof(tx, viewer.as_actor(request), link->user_id);
    const auto previous = session.replaces ? find_session(tx, *session.replaces) : std::nullopt;
    const bool is_reauthentication =
        previous && previous->user_id == link->user_id && !may_be_forwarded(tx, previous->session_id);
    start_session(tx, viewer.as_actor(request), session);
    if (!is_reauthentication)
        mark_session_as_forwardable(tx, session.session_id);
    return link;
}

// A signed-in user is redirected; nobody is signed in by a used or expired link.
async::task<http::response> link_expired_page(gateway& app, http::request& request, std::string next)
{
    const auto current_viewer = co_await find_viewer(app, request);
    if (current_viewer)
        co_return http::response::redirect(
            safe_redirect_path(next.empty() ? pending_resume_path(request) : next));
    log_failed_sign_in(app, request, "link", sign_in_failure::refused);
    co_return render_message_page(
        app, reader_of(request), 404, heading, link_expired_text, with_next_param("/login", next));
}

std::string link_return_path(const http::request& request, const std::string& next)
{
    const auto wanted = next.empty() ? pending_resume_path(request) : next;
    return wanted.empty() ? saved_lesson_return_path(request) : wanted;
}

} // namespace

stored_response issue_recovery_link(db::transaction& tx, const gateway& app, const actor& by,
    const base::uuid& user_id, const std::string& token)
{
    sign_in_link link;
    link.token_hash = base::sha256(token);
    link.user_id = user_id;
    link.signed_in_by = sign_in_kind::staff_link;
    link.ttl = staff_link_ttl;
    require_sign_in_link_quota(tx, by, user_id);
    auto out = issue_sign_in_link(tx, app, by, link, token);
    if (app.passwords.can_send_email())
        queue_account_email(tx, app.keys, user_id, account_email_kind::restore_access);
    publish_sign_in_link_issued(tx, by, user_id);
    return out;
}

async::task<http::response> create_sign_in_link_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto id_or_email = body.text("user");
    const auto issue_link =
        body.optional_flag("restore_access").value_or(false) ? issue_recovery_link : issue_bot_sign_in_link;
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto token = generate_token();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return issue_link(tx, app, call.by, require_user_by_id_or_email(tx, id_or_email, "user").id, token);
    });
}

// Refuses API keys: a stolen key must not be exchanged for a session.
async::task<http::response> create_my_sign_in_link_route(
    gateway& app, http::request& request, const visitor& viewer)
{
    body_reader(request).reject_unread_fields();
    if (!viewer.via_daemon)
        throw request_error(error_kind::forbidden, slug::forbidden,
            "This endpoint only accepts service requests on behalf of a user.");
    const auto token = generate_token();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by,
        [&](db::transaction& tx) { return issue_bot_sign_in_link(tx, app, by, viewer.user_id, token); });
}

async::task<http::response> sign_in_link_page(gateway& app, http::request& request)
{
    const auto token = request.query.get("token").value_or("");
    const auto next = request.query.get("next").value_or("");
    bool is_valid = false;
    try {
        const auto hash = base::sha256(token);
        auto body = [&](db::transaction& tx) { return is_sign_in_link_valid(tx, hash); };
        if (is_well_formed_token(token))
            is_valid = co_await app.db.transact(body);
    }
    catch (const base::dependency_down&) {
        co_return database_unavailable_page(app, request);
    }
    if (!is_valid)
        co_return co_await link_expired_page(app, request, next);
    nlohmann::json data;
    data["token"] = token;
    data["next"] = next.empty() ? next : safe_redirect_path(next);
    co_return render_login_form(app, request, csrf_purpose, "confirm_sign_in_link", data);
}

// A crash before COMMIT leaves the link unused. After a crash between COMMIT and the response, the same
// browser sends the form again and gets the session that was started.
async::task<http::response> sign_in_link_form(gateway& app, http::request& request)
{
    std::string token;
    std::string csrf;
    std::string next;
    try {
        if (is_form_type(request.headers.get("Content-Type").value_or(""))) {
            auto submitted = form::parse(request.body);
            csrf = submitted.text("csrf");
            token = submitted.text("token");
            next = submitted.text_or("next", "");
            submitted.reject_unread_fields();
        }
    }
    catch (const request_error&) {
        csrf.clear();
    }
    if (!is_well_formed_token(token) || !login_csrf_error(app, request, csrf_purpose, csrf).empty()) {
        const auto current_viewer = co_await find_viewer(app, request); // the button was pressed twice
        co_return current_viewer ? http::response::redirect(safe_redirect_path(next))
                                 : app.pages.error_page(403, reader_of(request));
    }
    try {
        const auto session_token = derive_session_token(app, request, token);
        const auto session =
            prepare_session(request, session_token, {}); // redeem_sign_in_link() sets the sign-in kind
        const auto hash = base::sha256(token);
        const auto used = co_await app.db.transact(
            [&](db::transaction& tx) { return redeem_sign_in_link(tx, request, hash, session); });
        if (used)
            count_sign_in();
        const bool is_signed_in = used || co_await is_session_active(app, session_token);
        const auto method = used ? std::optional(used->signed_in_by) : std::nullopt;
        if (is_signed_in) {
            const auto wanted = link_return_path(request, next);
            const auto landing = co_await landing_path(app, session_token, wanted);
            co_return signed_in_response(session_token,
                method == sign_in_kind::staff_link ? permanent_method_path(landing) : landing, method);
        }
    }
    catch (const base::dependency_down&) {
        co_return database_unavailable_page(app, request);
    }
    co_return co_await link_expired_page(app, request, next);
}

// Nothing in this request binds the browser to the person, so an attacker could send a link that signs the
// person in as somebody else. Therefore Telegram's proof becomes a one-time link, whose button the person
// must press.
async::task<http::response> handle_widget_callback(gateway& app, http::request& request)
{
    widget_login login;
    try {
        login = verify_widget_login(request.query.all(), app.providers.telegram_bot_token, base::now());
    }
    catch (const request_error& error) {
        log_failed_sign_in(app, request, "telegram", sign_in_failure::not_verified, {}, error.message());
        co_return render_message_page(app, reader_of(request), 403, heading, not_from_telegram, "/login");
    }
    // This browser gets the same link whenever it brings the same consent, and no other browser gets a link
    // for that consent.
    const auto browser = identify_browser(request);
    const auto token = base::to_hex(app.keys.hmac("widget_link", browser.id + "/" + login.signature));
    std::optional<base::uuid> user;
    const bool succeeded = co_await app.db.transact([&](db::transaction& tx) {
        user = find_user_by_telegram_id(tx, login.telegram_id);
        if (!user)
            return false;
        if (!consume_telegram_consent(tx, base::sha256(login.signature)))
            return is_sign_in_link_valid(tx, base::sha256(token));
        visitor viewer;
        viewer.user_id = *user;
        sign_in_link link;
        link.token_hash = base::sha256(token);
        link.user_id = *user;
        link.signed_in_by = sign_in_kind::telegram;
        return save_sign_in_link(tx, viewer.as_actor(request), link).has_value();
    });
    if (succeeded) {
        auto out = http::response::redirect(sign_in_link_path(token));
        set_browser_cookie(out, browser);
        out.headers.set("Cache-Control", "no-store");
        co_return out;
    }
    const auto current_viewer = co_await find_viewer(app, request);
    if (current_viewer)
        co_return http::response::redirect(std::string(default_redirect_path));
    log_failed_sign_in(app, request, "telegram", user ? sign_in_failure::refused : sign_in_failure::unknown,
        "telegram/" + std::to_string(login.telegram_id));
    if (user)
        co_return render_message_page(app, reader_of(request), 403, heading, link_expired_text, "/login");
    co_return unlinked_telegram_page(app, request, "");
}

} // namespace coursegate::web_gateway
