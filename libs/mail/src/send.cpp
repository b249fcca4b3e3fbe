#include "coursegate/mail/mail.hpp"

#include "mime_parts.hpp"
#include "smtp_reply.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/mail/smtp_url.hpp"

#include <curl/curl.h>

#include <charconv>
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

// libcurl reports neither the text of a reply nor the command that it answers, except in its trace.
struct session_trace
{
    smtp_reply last{};
    std::vector<std::string> private_words{}; // which a server may echo
    int last_code = 0;                        // stays when the next command gets no reply
    bool is_signing_in = false;
    bool has_quit = false;

    void on_command(std::string_view line)
    {
        has_quit = has_quit || line == "QUIT";
        if (has_quit)
            return;
        last = {line.starts_with("MAIL ")   ? smtp_stage::sender
                : line.starts_with("RCPT ") ? smtp_stage::recipient
                : line == "DATA"            ? smtp_stage::data
                                            : last.stage};
        if (is_signing_in && last.stage == smtp_stage::session)
            private_words.emplace_back(line);
        is_signing_in = is_signing_in || line.starts_with("AUTH ");
    }

    void on_reply(std::string_view line)
    {
        constexpr std::size_t max_length = 2000;
        int code = 0;
        if (has_quit || line.size() < 3 ||
            std::from_chars(line.data(), line.data() + 3, code).ec != std::errc())
            return;
        last_code = code;
        if (code != last.code)
            last = {last.stage, code};
        if (line.size() > 4 && last.text.size() < max_length)
            last.text.append(line.substr(4)).append(" ");
    }
};

int record_trace(CURL*, curl_infotype type, char* data, std::size_t size, void* trace) noexcept
{
    const std::string_view text(data, size);
    const auto line = text.substr(0, text.find_first_of("\r\n"));
    if (type == CURLINFO_HEADER_OUT)
        static_cast<session_trace*>(trace)->on_command(line);
    else if (type == CURLINFO_HEADER_IN)
        static_cast<session_trace*>(trace)->on_reply(line);
    return 0;
}

result result_of_session(CURLcode rc, const session_trace& trace, bool has_begun)
{
    if (rc == CURLE_OK)
        return {outcome::accepted, trace.last.code, ""};
    if (trace.last.code >= 400)
        return classify_refusal(trace.last, trace.private_words);
    return {has_begun ? outcome::unknown : outcome::later, trace.last_code, curl_easy_strerror(rc),
        failure_cause::sender};
}

} // namespace

std::string_view to_string(outcome value)
{
    return base::name_of(value);
}

std::string_view to_string(failure_cause cause)
{
    return base::name_of(cause);
}

// After a crash during send() it is unknown whether the server has the email, as after outcome::unknown. A resent
// email has the same Message-ID, so most mail programs show it only once.
result send(const settings& options, const email_message& email)
{
    const auto server = parse_smtp_url(options.url.expose(), options.site_url);
    auto header_lines = format_headers(email, options.from);
    init_curl_once();
    session_trace trace; // outlives the handle, whose cleanup sends QUIT
    trace.private_words = {email.to.substr(0, email.to.find('@'))};
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(), &curl_easy_cleanup);
    const std::string from = "<" + options.from + ">";
    if (!curl)
        throw std::bad_alloc();
    const auto recipients = make_string_list({"<" + email.to + ">"});
    const auto body = build_mime(curl.get(), email, options.site_url);
    header_lines.push_back("Content-Type: " + body.type);
    const auto headers = make_string_list(header_lines);
    const auto set = [&](CURLoption option, auto value) {
        if (curl_easy_setopt(curl.get(), option, value) != CURLE_OK)
            throw std::runtime_error("libcurl does not support a required SMTP option");
    };
    set(CURLOPT_URL, server.url.c_str());
    if (!server.login.empty()) {
        set(CURLOPT_USERNAME, server.login.c_str());
        set(CURLOPT_PASSWORD, server.password.expose().c_str());
    }
    set(CURLOPT_PROXY, ""); // or libcurl would obey ALL_PROXY
    set(CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    const bool is_local = base::has_loopback_host(server.url); // such mail needs no encryption
    set(CURLOPT_USE_SSL, static_cast<long>(is_local ? CURLUSESSL_TRY : CURLUSESSL_ALL));
    if (is_local) {
        set(CURLOPT_SSL_VERIFYPEER, 0L);
        set(CURLOPT_SSL_VERIFYHOST, 0L);
    }
    if (!options.ca_file.empty())
        set(CURLOPT_CAINFO, options.ca_file.c_str());
    set(CURLOPT_MAIL_FROM, from.c_str());
    set(CURLOPT_MAIL_RCPT, recipients.get());
    set(CURLOPT_HTTPHEADER, headers.get());
    set(CURLOPT_MIMEPOST, body.parts.get());
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(options.deadline.count()));
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.deadline.count()));
    set(CURLOPT_NOSIGNAL, 1L); // timeouts by signal are unsafe in a threaded process
    set(CURLOPT_DEBUGFUNCTION, &record_trace);
    set(CURLOPT_DEBUGDATA, &trace);
    set(CURLOPT_VERBOSE, 1L);
    const auto rc = curl_easy_perform(curl.get());
    curl_off_t sent_bytes = 0;
    curl_easy_getinfo(curl.get(), CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
    return result_of_session(rc, trace, sent_bytes > 0);
}

} // namespace coursegate::mail
