// /block-sender: the reader of an invitation or a gift refuses its sender for good. Open to anybody, because the
// reader may never have signed in. Opening the link only shows a button, since mail scanners open links, too.
#pragma once

#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// 404 for an unknown token.
async::task<http::response> block_sender_page(gateway& g, http::request& request);
async::task<http::response> block_sender_form(gateway& g, http::request& request);

} // namespace coursegate::web_gateway
