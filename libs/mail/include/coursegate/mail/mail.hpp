// Sends an email to one recipient over SMTP (libcurl underneath; its header stays in src/). Calls block:
// they belong on a worker thread (async/thread_pool.hpp).
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/secret.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::mail {

inline constexpr int default_daily_budget = 300;

struct settings
{
    // As parse_smtp_url() accepts it. With smtp://, STARTTLS is required, except for a server on loopback.
    base::secret url;
    std::string from;                           // an address: "coursegate@example.org"
    std::string ca_file;                        // empty: the system's certificates
    std::chrono::milliseconds deadline{20'000}; // for the whole send()
    int daily_budget = default_daily_budget;    // of the queue, for emails to unverified addresses
    std::string site_url{};                     // only links to this site are shown by their label
};

struct attachment
{
    std::string name; // ASCII; its extension gives the media type
    std::string content;
};

// Shown above the main action. The text version has only the caption and the URL.
struct inline_image
{
    std::string caption;
    std::string url;
    std::string png;
};

struct email_message
{
    std::string to;      // an address
    std::string subject; // UTF-8, one line
    std::string text;    // UTF-8; layout.hpp says how it becomes HTML
    std::string id;      // Message-ID before its @: the same for each try of one email
    base::time_point at{};
    std::string school = "Coursegate"; // UTF-8, one line; the queue sets this and the next two
    std::string accent{};              // "#rrggbb"; empty: the default
    std::string language{};
    std::string reply_to{};        // an address; empty: none
    std::string unsubscribe_url{}; // takes the one-click POST of RFC 8058; empty: none
    std::vector<inline_image> images{};
    std::vector<attachment> attachments{};
};

// The headers of RFC 5322, without those of MIME. The sender and the subject name the school.
// Throws std::invalid_argument for an address or an id that would not be one word of printable ASCII, for a line break
// in the subject, and for text that is not UTF-8, because an email's content comes from users.
std::vector<std::string> format_headers(const email_message& email, const std::string& from);

enum class outcome
{
    accepted, // the server has accepted the email for delivery
    refused,  // permanently: this address or this message will not be accepted
    later,    // not now: a 4xx reply, a refusal of the sender, or no connection. Nothing was sent
    unknown,  // the connection broke while or after the text was sent: it may have been accepted
};
BOOST_DESCRIBE_ENUM(outcome, accepted, refused, later, unknown)
std::string_view to_string(outcome value); // "accepted", …: for metrics and the database

// What a failure is about.
enum class failure_cause
{
    none,
    sender,  // our server, login, address, quota or reputation: the operator must know
    address, // it does not exist; with outcome::refused, this is a hard bounce
    mailbox, // it cannot take the email, for example because it is full
    message, // its size or content
};
BOOST_DESCRIBE_ENUM(failure_cause, none, sender, address, mailbox, message)
std::string_view to_string(failure_cause cause);

struct result
{
    mail::outcome outcome = mail::outcome::later;
    int code = 0;       // the server's last reply code; 0 if there was no reply
    std::string reason; // a message for operators; never an address, a password or what was in the email
    failure_cause cause = failure_cause::none;
};

// Throws std::invalid_argument as format_headers does.
result send(const settings& options, const email_message& email);

} // namespace coursegate::mail
