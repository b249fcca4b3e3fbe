#include "coursegate/http/outbound_proxy.hpp"

#include "url.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"

#include <algorithm>

namespace coursegate::http {
namespace {

outbound_proxies& proxies_of_process()
{
    static outbound_proxies proxies;
    return proxies;
}

} // namespace

base::result<outbound_proxy> parse_outbound_proxy(std::string_view text)
{
    constexpr std::string_view scheme = "http://";
    if (!text.starts_with(scheme))
        return base::fail(errc::bad_url, "it must begin with http://");
    text.remove_prefix(scheme.size());
    base::secret credentials;
    if (const auto at = text.rfind('@'); at != text.npos) {
        const auto decoded = base::percent_decode(text.substr(0, at));
        if (!decoded || !decoded->contains(':'))
            return base::fail(errc::bad_url, "the credentials must be user:password, percent-encoded");
        credentials = base::secret(base::to_base64(*decoded));
        text.remove_prefix(at + 1);
    }
    const auto proxy_url = parse_url(std::string(scheme) + std::string(text));
    if (!proxy_url)
        return proxy_url.error();
    if (proxy_url->target != "/")
        return base::fail(errc::bad_url, "unexpected text after the port");
    return outbound_proxy{proxy_url->host, proxy_url->port, std::move(credentials)};
}

const outbound_proxy* outbound_proxies::proxy_for(
    destination destination_kind, std::string_view host_name) const
{
    if (destination_kind == destination::internal)
        return nullptr;
    if (destination_kind == destination::telegram && telegram)
        return &*telegram;
    const bool is_bypassed = std::ranges::any_of(bypass,
        [&](const std::string& name) { return host_name == name || host_name.ends_with("." + name); });
    return general && !is_bypassed ? &*general : nullptr;
}

void set_default_proxies(outbound_proxies proxies)
{
    proxies_of_process() = std::move(proxies);
}

const outbound_proxies& default_proxies()
{
    return proxies_of_process();
}

} // namespace coursegate::http
