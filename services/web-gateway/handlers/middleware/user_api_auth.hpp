// The JSON API for a person's own programs and scripts. It accepts an API key or, for reads, the site's session. The
// counterpart of api_auth.hpp, which is for API clients.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// Returns 401 without a key or a site session; the admin token and a Mini App session do not count. A session allows
// only reads: a cookie alone must not change anything. Returns 403 for a key without the scope `me`, 429 for a key
// over its rate limit; for the rest see run_api_call(). A request extends the session, as a page does.
guarded_handler with_user_api_auth(gateway& app, page_handler handler);

} // namespace coursegate::web_gateway
