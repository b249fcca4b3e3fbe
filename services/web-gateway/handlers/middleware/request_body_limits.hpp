// Who may send more than 4 KB. The server asks after the head of a request, before it reads the body. The route's
// middleware answers, and checks the caller again when the body has arrived.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// Admits the senders that `find` does not refuse, within the budget of bodies. An anonymous visitor gets 413; in a
// browser that is a page which leads to the sign-in. Returns 503 if the sender can't be looked up, or the budget is
// exhausted. An empty `find` admits nobody.
http::body_check body_check_for_senders(gateway& app, sender_lookup find);

// The sender for a signed-in visitor, with the refusal of the handler's upload check. Throws what that check throws.
async::task<body_sender> check_upload(
    gateway& app, http::request& request, const visitor& viewer, const page_handler& handler);

} // namespace coursegate::web_gateway
