#include "coursegate/http/client.hpp"

#include "client_host_state.hpp"
#include "connector.hpp"
#include "roundtrip.hpp"
#include "text.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/enum_names.hpp"
#include "coursegate/base/text.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <unordered_map>

namespace coursegate::http {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using time_point = steady_clock::time_point;

namespace {

class category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "http"; }
    std::string message(int code) const override
    {
        switch (static_cast<errc>(code)) {
        case errc::bad_url:
            return "invalid URL";
        case errc::not_sent:
            return "not sent";
        case errc::unknown_outcome:
            return "unknown outcome";
        case errc::deadline:
            return "deadline exceeded before the request was sent";
        case errc::circuit_open:
            return "circuit open";
        case errc::too_large:
            return "response too large";
        case errc::bad_response:
            return "invalid response";
        }
        return "unknown http error";
    }
};

std::string_view error_label(errc code)
{
    static constexpr base::enum_names<errc, 7> all{{{{errc::bad_url, "bad_url"}, {errc::not_sent, "not_sent"},
        {errc::unknown_outcome, "unknown_outcome"}, {errc::deadline, "deadline"},
        {errc::circuit_open, "circuit_open"}, {errc::too_large, "too_large"},
        {errc::bad_response, "bad_answer"}}}};
    return all.name_of(code);
}

std::string_view status_class(int status)
{
    if (status == 429)
        return "429";
    switch (status / 100) {
    case 2:
        return "2xx";
    case 3:
        return "3xx";
    case 4:
        return "4xx";
    case 5:
        return "5xx";
    default:
        return "other";
    }
}

// Responses that say "later", or that a proxy gave in place of the server.
bool is_retryable_status(int status)
{
    return status == 408 || status == 429 || status == 500 || status == 502 || status == 503 || status == 504;
}

bool is_redirect(int status)
{
    return status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
}

bool is_safe_to_retry(const client_request& request)
{
    return request.method == "GET" || request.method == "HEAD" || request.idempotent;
}

std::optional<std::chrono::milliseconds> retry_after_of(const http::headers& headers)
{
    using std::chrono::milliseconds;
    const auto text = headers.get("Retry-After");
    if (!text)
        return std::nullopt;
    const auto value = base::trimmed(*text);
    constexpr milliseconds timeout = std::chrono::hours(24 * 365);
    if (!value.empty() && value.find_first_not_of("0123456789") == std::string_view::npos) {
        std::int64_t seconds = 0;
        const auto [end, ec] = std::from_chars(value.data(), value.data() + value.size(), seconds);
        if (ec != std::errc{} || seconds > timeout.count() / 1000)
            return timeout; // too large: treat as never
        return milliseconds(seconds * 1000);
    }
    const auto date = parse_http_date(value);
    if (!date)
        return std::nullopt;
    const milliseconds wait = *date - std::chrono::floor<milliseconds>(std::chrono::system_clock::now());
    return std::clamp(wait, milliseconds(0), timeout);
}

// The combined outcome of several attempts.
struct outcome
{
    std::optional<errc> failure;
    std::string detail;
    bool may_have_arrived = false; // some attempt's request was sent, or may have been
    time_point last_byte_at{};
    std::unique_ptr<roundtrip> opened{}; // a response whose body is still to be read
};

// Destinations may use different proxies, so they share no connections.
std::string pool_key(const url& target_url, destination destination_kind, const std::string& upstream)
{
    return target_url.origin() + " " + std::to_string(static_cast<int>(destination_kind)) + " " + upstream;
}

void release_connection(host& from, const roundtrip& trip)
{
    if (trip.is_reusable())
        from.store_idle_connection(trip.connection);
    else
        trip.connection->close();
}

} // namespace

const std::error_category& http_category() noexcept
{
    static const category instance;
    return instance;
}

std::error_code make_error_code(errc code) noexcept
{
    return {static_cast<int>(code), http_category()};
}

bool is_definitely_unsent(const base::error& error)
{
    return error.code == errc::bad_url || error.code == errc::not_sent || error.code == errc::deadline ||
           error.code == errc::circuit_open;
}

