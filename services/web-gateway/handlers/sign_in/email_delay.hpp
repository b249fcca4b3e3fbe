// Lets a page say that the email which the visitor has requested may be late.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

namespace coursegate::web_gateway {

// The answer is about the visitor's network and the mail server, so it is the same for every address.
async::task<bool> is_email_delayed(gateway& app, const http::request& request);

} // namespace coursegate::web_gateway
