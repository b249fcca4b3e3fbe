// Builds an email for libcurl, which encodes the parts and chooses their boundaries.
#pragma once

#include "coursegate/mail/mail.hpp"

#include <curl/curl.h>

#include <memory>

namespace coursegate::mail {

using string_list = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;
string_list make_string_list(const std::vector<std::string>& all);

struct multipart
{
    std::string type;
    std::unique_ptr<curl_mime, decltype(&curl_mime_free)> parts;
};

// mixed(alternative(text, related(HTML, images)), attachments), without the levels that would have one part.
multipart build_mime(CURL* curl, const email_message& email, const std::string& site_url);

} // namespace coursegate::mail
