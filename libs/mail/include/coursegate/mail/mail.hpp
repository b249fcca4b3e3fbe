// Sends a plain-text email to one recipient over SMTP (libcurl underneath; its header stays in src/). Calls block:
// they belong on a worker thread (async/thread_pool.hpp).
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"

#include <chrono>
#include <string>
#include <string_view>

namespace coursegate::mail {

inline constexpr int default_daily_budget = 300;

struct settings
{
    // "smtps://user:password@host", "smtp://host:587" (STARTTLS is required, except for a server on
    // loopback). The path, if any, is the name that we send in EHLO.
    base::secret url;
    std::string from;                           // an address: "coursegate@example.org"
    std::string ca_file;                        // empty: the system's certificates
    std::chrono::milliseconds deadline{20'000}; // for the whole send()
    int daily_budget = default_daily_budget;    // of the queue, for emails to unverified addresses
};

struct email_message
{
    std::string to;      // an address
    std::string subject; // UTF-8, one line
    std::string text;    // UTF-8
    std::string id;      // Message-ID before its @: the same for each try of one email
    base::time_point at{};
    std::string from_name{};       // UTF-8, one line: the sender's display name; may be empty
    std::string reply_to{};        // an address; empty: none
    std::string unsubscribe_url{}; // takes the one-click POST of RFC 8058; empty: none
};

// The email as it goes out (RFC 5322; the text in quoted-printable, a subject that is not ASCII in encoded words).
// Throws std::invalid_argument for an address or an id that would not be one word of printable ASCII, for a line break
// in the subject, and for text that is not UTF-8, because an email's content comes from users.
std::string format_mime(const email_message& l, const std::string& from);

enum class outcome
{
    accepted, // the server has accepted the email for delivery
    refused,  // permanently: no such address, or we may not send to it (5xx)
    later,    // not now (4xx), or the server was not reached: nothing was sent
    unknown,  // the connection broke while or after the text was sent: it may have been accepted
};
std::string_view to_string(outcome o); // "accepted", …: for metrics and the database

struct result
{
    mail::outcome outcome = mail::outcome::later;
    int code = 0;    // the server's last reply code; 0 if there was no reply
    std::string why; // a message for operators; never an address, a password or what was in the email
};

// Throws std::invalid_argument as format_mime does.
result send(const settings& s, const email_message& l);

} // namespace coursegate::mail
