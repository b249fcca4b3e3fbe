#include "clients/urls.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::ctl {

base::result<login> parse_login(const base::secret& url)
{
    const std::string_view text = url.expose();
    const auto scheme = text.find("://");
    if (scheme == std::string_view::npos)
        return base::fail(base::errc::malformed, "is not a URL (scheme://user:password@host)");
    auto authority = text.substr(scheme + 3);
    authority = authority.substr(0, authority.find_first_of("/?"));
    const auto at = authority.rfind('@');
    if (at == std::string_view::npos)
        return base::fail(base::errc::malformed, "names no user");
    const auto credentials = authority.substr(0, at);
    const auto colon = credentials.find(':');
    if (colon == std::string_view::npos || colon == 0 || colon + 1 == credentials.size())
        return base::fail(base::errc::malformed, "needs a user and a password");
    // A part that is not valid percent-encoding is taken literally.
    const auto decoded = [](std::string_view part) {
        return base::percent_decode(part).value_or(std::string(part));
    };
    return login{decoded(credentials.substr(0, colon)), base::secret{decoded(credentials.substr(colon + 1))}};
}

} // namespace coursegate::ctl
