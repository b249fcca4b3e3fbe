// /block-sender: the reader of an invitation or a gift blocks its sender permanently. Public, because the reader may
// never have signed in. Opening the link only shows a button, since mail scanners open links, too.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// 404 for an unknown token.
async::task<http::response> block_sender_page(gateway& app, http::request& request);
async::task<http::response> block_sender_form(gateway& app, http::request& request);

// /profile/blocked-senders: the signed-in person sees the blocked senders, and unblocks one.
async::task<http::response> blocked_senders_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> unblock_sender_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
