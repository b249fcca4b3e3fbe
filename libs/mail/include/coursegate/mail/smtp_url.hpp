// Reads the URL of an SMTP server. Both the check at a daemon's start and send() use it, so they cannot disagree.
#pragma once

#include "coursegate/base/secret.hpp"

#include <string>
#include <string_view>

namespace coursegate::mail {

struct smtp_server
{
    std::string url;   // for libcurl: without credentials, and with the name for EHLO as its path
    std::string login; // empty: the server needs none
    base::secret password;
};

// "smtps://login:password@host" or "smtp://login:password@host:587". The login and the password may be written as the
// provider gives them, also with "@", "/" or "#". One that is a valid percent-encoded text is decoded. The name for
// EHLO is the path, or else the host of `site_url`.
// Throws std::invalid_argument, whose message gives the remedy and quotes nothing of the URL.
smtp_server parse_smtp_url(std::string_view url, std::string_view site_url);

} // namespace coursegate::mail
