#include "handlers/middleware/poster_signature.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::web_gateway {

std::string poster_signature(const gateway& site, std::string_view poster_id, std::string_view user_id)
{
    return base::to_hex(site.keys.hmac("poster", std::string(poster_id) + "/" + std::string(user_id)))
        .substr(0, 32);
}

std::optional<base::uuid> user_of_poster_url(const gateway& site, const http::request& request)
{
    const auto& path = request.path_parameters;
    const bool is_signed =
        path.contains("secret_proof") &&
        base::equal_in_constant_time(
            poster_signature(site, path.at("poster_id"), path.at("user_id")), path.at("secret_proof"));
    return is_signed ? std::optional(*base::parse_uuid(path.at("user_id"))) : std::nullopt;
}

} // namespace coursegate::web_gateway
