// The API for webhooks. Programs call it with an API key or the admin token.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::webhook_sender {

// POST /v1/webhooks
async::task<http::response> create_webhook_route(
    const context& d, http::request& request, const visitor& who);
// GET /v1/webhooks
async::task<http::response> list_webhooks_route(const context& d, http::request& request, const visitor& who);
// GET /v1/webhooks/{webhook_id}
async::task<http::response> get_webhook_route(const context& d, http::request& request, const visitor& who);
// PATCH /v1/webhooks/{webhook_id}
async::task<http::response> change_webhook_route(
    const context& d, http::request& request, const visitor& who);
// DELETE /v1/webhooks/{webhook_id}
async::task<http::response> delete_webhook_route(
    const context& d, http::request& request, const visitor& who);
// POST /v1/webhooks/{webhook_id}/secret
async::task<http::response> replace_webhook_secret_route(
    const context& d, http::request& request, const visitor& who);
// POST /v1/webhooks/{webhook_id}/test
async::task<http::response> test_webhook_route(const context& d, http::request& request, const visitor& who);
// GET /v1/webhooks/{webhook_id}/deliveries
async::task<http::response> list_deliveries_route(
    const context& d, http::request& request, const visitor& who);
// POST /v1/webhooks/{webhook_id}/resend
async::task<http::response> resend_route(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::webhook_sender
