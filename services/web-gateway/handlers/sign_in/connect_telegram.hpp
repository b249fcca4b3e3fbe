// A sign-in that begins in the bot or the Mini App. The browser shares no cookie with either, so the person signs in there as
// on any page, and goes back to Telegram by a one-time return link.
//
// The first link only names a Telegram account, and nothing is linked until that same Telegram account opens the return
// link. But with the first link from a person's browser history, a stranger could get a return link to the stranger's own
// account, and send it to that person. So the first link expires after an hour, and a merge needs a confirmation.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// `bot` is the username of the bot to return to; empty if it is unknown.
std::string connect_telegram_path(const gateway& app, std::int64_t telegram_id, const std::string& bot,
    std::optional<std::int64_t> lesson_id = {}, base::time_point now = base::now());

// The URL that leads to `path` by way of Stepik's consent. Empty without sign-in with Stepik.
std::string stepik_sign_in_url(const gateway& app, const std::string& path);

// GET /connect/telegram?state=&lesson=
async::task<http::response> connect_telegram_page(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
