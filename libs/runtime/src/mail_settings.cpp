#include "coursegate/runtime/mail_settings.hpp"

#include "coursegate/http/setting_validation.hpp"
#include "coursegate/mail/smtp_url.hpp"

#include <algorithm>
#include <stdexcept>

namespace coursegate::runtime {
namespace {

bool is_sender_address(const std::string& from)
{
    try {
        mail::format_headers({.to = from, .subject = "", .text = "", .id = "check"}, from);
    }
    catch (const std::invalid_argument&) {
        return false;
    }
    return std::ranges::count(from, '@') == 1 && !from.starts_with('@') && !from.ends_with('@') &&
           from.find_first_of("\"':()") == from.npos;
}

} // namespace

std::optional<mail::settings> read_mail_settings(
    environment& env, const std::string& site, const std::string& purpose)
{
    mail::settings out;
    out.site_url = site;
    out.url = env.secret("SMTP_URL",
        "SMTP server for " + purpose + ": smtps://user:password@host, or smtp://host:587; empty: none",
        false);
    out.from = env.text("MAIL_FROM", "sender address for outgoing email", "");
    out.ca_file = env.text("SMTP_CA_FILE", "CA certificates to trust instead of the system defaults", "");
    out.daily_budget = static_cast<int>(env.integer("UNVERIFIED_EMAILS_PER_DAY",
        "daily budget of emails to addresses that nobody verifies; keep it well below the mail provider's quota",
        1, 1'000'000, mail::default_daily_budget));
    if (out.url.empty()) {
        if (!out.from.empty())
            env.add_error("SMTP_URL is missing: required when MAIL_FROM is set");
        return std::nullopt;
    }
    try {
        mail::parse_smtp_url(out.url.expose(), site);
    }
    catch (const std::invalid_argument& error) {
        env.add_error(std::string("SMTP_URL: ") + error.what());
    }
    if (!is_sender_address(out.from))
        env.add_error(
            "MAIL_FROM must be an ASCII address alone, such as school@example.org; the school's name is added to it");
    if (!out.ca_file.empty())
        if (const auto wrong = http::validate_ca_file(out.ca_file); !wrong.empty())
            env.add_error("SMTP_CA_FILE " + wrong);
    if (site.empty())
        env.add_error("APP_URL is missing: required for links in emails");
    return out;
}

} // namespace coursegate::runtime
