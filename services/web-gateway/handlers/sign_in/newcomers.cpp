#include "handlers/sign_in/newcomers.hpp"

#include "handlers/boundary/site_addresses.hpp"

#include "coursegate/slices/routes.hpp"
#include "coursegate/slices/slices.hpp"

#include <boost/asio/ip/address.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

bool is_invitation_page(std::string_view path)
{
    return path.starts_with("/invit");
}

bool is_for_strangers(const std::string& next)
{
    const auto path = next.substr(0, next.find_first_of("?#"));
    const auto fits = [&](const slices::route& r) {
        return r.method == "GET" && r.open_to == slices::audience::anybody && slices::meet(r.path, path);
    };
    return is_invitation_page(path) || path == "/help/ask" ||
           std::ranges::any_of(
               slices::all(), [&](const slices::slice& s) { return std::ranges::any_of(s.routes, fits); });
}

std::string mail_domain_of(const std::string& site)
{
    const auto origin = origin_of(site);
    const auto scheme = origin.find("://");
    const auto from = scheme == origin.npos ? 0 : scheme + 3;
    const auto host = origin.substr(from, origin.find(':', from) - from);
    boost::system::error_code no_address;
    boost::asio::ip::make_address(host, no_address);
    return no_address && host.find('.') != host.npos ? host : "students.invalid";
}

} // namespace coursegate::web_gateway
