// Forms for people who are not signed in: each belongs to the browser it was shown to.
//
// Without a session there is nothing to bind a form to, so the page gives the browser a number in a cookie
// and puts its HMAC into the form. Another site can send the form, but neither read our page nor set a
// __Host- cookie: nobody is signed in to somebody else's account by a link.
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
#include <vector>

namespace coursegate::web_gateway {

// The number in the cookie. Whoever makes something for this browser alone sends the cookie along.
struct known_browser
{
    std::string number;
    bool is_new;
};
known_browser browser_for(const http::request& request);
void keep_browser(http::response& answer, const known_browser& b);

// Of the forms on the sign-in page.
inline constexpr std::string_view login_purpose = "login_csrf";

// `page` for a browser: its form's csrf field is bound to it under `purpose`, "login_csrf". Never kept.
http::response show_to_browser(const gateway& g, const http::request& request, std::string_view purpose,
    std::string_view page, const nlohmann::json& data, int status = 200);

// Empty where a form came from the browser that it was shown to, else what its page says (a text of the
// catalogue). `csrf` is empty where no form came at all.
std::string_view complaint_about(
    const gateway& g, const http::request& request, std::string_view purpose, const std::string& csrf);

std::string in_words(const gateway& g, const http::request& request, std::string_view sentence);

// The page with "Too many tries" on it becomes the answer to whoever must wait.
std::string sentence_of_wait(const gateway& g, const http::request& request, std::chrono::seconds wait);
http::response must_wait_for(std::chrono::seconds wait, http::response page);

// One household or one server has 2^64 IPv6 addresses: its network counts as one.
std::string network_of(const std::string& address);

// Whom a try is aimed at and from where it comes, for the limits; `what` keeps those of one kind apart from
// others ("sign_in").
attempt_keys attempt_keys_of(
    const gateway& g, const http::request& request, const std::string& email, const std::string& what);

// The browser has signed in to the account with this e-mail: it goes first there from now on, and guesses of others
// keep it out of nothing.
void remember_browser(const gateway& g, const std::string& email, http::response& answer);

// One try at something that can be guessed, or one letter that is asked for; kept as long as it lasts.
struct sign_in_try
{
    // Nobody may try from there now, and in how long. Only where hundreds try at the same moment.
    std::optional<std::chrono::seconds> wait{};
    std::string network; // the widest: who shares it shares the threads that hash
    bool is_known = false;

    void failed(); // also: a letter was written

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

// Returns when it is this try's turn: at once, but where many have failed from the same network lately.
async::task<sign_in_try> begin_try(
    gateway& g, const http::request& request, const attempt_keys& keys, aim at = aim::secret);

// The e-mail as users have it, or empty: nobody has that.
std::string known_form_of(const std::string& email);

} // namespace coursegate::web_gateway
