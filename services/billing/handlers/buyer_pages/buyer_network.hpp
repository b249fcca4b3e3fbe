// The network that a buyer orders from, for the limits on unpaid seats.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/address_networks.hpp"
#include "coursegate/http/message.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// An HMAC of the widest IP range that contains the buyer's address; nullopt if a daemon, such as the bot, acts for the
// buyer.
inline std::optional<std::string> buyer_network(const context& ctx, const http::request& request)
{
    if (request.remote_address.empty())
        return std::nullopt;
    return base::to_hex(
        ctx.keys.hmac("buyer_network", http::networks_of(request.remote_address).back().name));
}

} // namespace coursegate::billing
