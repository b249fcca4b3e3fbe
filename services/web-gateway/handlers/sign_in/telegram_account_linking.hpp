// Links a Telegram account to a user through the bot. The bot proves the Telegram side, which it knows from Telegram.
// The user's side has one of four proofs: a link from the site, opened in Telegram; an emailed code; the phone number;
// or the return link of connect_telegram.hpp. (Linking through a browser: oauth_sign_in.hpp.)
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/telegram_links.hpp"

namespace coursegate::web_gateway {

// ---- For the bot ----

// POST /v1/telegram-links: with a proof of the person
async::task<http::response> link_telegram_route(gateway& app, api_call& call);
// POST /v1/telegram-links/emails: emails a code to any address
async::task<http::response> email_telegram_code_route(gateway& app, api_call& call);
// POST /v1/telegram-links/pages: a URL for the person to open, and which other proofs there are
async::task<http::response> create_telegram_page_route(gateway& app, api_call& call);

// ---- Pages ----

// POST /profile/identities/telegram/bot: a link to open in Telegram; with ?open=1 the page follows it at once
async::task<http::response> create_bot_link_form(gateway& app, http::request& request, const visitor& viewer);

// Whether there is a bot that links could lead to.
bool has_bot(const gateway& app);
// The deep link that a user opens in Telegram to prove ownership of this account.
std::string bot_deep_link(const gateway& app, const std::string& token);
std::string generate_bot_link_token();

} // namespace coursegate::web_gateway
