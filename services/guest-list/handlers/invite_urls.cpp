#include "handlers/invite_urls.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>

namespace coursegate::guest_list {
namespace {

constexpr std::size_t id_bytes = 16;
constexpr std::size_t signature_bytes = 14; // 30 bytes in all, which base64 writes without padding

} // namespace

std::string invite_urls::token_of(const invitation_ref& invitation) const
{
    const std::string id(invitation.id.bytes.begin(), invitation.id.bytes.end());
    const auto signature = keys.hmac(invitation.is_personal ? "invited_guest" : "guest_link", id);
    return base::to_base64url(id + signature.substr(0, signature_bytes));
}

std::optional<invitation_ref> invite_urls::parse_token(std::string_view token) const
{
    const auto bytes = base::from_base64(token);
    if (!bytes.has_value() || bytes->size() != id_bytes + signature_bytes)
        return std::nullopt;
    invitation_ref out;
    std::copy_n(bytes->begin(), id_bytes, out.id.bytes.begin());
    for (const bool is_personal : {false, true}) {
        out.is_personal = is_personal;
        if (base::equal_in_constant_time(token_of(out), token))
            return out;
    }
    return std::nullopt;
}

} // namespace coursegate::guest_list
