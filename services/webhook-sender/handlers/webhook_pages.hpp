// The admin pages of webhooks, for authors and admins: the settings, the status of each delivery, and the
// actions on them.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::webhook_sender {

// GET /admin/webhooks
async::task<http::response> webhooks_page(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks: only the response to this request shows the secret.
async::task<http::response> create_webhook_form(const context& d, http::request& request, const visitor& who);

// GET /admin/webhooks/{id}: the webhook's deliveries, optionally filtered by state.
async::task<http::response> webhook_page(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}: changes the URL, the course and the event types.
async::task<http::response> change_webhook_form(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/orders: pause, resume, test, delete.
async::task<http::response> webhook_command_form(
    const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/secret: replaces the secret, and shows the new secret once.
async::task<http::response> webhook_secret_form(const context& d, http::request& request, const visitor& who);

// POST /admin/webhooks/{id}/resend: one event, or all events that failed from a given day on.
async::task<http::response> resend_form(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::webhook_sender
