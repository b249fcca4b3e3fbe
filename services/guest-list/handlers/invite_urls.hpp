// The URL of an invitation, /invite/<token>. The token is the invitation's ID with an HMAC. So the author can copy it
// again at any time, the database holds no token, and an ID from a list or the audit log grants no access.
#pragma once

#include "storage/invitation_cards.hpp"

#include "coursegate/base/keyring.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::guest_list {

// Immutable, so thread safe. `keys` must outlive it.
struct invite_urls
{
    const base::keyring& keys;
    std::string site_url; // APP_URL, without a slash at its end

    std::string token_of(const invitation_ref& invitation) const; // 40 characters of base64url
    std::string path_of(const invitation_ref& invitation) const { return "/invite/" + token_of(invitation); }
    std::string url_of(const invitation_ref& invitation) const { return site_url + path_of(invitation); }
    // Nothing for a text that token_of() has not written.
    std::optional<invitation_ref> parse_token(std::string_view token) const;
};

} // namespace coursegate::guest_list
