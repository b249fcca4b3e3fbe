#include "coursegate/base/encoding.hpp"
#include "coursegate/mail/mail.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <stdexcept>

namespace coursegate::mail {
namespace {

constexpr std::size_t max_line_length = 76; // RFC 2047 2

bool is_printable(char c)
{
    return c > ' ' && c < 0x7f;
}

void require_ascii_token(const std::string& text, const char* field_name)
{
    const auto fits = [](char c) { return is_printable(c) && c != '<' && c != '>' && c != ',' && c != ';'; };
    if (text.empty() || text.size() > 320 || !std::all_of(text.begin(), text.end(), fits))
        throw std::invalid_argument(fmt::format("{} must be printable ASCII without spaces", field_name));
}

// The length in bytes of the character at `offset`; 0 if it is not valid UTF-8.
std::size_t utf8_length_at(std::string_view text, std::size_t offset)
{
    const auto first = static_cast<unsigned char>(text[offset]);
    const std::size_t size = first < 0x80                      ? 1
                             : (first >= 0xc2 && first < 0xe0) ? 2
                             : (first >= 0xe0 && first < 0xf0) ? 3
                             : (first >= 0xf0 && first < 0xf5) ? 4
                                                               : 0;
    if (size == 0 || offset + size > text.size())
        return 0;
    for (std::size_t i = 1; i < size; ++i)
        if ((static_cast<unsigned char>(text[offset + i]) & 0xc0U) != 0x80)
            return 0;
    return size;
}

void require_utf8(std::string_view text)
{
    for (std::size_t at = 0; at < text.size();) {
        const auto size = utf8_length_at(text, at);
        if (size == 0 || text[at] == '\0')
            throw std::invalid_argument("the email is not valid UTF-8");
        at += size;
    }
}

// RFC 2047: words of at most 75 characters on lines of at most 76, none of which cuts a character of the
// text.
std::string encode_rfc2047_words(const std::string& subject)
{
    constexpr std::string_view begin = "=?UTF-8?B?";
    constexpr std::string_view end = "?=";
    constexpr std::size_t max_word_length = 75;
    constexpr std::size_t before_first = std::string_view("Subject: ").size();
    std::string out;
    for (std::size_t offset = 0; offset < subject.size();) {
        const auto capacity = out.empty() ? max_line_length - before_first : max_word_length;
        const auto bytes_of_word = (capacity - begin.size() - end.size()) / 4 * 3;
        std::size_t size = 0;
        while (offset + size < subject.size()) {
            const auto next = utf8_length_at(subject, offset + size);
            if (size + next > bytes_of_word)
                break;
            size += next;
        }
        // Some parsers put a space between the encoded words of a name, so break where there is one already.
        if (const auto space = subject.substr(offset, size).rfind(' ');
            offset + size < subject.size() && space != subject.npos)
            size = space + 1;
        if (!out.empty())
            out += "\r\n ";
        out += begin;
        out += base::to_base64(subject.substr(offset, size));
        out += end;
        offset += size;
    }
    return out;
}

std::string encode_subject(const std::string& subject)
{
    require_utf8(subject);
    if (subject.find_first_of("\r\n") != subject.npos)
        throw std::invalid_argument("the subject contains a line break");
    const bool is_plain =
        subject.size() <= 60 && subject.find("=?") == subject.npos &&
        std::all_of(subject.begin(), subject.end(), [](char c) { return c == ' ' || is_printable(c); });
    return is_plain ? subject : encode_rfc2047_words(subject);
}

// RFC 5322 3.3, in English whatever the locale.
std::string format_date(base::time_point time)
{
    constexpr std::array days{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    constexpr std::array months{
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    const auto seconds = std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
    const auto clock = static_cast<std::time_t>(seconds);
    std::tm utc{};
    gmtime_r(&clock, &utc);
    return fmt::format("{}, {} {} {} {:02}:{:02}:{:02} +0000", days.at(static_cast<std::size_t>(utc.tm_wday)),
        utc.tm_mday, months.at(static_cast<std::size_t>(utc.tm_mon)), utc.tm_year + 1900, utc.tm_hour,
        utc.tm_min, utc.tm_sec);
}

// The display name before an address (RFC 5322 3.4): quoted, or encoded like a subject.
std::string format_display_name(const std::string& name)
{
    if (name.empty())
        return {};
    if (!std::all_of(name.begin(), name.end(), [](char c) { return c == ' ' || is_printable(c); }))
        return encode_subject(name) + " ";
    std::string out = "\"";
    for (const char c : name) {
        if (c == '"' || c == '\\')
            out += '\\';
        out += c;
    }
    return out + "\" ";
}

} // namespace

std::vector<std::string> format_headers(const email_message& email, const std::string& from)
{
    require_ascii_token(email.to, "the recipient address");
    require_ascii_token(from, "the sender address");
    require_ascii_token(email.id, "the message ID");
    const auto host = from.substr(from.find('@') + 1);
    require_utf8(email.text);
    const auto subject = email.subject.find(email.school) == email.subject.npos
                             ? email.subject + " | " + email.school
                             : email.subject;
    std::vector<std::string> out{"From: " + format_display_name(email.school) + "<" + from + ">",
        "To: <" + email.to + ">", "Subject: " + encode_subject(subject), "Date: " + format_date(email.at),
        "Message-ID: <" + email.id + "@" + host + ">", "Auto-Submitted: auto-generated"};
    if (!email.reply_to.empty()) {
        require_ascii_token(email.reply_to, "the reply-to address");
        out.push_back("Reply-To: <" + email.reply_to + ">");
    }
    if (!email.unsubscribe_url.empty()) {
        require_ascii_token(email.unsubscribe_url, "the unsubscribe link");
        out.push_back("List-Unsubscribe: <" + email.unsubscribe_url + ">");
        out.emplace_back("List-Unsubscribe-Post: List-Unsubscribe=One-Click");
    }
    return out;
}

} // namespace coursegate::mail
