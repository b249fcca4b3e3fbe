// Forms for people who are not signed in. Each form is bound to the browser that it was shown to.
//
// Without a session there is nothing to bind a form to, so the page gives the browser a number in a cookie
// and puts its HMAC into the form. Another site can send the form, but it can neither read our page nor set a
// __Host- cookie. So a link can't sign a person in to somebody else's account.
#pragma once

#include "domain/sign_in/sign_in_pace.hpp"
#include "handlers/boundary/fair_queue.hpp"
#include "handlers/boundary/gateway.hpp"
#include "storage/sign_in/sign_in.hpp"

#include "coursegate/http/server.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

// The number in the cookie. Code that binds something to this browser must also send the cookie
// (keep_browser).
struct known_browser
{
    std::string number;
    bool is_new;
};
known_browser browser_for(const http::request& request);
void keep_browser(http::response& answer, const known_browser& b);

// The `purpose` of the forms on the sign-in page.
inline constexpr std::string_view login_purpose = "login_csrf";

// Renders `page` with a csrf field that is bound to this browser and to `purpose`, such as "login_csrf". The
// response is never cached.
http::response show_to_browser(const gateway& g, const http::request& request, std::string_view purpose,
    std::string_view page, const nlohmann::json& data, int status = 200);

// Empty if the form came from the browser that it was shown to, else the error to show (a text of the
// catalogue). `csrf` is empty if the request had no form.
std::string_view complaint_about(
    const gateway& g, const http::request& request, std::string_view purpose, const std::string& csrf);

std::string in_words(const gateway& g, const http::request& request, std::string_view sentence);

// For a person who must wait: the sentence "Too many tries", and the page with Retry-After added.
std::string sentence_of_wait(const gateway& g, const http::request& request, std::chrono::seconds wait);
http::response must_wait_for(std::chrono::seconds wait, http::response page);

// One household or one server has 2^64 IPv6 addresses, so its network counts as one address.
std::string network_of(const std::string& address);

// The keys for the limits: the target account of a try, and whether the browser is known to it. `what`
// separates the kinds of tries ("sign_in").
attempt_keys attempt_keys_of(
    const gateway& g, const http::request& request, const std::string& email, const std::string& what);

// Marks the browser as known to the account that has proved this e-mail. From now on its tries at that account have
// priority, and other people's guesses do not lock it out.
void remember_browser(const gateway& g, const std::string& email, http::response& answer);

// For an account that has not proved its address: an author may have written anybody's there. The cookie is the
// same whether or not another account has the address. `way`: "code" or "password". Each has its own count, because
// an author knows the code.
void remember_browser_for_account(const gateway& g, const std::string& email, const base::uuid& user_id,
    std::string_view way, http::response& answer);

// The account at which such a browser may go on trying when the address has no tries left, and the keys of these
// tries. The caller must compare them with the secrets of no other account.
std::optional<std::pair<base::uuid, attempt_keys>> own_tries_of(
    const gateway& g, const http::request& request, const std::string& email);

// One try at a secret that can be guessed, or one request for a letter. Hold it until the try ends.
struct sign_in_try
{
    // Set if the network may not try now: how long to wait. This happens only when hundreds try at once.
    std::optional<std::chrono::seconds> wait{};
    std::string network; // the widest network: its clients share the hashing threads
    bool is_known = false;

    void failed(); // also call it when a letter was written

    sign_in_pace* pace = nullptr;
    std::vector<sign_in_pace::network> from{};
    std::string account{};
    fair_queue::place place{};
};

enum class aim
{
    secret,
    letter, // a whole school may have forgotten its codes
};

// Waits for this try's turn. It returns at once, unless many tries from the same network have failed lately.
async::task<sign_in_try> begin_try(
    gateway& g, const http::request& request, const attempt_keys& keys, aim at = aim::secret);

// The e-mail in its stored form; empty if it is not a valid address.
std::string known_form_of(const std::string& email);
// Whether the text was meant as an address and can't be one, such as "анна@example.org". To say so tells nothing
// about accounts.
bool is_mistyped_address(const std::string& email);

} // namespace coursegate::web_gateway
