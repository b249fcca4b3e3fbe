// The second factor: a code from the person's own device, in addition to any sign-in method. Admins must have it, and
// everybody else may. A person who has it is asked at each sign-in, and every twelve hours in the admin area
// (domain/sign_in/step_up_policy.hpp).
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// /login/second-factor: takes the code or a recovery code from a person who has passed the first factor.
async::task<http::response> two_factor_challenge_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> two_factor_challenge_form(
    gateway& app, http::request& request, const visitor& viewer);

// /profile/second-factor: setting it up, new recovery codes, switching it off.
async::task<http::response> two_factor_settings_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> enable_two_factor_form(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> regenerate_recovery_codes_form(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> disable_two_factor_form(
    gateway& app, http::request& request, const visitor& viewer);

// /profile/second-factor/bot: somebody who takes over a Telegram account also gets its chats. So all staff
// unlock the bot's staff commands here, for twelve hours: with their second factor, if they have or need one.
async::task<http::response> unlock_bot_commands_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> unlock_bot_commands_form(
    gateway& app, http::request& request, const visitor& viewer);

// A recovery code in its stored form.
std::string recovery_code_hmac(const gateway& app, const base::uuid& user_id, std::string_view entered);

// DELETE /v1/users/{id}/second-factor: for a person who has lost both device and recovery codes.
async::task<http::response> reset_two_factor_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