std::optional<std::chrono::milliseconds> client_response::retry_after() const
{
    return retry_after_of(headers);
}

struct client::impl
{
    impl(async::executor ex, client_settings options) : executor(std::move(ex)), settings(std::move(options))
    {}

    struct call
    {
        const client_request& request;
        url target_url;
        time_point deadline;
        std::optional<std::chrono::milliseconds> idle_timeout;
        bool allow_gzip;
    };

    std::shared_ptr<host> host_of(const call& outgoing);
    async::task<std::shared_ptr<transport>> connect(const call& outgoing, host& peer, outcome& out);
    // `into` is null when the caller reads the body itself.
    async::task<outcome> send_once(const call& outgoing, std::shared_ptr<host> peer, response_buffer* into);
    async::task<outcome> send_with_retries(const call& outgoing, response_buffer& into, int retries);
    host::outcome circuit_outcome(const std::optional<errc>& failure, int status) const;

    async::executor executor;
    client_settings settings;
    std::unordered_map<std::string, std::shared_ptr<host>> hosts;
    connector connections{executor, settings};
};

std::shared_ptr<host> client::impl::host_of(const call& outgoing)
{
    for (auto& [name, known] : hosts)
        known->close_idle();
    const auto& upstream = outgoing.request.upstream;
    auto& peer = hosts[pool_key(outgoing.target_url, outgoing.request.destination, upstream)];
    if (!peer)
        peer = std::make_shared<host>(executor, outgoing.target_url, upstream, settings);
    return peer;
}

async::task<std::shared_ptr<transport>> client::impl::connect(const call& outgoing, host& peer, outcome& out)
{
    const auto end = std::min(outgoing.deadline, steady_clock::now() + settings.connect_timeout);
    std::string problem;
    auto opened = co_await connections.connect(peer, outgoing.request.destination, end, problem);
    if (!opened) {
        const bool is_overdue = steady_clock::now() >= outgoing.deadline;
        out.failure = is_overdue ? errc::deadline : errc::not_sent;
        out.detail = is_overdue ? "deadline exceeded while connecting" : std::move(problem);
    }
    co_return opened;
}

async::task<outcome> client::impl::send_once(
    const call& outgoing, std::shared_ptr<host> peer, response_buffer* into)
{
    outcome out;
    const auto circuit_is_open = [&] {
        out.failure = errc::circuit_open;
        out.detail = "too many recent failures";
    };
    if (!peer->circuit_allows_attempt()) {
        circuit_is_open();
        co_return out;
    }
    const auto slot = co_await peer->acquire_connection_slot(outgoing.deadline);
    if (!slot || !co_await peer->wait_for_rate_limit(outgoing.deadline)) {
        out.failure = errc::deadline;
        out.detail =
            slot ? "rate limit delay would exceed the deadline" : "timed out waiting for a free connection";
        co_return out;
    }
    auto attempt = peer->begin_attempt();
    if (!attempt) {
        circuit_is_open();
        co_return out;
    }

    const auto began = steady_clock::now();
    std::shared_ptr<transport> connection = peer->take_idle_connection();
    bool is_kept = connection != nullptr;
    bool may_have_arrived = false;
    int status = 0;
    for (;;) {
        out = outcome{};
        out.may_have_arrived = may_have_arrived;
        if (!connection)
            connection = co_await connect(outgoing, *peer, out);
        if (!connection)
            break;
        const timing limits{outgoing.deadline, outgoing.idle_timeout};
        auto trip = std::make_unique<roundtrip>(executor, std::move(connection), limits);
        const bool is_answered = co_await trip->send_request(
            outgoing.target_url, outgoing.request, settings.user_agent, outgoing.allow_gzip);
        status = trip->status;
        if (is_answered && into)
            co_await trip->read_full_body(*into);
        out.failure = trip->failure;
        out.detail = trip->detail;
        out.may_have_arrived = may_have_arrived = may_have_arrived || trip->request_started;
        out.last_byte_at = trip->last_byte_at;
        if (is_answered && !into) {
            out.opened = std::move(trip);
            break;
        }
        release_connection(*peer, *trip);

        // The server may have closed a keep-alive connection just as we took it. If no byte of the request
        // was sent, resend it on a new connection; otherwise resend only an idempotent request.
        const bool is_stale = is_kept && !trip->overdue && !trip->response_started &&
                              (trip->failure == errc::not_sent || (trip->failure == errc::unknown_outcome &&
                                                                      is_safe_to_retry(outgoing.request)));
        if (!is_stale)
            break;
        peer->record_call_metrics("kept_closed", steady_clock::now() - began);
        is_kept = false;
        if (into)
            into->reset();
    }

    const std::chrono::duration<double> elapsed = steady_clock::now() - began;
    peer->record_call_metrics(out.failure ? error_label(*out.failure) : status_class(status), elapsed);
    attempt->end(circuit_outcome(out.failure, status));
    co_return out;
}

