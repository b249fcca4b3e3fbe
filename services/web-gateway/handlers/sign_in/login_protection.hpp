// CSRF protection and throttling for sign-in forms. Each form is bound to the browser that it was shown to.
//
// Without a session there is nothing to bind a form to, so the page gives the browser a random ID in a cookie and puts
// its HMAC into the form. Another site can send the form, but it can neither read our page nor set a __Host- cookie.
// So a link can't sign a person in to somebody else's account.
#pragma once

#include "domain/sign_in/sign_in_throttle.hpp"
#include "handlers/middleware/fair_queue.hpp"
#include "handlers/middleware/gateway_context.hpp"
#include "storage/sign_in/sign_in_failures.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/http/server.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

// The browser's random ID. Code that binds something to this browser must also send the cookie (set_browser_cookie).
struct browser_cookie
{
    std::string id;
    bool is_new;
};
browser_cookie identify_browser(const http::request& request);
void set_browser_cookie(http::response& response, const browser_cookie& cookie);

// The `purpose` of the forms on the sign-in page.
inline constexpr std::string_view login_purpose = "login_csrf";

// Renders `page` with a csrf field that is bound to this browser and to `purpose`, such as "login_csrf". The
// response is never cached.
http::response render_login_form(const gateway& app, const http::request& request, std::string_view purpose,
    std::string_view page, const nlohmann::json& data, int status = 200);

// Empty if the form came from the browser that it was shown to, else the error to show (a catalogue key). `csrf` is
// empty if the request had no form.
std::string_view login_csrf_error(
    const gateway& app, const http::request& request, std::string_view purpose, const std::string& csrf);

std::string translate_for_request(
    const gateway& app, const http::request& request, std::string_view sentence);

// The "Too many attempts" message, and a page with Retry-After added.
std::string too_many_attempts_message(
    const gateway& app, const http::request& request, std::chrono::seconds wait);
http::response with_retry_after(std::chrono::seconds wait, http::response page);

// One household or one server has 2^64 IPv6 addresses, so its network counts as one address.
std::string network_of(const std::string& address);

// Each has its own limits. The names are part of the stored keys.
BOOST_DEFINE_ENUM_CLASS(
    attempt_purpose, sign_in, own_password, second_factor, email_letter, password_email, confirmation_email)

// The keys for the limits: the target account of an attempt, and whether the browser is known to it.
attempt_keys attempt_keys_of(
    const gateway& app, const http::request& request, const std::string& email, attempt_purpose purpose);

// What the hourly limit on requested emails counts. All +tags of a mailbox count together, but apart from the plain
// address: their links open other accounts, so a flood of them must not lock its owner out. libs/mail limits the other
// spellings.
std::string email_limit_key(const std::string& email);

// attempt_keys_of() for a request that sends an email to `email`.
attempt_keys email_request_keys(
    const gateway& app, const http::request& request, const std::string& email, attempt_purpose purpose);

// Marks the browser as known to the account that has verified this email. From now on its attempts at that account
// have priority, and other people's guesses do not lock it out.
void trust_browser(const gateway& app, const std::string& email, http::response& response);

// For an account that has not verified its address: an author may have written anybody's there. The cookie is the same
// whether or not another account has the address. `method`: "code" or "password". Each has its own count, because an
// author knows the code.
void trust_browser_for_account(const gateway& app, const std::string& email, const base::uuid& user_id,
    std::string_view method, http::response& response);

// For a browser marked by trust_browser_for_account(): the account that it may still try when the address is locked
// out, and the keys under which these attempts count. The caller must compare them with the secrets of no other
// account.
std::optional<std::pair<base::uuid, attempt_keys>> trusted_browser_attempt_keys(
    const gateway& app, const http::request& request, const std::string& email);

// One attempt at a secret that can be guessed, or one request for an email. Hold it until the attempt ends.
struct throttled_attempt
{
    // Set if the network may not try now: how long to wait. This happens only when hundreds try at once.
    std::optional<std::chrono::seconds> wait{};
    std::string network; // the widest network: its clients share the hashing threads
    bool is_known = false;

    void record_failure(); // also call it when an email was written

    sign_in_throttle* throttle = nullptr;
    std::vector<sign_in_throttle::network> from{};
    std::string account{};
    fair_queue::permit slot{};
};

enum class attempt_kind
{
    secret,
    email, // a whole school may have forgotten its codes
};

// Waits for this attempt's slot. It returns at once, unless many attempts from the same network have failed lately.
async::task<throttled_attempt> begin_throttled_attempt(gateway& app, const http::request& request,
    const attempt_keys& keys, attempt_kind kind = attempt_kind::secret);

// The email in its stored form; empty if it is not a valid address.
std::string normalized_email_or_empty(const std::string& email);
// Whether the text was meant as an address and can't be one, such as "анна@example.org". To say so tells nothing
// about accounts.
bool is_malformed_email(const std::string& email);

} // namespace coursegate::web_gateway
