#include "handlers/sign_in/telegram_account_linking.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/connect_telegram.hpp"
#include "handlers/sign_in/linking_texts.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/email_account_lookup.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/telegram_link_confirmations.hpp"
#include "storage/accounts/telegram_links.hpp"
#include "storage/accounts/unclaimed_accounts.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"
#include "storage/sign_in/sign_in_failures.hpp"
#include "storage/student/limited_refreshes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t link_code_digits = 8; // at 50 guesses an hour, trying all takes 200 years
constexpr std::size_t max_username_length = 64;
constexpr std::chrono::minutes own_link_ttl{30};

identity identity_of(const telegram_account& telegram)
{
    identity out;
    out.provider = identity_provider::telegram;
    out.subject = std::to_string(telegram.id);
    out.display_name = telegram.username;
    return out;
}

// ---- For the bot ----

telegram_account parse_telegram_account(body_reader& body)
{
    telegram_account out;
    out.id = validate_id(body.integer("telegram_id"), "telegram_id");
    out.username =
        validate_line(body.optional_text("username").value_or(""), "username", max_username_length);
    if (const auto language = body.optional_text("language"))
        out.language = validate_locale(*language, "language");
    return out;
}

// Exactly one of the first four is set.
struct link_credentials
{
    std::optional<std::string> token{};
    std::optional<std::string> phone{};
    std::optional<std::string> code{};
    std::optional<base::uuid> question{}; // the ID of the confirmation request that the person has accepted
    bool needs_confirmation = false;      // a token or phone links nothing yet: the person is asked first
};

link_credentials parse_link_credentials(body_reader& body)
{
    link_credentials out;
    out.token = body.optional_text("token");
    if (const auto phone = body.optional_text("phone"))
        out.phone = validate_phone(*phone, "phone");
    out.code = body.optional_text("code");
    if (const auto question = body.optional_text("question"))
        out.question = validate_uuid(*question, "question");
    out.needs_confirmation = body.optional_flag("require_confirmation").value_or(false);
    if (out.token.has_value() + out.phone.has_value() + out.code.has_value() + out.question.has_value() != 1)
        throw request_error(error_kind::invalid, slug::missing_field,
            "Provide exactly one of: token, phone, code, question.", "token");
    return out;
}

std::string code_hmac(const gateway& app, std::int64_t telegram_id, const std::string& code)
{
    return app.keys.hmac(
        "telegram_code", std::to_string(telegram_id) + "/" + input::strip_digit_separators(code));
}

request_error verification_failed_error(const char* field, std::string message)
{
    return request_error(error_kind::not_found, slug::proof_not_found, std::move(message), field);
}

nlohmann::json link_result_json(db::transaction& tx, const base::uuid& user_id, bool is_new)
{
    const auto account = find_user(tx, user_id);
    nlohmann::json out;
    out["user_id"] = base::to_string(user_id);
    out["first_name"] = account ? account->first_name : std::string();
    out["is_new"] = is_new;
    return out;
}

// For a proof that is no longer valid. If the Telegram account is linked already, the person has most likely just used
// the proof, so this reports success.
stored_response already_linked_or_error(
    db::transaction& tx, const telegram_account& telegram, const char* field, std::string message)
{
    if (const auto owner_id = find_permanent_telegram_user(tx, telegram.id))
        return json_response(200, link_result_json(tx, *owner_id, /*is_new=*/false));
    throw verification_failed_error(field, std::move(message));
}

// The audit log names the person as the actor: the person has just verified both sides.
actor account_owner_actor(const api_call& call, const base::uuid& user_id)
{
    actor by = call.by;
    if (!call.daemon.empty()) {
        by.principal = audit_user_name(user_id);
        by.via_daemon = call.daemon;
    }
    return by;
}

stored_response link_telegram_account(db::transaction& tx, const api_call& call, const base::uuid& user_id,
    const telegram_account& telegram, const ownership_proof& proof)
{
    const auto result =
        link_identity(tx, account_owner_actor(call, user_id), user_id, identity_of(telegram), proof);
    if (result == link_result::linked_to_other_user)
        throw request_error(error_kind::conflict, slug::duplicate,
            "This Telegram account is linked to another user.", "telegram_id");
    if (result == link_result::has_another)
        throw request_error(error_kind::conflict, slug::has_another_account,
            "This user has already linked another Telegram account and must unlink it first.", "telegram_id");
    // No sweep may have listed a new student yet, and the bot's greeting would say that they are not enrolled.
    if (const auto view = courses::read_student_snapshot(tx, user_id);
        view.courses.empty() && view.student.unchecked_courses.empty())
        look_for_new_courses(tx, account_owner_actor(call, user_id), view);
    return json_response(200, link_result_json(tx, user_id, result == link_result::linked));
}

