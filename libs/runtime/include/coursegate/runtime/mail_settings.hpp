// SMTP_URL, MAIL_FROM, SMTP_CA_FILE: for daemons that send emails.
#pragma once

#include "coursegate/mail/mail.hpp"
#include "coursegate/runtime/environment.hpp"

#include <optional>
#include <string>

namespace coursegate::runtime {

// Returns nullopt if no mail server is configured. Partial settings are an error: emails need a sender, and a `site`
// for their links. `purpose` ends a message of --help: "SMTP server for notifications".
std::optional<mail::settings> read_mail_settings(
    environment& env, const std::string& site, const std::string& purpose);

} // namespace coursegate::runtime
