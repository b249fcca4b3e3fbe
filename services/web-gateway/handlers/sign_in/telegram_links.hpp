// Whose Telegram account somebody's is, by way of the bot. Telegram's side is proved by the bot, which has it
// from Telegram; the person's by one of four: a link of the site, opened in Telegram; a code that was
// mailed; the phone number; or a page of the site where the person is signed in. (By way of a browser:
// providers.hpp.)
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"
#include "storage/accounts/telegram_links.hpp"

namespace coursegate::web_gateway {

// ---- For the bot ----

// POST /v1/telegram-links: with a proof of the person
async::task<http::response> link_telegram_route(gateway& g, call& c);
// POST /v1/telegram-links/letters: a code, to whoever has the e-mail
async::task<http::response> mail_telegram_code_route(gateway& g, call& c);
// POST /v1/telegram-links/pages: an address for the person to open, and which other proofs there are
async::task<http::response> make_telegram_page_route(gateway& g, call& c);

// The same address for whoever has Telegram's word for it by another way. `signature` is Telegram's, under
// that word: however often it comes, it leads to one page, which lasts half an hour from the last time.
async::task<std::string> page_for_telegram(
    gateway& g, const telegram_account& who, const std::string& signature);

// The answer to who wants to sign in by a Telegram account that nobody here has linked, though staff may have written its
// number down: it leads on to that page, by way of any other sign-in.
async::task<http::response> nobodys_telegram(
    gateway& g, const http::request& request, const telegram_account& who, const std::string& signature);

// ---- For people ----

// POST /profile/identities/telegram/bot: a link to open in Telegram
async::task<http::response> own_bot_link_form(gateway& g, http::request& request, const visitor& who);
// GET, POST /profile/identities/telegram/confirm: where the bot's address leads to
async::task<http::response> confirm_telegram_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> confirm_telegram_form(gateway& g, http::request& request, const visitor& who);

// Whether there is a bot that links could lead to.
bool has_bot(const gateway& g);
// What a person opens in Telegram, to prove there that this account is theirs.
std::string address_in_bot(const gateway& g, const std::string& token);
std::string new_bot_token();

} // namespace coursegate::web_gateway
