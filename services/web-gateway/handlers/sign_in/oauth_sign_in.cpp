#include "handlers/sign_in/oauth_sign_in.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/linking_texts.hpp"
#include "handlers/sign_in/merge_offer.hpp"
#include "handlers/sign_in/oauth_verification.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/reauthentication.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in_links.hpp"
#include "handlers/sign_in/sign_up.hpp"
#include "handlers/sign_in/stepik_sign_in.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/sign_up.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/unclaimed_accounts.hpp"
#include "storage/accounts/users.hpp"
#include "storage/sign_in/one_time_sign_in_tokens.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/http/content_security_policy.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr auto attempt_expired_text =
    msg("Sign-in timed out or was started in another window. Please try again.");
constexpr auto consent_denied_text =
    msg("Sign-in with {method} was cancelled. Try again or use another sign-in method.");
constexpr auto misconfigured_text =
    msg("Sign-in with {method} is not set up correctly on this site. Use another sign-in method, or "
        "contact the site admin.");
constexpr auto email_exists_text =
    msg("An account with the same email address as this {method} account already exists. Sign in with "
        "your usual method, then link {method} in your profile.");
constexpr auto no_account_text =
    msg("This {method} account is not linked to any user. Sign in another way, then link {method} in "
        "your profile.");
constexpr auto linked_to_other_text =
    msg("This {method} account is linked to another user. If both accounts are yours, you can merge "
        "them.");
constexpr auto session_ended_text =
    msg("You signed out or switched accounts while linking. Sign in and try again.");

constexpr const char* widget_path = "/login/telegram/widget";

// "/login/google/callback": google.
std::optional<identity_provider> provider_from_path(const http::request& request)
{
    constexpr std::string_view before = "/login/";
    const auto rest = std::string_view(request.path).substr(std::min(before.size(), request.path.size()));
    return parse_provider(rest.substr(0, rest.find('/')));
}

http::response provider_not_found_page(const gateway& app, const http::request& request)
{
    return app.pages.error_page(404, reader_of(request));
}

// The widget's script takes a consent from the page's fragment. So the page needs the state, or a link from
// elsewhere could bring somebody else's consent into a pending attempt.
std::string widget_path_with_state(const gateway& app, const std::string& cookie)
{
    return std::string(widget_path) + "?state=" + derive_oauth_state(app, cookie);
}

// The page that the widget's button would open in a popup. It leads back to the widget's page with the consent in
// the fragment, and the script goes on from there. Without a consent that page shows the button.
std::string telegram_consent_url(const gateway& app, const std::string& cookie)
{
    const std::string token = app.providers.telegram_bot_token.expose();
    return app.providers.telegram_frame + "/auth?bot_id=" + token.substr(0, token.find(':')) +
           "&origin=" + base::percent_encode(origin_of(app.providers.site)) +
           "&return_to=" + base::percent_encode(app.providers.site + widget_path_with_state(app, cookie));
}

async::task<base::result<std::string>> provider_redirect_url(
    const gateway& app, identity_provider idp, const std::string& cookie, bool is_linking)
{
    if (idp == identity_provider::stepik)
        co_return app.providers.stepik->authorization_url(app.providers.callback_url(idp),
            derive_oauth_state(app, cookie), derive_pkce_verifier(app, cookie));
    if (uses_telegram_widget(app, idp))
        co_return is_linking || app.providers.site.empty() ? widget_path_with_state(app, cookie)
                                                           : telegram_consent_url(app, cookie);
    oidc_auth_request start;
    start.redirect_uri = app.providers.callback_url(idp);
    start.state = derive_oauth_state(app, cookie);
    start.nonce = derive_nonce(app, cookie);
    start.challenge = code_challenge_of(derive_pkce_verifier(app, cookie));
    auto& provider = idp == identity_provider::google ? *app.providers.google : *app.providers.telegram;
    co_return co_await provider.authorization_url(start);
}

// Responds to a browser that comes back without a pending attempt: a reloaded page, or a button pressed twice. A
// signed-in user is redirected; nobody is signed in by it.
async::task<http::response> handle_expired_attempt(
    gateway& app, http::request& request, identity_provider provider)
{
    const auto next = saved_return_path(request);
    const auto current_viewer = co_await find_viewer(app, request);
    if (current_viewer)
        co_return http::response::redirect(safe_redirect_path(next));
    log_failed_sign_in(app, request, name_of(provider), sign_in_failure::refused);
    co_return sign_in_error_page(app, request, 403, attempt_expired_text, title_of(provider), next);
}

