// One-time sign-in links. The bot requests one for the person it talks with, and a sign-in through the legacy
// Telegram widget also becomes one. Opening a link shows a button, and only the button signs in, so programs
// that open links by themselves (previews, mail filters) do not use it up.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /v1/sign-in-links
async::task<http::response> create_sign_in_link_route(gateway& app, api_call& call);
// POST /v1/me/sign-in-links: for the person that a daemon acts for
async::task<http::response> create_my_sign_in_link_route(
    gateway& app, http::request& request, const visitor& viewer);

// A link from staff for a person who has lost every sign-in method (handlers/people/restore_access), valid for a day.
// The person is notified by email and by the bot.
stored_response issue_recovery_link(db::transaction& tx, const gateway& app, const actor& by,
    const base::uuid& user_id, const std::string& token);

// Public. The token is in the query and in the form, not in the path: paths are logged.
async::task<http::response> sign_in_link_page(gateway& app, http::request& request);
async::task<http::response> sign_in_link_form(gateway& app, http::request& request);

// /login/telegram/callback with the widget's fields. Throws base::dependency_down.
async::task<http::response> handle_widget_callback(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