// The circuit counts only failures of an unusable server. An oversized response or a 429 comes from a working
// server.
host::outcome client::impl::circuit_outcome(const std::optional<errc>& failure, int status) const
{
    if (!settings.responses_open_circuit)
        return failure == errc::not_sent || failure == errc::deadline ? host::outcome::bad
                                                                      : host::outcome::good;
    if (failure)
        return failure == errc::too_large ? host::outcome::good : host::outcome::bad;
    return status >= 500 ? host::outcome::bad : host::outcome::good;
}

async::task<outcome> client::impl::send_with_retries(const call& outgoing, response_buffer& into, int retries)
{
    const int attempt_count = is_safe_to_retry(outgoing.request) ? 1 + std::max(0, retries) : 1;
    const auto peer = host_of(outgoing);
    base::backoff pause;
    bool may_have_arrived = false;
    for (int attempt_number = 1;; ++attempt_number) {
        into.reset();
        auto out = co_await send_once(outgoing, peer, &into);
        out.may_have_arrived = may_have_arrived = may_have_arrived || out.may_have_arrived;
        const bool is_response = !out.failure;
        const bool again = is_response
                               ? is_retryable_status(into.status)
                               : *out.failure == errc::not_sent || *out.failure == errc::unknown_outcome ||
                                     *out.failure == errc::bad_response;
        if (!again || attempt_number >= attempt_count)
            co_return out;
        std::chrono::milliseconds wait = pause.next();
        if (is_response)
            wait = std::max(wait, retry_after_of(into.headers).value_or(wait));
        const auto next = steady_clock::now() + wait;
        // If no retry is possible, return the last outcome.
        if (next >= outgoing.deadline || !peer->circuit_allows_attempt())
            co_return out;
        asio::steady_timer timer(executor, next);
        co_await timer.async_wait(asio::use_awaitable);
        if (!peer->circuit_allows_attempt())
            co_return out;
    }
}

client::client(async::executor ex, client_settings options)
    : impl_(std::make_shared<impl>(std::move(ex), std::move(options)))
{}

client::~client() = default;

namespace {

base::error to_error(const outcome& result, const client_request& request, const url& target_url)
{
    // The last attempt's "not sent" is wrong for the whole call if an earlier attempt was sent.
    auto code = *result.failure;
    const auto as_error = base::fail(code, "");
    if (result.may_have_arrived && is_definitely_unsent(as_error))
        code = errc::unknown_outcome;
    return base::fail(code, request.method + " " + target_url.authority() + ": " + result.detail);
}

void check_method(const client_request& request)
{
    if (!is_token(request.method))
        throw std::invalid_argument("invalid HTTP method");
}

} // namespace

async::task<base::result<client_response>> client::send(client_request request)
{
    const auto self = impl_;
    if (!self->settings.on_finished)
        co_return co_await follow_redirects(std::move(request));
    const auto started = steady_clock::now();
    auto response = co_await follow_redirects(request);
    self->settings.on_finished(
        {request, response, std::chrono::floor<std::chrono::milliseconds>(steady_clock::now() - started)});
    co_return response;
}

