#include "coursegate/site/etag.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>
#include <xxhash.h>

namespace coursegate::site {
namespace {

// An attacker gains nothing from a collision, so a fast hash is enough.
std::string compute_etag(const http::response& response)
{
    XXH128_canonical_t digest;
    XXH128_canonicalFromHash(&digest, XXH3_128bits(response.body.data(), response.body.size()));
    const std::string_view bytes(reinterpret_cast<const char*>(digest.digest), sizeof digest.digest);
    return "\"" + base::to_hex(bytes) + "\"";
}

} // namespace

http::response with_etag(const http::request& request, http::response response)
{
    const auto tag = compute_etag(response);
    const auto client_tags = request.headers.get("If-None-Match");
    if (client_tags && (*client_tags == "*" || client_tags->contains(tag))) {
        response.status = 304;
        response.body.clear();
        response.headers.remove("Content-Type");
    }
    response.headers.set("ETag", tag);
    return response;
}

void require_etag_match(const http::request& request, const nlohmann::json& current)
{
    const auto client_tags = request.headers.get("If-Match");
    if (client_tags && *client_tags != "*" &&
        !client_tags->contains(compute_etag(http::response::json(200, current))))
        throw request_error(error_kind::outdated, slug::outdated,
            "The resource has changed since you retrieved it. Retrieve it again.", "If-Match");
}

} // namespace coursegate::site
