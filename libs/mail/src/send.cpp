#include "coursegate/mail/mail.hpp"

#include "mime_parts.hpp"

#include "coursegate/base/enum_names.hpp"
#include "coursegate/base/url.hpp"

#include <curl/curl.h>

#include <memory>
#include <stdexcept>
#include <string_view>

namespace coursegate::mail {
namespace {

// Once per process, before the first thread uses it.
void init_curl_once()
{
    static const CURLcode started = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (started != CURLE_OK)
        throw std::runtime_error("could not initialize libcurl");
}

// Mail to a server on this machine needs no encryption.
bool is_loopback(std::string_view url)
{
    const auto host = base::split_url(url).host;
    const bool is_ipv4 = host.find_first_not_of("0123456789.") == host.npos;
    return host == "localhost" || host == "[::1]" || (is_ipv4 && host.starts_with("127."));
}

result result_from_curl_code(CURLcode rc, long code, bool has_begun)
{
    result out;
    out.code = static_cast<int>(code);
    out.why = curl_easy_strerror(rc);
    if (rc == CURLE_OK)
        out.outcome = outcome::accepted;
    else if (code >= 500 && code < 600)
        // A refused login is an error of our settings, not of the address, so retry later.
        out.outcome = rc == CURLE_LOGIN_DENIED ? outcome::later : outcome::refused;
    else if (code >= 400 && code < 500)
        out.outcome = outcome::later;
    else
        out.outcome = has_begun ? outcome::unknown : outcome::later;
    return out;
}

} // namespace

std::string_view to_string(outcome o)
{
    static constexpr base::enum_names<outcome, 4> all{{{{outcome::accepted, "accepted"},
        {outcome::refused, "refused"}, {outcome::later, "later"}, {outcome::unknown, "unknown"}}}};
    return all.name_of(o);
}

// After a crash during send() it is unknown whether the server has the email, as after outcome::unknown. A resent
// email has the same Message-ID, so most mail programs show it only once.
result send(const settings& s, const email_message& l)
{
    auto header_lines = format_headers(l, s.from);
    init_curl_once();
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(), &curl_easy_cleanup);
    const std::string from = "<" + s.from + ">";
    if (!curl)
        throw std::bad_alloc();
    const auto recipients = make_string_list({"<" + l.to + ">"});
    const auto body = build_mime(curl.get(), l, s.site_url);
    header_lines.push_back("Content-Type: " + body.type);
    const auto headers = make_string_list(header_lines);
    const auto set = [&](CURLoption what, auto value) {
        if (curl_easy_setopt(curl.get(), what, value) != CURLE_OK)
            throw std::runtime_error("libcurl does not support a required SMTP option");
    };
    set(CURLOPT_URL, s.url.expose().c_str());
    set(CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    set(CURLOPT_USE_SSL, static_cast<long>(is_loopback(s.url.expose()) ? CURLUSESSL_TRY : CURLUSESSL_ALL));
    if (is_loopback(s.url.expose())) {
        set(CURLOPT_SSL_VERIFYPEER, 0L);
        set(CURLOPT_SSL_VERIFYHOST, 0L);
    }
    if (!s.ca_file.empty())
        set(CURLOPT_CAINFO, s.ca_file.c_str());
    set(CURLOPT_MAIL_FROM, from.c_str());
    set(CURLOPT_MAIL_RCPT, recipients.get());
    set(CURLOPT_HTTPHEADER, headers.get());
    set(CURLOPT_MIMEPOST, body.parts.get());
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(s.deadline.count()));
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(s.deadline.count()));
    set(CURLOPT_NOSIGNAL, 1L); // timeouts by signal are unsafe in a threaded process
    const auto rc = curl_easy_perform(curl.get());
    long code = 0;
    curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &code);
    curl_off_t sent_bytes = 0;
    curl_easy_getinfo(curl.get(), CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
    return result_from_curl_code(rc, code, sent_bytes > 0);
}

} // namespace coursegate::mail