stored_response request_link_confirmation(db::transaction& tx, const telegram_account& telegram,
    const link_confirmation& confirmation, const std::vector<merge_field>& ending_methods = {})
{
    nlohmann::json out;
    out["ending_sign_in_methods"] = site::json_of(ending_methods);
    out["question"] = base::to_string(save_link_confirmation(tx, telegram.id, confirmation));
    for (const auto& candidate : load_link_candidates(tx, confirmation.user_ids))
        out["accounts"].push_back({{"name", candidate.name}, {"email", candidate.email},
            {"made_by", candidate.made_by}, {"is_self_registered", candidate.is_self_registered},
            {"has_stepik", candidate.has_stepik}, {"purchases", candidate.purchases}});
    return json_response(202, out);
}

// An error response that, unlike an exception, lets the transaction commit.
stored_response committed_error(
    int status, std::string_view code, const std::string& message, const char* field)
{
    const auto response = http::response::error(status, std::string(code), message, field);
    return {response.status, response.body};
}

// Both accounts are proved here: one by the browser's fresh sign-in, and the other by Telegram.
stored_response link_by_return_link(db::transaction& tx, const api_call& call,
    const telegram_account& telegram, const std::string& token_hash, const opened_invitation& link,
    bool is_confirmed)
{
    if (link.telegram_id != telegram.id) {
        consume_telegram_invitation(tx, token_hash);
        return committed_error(
            404, slug::proof_not_found, "This link is for another Telegram account.", "token");
    }
    const auto telegram_owner = find_permanent_telegram_user(tx, telegram.id);
    const bool merges =
        telegram_owner && link.allows_merge && can_merge_while_linking(tx, *telegram_owner, link.user_id);
    if (merges && !is_confirmed)
        return request_link_confirmation(tx, telegram, {token_hash, {link.user_id, *telegram_owner}},
            plan_merge(tx, link.user_id, *telegram_owner, merge_authority::telegram).dropped_fields);

    consume_telegram_invitation(tx, token_hash);
    if (merges) {
        auto by = account_owner_actor(call, link.user_id);
        by.reason = msg("The owner has signed in to both accounts.");
        merge_accounts(tx, by, link.user_id, *telegram_owner, merge_authority::telegram);
    }
    link_telegram_account(tx, call, link.user_id, telegram, {.session_id = link.session_id});
    adopt_chat_language(tx, link.user_id, telegram);
    auto out = link_result_json(tx, link.user_id, /*is_new=*/true);
    if (link.lesson_id)
        out["lesson_id"] = *link.lesson_id;
    return json_response(200, out);
}

stored_response link_by_token(db::transaction& tx, const api_call& call, const telegram_account& telegram,
    const std::string& token_hash, const link_credentials& credentials)
{
    const auto invitation = find_telegram_invitation(tx, token_hash);
    // After a confirmation, "already linked" would wrongly suggest that the merge was done.
    if (!invitation && credentials.question)
        throw verification_failed_error("token", "This link has already been used or has expired.");
    if (!invitation)
        return already_linked_or_error(
            tx, telegram, "token", "This link has already been used or has expired.");
    if (invitation->telegram_id)
        return link_by_return_link(
            tx, call, telegram, token_hash, *invitation, credentials.question.has_value());
    // Anybody may have sent this link, so it merges nothing: a Telegram account that is linked stays where it is.
    if (credentials.needs_confirmation && !credentials.question &&
        !find_permanent_telegram_user(tx, telegram.id))
        return request_link_confirmation(tx, telegram, {token_hash, {invitation->user_id}});
    consume_telegram_invitation(tx, token_hash);
    ownership_proof proof;
    proof.issued_by = invitation->issued_by;
    proof.is_by_own_link = !invitation->issued_by;
    return link_telegram_account(tx, call, invitation->user_id, telegram, proof);
}

// As on the site, a verified address that has no account gets one.
stored_response link_by_email(db::transaction& tx, const gateway& app, const api_call& call,
    const telegram_account& telegram, const std::string& email, const std::string& language)
{
    const auto found = match_account_by_email(tx, email);
    const bool signs_up =
        found.status == email_match_status::is_new && is_sign_in_method_enabled(app, sign_in_option::email);
    if (!signs_up && found.status != email_match_status::can_sign_in)
        throw request_error(
            error_kind::conflict, slug::forbidden, "This email address cannot be used to sign in.", "code");
    const auto user_id =
        signs_up ? find_or_create_by_email(tx, app.keys, call.by, email, found, language) : found.user_id;
    adopt_chat_language(tx, user_id, telegram);
    return link_telegram_account(tx, call, user_id, telegram, {.emails = {email}});
}

