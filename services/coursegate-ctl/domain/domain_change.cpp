#include "domain/domain_change.hpp"

#include <fmt/format.h>

namespace coursegate::ctl {
namespace {

constexpr auto checklist = R"(The site's address changes from {0} to {1}. Update these, if you use them:
  DNS and the proxy: serve the new address, and redirect the whole old domain to it for good
  Stepik's redirect URI: {1}/login/stepik/callback
  Google's redirect URI: {1}/login/google/callback
  Telegram's redirect URI: {1}/login/telegram/callback
  BotFather: the domain of Web Login or /setdomain, and the Mini App's URL
  payment webhooks: each seller copies the new URLs from {1}/admin/sales/payment-methods
  Boomstream: the domains on which a project's player may be embedded
  links in Stepik lessons, channels and advertisements
  API clients, task workers, encoders and uptime monitors
{2}Issued certificates and tickets keep the old address, and need the redirect. Everybody must sign in again.
See docs/operations/changing-the-domain.md
)";

// The host of a URL or of an email address.
std::string host_of(std::string text)
{
    if (const auto scheme = text.find("://"); scheme != text.npos)
        text.erase(0, scheme + 3);
    text.erase(0, text.find('@') + 1);
    return text.substr(0, text.find_first_of(":/>"));
}

} // namespace

std::string domain_change_checklist(std::string old_url, const setting_values& all)
{
    old_url.erase(old_url.find_last_not_of('/') + 1);
    const auto& new_url = all.at("APP_URL");
    if (old_url.empty() || old_url == new_url)
        return {};
    const auto old_host = host_of(old_url);
    std::string settings;
    if (old_host != host_of(new_url) && old_host != "127.0.0.1" && old_host != "localhost")
        for (const auto& [name, value] : all)
            if (name != "APP_URL" && ("." + host_of(value)).ends_with("." + old_host))
                settings += fmt::format("  the setting {}, which still names {}\n", name, old_host);
    return fmt::format(checklist, old_url, new_url, settings);
}

} // namespace coursegate::ctl
