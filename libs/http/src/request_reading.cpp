// How a connection reads its next request, and which requests it refuses without calling a handler.
#include "exchange.hpp"
#include "gather_write.hpp"
#include "plain_cookies.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/base/trace.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/log/log.hpp"

#include <boost/beast/http/error.hpp>

#include <algorithm>

namespace coursegate::http {

namespace beast_http = boost::beast::http;

namespace {

bool is_request_id(std::string_view text)
{
    return !text.empty() && text.size() <= 64 && std::all_of(text.begin(), text.end(), [](unsigned char c) {
        return c < 128 && (std::isalnum(c) || c == '-' || c == '_' || c == '.');
    });
}

async::task<void> run_body_check(const route& matched, request& incoming, std::size_t bytes, admission& out)
{
    auto decision = co_await matched.admit(incoming, bytes);
    out = std::move(decision);
}

// Memory is reserved for a large body while it arrives, and other requests may be waiting for that memory. So after a
// short grace it must arrive at half the speed that it needs to meet its deadline. A form has the whole time, because a
// phone's connection may pause for seconds.
std::chrono::milliseconds time_allowed_for_body(
    std::size_t received, std::size_t reserved, std::chrono::milliseconds deadline)
{
    constexpr std::size_t max_unpaced_bytes = 128 << 10;
    constexpr std::chrono::milliseconds grace{2'000};
    if (reserved <= max_unpaced_bytes)
        return deadline;
    const auto earned =
        2 * deadline * static_cast<std::int64_t>(received) / static_cast<std::int64_t>(reserved);
    return std::min(deadline, grace + earned);
}

} // namespace

response body_too_large(std::size_t limit)
{
    constexpr std::size_t kilobyte = 1024;
    const auto limit_text =
        limit % kilobyte == 0 ? std::to_string(limit / kilobyte) + " KB" : std::to_string(limit) + " bytes";
    return response::error(
        413, "body_too_large", "The request body is too large: at most " + limit_text + " allowed.");
}

bool connection::reject_request(exchange& current, int status, std::string slug, std::string message)
{
    current.keep_alive = false;
    current.refusal = response::error(status, std::move(slug), std::move(message));
    if (current.request.request_id.empty())
        current.request.request_id = base::to_string(base::new_uuid());
    return true;
}

bool connection::reject_large_header(exchange& current)
{
    return reject_request(current, 431, "header_too_large", "The request headers are too large.");
}

bool connection::reject_large_body(exchange& current)
{
    current.keep_alive = false;
    current.is_refusal_rendered = current.admitted.refusal.has_value();
    current.refusal =
        current.is_refusal_rendered ? std::move(*current.admitted.refusal) : body_too_large(current.max_body);
    return true;
}

async::task<void> connection::prepare_body(exchange& current)
{
    const auto& matched_route = *current.match.found;
    const auto declared = current.parser->content_length();
    current.max_body = matched_route.body_limit > 0 ? matched_route.body_limit : core_->settings.body_limit;
    if (declared.value_or(0) > current.max_body) {
        reject_large_body(current);
        co_return;
    }
    const std::size_t bytes = declared.value_or(current.max_body);
    if (!matched_route.admit || bytes <= unchecked_body)
        co_return;

    const auto kept = current.shared_from_this();
    const std::function<async::task<void>()> check = [kept, bytes] {
        return run_body_check(*kept->match.found, kept->request, bytes, kept->admitted);
    };
    const bool is_answered = co_await run_route_with_deadline(kept, std::chrono::milliseconds(0), check);
    if (!is_answered)
        co_return;
    phase_ = phase::reading;
    timed_out_ = false;
    watchdog_->set_deadline(core_->settings.read_deadline);
    current.admitted_at = steady_clock::now();
    current.reserved_bytes = current.admitted.held ? bytes : 0;
    if (!current.admitted.refusal)
        current.request.body.reserve(bytes); // a body that grows by appending is copied again and again
    else if (!declared && current.admitted.refusal->status == 413)
        current.max_body = unchecked_body; // a chunked body may still turn out to be short
    else
        reject_large_body(current);
}

void connection::keep_body_on_pace(const exchange& current)
{
    if (current.reserved_bytes == 0)
        return;
    // A chunked body reserves the route's whole limit, but may be a small file on a slow connection.
    constexpr std::size_t assumed_chunked_bytes = 1 << 20;
    const auto expected = current.parser->content_length()
                              ? current.reserved_bytes
                              : std::min(current.reserved_bytes, assumed_chunked_bytes);
    watchdog_->set_deadline(current.admitted_at + time_allowed_for_body(current.request.body.size(), expected,
                                                      core_->settings.read_deadline));
}

void connection::begin_waiting()
{
    phase_ = phase::idle;
    timed_out_ = false;
    watchdog_->set_deadline(first_ ? core_->settings.read_deadline : core_->settings.idle_deadline);
    first_ = false;
}

void connection::on_first_byte(exchange& current)
{
    // Old clients send an empty line after a body.
    while (buffer_.size() > 0 && (*static_cast<const char*>(buffer_.data().data()) == '\r' ||
                                     *static_cast<const char*>(buffer_.data().data()) == '\n'))
        buffer_.consume(1);
    if (buffer_.size() > 0) {
        phase_ = phase::reading;
        current.began = steady_clock::now();
        watchdog_->set_deadline(core_->settings.read_deadline);
    }
}

async::task<bool> connection::read_request(exchange& current)
{
    const auto& limits = core_->settings;
    auto& parser = current.parser.emplace(current.request);
    parser.header_limit(static_cast<std::uint32_t>(limits.header_limit));
    parser.body_limit(boost::none); // set after the head, from the route's limit

    // What a request may cost on the wire: chunk heads and extensions count too.
    const auto limit = [&] { return limits.header_limit + 2 * current.max_body + 64 * 1024; };
    std::size_t total = 0;
    bool head_seen = false;

    begin_waiting();
    for (;;) {
        if (phase_ == phase::idle)
            on_first_byte(current);
        bool need_more = true;
        if (buffer_.size() > 0) {
            error_code ec;
            const auto used = parser.put(buffer_.data(), ec);
            buffer_.consume(used);
            total += used;
            need_more = ec == beast_http::error::need_more || buffer_.size() == 0;
            if (ec == beast_http::error::need_more)
                ec = {};
            if (ec == beast_http::error::header_limit)
                co_return reject_large_header(current);
            if (ec == beast_http::error::body_limit || total > limit())
                co_return reject_large_body(current);
            if (ec)
                co_return reject_request(current, 400, "malformed_request", "Malformed HTTP request.");
            if (!head_seen && parser.is_header_done()) {
                head_seen = true;
                if (total > limits.header_limit)
                    co_return reject_large_header(current);
                if (!validate_head(current, parser.is_done()))
                    co_return true;
                if (parser.is_done())
                    break;
                co_await prepare_body(current);
                if (current.refusal)
                    co_return true;
                parser.body_limit(current.max_body);
                if (buffer_.size() == 0 && parser.version == 11 &&
                    equals_ignore_case(parser.expect, "100-continue"))
                {
                    std::size_t written = 0;
                    const write_buffers buffers = {to_buffer("HTTP/1.1 100 Continue\r\n\r\n"), {}, {}};
                    if (const auto failed = co_await write_all(socket_, buffers, written); failed)
                        co_return false;
                }
            }
            if (parser.is_done())
                break;
        }
        if (!need_more)
            continue;

        const auto capacity = buffer_.max_size() - buffer_.size();
        if (capacity == 0)
            co_return head_seen ? reject_request(current, 400, "malformed_request",
                                      "A chunk header or trailer in the request is too long.")
                                : reject_large_header(current);
        keep_body_on_pace(current);
        const auto space = buffer_.prepare(std::min<std::size_t>(capacity, head_seen ? 16 * 1024 : 4 * 1024));
        error_code ec;
        const auto count =
            co_await socket_.async_read_some(space, asio::redirect_error(asio::use_awaitable, ec));
        buffer_.commit(count);
        if (timed_out_ && phase_ == phase::reading)
            co_return reject_request(current, 408, "request_timeout", "Timed out reading the request.");
        if (ec || (last_ && phase_ == phase::idle && buffer_.size() == 0))
            co_return false;
    }

    current.keep_alive = parser.keep_alive();
    co_return true;
}

bool connection::split_target(exchange& current)
{
    auto& request = current.request;
    std::string_view target = request.target;
    // A client that takes us for a proxy sends the absolute form; servers must accept it (RFC 9112 3.2.2).
    for (const std::string_view scheme : {"http://", "https://"})
        if (target.size() > scheme.size() && equals_ignore_case(target.substr(0, scheme.size()), scheme)) {
            const auto slash = target.find_first_of("/?", scheme.size());
            target = slash == std::string_view::npos ? "/" : target.substr(slash);
        }
    const auto question = target.find('?');
    const auto path = target.substr(0, question);
    if (path.empty() || path.front() != '/' || target.contains('#'))
        return false;
    auto decoded = percent_decode(path);
    if (!decoded)
        return false;
    request.path = std::move(*decoded);
    if (question != std::string_view::npos)
        request.query = query::parse(target.substr(question + 1));
    current.match = core_->router.find(request.method, path);
    request.path_parameters = std::move(current.match.parameters);
    return true;
}

bool connection::validate_head(exchange& current, bool is_complete)
{
    auto& request = current.request;
    const auto& parser = *current.parser;

    if (core_->settings.plain_cookies && request.headers.has("Cookie"))
        request.headers.set("Cookie", with_prefixed_cookies(*request.headers.get("Cookie")));
    request.remote_address = caller_address(request.headers);
    const auto id = request.headers.get("X-Request-Id");
    request.request_id = id && is_request_id(*id) ? *id : base::to_string(base::new_uuid());
    request.traceparent = request.headers.get("traceparent").value_or("");
    if (base::trace_id_of(request.traceparent).empty())
        request.traceparent = base::new_traceparent();
    request.log = log::logger().with(
        {{"request_id", request.request_id}, {"trace_id", base::trace_id_of(request.traceparent)}});

    // A refusal closes the connection unless the request is complete and its end is certain: the bytes that
    // follow may not be a new request.
    const auto refuse = [&](response reply) {
        current.keep_alive = is_complete && reply.status != 400 && reply.status != 501 && parser.keep_alive();
        current.refusal = std::move(reply);
        return false;
    };
    if (parser.version == 11 ? parser.hosts != 1 : parser.hosts > 1)
        return refuse(response::error(400, "malformed_request", "Exactly one Host header is required."));
    if (!parser.transfer_encoding.empty()) {
        // Accept only unambiguous framing: a proxy in front must see the same end of the message as we do.
        if (parser.version != 11)
            return refuse(response::error(400, "malformed_request", "Transfer-Encoding requires HTTP/1.1."));
        if (!equals_ignore_case(base::trimmed(parser.transfer_encoding), "chunked")) {
            auto no =
                response::error(501, "unknown_coding", "Only the transfer coding \"chunked\" is supported.");
            return refuse(std::move(no));
        }
    }
    const auto fields =
        static_cast<std::size_t>(std::count(request.target.begin(), request.target.end(), '&'));
    if (core_->settings.query_fields > 0 && fields >= core_->settings.query_fields)
        return refuse(response::error(400, "malformed_target", "The request has too many query parameters."));
    if (!split_target(current))
        return refuse(response::error(400, "malformed_target", "Malformed request target."));
    if (!current.match.found && current.match.allow.empty())
        return refuse(response::error(404, "not_found", "Not found."));
    if (!current.match.found) {
        auto no = response::error(405, "method_not_allowed", "Method not allowed: " + request.method + ".");
        no.headers.set("Allow", current.match.allow);
        return refuse(std::move(no));
    }
    if (!parser.expect.empty() && !equals_ignore_case(parser.expect, "100-continue"))
        return refuse(response::error(417, "unknown_expectation", "Only Expect: 100-continue is supported."));
    // The per-address limit also applies to each client behind a proxy.
    if (request.remote_address != peer_ && !count_against_address(request.remote_address)) {
        refuse(overloaded_response());
        current.keep_alive = false;
        return false;
    }
    return true;
}

// True if the trusted proxy that terminates TLS says so; the header is ignored from any other peer.
bool connection::arrived_over_tls(const http::headers& headers) const
{
    return equals_ignore_case(headers.get("X-Forwarded-Proto").value_or(""), "https") &&
           core_->proxies.contains(peer_);
}

std::string connection::caller_address(const http::headers& headers) const
{
    auto found = core_->proxies.caller_of(peer_, headers);
    if (!found.unreadable.empty())
        core_->warn_about_proxy(peer_, found.unreadable);
    return std::move(found.address);
}

} // namespace coursegate::http