// True if the attempt has begun at "Confirm your identity".
bool is_reauthentication(const sign_in_attempt& attempt)
{
    return !attempt.session_id && attempt.next == resume_path;
}

// Says why the attempt has failed, and leads back to where it began.
http::response failed_attempt_response(const gateway& app, const http::request& request,
    const sign_in_attempt& attempt, int status, std::string_view sentence)
{
    if (is_reauthentication(attempt))
        return reauth_failed_redirect(
            attempt.provider, sentence == provider_down_text    ? reauth_failure::provider_down
                              : sentence == consent_denied_text ? reauth_failure::consent_denied
                              : sentence == misconfigured_text  ? reauth_failure::misconfigured
                                                                : reauth_failure::expired);
    if (!attempt.session_id)
        return sign_in_error_page(app, request, status, sentence, title_of(attempt.provider), attempt.next);
    return render_message_page(app, reader_of(request), status, link_failed_text, sentence,
        attempt.next.empty() ? identities_path : attempt.next, title_of(attempt.provider));
}

// A crash leaves an unused attempt, which expires in ten minutes.
async::task<http::response> redirect_to_provider(
    gateway& app, http::request& request, identity_provider provider, sign_in_attempt attempt)
{
    const auto cookie = generate_token();
    attempt.cookie_hash = base::sha256(cookie);
    attempt.provider = provider;
    const auto address = co_await app.user_limits.yield_share_during(
        request, provider_redirect_url(app, provider, cookie, attempt.session_id.has_value()));
    if (!address.has_value()) {
        request.log.warning(
            "could not start sign-in", {{"method", name_of(provider)}, {"detail", address.error().detail}});
        co_return failed_attempt_response(app, request, attempt, 502, provider_down_text);
    }
    const bool is_saved =
        co_await app.db.transact([&](db::transaction& tx) { return save_sign_in_attempt(tx, attempt); });
    if (!is_saved)
        co_return render_message_page(
            app, reader_of(request), 403, link_failed_text, session_ended_text, "/login");
    auto out = http::response::redirect(*address);
    auto attempt_tokens = read_attempt_cookie(request);
    attempt_tokens.insert(attempt_tokens.begin(), cookie);
    set_attempt_cookie(out, attempt_tokens);
    save_return_path(request, out, derive_oauth_state(app, cookie), attempt.next);
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

// ---- The browser comes back ----

enum class sign_in_result
{
    signed_in,
    email_known,      // an account that somebody uses has the address
    email_unverified, // the same, but nobody has shown that the address is that account's
    no_account,
    returning_browser, // another account would be created, or a provisional one used
};

// A verified email claims the account that waits for its owner, or gets a new one. It never opens an account that
// somebody uses: the address may have a new owner by now. Nullopt: such an account has the address.
std::optional<base::uuid> claim_or_create_account(db::transaction& tx, const gateway& app,
    const http::request& request, const identity& identity, bool creates_new_account)
{
    const auto& email = identity.verified_emails.front();
    actor by = visitor().as_actor(request);
    by.principal = "sign-in/" + std::string(name_of(identity.provider));
    base::uuid id;
    if (const auto known = find_user_by_email(tx, email); known && is_unclaimed_account(tx, known->id))
        id = known->id;
    else if (known && !(creates_new_account && release_email(tx, email)))
        return std::nullopt;
    else {
        new_user params;
        params.email = email;
        params.first_name = identity.first_name;
        params.last_name = identity.last_name;
        params.locale = reader_of(request).language;
        params.is_code_given = false;
        params.is_email_proved = true;
        id = create_user(tx, app.keys, by, params).user.id;
    }
    return link_identity(tx, by, id, identity) == link_result::linked ? std::optional(id) : std::nullopt;
}

sign_in_result sign_in_with_identity(db::transaction& tx, const gateway& app, const http::request& request,
    const identity& identity, const sign_in_attempt& attempt, new_session session)
{
    visitor signing_in;
    auto owner = find_identity_owner(tx, identity);
    if (owner && !identity.verified_emails.empty()) { // known already, but the address is verified again
        signing_in.user_id = *owner;
        link_identity(tx, signing_in.as_actor(request), *owner, identity);
    }
    const bool may_sign_up =
        identity.verified_emails.empty()
            ? identity.provider == identity_provider::telegram && allows_self_sign_up(attempt.next)
            : !find_user_by_email(tx, identity.verified_emails.front());
    if (!owner && may_sign_up && !attempt.replaces && is_returning_browser(request))
        return sign_in_result::returning_browser;
    // A provisional account is treated as no account, so ask wherever an unknown Telegram account would not get in at
    // once.
    if (owner && identity.provider == identity_provider::telegram && !attempt.replaces &&
        !last_method_was_telegram(request) && (!may_sign_up || is_returning_browser(request)) &&
        is_provisional_account(tx, *owner))
        return sign_in_result::returning_browser;
    if (!owner && !identity.verified_emails.empty()) {
        owner = claim_or_create_account(tx, app, request, identity, attempt.replaces);
        if (!owner)
            return is_email_available(tx, identity.verified_emails.front()) ? sign_in_result::email_unverified
                                                                            : sign_in_result::email_known;
    }
    // Telegram gives no email, and most people with an unknown Telegram account already have an account here that is
    // not linked yet. So create an account only for a public page.
    if (!owner && may_sign_up) {
        actor by = signing_in.as_actor(request);
        by.principal = "sign-in/telegram";
        new_user params;
        params.first_name = identity.first_name;
        params.last_name = identity.last_name;
        params.locale = reader_of(request).language;
        owner = sign_up_user(tx, app.keys, by, params,
            {{}, "telegram-" + identity.subject, boomstream::placeholder_email_domain(app.urls.site)});
        link_identity(tx, by, *owner, identity);
    }
    if (!owner)
        return sign_in_result::no_account;
    signing_in.user_id = *owner;
    session.user_id = *owner;
    start_session(tx, signing_in.as_actor(request), session);
    return sign_in_result::signed_in;
}

http::response email_exists_page(const gateway& app, const http::request& request, identity_provider provider,
    const std::string& next, bool may_create_account)
{
    const auto page_reader = reader_of(request);
    nlohmann::json data;
    data["sentence"] = app.pages.text(
        page_reader.language, email_exists_text, {{"method", std::string(title_of(provider))}});
    data["sign_in"] = data["here"] = with_next_param("/login", next);
    data["new_account_path"] =
        may_create_account ? with_next_param(provider_sign_in_path(provider, "") + "?new_account=1", next)
                           : std::string();
    auto out = app.pages.render("sign_in_error", data, page_reader, 403);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// A crash before COMMIT stores nothing, and the attempt is used up: the person starts again.
async::task<http::response> complete_provider_sign_in(
    gateway& app, http::request& request, const identity& identity, const sign_in_attempt& attempt)
{
    const auto token = generate_token(); // never reuse a token that the browser brought
    const auto session = prepare_session(request, token, sign_in_kind_of(identity.provider));
    const auto result = co_await app.db.transact([&](db::transaction& tx) {
        return sign_in_with_identity(tx, app, request, identity, attempt, session);
    });
    if (result == sign_in_result::signed_in) {
        count_sign_in();
        const auto landing = co_await landing_path(app, token, attempt.next);
        co_return signed_in_response(token, landing, sign_in_kind_of(identity.provider));
    }
    if (result == sign_in_result::returning_browser)
        co_return existing_account_prompt(app, request, identity.provider, attempt.next);
    log_failed_sign_in(app, request, name_of(identity.provider), sign_in_failure::unknown,
        identity.verified_emails.empty() ? std::string(name_of(identity.provider)) + "/" + identity.subject
                                         : identity.verified_emails.front());
    if (identity.provider == identity_provider::telegram)
        co_return unlinked_telegram_page(app, request, attempt.next);
    if (result != sign_in_result::no_account)
        co_return email_exists_page(
            app, request, identity.provider, attempt.next, result == sign_in_result::email_unverified);
    co_return failed_attempt_response(app, request, attempt, 403, no_account_text);
}

// Whether the account's address still signs in although `identity` does not have it. It may have come from the external
// account that `identity` replaces, and that may be somebody else's.
bool has_unrelated_email(db::transaction& tx, const visitor& viewer, const identity& identity)
{
    const auto is_own = [&](const auto& email) {
        return base::to_lower(email) == base::to_lower(viewer.email);
    };
    return std::ranges::none_of(identity.verified_emails, is_own) &&
           find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
}

// Both sides are verified: the external account by the round trip, and our account by the session that started the
// trip and still belongs to this browser.
async::task<http::response> complete_identity_link(
    gateway& app, http::request& request, const identity& identity, const sign_in_attempt& attempt)
{
    const auto viewer = co_await find_viewer(app, request);
    if (!viewer || viewer->session_id != *attempt.session_id)
        co_return render_message_page(
            app, reader_of(request), 403, link_failed_text, session_ended_text, "/login");
    const auto by = viewer->as_actor(request);
    ownership_proof proof;
    proof.session_id = viewer->session_id;
    bool suggests_merge = false;
    bool warns_of_email = false;
    const auto result = co_await app.db.transact([&](db::transaction& tx) {
        const auto outcome = link_identity(tx, by, viewer->user_id, identity, proof, attempt.replaces);
        if (outcome == link_result::linked || outcome == link_result::already_linked)
            request_enrollment_syncs(tx, by, identity, viewer->user_id);
        suggests_merge = outcome == link_result::linked && can_offer_merge(tx, *viewer) &&
                         has_other_account(tx, viewer->user_id, identity.verified_emails);
        warns_of_email = outcome == link_result::linked && attempt.replaces &&
                         app.passwords.can_send_email_to(viewer->email) &&
                         has_unrelated_email(tx, *viewer, identity);
        return outcome;
    });
    if (result == link_result::linked || result == link_result::already_linked) {
        auto next = attempt.next.empty() ? identities_path : attempt.next;
        if (warns_of_email)
            next = with_next_param(std::string(identities_path) + "?replaced=1", attempt.next);
        auto out = http::response::redirect(
            suggests_merge ? with_next_param(std::string(self_merge_path) + "?suggested=1", next) : next);
        out.headers.set("Cache-Control", "no-store");
        co_return out;
    }
    const bool is_linked_elsewhere = result == link_result::linked_to_other_user;
    if (is_linked_elsewhere)
        if (auto merge_offer = co_await offer_merge(app, request, *viewer, identity, attempt.next))
            co_return std::move(*merge_offer);
    co_return render_message_page(app, reader_of(*viewer), 409, link_failed_text,
        is_linked_elsewhere ? linked_to_other_text : already_linked_text,
        std::string(is_linked_elsewhere ? self_merge_path : identities_path), title_of(identity.provider));
}

async::task<http::response> handle_provider_callback(
    gateway& app, http::request& request, identity_provider provider)
{
    // Check the state before consuming the attempt, so that a link from another site can't spoil a sign-in.
    const auto cookie = find_attempt_by_state(app, request);
    if (!cookie)
        co_return co_await handle_expired_attempt(app, request, provider);
    const auto hash = base::sha256(*cookie);
    const auto attempt = co_await app.db.transact(
        [&](db::transaction& tx) { return consume_sign_in_attempt(tx, hash, provider); });
    if (!attempt || (attempt->is_late && !attempt->session_id))
        co_return co_await handle_expired_attempt(app, request, provider);
    if (attempt->is_late)
        co_return failed_attempt_response(app, request, *attempt, 403, attempt_expired_text);
    if (request.query.get("error"))
        co_return failed_attempt_response(app, request, *attempt, 403, consent_denied_text);
    const auto not_verified = [&](const base::error& error) {
        log_failed_sign_in(app, request, name_of(provider), sign_in_failure::not_verified, {}, error.detail);
        // The provider rejects our client ID or secret.
        if (error.code == std::errc::permission_denied || error.code == stepik::stepik_errc::wrong_secret)
            return failed_attempt_response(app, request, *attempt, 502, misconfigured_text);
        // The browser's proof is old or invalid.
        if (error.code == oidc_errc::refused || error.code == stepik::stepik_errc::refused)
            return failed_attempt_response(app, request, *attempt, 403, attempt_expired_text);
        return failed_attempt_response(app, request, *attempt, 502, provider_down_text);
    };
    std::optional<visitor> reauthenticating;
    if (is_reauthentication(*attempt))
        reauthenticating = co_await find_viewer(app, request);
    if (provider == identity_provider::stepik && !attempt->session_id && !reauthenticating) {
        auto stepik_user = co_await verify_stepik_callback(app, request, *cookie);
        if (!stepik_user.has_value())
            co_return not_verified(stepik_user.error());
        co_return co_await handle_stepik_sign_in(
            app, request, std::move(*stepik_user), attempt->next, attempt->replaces);
    }
    const auto verified = co_await verify_provider_callback(app, request, provider, *cookie);
    if (!verified.has_value())
        co_return not_verified(verified.error());
    if (reauthenticating)
        co_return co_await complete_provider_reauth(app, request, *reauthenticating, *verified);
    if (attempt->session_id)
        co_return co_await complete_identity_link(app, request, *verified, *attempt);
    co_return co_await complete_provider_sign_in(app, request, *verified, *attempt);
}

bool is_provider_enabled(const gateway& app, identity_provider provider)
{
    return enabled_providers(app).count(provider) > 0;
}

} // namespace

site_urls make_site_urls(const provider_settings& settings, std::string player, std::string media)
{
    site_urls out;
    out.site = settings.site;
    out.player = std::move(player);
    out.media = std::move(media);
    out.telegram_web = origin_of(settings.telegram_web_url);
    out.telegram_links = settings.telegram_link_url;
    out.has_mini_app = !settings.telegram_bot_token.empty() || !settings.other_bot_tokens.empty();
    out.has_stepik_sign_in = settings.stepik.has_value();
    return out;
}

identity_providers::identity_providers(http::client& web, const provider_settings& settings)
    : site(settings.site), telegram_bot_token(settings.telegram_bot_token),
      disabled_methods(settings.disabled_methods)
{
    if (settings.google)
        google = std::make_unique<oidc_client>(web, *settings.google);
    if (settings.telegram)
        telegram = std::make_unique<oidc_client>(web, *settings.telegram);
    if (settings.stepik) {
        stepik = std::make_unique<stepik_login>(web, *settings.stepik);
        stepik_site = settings.stepik->url;
    }
    app_bot_tokens = settings.other_bot_tokens;
    if (!settings.telegram_bot_token.empty())
        app_bot_tokens.push_back(settings.telegram_bot_token);
    telegram_widget_url = settings.telegram_widget_url;
    telegram_frame = origin_of(settings.telegram_frame_url);
}

std::string identity_providers::callback_url(identity_provider provider) const
{
    return site + "/login/" + std::string(name_of(provider)) + "/callback";
}

bool is_sign_in_method_enabled(const gateway& app, sign_in_option method)
{
    return !app.providers.disabled_methods.contains(method) &&
           (method != sign_in_option::email || app.passwords.can_send_email());
}

std::set<identity_provider> enabled_providers(const gateway& app)
{
    std::set<identity_provider> out;
    if (app.providers.google)
        out.insert(identity_provider::google);
    if (app.providers.telegram || uses_telegram_widget(app, identity_provider::telegram))
        out.insert(identity_provider::telegram);
    if (app.providers.stepik)
        out.insert(identity_provider::stepik);
    std::erase_if(out, [&](identity_provider provider) {
        return app.providers.disabled_methods.contains(
            base::find_enum<sign_in_option>(name_of(provider)).value());
    });
    return out;
}

std::string provider_sign_in_path(identity_provider provider, const std::string& next)
{
    return with_next_param("/login/" + std::string(name_of(provider)), next);
}

nlohmann::json provider_buttons_json(const gateway& app, const std::string& language, const std::string& next)
{
    nlohmann::json out;
    auto& first = out["first"] = nlohmann::json::array();
    auto& others = out["others"] = nlohmann::json::array();
    const auto enabled = enabled_providers(app);
    for (const auto provider :
        {identity_provider::stepik, identity_provider::telegram, identity_provider::google})
    {
        if (!enabled.contains(provider))
            continue;
        const values args{{"method", std::string(title_of(provider))}};
        nlohmann::json item;
        item["address"] = provider_sign_in_path(provider, next);
        item["label"] = app.pages.text(language, msg("Sign in with {method}"), args);
        item["main"] = first.empty();
        item["is_stepik"] = provider == identity_provider::stepik;
        (provider == identity_provider::google ? others : first).push_back(std::move(item));
    }
    return out;
}

async::task<http::response> start_provider_sign_in(gateway& app, http::request& request)
{
    const auto provider = provider_from_path(request);
    if (!provider || !is_provider_enabled(app, *provider))
        co_return provider_not_found_page(app, request);
    sign_in_attempt attempt;
    if (const auto next = request.query.get("next"))
        attempt.next = safe_redirect_path(*next);
    attempt.replaces = request.query.get("new_account").has_value();
    try {
        co_return co_await redirect_to_provider(app, request, *provider, attempt);
    }
    catch (const base::dependency_down&) {
    }
    co_return database_unavailable_page(app, request);
}

async::task<http::response> provider_callback_page(gateway& app, http::request& request)
{
    const auto provider = provider_from_path(request);
    try {
        // This sign-in did not start here: it comes from a login_url button of the bot.
        if (provider == identity_provider::telegram && !app.providers.telegram_bot_token.empty() &&
            !app.providers.disabled_methods.contains(sign_in_option::telegram) && request.query.get("hash") &&
            !request.query.get("state"))
            co_return co_await handle_widget_callback(app, request);
        if (!provider || !is_provider_enabled(app, *provider))
            co_return provider_not_found_page(app, request);
        auto out = co_await handle_provider_callback(app, request, *provider);
        // If this tab's sign-in failed, the attempts of other tabs stay valid. If it succeeded, they are dropped, so
        // those tabs continue in the new session instead of replacing it under the page that is already open.
        const auto own = find_attempt_by_state(app, request);
        auto others = read_attempt_cookie(request);
        std::erase(others, own.value_or(""));
        if ((own && out.status == 303) || !request.query.get("state"))
            others.clear();
        set_attempt_cookie(out, others);
        co_return out;
    }
    catch (const request_error&) {
        // Another user got the email at the same moment.
        co_return sign_in_error_page(app, request, 409, attempt_expired_text, "", saved_return_path(request));
    }
    catch (const db::constraint_violation&) {
        co_return sign_in_error_page(app, request, 409, attempt_expired_text, "", saved_return_path(request));
    }
    catch (const base::dependency_down&) {
    }
    co_return database_unavailable_page(app, request);
}

// The only page that runs a third party's script. The script can steal nothing there: the page is rendered as for an
// anonymous visitor, so none of its forms is worth sending, and it may contact only Telegram. The widget's iframe opens
// a popup, which must be able to reach that iframe again (Cross-Origin-Opener-Policy).
async::task<http::response> telegram_widget_page(gateway& app, http::request& request)
{
    if (!uses_telegram_widget(app, identity_provider::telegram))
        co_return provider_not_found_page(app, request);
    const auto cookie = find_attempt_by_state(app, request);
    if (!cookie)
        co_return sign_in_error_page(app, request, 403, attempt_expired_text, "", saved_return_path(request));
    nlohmann::json data;
    data["script"] = app.providers.telegram_widget_url + "/js/telegram-widget.js?22";
    data["bot"] = app.urls.telegram_bot.get();
    const auto state = derive_oauth_state(app, *cookie);
    data["callback"] = "/login/telegram/callback?state=" + state;
    data["another_method"] = "/login?resume=1&state=" + state;
    data["here"] = widget_path_with_state(app, *cookie);
    data["strangers_script"] = true; // leaves out our own scripts
    auto out = app.pages.render("telegram_widget", data, reader_of(request));
    out.headers.set("Cache-Control", "no-store");
    out.headers.set("Cross-Origin-Opener-Policy", "same-origin-allow-popups");
    http::set_csp_directive(out, "default-src", "'none'");
    for (const auto* name : {"style-src", "font-src", "img-src", "form-action"})
        http::set_csp_directive(out, name, "'self'");
    http::set_csp_directive(out, "script-src", origin_of(app.providers.telegram_widget_url));
    http::set_csp_directive(out, "frame-src", app.providers.telegram_frame);
    co_return out;
}

async::task<http::response> link_identity_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto provider = parse_provider(request.path_parameters.at("method"));
    if (!provider || !is_provider_enabled(app, *provider))
        co_return provider_not_found_page(app, request);
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    sign_in_attempt attempt;
    attempt.session_id = viewer.session_id;
    attempt.replaces = submitted.text_or("replace", "") == "on";
    if (const auto next = submitted.text_if_sent("next"))
        attempt.next = safe_redirect_path(*next);
    submitted.reject_unread_fields();
    co_return co_await redirect_to_provider(app, request, *provider, attempt);
}

} // namespace coursegate::web_gateway
