// How a connection writes a response, and what the access log records.
#include "exchange.hpp"
#include "gather_write.hpp"
#include "plain_cookies.hpp"

#include "coursegate/log/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace coursegate::http {

std::string connection::format_head(const exchange& current, const response& reply, bool is_stream) const
{
    std::string out;
    out.reserve(640);
    out += "HTTP/1.1 ";
    const auto status = static_cast<unsigned>(reply.status);
    out += static_cast<char>('0' + status / 100);
    out += static_cast<char>('0' + status / 10 % 10);
    out += static_cast<char>('0' + status % 10);
    out += ' ';
    out += reason_phrase(reply.status);
    out += "\r\n";
    out += core_->cached_date_header();
    bool custom_security = false;
    for (const auto& [name, value] : reply.headers.all()) {
        // The server sets these headers itself, because it controls the framing.
        if (equals_ignore_case(name, "Content-Length") || equals_ignore_case(name, "Transfer-Encoding") ||
            equals_ignore_case(name, "Connection") || equals_ignore_case(name, "Date") ||
            equals_ignore_case(name, "X-Request-Id"))
            continue;
        custom_security = custom_security || equals_ignore_case(name, "Referrer-Policy") ||
                          equals_ignore_case(name, "Content-Security-Policy") ||
                          equals_ignore_case(name, "Permissions-Policy") ||
                          equals_ignore_case(name, "X-Content-Type-Options");
        out += name;
        out += ": ";
        if (core_->settings.plain_cookies && equals_ignore_case(name, "Set-Cookie"))
            out += to_plain_cookie(value);
        else
            out += value;
        out += "\r\n";
    }
    if (core_->settings.security_headers) {
        if (!custom_security)
            out += core_->security_lines;
        else
            for (std::string_view rest = core_->security_lines; !rest.empty();) {
                const auto line = rest.substr(0, rest.find('\n') + 1);
                rest.remove_prefix(line.size());
                if (!reply.headers.has(line.substr(0, line.find(':'))))
                    out += line;
            }
    }
    if (core_->settings.security_headers && arrived_over_tls(current.request.headers))
        out += "Strict-Transport-Security: max-age=31536000\r\n";
    out += "X-Request-Id: ";
    out += current.request.request_id;
    out += "\r\n";
    if (is_stream) {
        if (current.parser->version == 11)
            out += "Transfer-Encoding: chunked\r\n";
        out += "Connection: close\r\n";
    }
    else {
        if (!has_no_body(reply.status) && !reply.stream)
            fmt::format_to(std::back_inserter(out), "Content-Length: {}\r\n", reply.body.size());
        if (!current.keep_alive)
            out += "Connection: close\r\n";
        else if (current.parser->version != 11)
            out += "Connection: keep-alive\r\n";
    }
    out += "\r\n";
    return out;
}

namespace {

// A path parameter longer than any of our ids or names may be a misplaced token.
constexpr std::size_t max_logged_segment = 48;

// True for statuses that deny access or enforce a limit.
bool is_refusal(int status, bool is_route)
{
    return status == 401 || status == 403 || status == 413 || status == 429 || status == 431 ||
           (status == 404 && is_route);
}

bool is_loggable_segment(std::string_view segment)
{
    return segment.size() <= 24 &&
           std::count_if(segment.begin(), segment.end(), [](char c) { return c >= '0' && c <= '9'; }) < 6;
}

// The path for the log, without secrets. An unknown path may be a truncated or mistyped path with a secret in
// it, so only its first word is logged; that word shows what the client wanted.
std::string redacted_path(const request& incoming, const router::match& match)
{
    const auto is_long = [](const auto& parameter) { return parameter.second.size() > max_logged_segment; };
    if (match.secret)
        return *match.secret;
    if (match.found && std::any_of(incoming.path_parameters.begin(), incoming.path_parameters.end(), is_long))
        return match.found->pattern;
    if (match.found)
        return incoming.path;
    const auto end = std::min(incoming.path.find('/', 1), incoming.path.size());
    const auto first = incoming.path.substr(0, end);
    return (is_loggable_segment(first) ? first : "/…") + (end < incoming.path.size() ? "/…" : "");
}

} // namespace

// Never logs the query, which may hold a token, an email address or a name.
void connection::log_request(const exchange& current, int status, std::size_t bytes)
{
    const auto took = std::chrono::duration<double>(steady_clock::now() - current.began);
    core_->record_request_metrics(current.request.method, current.match, status, took);
    if (!core_->settings.access_log || !log::enabled(log::level::info))
        return;
    const auto& request = current.request;
    const auto network = anonymize_address(request.remote_address.empty() ? peer_ : request.remote_address);
    const auto path = request.path.empty() ? std::string() : redacted_path(request, current.match);
    const auto method = request.method.substr(0, 16);
    const auto ms = std::round(took.count() * 1e5) / 100;
    const auto kind = fmt::format(
        "{} {} {} {}", network, status, method, current.match.found ? current.match.found->pattern : "");
    auto& lines = status >= 400 ? core_->refusals : core_->requests;
    const auto* const message = is_refusal(status, current.match.found != nullptr) ? "refused" : "request";
    if (path.empty()) // the request could not be parsed, so it has no logger
        lines.write(kind, log::logger(), log::level::info, message,
            {{"request_id", request.request_id}, {"network", network}, {"status", status}, {"ms", ms},
                {"bytes", bytes}});
    else
        lines.write(kind, request.log, log::level::info, message,
            {{"method", method}, {"path", path}, {"network", network}, {"status", status}, {"ms", ms},
                {"bytes", bytes}});
    core_->refusals.write_summaries();
}

async::task<bool> connection::send_response(exchange& current, response& reply)
{
    error_code ignored;
    if (last_ || reply.abort != abort_kind::none)
        current.keep_alive = false;
    if (reply.abort == abort_kind::before_head) {
        log_request(current, reply.status, 0);
        socket_.close(ignored);
        co_return false;
    }
    phase_ = phase::writing;
    timed_out_ = false;
    watchdog_->set_deadline(core_->settings.write_deadline);
    const bool bodiless = current.request.method == "HEAD" || has_no_body(reply.status);
    // Has the full Content-Length, even if only half the body follows.
    const auto top = format_head(current, reply, /*is_stream=*/false);
    std::string_view body = bodiless ? std::string_view{} : std::string_view(reply.body);
    if (reply.abort == abort_kind::truncated)
        body = body.substr(0, body.size() / 2);
    const write_buffers buffers = {to_buffer(top), to_buffer(body), {}};
    std::size_t written = 0;
    const auto ec = co_await write_all(socket_, buffers, written);
    log_request(current, reply.status, written > top.size() ? written - top.size() : 0);
    if (ec || reply.abort == abort_kind::truncated)
        socket_.close(ignored);
    co_return !ec && current.keep_alive;
}

} // namespace coursegate::http
