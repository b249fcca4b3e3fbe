// Beside any way in, a code of the person's own device: required of admins, offered to everybody else. Who has it is
// asked at each sign-in, and again every twelve hours in the admin area (domain/sign_in/proof).
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// /login/second-factor: the code, or a recovery code. For who is halfway in.
async::task<http::response> factor_code_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> factor_code_form(gateway& g, http::request& request, const visitor& who);

// /profile/second-factor: setting it up, new recovery codes, switching it off.
async::task<http::response> second_factor_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> turn_on_factor_form(gateway& g, http::request& request, const visitor& who);
async::task<http::response> recovery_codes_form(gateway& g, http::request& request, const visitor& who);
async::task<http::response> turn_off_factor_form(gateway& g, http::request& request, const visitor& who);

// /profile/second-factor/bot: whoever has taken over a Telegram account has its chats, too. So who needs a second factor
// here opens the bot's staff commands here, for twelve hours.
async::task<http::response> bots_commands_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> open_bots_commands_form(gateway& g, http::request& request, const visitor& who);

// A recovery code as the database knows it.
std::string recovery_hmac(const gateway& g, const base::uuid& user_id, std::string_view typed);

// DELETE /v1/users/{id}/second-factor: for who has lost device and recovery codes.
async::task<http::response> reset_factor_route(gateway& g, call& c);

} // namespace coursegate::web_gateway
