#include "handlers/sign_in/stepik_sign_in.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/linking_texts.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_up.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/stepik_tokens.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::optional<std::string> read_stepik_cookie(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    const auto cookie = find_cookie(header.value_or(""), stepik_cookie);
    return cookie && is_well_formed_token(*cookie) ? std::optional(base::sha256(*cookie)) : std::nullopt;
}

// A crash before COMMIT stores nothing, and the person presses the button again. After a crash between COMMIT and the
// response, the account exists, and the next attempt signs in to it.
async::task<http::response> complete_stepik_sign_in(gateway& app, http::request& request,
    stepik_account profile, std::string next, bool creates_new_account, bool is_new)
{
    const auto token = generate_token(); // never reuse a token that the browser brought
    const auto session = prepare_session(request, token, sign_in_kind::stepik);
    const auto cookie = generate_token();
    stepik_sign_up_options options;
    options.language = reader_of(request).language;
    options.mail_domain = boomstream::placeholder_email_domain(app.urls.site);
    options.creates_new_account = creates_new_account;
    options.needs_no_course = creates_new_account || allows_self_sign_up(next);
    options.confirm_first = !is_new && is_returning_browser(request);
    const auto match_status = co_await app.db.transact([&](db::transaction& tx) {
        visitor signing_in;
        actor by = signing_in.as_actor(request);
        by.principal = "sign-in/stepik";
        const auto match = find_or_create_by_stepik(tx, app.keys, by, profile, options);
        if (match.status == stepik_match_status::has_account ||
            match.status == stepik_match_status::not_enrolled)
            save_stepik_proof(tx, base::sha256(cookie), {profile, next});
        if (match.status != stepik_match_status::can_sign_in)
            return match.status;
        signing_in.user_id = match.user_id;
        auto user_session = session;
        user_session.user_id = match.user_id;
        start_session(tx, signing_in.as_actor(request), user_session);
        return match.status;
    });
    if (match_status == stepik_match_status::would_be_new)
        co_return existing_account_prompt(app, request, identity_provider::stepik, next);
    if (match_status == stepik_match_status::can_sign_in) {
        count_sign_in();
        const auto landing = co_await landing_path(app, token, next);
        co_return signed_in_response(token, landing, sign_in_kind::stepik);
    }
    if (match_status == stepik_match_status::not_enrolled && !profile.unchecked_courses.empty())
        co_return sign_in_error_page(
            app, request, 502, provider_down_text, title_of(identity_provider::stepik), next);
    log_failed_sign_in(
        app, request, "stepik", sign_in_failure::unknown, "stepik/" + std::to_string(profile.id));
    auto out = http::response::redirect(with_next_param("/login", next));
    out.headers.add("Set-Cookie", format_set_cookie(stepik_cookie, cookie, stepik_proof_ttl));
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace

async::task<http::response> handle_stepik_sign_in(
    gateway& app, http::request& request, stepik_visitor stepik_user, std::string next, bool is_new)
{
    bool is_known = false;
    std::vector<std::int64_t> courses;
    co_await app.db.transact([&](db::transaction& tx) {
        is_known = is_verified_stepik_account(tx, stepik_user.account.id);
        if (is_known) {
            courses = courses_using_student_tokens(tx); // sweeps find the enrollments in all others
            return;
        }
        courses.clear();
        for (const auto& c : list_courses(tx))
            courses.push_back(c.id);
    });
    auto profile = stepik_user.account;
    if (!is_known || !courses.empty())
        profile = co_await app.user_limits.yield_share_during(
            request, app.providers.stepik->load_account_details(std::move(stepik_user), std::move(courses)));
    co_return co_await complete_stepik_sign_in(
        app, request, std::move(profile), std::move(next), /*creates_new_account=*/false, is_new);
}

async::task<nlohmann::json> pending_stepik_sign_in_json(gateway& app, const http::request& request)
{
    const auto hash = read_stepik_cookie(request);
    if (!hash)
        co_return nlohmann::json();
    std::optional<stepik_proof> proof;
    stepik_account_match match;
    bool may_create_account = false;
    std::map<identity_provider, std::string> methods;
    try {
        co_await app.db.transact([&](db::transaction& tx) {
            proof = find_stepik_proof(tx, *hash);
            if (!proof)
                return;
            match = match_account_by_stepik(tx, proof->account);
            may_create_account =
                !proof->account.courses.empty() || is_enrolled_in_any_course(tx, proof->account.id);
            if (match.status == stepik_match_status::has_account && match.is_owner)
                methods = list_verified_identities(tx, match.user_id);
        });
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    if (!proof || match.status == stepik_match_status::can_sign_in)
        co_return nlohmann::json(); // enrolled by now: the button signs them in
    nlohmann::json out;
    out["who"] = proof->account.display_name();
    if (match.status == stepik_match_status::has_account) {
        out["has_account"]["email"] = match.email;
        out["has_account"]["may_create_account"] =
            may_create_account; // only if a course here lists the person
        out["has_account"]["has_other_stepik"] = methods.erase(identity_provider::stepik) > 0;
        for (const auto provider : enabled_providers(app))
            if (methods.contains(provider)) {
                out["has_account"]["method"] = title_of(provider);
                out["has_account"]["method_url"] = provider_sign_in_path(provider, proof->next);
            }
    }
    else {
        out["not_listed"]["site"] = app.providers.stepik_site;
        out["not_listed"]["has_shop"] = !slices::find_page_by_role(slices::page_role::shop).path.empty();
    }
    co_return out;
}

async::task<http::response> create_stepik_account_form(gateway& app, http::request& request)
{
    std::string csrf;
    bool wants_to_buy = false;
    try {
        if (is_form_type(request.headers.get("Content-Type").value_or(""))) {
            auto submitted = form::parse(request.body);
            csrf = submitted.text("csrf");
            wants_to_buy = submitted.text_or("wants", "") == "shop";
            submitted.reject_unread_fields();
        }
    }
    catch (const request_error&) {
        csrf.clear();
    }
    const auto hash = read_stepik_cookie(request);
    if (!login_csrf_error(app, request, login_purpose, csrf).empty() || !hash)
        co_return http::response::redirect(with_next_param("/login", saved_return_path(request)));
    try {
        auto proof =
            co_await app.db.transact([&](db::transaction& tx) { return find_stepik_proof(tx, *hash); });
        if (!proof) // too old: the button leads to Stepik again
            co_return http::response::redirect(with_next_param("/login", saved_return_path(request)));
        if (wants_to_buy)
            proof->next = slices::find_page_by_role(slices::page_role::shop).path;
        co_return co_await complete_stepik_sign_in(app, request, std::move(proof->account),
            std::move(proof->next), /*creates_new_account=*/true, /*is_new=*/true);
    }
    catch (const base::dependency_down&) {
    }
    co_return database_unavailable_page(app, request);
}

} // namespace coursegate::web_gateway
