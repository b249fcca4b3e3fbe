// Tells SMTP failures apart, by the stage of the session and the enhanced status code (RFC 3463).
#pragma once

#include "coursegate/mail/mail.hpp"

namespace coursegate::mail {

enum class smtp_stage
{
    session,   // the greeting, EHLO, STARTTLS and AUTH
    sender,    // MAIL FROM
    recipient, // RCPT TO
    data,      // DATA and the message
};

struct smtp_reply
{
    smtp_stage stage = smtp_stage::session;
    int code = 0;
    std::string text{}; // all lines, without their reply codes
};

// `reply` is a 4xx or 5xx reply. The result quotes it without addresses and without the `private_words`.
result classify_refusal(const smtp_reply& reply, const std::vector<std::string>& private_words);

} // namespace coursegate::mail
