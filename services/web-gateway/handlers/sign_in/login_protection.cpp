#include "handlers/sign_in/login_protection.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/session_start.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/http/address_networks.hpp"
#include "coursegate/input/mailbox.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::optional<std::string> read_browser_cookie(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    const auto browser = find_cookie(header.value_or(""), login_cookie);
    return browser && is_well_formed_token(*browser) ? browser : std::nullopt;
}

// "<ID>.<HMAC of address and ID>": it matches one email address and does not reveal which. For a verified address, the
// ID is one digit, which selects one of a few failure counters. Otherwise it is "<user id>/<method>", and applies to
// that account alone.
constexpr std::string_view trusted_cookie = "__Host-known";
constexpr std::chrono::hours trusted_cookie_ttl{180 * 24};
// The trusted browsers of an address share this many counters, so signing in again yields no more attempts.
constexpr int trusted_counter_buckets = 4;

std::string sign_browser_id(const gateway& app, const std::string& account, const std::string& trusted_id)
{
    return trusted_id + "." + base::to_hex(app.keys.hmac("known_browser", account + "\n" + trusted_id));
}

// Empty if the browser has not signed in to this account.
std::string trusted_browser_id(const gateway& app, const http::request& request, const std::string& account)
{
    const auto header = request.headers.get("Cookie");
    const auto mark = find_cookie(header.value_or(""), trusted_cookie).value_or("");
    const auto trusted_id = mark.substr(0, mark.find('.'));
    const bool is_valid = base::equal_in_constant_time(mark, sign_browser_id(app, account, trusted_id));
    return is_valid ? trusted_id : std::string();
}

std::string account_key_for_email(const std::string& email)
{
    // Normalise the email, so that every spelling of it counts as one account.
    const auto known = normalized_email_or_empty(email);
    return base::to_lower(known.empty() ? input::normalize_ascii(email) : known);
}

std::string limit_key(const gateway& app, attempt_purpose purpose, const std::string& account)
{
    return app.keys.hmac(std::string(base::name_of(purpose)) + "_account", account);
}

std::string login_csrf_token(const gateway& app, std::string_view purpose, const std::string& browser)
{
    return base::to_hex(app.keys.hmac(purpose, browser));
}

} // namespace

std::string network_of(const std::string& address)
{
    return http::networks_of(address).front().name;
}

browser_cookie identify_browser(const http::request& request)
{
    const auto known = read_browser_cookie(request);
    return {known ? *known : generate_token(), !known};
}

void set_browser_cookie(http::response& response, const browser_cookie& cookie)
{
    if (cookie.is_new)
        response.headers.add(
            "Set-Cookie", format_set_cookie(login_cookie, cookie.id, std::chrono::hours(24)));
}

