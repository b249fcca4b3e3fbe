#include "handlers/sign_in/stepik_sign_in.hpp"

#include "domain/refused.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/boundary/sign_in_log.hpp"
#include "handlers/boundary/visitor.hpp"
#include "handlers/sign_in/been_before.hpp"
#include "handlers/sign_in/destination.hpp"
#include "handlers/sign_in/login_browser.hpp"
#include "handlers/sign_in/newcomers.hpp"
#include "handlers/sign_in/providers.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/stepik_arrivals.hpp"
#include "storage/accounts/stepik_connections.hpp"
#include "storage/catalog/catalog.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::optional<std::string> proof_in(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    const auto cookie = cookie_of(header.value_or(""), stepik_cookie);
    return cookie && is_token(*cookie) ? std::optional(base::sha256(*cookie)) : std::nullopt;
}

// A crash before COMMIT stores nothing, and the person presses the button again. After a crash between COMMIT
// and the response, the account exists, and the next try signs in to it.
async::task<http::response> come_in(
    gateway& g, http::request& request, stepik_account who, std::string next, bool starts_anew, bool is_new)
{
    const auto token = new_token(); // never reuse a token that the browser brought
    const auto session = session_for(request, token, "stepik");
    const auto cookie = new_token();
    stepik_newcomer n;
    n.language = reader_of(request).language;
    n.mail_domain = mail_domain_of(g.addresses.site);
    n.starts_anew = starts_anew;
    n.needs_no_course = starts_anew || is_for_strangers(next);
    n.asks_first = !is_new && has_been_signed_in(request);
    auto body = [&](db::transaction& tx) {
        visitor signing;
        actor by = signing.acting(request);
        by.who = "sign-in/stepik";
        const auto arrived = arrive_by_stepik(tx, g.keys, by, who, n);
        if (arrived.how == stepik_standing::has_account || arrived.how == stepik_standing::not_listed)
            remember_stepik_proof(tx, base::sha256(cookie), {who, next});
        if (arrived.how != stepik_standing::comes_in)
            return arrived.how;
        signing.user_id = arrived.user_id;
        auto begun = session;
        begun.user_id = arrived.user_id;
        start_session(tx, signing.acting(request), begun);
        return arrived.how;
    };
    const auto how = co_await g.db.transact(body);
    if (how == stepik_standing::would_be_new)
        co_return ask_if_been_before(g, request, identity_provider::stepik, next);
    if (how == stepik_standing::comes_in) {
        count_sign_in("signed_in");
        const auto first = co_await first_page(g, token, next);
        co_return signed_in_answer(token, first, "stepik");
    }
    sign_in_failed(g, request, "stepik", "unknown", "stepik/" + std::to_string(who.id));
    auto out = http::response::redirect(with_next("/login", next));
    out.headers.add("Set-Cookie", set_cookie(stepik_cookie, cookie, stepik_proof_lasts));
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace

async::task<http::response> came_by_stepik(
    gateway& g, http::request& request, stepik_visitor v, std::string next, bool is_new)
{
    bool is_known = false;
    std::vector<std::int64_t> courses;
    auto body = [&](db::transaction& tx) {
        is_known = is_proved_stepik_account(tx, v.who.id);
        if (is_known) {
            courses = token_courses(tx); // sweeps find the enrolments in all others
            return;
        }
        courses.clear();
        for (const auto& c : list_courses(tx))
            courses.push_back(c.id);
    };
    co_await g.db.transact(body);
    auto who = v.who;
    if (!is_known || !courses.empty())
        who = co_await g.providers.stepik->look_closer(std::move(v), std::move(courses));
    co_return co_await come_in(g, request, std::move(who), std::move(next), false, is_new);
}

async::task<nlohmann::json> stepik_notice(gateway& g, const http::request& request)
{
    const auto hash = proof_in(request);
    if (!hash)
        co_return nlohmann::json();
    std::optional<stepik_proof> proof;
    stepik_arrival now;
    bool may_begin = false;
    std::map<identity_provider, std::string> ways;
    try {
        auto body = [&](db::transaction& tx) {
            proof = find_stepik_proof(tx, *hash);
            if (!proof)
                return;
            now = look_at_stepik_arrival(tx, proof->who);
            may_begin = !proof->who.courses.empty() || is_listed(tx, proof->who.id);
            if (now.how == stepik_standing::has_account && now.is_theirs)
                ways = proved_identities_of(tx, now.user_id);
        };
        co_await g.db.transact(body);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    if (!proof || now.how == stepik_standing::comes_in)
        co_return nlohmann::json(); // listed by now: the button lets them in
    nlohmann::json out;
    out["who"] = proof->who.shown();
    if (now.how == stepik_standing::has_account) {
        out["has_account"]["email"] = now.email;
        out["has_account"]["may_begin"] = may_begin; // only if a course here lists the person
        for (const auto w : providers_that_are_on(g))
            if (ways.contains(w)) {
                out["has_account"]["way"] = title_of(w);
                out["has_account"]["way_address"] = path_to_provider(w, proof->next);
            }
    }
    else {
        out["not_listed"]["site"] = g.providers.stepik_site;
        out["not_listed"]["has_shop"] = !slices::page_with(slices::page_role::shop).path.empty();
    }
    co_return out;
}

async::task<http::response> start_anew_form(gateway& g, http::request& request)
{
    std::string csrf;
    bool wants_to_buy = false;
    try {
        if (is_form_type(request.headers.get("Content-Type").value_or(""))) {
            auto f = form::parse(request.body);
            csrf = f.text("csrf");
            wants_to_buy = f.text_or("wants", "") == "shop";
            f.finish();
        }
    }
    catch (const refused&) {
        csrf.clear();
    }
    const auto hash = proof_in(request);
    if (!complaint_about(g, request, login_purpose, csrf).empty() || !hash)
        co_return http::response::redirect(with_next("/login", remembered_destination(request)));
    try {
        auto body = [&](db::transaction& tx) { return find_stepik_proof(tx, *hash); };
        auto proof = co_await g.db.transact(body);
        if (!proof) // too old: the button leads to Stepik again
            co_return http::response::redirect(with_next("/login", remembered_destination(request)));
        if (wants_to_buy)
            proof->next = slices::page_with(slices::page_role::shop).path;
        co_return co_await come_in(g, request, std::move(proof->who), std::move(proof->next), true, true);
    }
    catch (const base::dependency_down&) {
    }
    co_return database_is_away(g, request);
}

} // namespace coursegate::web_gateway
