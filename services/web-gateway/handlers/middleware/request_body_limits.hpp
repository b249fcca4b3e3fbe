// Decides who may send a body of more than 4 KB. The server calls this check after it has read the headers and before
// it reads the body. The route's middleware identifies the sender, and authorizes it again once the body has arrived.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// Admits the senders that `find` does not refuse, within the budget of bodies. An anonymous visitor gets 413; in a
// browser that is a page which leads to the sign-in. Returns 503 if the sender can't be looked up, or the budget is
// exhausted. An empty `find` admits nobody.
http::body_check body_check_for_senders(gateway& app, sender_lookup find);

// Runs the handler's upload check for a signed-in visitor, and sets `refusal` in the result if it fails. Throws what
// that check throws.
async::task<body_sender> check_upload(
    gateway& app, http::request& request, const visitor& viewer, const page_handler& handler);

} // namespace coursegate::web_gateway