// The user claims all of `accounts` that are still unclaimed. They are merged into the account linked to this Telegram
// account, or else into the first of them.
stored_response link_by_phone(db::transaction& tx, const api_call& call, const telegram_account& telegram,
    std::vector<base::uuid> accounts, bool needs_confirmation)
{
    const auto own = find_permanent_telegram_user(tx, telegram.id);
    std::erase_if(accounts, [&](const base::uuid& id) { return id == own || !is_unclaimed_account(tx, id); });
    if (accounts.empty())
        return already_linked_or_error(tx, telegram, "phone", "No user has this phone number.");
    if (needs_confirmation)
        return request_link_confirmation(tx, telegram, {std::nullopt, accounts});
    const auto target = own.value_or(accounts.front());
    for (const auto& id : accounts)
        if (id != target)
            merge_unclaimed_account(tx, account_owner_actor(call, target), target, id);
    link_telegram_account(tx, call, target, telegram, {});
    adopt_chat_language(tx, target, telegram);
    return json_response(200, link_result_json(tx, target, /*is_new=*/true));
}

stored_response link_by_credentials(db::transaction& tx, const gateway& app, const api_call& call,
    const link_credentials& credentials, const telegram_account& telegram)
{
    if (credentials.token)
        return link_by_token(tx, call, telegram, base::sha256(*credentials.token), credentials);
    if (credentials.phone)
        return link_by_phone(tx, call, telegram, unclaimed_accounts_by_phone(tx, *credentials.phone),
            credentials.needs_confirmation);
    if (credentials.question) {
        const auto asked = consume_link_confirmation(tx, telegram.id, *credentials.question);
        if (!asked)
            return already_linked_or_error(tx, telegram, "question",
                "This confirmation request has already been answered or has expired.");
        return asked->token_hash
                   ? link_by_token(tx, call, telegram, *asked->token_hash, credentials)
                   : link_by_phone(tx, call, telegram, asked->user_ids, /*needs_confirmation=*/false);
    }
    const auto tried = verify_telegram_code(tx, telegram.id, code_hmac(app, telegram.id, *credentials.code));
    if (tried.email)
        return link_by_email(tx, app, call, telegram, *tried.email, telegram.language.value_or("en"));
    if (!tried.is_pending)
        return already_linked_or_error(tx, telegram, "code",
            "No active verification code for this account: it expired or had too many failed attempts.");
    // Commit, so that the failed attempt is counted.
    return committed_error(409, slug::wrong_code, "Incorrect verification code.", "code");
}

// Emails are limited per mailbox and per requester, so nobody can flood other people's mailboxes.
struct email_limit_keys
{
    attempt_keys mailbox;
    attempt_keys requester;
};

email_limit_keys make_email_limit_keys(
    const gateway& app, const std::string& entered, std::int64_t telegram_id)
{
    email_limit_keys out;
    out.mailbox.account = app.keys.hmac("telegram_email_to", email_limit_key(entered));
    out.requester.account = app.keys.hmac("telegram_email_by", std::to_string(telegram_id));
    out.mailbox.source = base::to_hex(out.requester.account);
    return out;
}

// Runs the same statements whether or not a user has the email.
stored_response send_verification_email(db::transaction& tx, const gateway& app, std::int64_t telegram_id,
    const std::string& email, const std::string& language, std::optional<std::chrono::seconds>& wait)
{
    const auto limits = make_email_limit_keys(app, email, telegram_id);
    const auto state = load_sign_in_state(tx, limits.mailbox, /*email=*/"");
    const auto requester_state = load_sign_in_state(tx, limits.requester, /*email=*/"");
    wait = std::max(lockout_remaining(state.failures, state.now),
        lockout_remaining(requester_state.failures, requester_state.now));
    if (wait) {
        const auto refusal = http::response::error(429, std::string(slug::too_many_requests),
            "Too many emails requested by this Telegram account or for this email address.");
        return stored_response{refusal.status, refusal.body};
    }
    record_sign_in_failure(tx, limits.mailbox);
    record_sign_in_failure(tx, limits.requester);
    const auto code = base::random_digits(link_code_digits);
    const auto recipient = find_email_recipient(tx, email);
    const auto until =
        save_telegram_code(tx, telegram_id, recipient.user_id, email, code_hmac(app, telegram_id, code));
    queue_sign_in_email(tx, app.keys, email, language, base::secret(code), limits.mailbox.source, until,
        account_email_kind::telegram_code);
    return json_response(202, {{"expires_at", base::to_iso8601(until)}});
}

} // namespace

