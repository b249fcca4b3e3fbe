// Webhooks in the admin area, for authors and admins: where events go to, what became of each, and all that
// can be done about it.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::webhook_sender {

// GET /admin/webhooks
async::task<http::response> webhooks_page(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks: the secret is on the page that answers, and nowhere else.
async::task<http::response> create_webhook_form(const context& d, http::request& request, const visitor& who);

// GET /admin/webhooks/{id}: its deliveries, all or of one state.
async::task<http::response> webhook_page(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}: address, course and events.
async::task<http::response> change_webhook_form(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/orders: pause, resume, test, delete.
async::task<http::response> webhook_command_form(
    const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/secret: a new one, shown as the first was.
async::task<http::response> webhook_secret_form(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/resend: one event, or all that failed since a day.
async::task<http::response> resend_form(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::webhook_sender
