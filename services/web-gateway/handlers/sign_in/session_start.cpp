#include "handlers/sign_in/session_start.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/middleware/browser_time_zone.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

std::string generate_token()
{
    return base::to_hex(base::random_bytes(32));
}

sign_in_kind sign_in_kind_of(identity_provider provider)
{
    switch (provider) {
    case identity_provider::google:
        return sign_in_kind::google;
    case identity_provider::telegram:
        return sign_in_kind::telegram;
    case identity_provider::stepik:
        break;
    }
    return sign_in_kind::stepik;
}

new_session prepare_session(const http::request& request, const std::string& token, sign_in_kind signed_in_by)
{
    new_session out;
    out.session_id = base::new_uuid();
    out.token_hash = base::sha256(token);
    out.signed_in_by = signed_in_by;
    out.user_agent = truncate_user_agent(request.headers.get("User-Agent").value_or(""));
    out.address = request.remote_address;
    if (const auto before = session_token_of(request))
        out.replaces = base::sha256(*before);
    out.language = language_of(request);
    out.time_zone = browser_time_zone(request);
    const auto header = request.headers.get("Cookie");
    if (const auto proof = find_cookie(header.value_or(""), stepik_cookie);
        proof && is_well_formed_token(*proof))
        out.stepik_proof = base::sha256(*proof);
    return out;
}

std::string derive_session_token(const gateway& app, const http::request& request, const std::string& proof)
{
    const auto header = request.headers.get("Cookie");
    const auto browser = find_cookie(header.value_or(""), login_cookie);
    return browser ? base::to_hex(app.keys.hmac("session_by_proof", *browser + "/" + proof))
                   : generate_token();
}

async::task<bool> is_session_active(gateway& app, const std::string& token)
{
    const auto hash = base::sha256(token);
    co_return co_await app.db.transact(
        [&](db::transaction& tx) { return find_session(tx, hash).has_value(); });
}

async::task<std::string> landing_path(gateway& app, const std::string& token, std::string next)
{
    if (!next.empty())
        co_return next;
    const auto hash = base::sha256(token);
    auto body = [&](db::transaction& tx) {
        const auto session = find_session(tx, hash);
        return session && session->permissions(site::right::member).is_staff();
    };
    bool is_staff = false;
    try {
        is_staff = co_await app.db.transact(body);
    }
    catch (const std::runtime_error&) { // down or busy: the dashboard links to Today
    }
    co_return is_staff ? "/admin" : "";
}

http::response signed_in_response(
    const std::string& token, const std::string& next, std::optional<sign_in_kind> signed_in_by)
{
    auto out = http::response::redirect(safe_redirect_path(next));
    out.headers.add("Set-Cookie", format_set_cookie(session_cookie, token, session_ttl));
    out.headers.add("Set-Cookie", format_expired_cookie(login_cookie));
    if (signed_in_by)
        set_last_method_cookie(out, *signed_in_by);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

http::response render_message_page(const gateway& app, const reader& viewer, int status,
    std::string_view heading, std::string_view sentence, const std::string& continue_url,
    std::string_view method_title)
{
    const values args{{"method", std::string(method_title)}};
    const auto page = app.pages.message_page(app.pages.text(viewer.language, heading),
        app.pages.text(viewer.language, sentence, args), continue_url, viewer);
    auto out = app.pages.wrap_in_layout(page, {}, viewer, status);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

http::response database_unavailable_page(const gateway& app, const http::request& request)
{
    request.log.warning("the database is not available");
    auto unavailable_page = app.pages.error_page(503, reader_of(request));
    unavailable_page.headers.set("Retry-After", "5");
    unavailable_page.headers.set("Cache-Control", "no-store");
    return unavailable_page;
}

void count_sign_in()
{
    metrics::get_counter(
        "coursegate_sign_ins_total", "Website sign-in attempts, by outcome", {{"outcome", "signed_in"}})
        .increment();
}

} // namespace coursegate::web_gateway