// Telegram allows 64 characters after start=, so this token is shorter than our others: 128 bits.
std::string generate_bot_link_token()
{
    return base::to_hex(base::random_bytes(16));
}

std::string bot_deep_link(const gateway& app, const std::string& token)
{
    return app.urls.bot_link() + "?start=link_" + token;
}

bool has_bot(const gateway& app)
{
    return !app.urls.telegram_bot.empty();
}

// Here and below: one transaction uses up the proof and links the account. A crash before COMMIT changes
// neither. After COMMIT, a retry finds the response under its Idempotency-Key.
async::task<http::response> link_telegram_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto telegram = parse_telegram_account(body);
    const auto credentials = parse_link_credentials(body);
    body.reject_unread_fields();
    auto work = [&](db::transaction& tx) {
        return link_by_credentials(tx, app, call, credentials, telegram);
    };
    const auto log_failure = [&] {
        log_failed_sign_in(app, call.request,
            credentials.code    ? "telegram_code"
            : credentials.phone ? "phone"
                                : "telegram_link",
            sign_in_failure::wrong, "telegram/" + std::to_string(telegram.id));
    };
    try {
        auto out = co_await write_idempotently(app, call, work);
        if (out.status >= 400)
            log_failure();
        co_return out;
    }
    catch (const request_error&) {
        log_failure();
        throw;
    }
}

async::task<http::response> email_telegram_code_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto telegram_id = validate_id(body.integer("telegram_id"), "telegram_id");
    const auto email = validate_email(body.text("email"), "email");
    const auto language = validate_locale(body.text("language"), "language");
    body.reject_unread_fields();
    if (!app.passwords.can_send_email())
        throw request_error(error_kind::not_found, slug::not_found, "Email is not configured. Set SMTP_URL.");
    std::optional<std::chrono::seconds> wait;
    auto out = co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return send_verification_email(tx, app, telegram_id, email, language, wait);
    });
    if (out.status == 429 && wait)
        out.headers.set("Retry-After", std::to_string(wait->count()));
    co_return out;
}

async::task<http::response> create_telegram_page_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto telegram_id = validate_id(body.integer("telegram_id"), "telegram_id");
    const auto bot = validate_line(
        body.optional_text("bot").value_or(app.urls.telegram_bot.get()), "bot", max_username_length);
    auto lesson_id = body.optional_integer("lesson_id");
    if (lesson_id)
        lesson_id = validate_id(*lesson_id, "lesson_id");
    body.reject_unread_fields();

    const auto path = connect_telegram_path(app, telegram_id, bot, lesson_id);
    const auto by_stepik = stepik_sign_in_url(app, path);
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        nlohmann::json out;
        out["path"] = path;
        out["url"] = app.urls.site.empty() ? nlohmann::json() : nlohmann::json(app.urls.site + path);
        if (!by_stepik.empty())
            out["stepik_url"] = by_stepik;
        out["can_link_by_email"] = app.passwords.can_send_email();
        out["can_link_by_phone"] = any_user_has_phone(tx);
        out["has_return_link"] = has_return_link(tx, telegram_id);
        return json_response(201, out);
    });
}

// A crash before COMMIT leaves no link, and a crash after COMMIT a link that nobody has seen. Either way the
// person presses again.
async::task<http::response> create_bot_link_form(gateway& app, http::request& request, const visitor& viewer)
{
    const bool opens_at_once = request.query.get("open").has_value();
    if (!has_bot(app) && opens_at_once) // that page has the other ways to link Telegram
        co_return http::response::redirect(identities_path);
    if (!has_bot(app))
        co_return app.pages.error_page(404, reader_of(viewer));
    require_fresh_sign_in(viewer);
    const auto token = generate_bot_link_token();
    const auto by = viewer.as_actor(request);
    telegram_invitation link;
    link.user_id = viewer.user_id;
    link.token_hash = base::sha256(token);
    link.ttl = own_link_ttl;
    co_await app.db.transact([&](db::transaction& tx) {
        link.issued_by = find_session_issuer(tx, viewer.session_id);
        invite_to_telegram(tx, by, link);
    });
    nlohmann::json data;
    data["link"] = bot_deep_link(app, token);
    data["bot"] = app.urls.telegram_bot.get();
    data["opens_at_once"] = opens_at_once;
    co_return app.pages.render("telegram_link", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
