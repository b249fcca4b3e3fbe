// The Mini App's image requests carry no session, so the URL of a poster contains the user's ID and an HMAC of it.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/http/server.hpp"

namespace coursegate::web_gateway {

// The last part of /app/posters/{poster_id}/{user_id}/{secret_proof}.
std::string poster_signature(const gateway& site, std::string_view poster_id, std::string_view user_id);

// The user for whom the requested URL was signed. Nullopt for a wrong proof, and on any other route.
std::optional<base::uuid> user_of_poster_url(const gateway& site, const http::request& request);

} // namespace coursegate::web_gateway