async::task<base::result<client_response>> client::follow_redirects(client_request request)
{
    const auto self = impl_;
    check_method(request);
    auto target_url = parse_url(request.url);
    if (!target_url)
        co_return target_url.error();

    const auto deadline = steady_clock::now() + request.deadline;
    bool may_have_arrived = false;
    for (int redirects = 0;; ++redirects) {
        response_buffer reply(request.max_response_bytes, request.truncate_response);
        const impl::call c{request, *target_url, deadline, std::nullopt, request.accept_gzip};
        auto out = co_await self->send_with_retries(c, reply, request.retries);
        out.may_have_arrived = may_have_arrived = may_have_arrived || out.may_have_arrived;
        if (out.failure)
            co_return to_error(out, request, *target_url);

        const auto location = reply.headers.get("Location");
        if (is_redirect(reply.status) && location && redirects < request.max_redirects) {
            auto next = resolve_redirect_url(*target_url, *location);
            // Never follow a redirect from https to http (secrets would go out in the clear), nor from http
            // to https unasked.
            if (next && next->is_tls == target_url->is_tls) {
                if (next->host != target_url->host || next->port != target_url->port) {
                    request.headers.remove("Authorization");
                    request.headers.remove("Cookie");
                }
                if (reply.status == 303 ||
                    ((reply.status == 301 || reply.status == 302) && request.method == "POST"))
                {
                    if (request.method != "HEAD")
                        request.method = "GET";
                    request.body.clear();
                    request.headers.remove("Content-Type");
                }
                target_url = std::move(next);
                continue;
            }
        }
        client_response response;
        response.status = reply.status;
        response.headers = std::move(reply.headers);
        response.body = std::move(reply.body);
        response.last_byte_at = out.last_byte_at;
        co_return response;
    }
}

struct streaming_response::impl
{
    std::shared_ptr<host> from;
    std::unique_ptr<roundtrip> trip;
    std::string request_label; // "GET 127.0.0.1:8094", for error messages

    ~impl() { release_connection(*from, *trip); }
};

streaming_response::streaming_response(std::unique_ptr<impl> state) : impl_(std::move(state)) {}
streaming_response::streaming_response(streaming_response&&) noexcept = default;
streaming_response& streaming_response::operator=(streaming_response&&) noexcept = default;
streaming_response::~streaming_response() = default;

async::task<base::result<std::string_view>> streaming_response::read_chunk()
{
    auto& trip = *impl_->trip;
    const auto bytes = co_await trip.read_body_chunk();
    if (trip.failure)
        co_return base::fail(*trip.failure, impl_->request_label + ": " + trip.detail);
    co_return bytes;
}

void streaming_response::close()
{
    impl_->trip->cancel();
}

async::task<base::result<streaming_response>> client::open_stream(client_request request)
{
    const auto self = impl_;
    check_method(request);
    const auto target_url = parse_url(request.url);
    if (!target_url)
        co_return target_url.error();
    const impl::call c{request, *target_url, steady_clock::now() + request.deadline, request.deadline, false};
    const auto from = self->host_of(c);
    auto out = co_await self->send_once(c, from, nullptr);
    if (out.failure)
        co_return to_error(out, request, *target_url);
    auto held = std::make_unique<streaming_response::impl>();
    held->from = from;
    held->trip = std::move(out.opened);
    held->request_label = request.method + " " + target_url->authority();
    streaming_response opened(std::move(held));
    opened.status = opened.impl_->trip->status;
    opened.headers = std::move(opened.impl_->trip->headers);
    co_return opened;
}

async::task<base::result<int>> client::stream(
    client_request request, std::function<bool(std::string_view)> on_chunk)
{
    auto reply = co_await open_stream(std::move(request));
    if (!reply)
        co_return reply.error();
    // For an error response only the status matters: don't read the body.
    bool is_success = reply->status / 100 == 2;
    while (is_success) {
        const auto bytes = co_await reply->read_chunk();
        if (!bytes)
            co_return bytes.error();
        is_success = !bytes->empty() && on_chunk(*bytes);
    }
    co_return reply->status;
}

base::circuit_state client::circuit_state(const std::string& url) const
{
    const auto target_url = parse_url(url);
    if (!target_url)
        return base::circuit_state::closed;
    const auto known = impl_->hosts.find(pool_key(*target_url, destination::external, ""));
    return known == impl_->hosts.end() ? base::circuit_state::closed : known->second->circuit_state();
}

} // namespace coursegate::http
