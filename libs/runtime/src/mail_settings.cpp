#include "coursegate/runtime/mail_settings.hpp"

#include "coursegate/base/url.hpp"

namespace coursegate::runtime {

std::optional<mail::settings> read_mail(
    environment& env, const std::string& site, const std::string& what_for)
{
    mail::settings out;
    out.url = env.secret("SMTP_URL",
        "mail server for " + what_for + ": smtps://user:password@host, or smtp://host:587; empty: none",
        false);
    out.from = env.text("MAIL_FROM", "the address that letters come from", "");
    out.ca_file = env.text("SMTP_CA_FILE", "certificates to trust instead of the system's", "");
    if (out.url.empty()) {
        if (!out.from.empty())
            env.fault("SMTP_URL is missing: MAIL_FROM alone sends nothing");
        return std::nullopt;
    }
    const auto url = base::split_url(out.url.expose());
    if ((url.scheme != "smtp" && url.scheme != "smtps") || url.host.empty())
        env.fault("SMTP_URL: smtp:// or smtps:// and a host");
    if (out.from.find('@') == std::string::npos || out.from.find_first_of(" \r\n") != std::string::npos)
        env.fault("MAIL_FROM: an e-mail address is expected: letters need a sender");
    if (site.empty())
        env.fault("APP_URL is missing: letters would not know where their links lead to");
    return out;
}

} // namespace coursegate::runtime
