// The HTTP proxies through which the client reaches other servers, and the rule that chooses one.
#pragma once

#include "coursegate/base/result.hpp"
#include "coursegate/base/secret.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::http {

// Whose server a request goes to.
enum class destination
{
    external,
    telegram, // is blocked in some countries, so it may have its own proxy
    internal, // a part of this installation, which is never reached through a proxy
};

struct outbound_proxy
{
    std::string host; // without the brackets of an IPv6 address
    std::string port;
    base::secret credentials; // "user:password" in base64 (RFC 7617); empty: none
};

// Parses "http://host:port" or "http://user:password@host:port", with percent-encoded credentials.
// Error: errc::bad_url, whose detail repeats nothing of `text`.
base::result<outbound_proxy> parse_outbound_proxy(std::string_view text);

struct outbound_proxies
{
    std::optional<outbound_proxy> general{};
    std::optional<outbound_proxy> telegram{}; // replaces `general` for destination::telegram
    // Hosts that `general` is not used for, in lower case. A name includes its subdomains.
    std::vector<std::string> bypass{};

    // Returns null for a direct connection. `host_name` is in lower case.
    const outbound_proxy* proxy_for(destination destination_kind, std::string_view host_name) const;
};

// The proxies of every client that is created afterwards without client_settings::proxies. A program sets
// them once, before it starts a thread, so that no client can be forgotten.
void set_default_proxies(outbound_proxies proxies);
const outbound_proxies& default_proxies();

} // namespace coursegate::http