http::response render_login_form(const gateway& app, const http::request& request, std::string_view purpose,
    std::string_view page, const nlohmann::json& data, int status)
{
    // Reuse the browser's ID if it has one: a second tab must not invalidate the first tab's form.
    const auto browser = identify_browser(request);
    auto page_reader = reader_of(request);
    page_reader.csrf = login_csrf_token(app, purpose, browser.id);
    auto shown = data;
    if (data.contains("token") && request.method == "GET")
        shown["here"] = request.target; // a change of language comes back to the one-time link
    auto out = app.pages.render(page, shown, page_reader, status);
    set_browser_cookie(out, browser);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

std::string_view login_csrf_error(
    const gateway& app, const http::request& request, std::string_view purpose, const std::string& csrf)
{
    const auto browser = read_browser_cookie(request);
    if (!browser)
        return msg("Your browser did not save our cookie. To sign in, enable cookies and use HTTPS.");
    if (!base::equal_in_constant_time(csrf, login_csrf_token(app, purpose, *browser)))
        return msg("This page has expired. Please try again.");
    return {};
}

std::string translate_for_request(const gateway& app, const http::request& request, std::string_view sentence)
{
    return app.pages.text(reader_of(request).language, sentence);
}

std::string too_many_attempts_message(
    const gateway& app, const http::request& request, std::chrono::seconds wait)
{
    return app.pages.text(reader_of(request).language,
        msg("Too many attempts. Please try again in {n} minute."),
        msg("Too many attempts. Please try again in {n} minutes."),
        std::chrono::ceil<std::chrono::minutes>(wait).count());
}

http::response with_retry_after(std::chrono::seconds wait, http::response page)
{
    page.headers.set("Retry-After", std::to_string(wait.count()));
    return page;
}

attempt_keys attempt_keys_of(
    const gateway& app, const http::request& request, const std::string& email, attempt_purpose purpose)
{
    const auto account = account_key_for_email(email);
    const auto trusted_id = trusted_browser_id(app, request, account);
    const bool has_verified_address = trusted_id.size() == 1;
    attempt_keys out;
    // Skips the throttle queue.
    out.is_known = has_verified_address || (purpose == attempt_purpose::sign_in && !trusted_id.empty());
    out.account = limit_key(app, purpose, has_verified_address ? account + "\n" + trusted_id : account);
    return out;
}

std::string email_limit_key(const std::string& email)
{
    const auto address = account_key_for_email(email);
    return address.find('+', 1) == address.npos ? address : "tags of " + input::normalize_mailbox(address);
}

attempt_keys email_request_keys(
    const gateway& app, const http::request& request, const std::string& email, attempt_purpose purpose)
{
    const auto trusted_id = trusted_browser_id(app, request, account_key_for_email(email));
    attempt_keys out;
    out.is_known = trusted_id.size() == 1;
    out.account = limit_key(app, purpose, email_limit_key(email) + (out.is_known ? "\n" + trusted_id : ""));
    out.source =
        base::to_hex(app.keys.hmac("mail_source", http::networks_of(request.remote_address).back().name));
    return out;
}

void trust_browser(const gateway& app, const std::string& email, http::response& response)
{
    const auto count = static_cast<unsigned char>(base::random_bytes(1).front()) % trusted_counter_buckets;
    const auto mark = sign_browser_id(app, account_key_for_email(email), std::to_string(count));
    response.headers.add("Set-Cookie", format_set_cookie(trusted_cookie, mark, trusted_cookie_ttl));
}

void trust_browser_for_account(const gateway& app, const std::string& email, const base::uuid& user_id,
    std::string_view method, http::response& response)
{
    const auto trusted_id = base::to_string(user_id) + "/" + std::string(method);
    response.headers.add("Set-Cookie",
        format_set_cookie(trusted_cookie, sign_browser_id(app, account_key_for_email(email), trusted_id),
            trusted_cookie_ttl));
}

std::optional<std::pair<base::uuid, attempt_keys>> trusted_browser_attempt_keys(
    const gateway& app, const http::request& request, const std::string& email)
{
    const auto trusted_id = trusted_browser_id(app, request, account_key_for_email(email));
    const auto slash = trusted_id.find('/');
    const auto user_id = base::parse_uuid(trusted_id.substr(0, slash));
    if (slash == trusted_id.npos || !user_id.has_value())
        return std::nullopt;
    return std::pair(*user_id,
        attempt_keys{limit_key(app, attempt_purpose::sign_in, "\n" + trusted_id), /*is_known=*/true});
}

void throttled_attempt::record_failure()
{
    throttle->record_failure(from, account, sign_in_throttle::clock::now());
}

async::task<throttled_attempt> begin_throttled_attempt(
    gateway& app, const http::request& request, const attempt_keys& keys, attempt_kind kind)
{
    constexpr double emails_per_failure = 4;
    throttled_attempt out;
    out.throttle = &app.user_limits.throttle;
    out.account = keys.account;
    out.is_known = keys.is_known;
    for (const auto& network : http::networks_of(request.remote_address)) {
        const auto free = sign_in_throttle::free_failures * network.times;
        out.network = network.name;
        out.from.push_back(
            kind == attempt_kind::email
                ? sign_in_throttle::network{"letters to " + network.name, emails_per_failure * free}
                : sign_in_throttle::network{network.name, free});
    }
    sign_in_throttle::clock::duration delay{};
    if (!out.is_known)
        delay = out.throttle->reserve_slot(out.from, out.account, sign_in_throttle::clock::now());
    if (delay > sign_in_throttle::max_delay) {
        out.wait = std::chrono::ceil<std::chrono::seconds>(delay);
        co_return out;
    }
    const auto wait_for_slot = [&]() -> async::task<fair_queue::permit> {
        if (delay.count() > 0)
            co_await async::sleep_for(std::chrono::ceil<std::chrono::microseconds>(delay));
        co_return co_await app.user_limits.sign_in_attempts.acquire(out.network, out.is_known);
    };
    try {
        out.slot = co_await app.user_limits.yield_share_during(request, wait_for_slot());
    }
    catch (const async::busy&) {
        out.wait = std::chrono::seconds(10);
    }
    co_return out;
}

bool is_malformed_email(const std::string& email)
{
    return email.find('@') != email.npos && normalized_email_or_empty(email).empty();
}

std::string normalized_email_or_empty(const std::string& email)
{
    try {
        return validate_email(email, "email");
    }
    catch (const request_error&) {
        return {};
    }
}

} // namespace coursegate::web_gateway
