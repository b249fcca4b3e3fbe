// What every way in ends with: a session for a browser, and a page that says so or why not.
#pragma once

#include "handlers/boundary/gateway.hpp"
#include "storage/accounts/sessions.hpp"

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::site {
struct reader;
}

namespace coursegate::web_gateway {

// 64 hexadecimal digits of 32 random bytes, as domain/sign_in/sign_in.hpp knows a token.
std::string new_token();

// A session that waits for its user; the browser's earlier one ends with its start.
new_session session_for(
    const http::request& request, const std::string& token, std::string_view signed_in_by);

// The same token however often this browser brings the same proof: pressed twice, or after an answer that got
// lost, a one-time link goes on with the session that it began. 64 hexadecimal digits, too.
std::string token_by(const gateway& g, const http::request& request, const std::string& proof);
// Nothing: that session is over, or never was.
async::task<bool> goes_on(gateway& g, const std::string& token);

// What Stepik said in this browser, while its owner is not signed in yet (storage/accounts/stepik_arrivals).
inline constexpr std::string_view stepik_cookie = "__Host-stepik";

// To where they wanted, with the session's cookie.
http::response signed_in_answer(const std::string& token, const std::string& next);

// One sentence and where to go on. Texts of the catalogue; both are never kept.
http::response say_why(const gateway& g, const reader& who, int status, std::string_view heading,
    std::string_view sentence, const std::string& way_on, std::string_view way_title = {});

http::response database_is_away(const gateway& g, const http::request& request);

void count_sign_in(std::string_view how);

} // namespace coursegate::web_gateway
