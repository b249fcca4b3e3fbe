// The template of every email. Callers write plain text, and the HTML version follows from it:
//
// - An empty line separates paragraphs, and the last `footer_separator` begins the small print.
// - "Label:" with a URL of the site on the next line is a link. Any other URL is shown as it is, so that no author can
//   disguise one.
// - The last such link that is a whole paragraph is the main action, a button.
// - A paragraph of digits is a verification code.
#pragma once

#include "coursegate/mail/mail.hpp"

#include <string>

namespace coursegate::mail {

inline constexpr const char* footer_separator = "\n-- \n";

// Append it to a text that ends with a line break.
inline std::string link_paragraph(const std::string& label, const std::string& url)
{
    return "\n" + label + ":\n" + url + "\n";
}

struct email_body
{
    std::string text;
    std::string html; // loads nothing from the network
};
email_body render_body(const email_message& email, const std::string& site_url);

// The Content-ID by which the HTML refers to `email.images[index]`.
std::string image_content_id(const email_message& email, std::size_t index);

} // namespace coursegate::mail
