#include "handlers/middleware/fault_injector.hpp"

#include "handlers/model/api.hpp"

#include "coursegate/base/uuid.hpp"

#include <nlohmann/json.hpp>
#include <zlib.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::sandbox {

namespace {

constexpr int default_timeout_ms = 15'000; // beyond the deadline of 10 s that callers have
constexpr int default_lateness_ms = 120'000;

http::response raw_json_response(int status, std::string body)
{
    return http::response::text(status, std::move(body), "application/json");
}

http::response failed_status_200_response(const std::string& message)
{
    nlohmann::ordered_json body{{"Status", "Failed"}};
    if (!message.empty())
        body["Message"] = message;
    return raw_json_response(200, body.dump());
}

http::response proxy_error_page(int status, const std::string& title)
{
    return http::response::text(status,
        "<html>\r\n<head><title>" + title + "</title></head>\r\n<body>\r\n<center><h1>" + title +
            "</h1></center>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n",
        "text/html");
}

http::response aborted_response(http::abort_kind kind)
{
    http::response out;
    out.abort = kind;
    return out;
}

http::response bot_status_error(int status, int retry_after)
{
    const std::string text = status == 401   ? "Unauthorized"
                             : status == 403 ? "Forbidden: bot was blocked by the user"
                             : status == 404 ? "Not Found"
                             : status == 429 ? "Too Many Requests: retry after " + std::to_string(retry_after)
                                             : "Internal Server Error: restart";
    nlohmann::ordered_json body{{"ok", false}, {"error_code", status}, {"description", text}};
    if (status == 429)
        body["parameters"] = {{"retry_after", retry_after}};
    auto out = raw_json_response(status, body.dump());
    if (status == 429)
        out.headers.set("Retry-After", std::to_string(retry_after));
    return out;
}

http::response yookassa_status_error(int status, int retry_after)
{
    const std::string code = status == 401   ? "invalid_credentials"
                             : status == 403 ? "forbidden"
                             : status == 404 ? "not_found"
                             : status == 429 ? "too_many_requests"
                                             : "internal_server_error";
    nlohmann::ordered_json body{{"type", "error"}, {"id", base::to_string(base::new_uuid())}, {"code", code},
        {"description", "Simulated by the sandbox"}};
    if (status == 429)
        body["retry_after"] = retry_after * 1000;
    return raw_json_response(status, body.dump());
}

http::response crypto_pay_status_error(int status)
{
    const std::string name = status == 401   ? "UNAUTHORIZED"
                             : status == 403 ? "METHOD_DISABLED"
                             : status == 404 ? "NOT_FOUND"
                             : status == 429 ? "TOO_MANY_REQUESTS"
                                             : "INTERNAL_SERVER_ERROR";
    return raw_json_response(
        status, nlohmann::ordered_json{{"ok", false}, {"error", {{"code", status}, {"name", name}}}}.dump());
}

http::response stripe_status_error(int status)
{
    nlohmann::ordered_json body;
    body["error"]["type"] = status == 500 ? "api_error" : "invalid_request_error";
    body["error"]["message"] = "Simulated by the sandbox";
    if (status == 404 || status == 429)
        body["error"]["code"] = status == 404 ? "resource_missing" : "rate_limit";
    return raw_json_response(status, body.dump());
}

// "/bot123:secret/sendMessage" → "/sendMessage"
std::string_view method_path(std::string_view path)
{
    const auto slash = path.find('/', 1);
    return slash == std::string_view::npos ? path : path.substr(slash);
}

// Each service's error response for an HTTP status.
http::response status_error_for(target service, std::string_view path, int status, int retry_after)
{
    if (service == target::model)
        return model_status_error(path, status, retry_after);
    if (service == target::boomstream) {
        const std::string message = status == 401 || status == 403 ? "Unauthorized"
                                    : status == 404                ? "Method not found"
                                    : status == 429                ? "Too many requests"
                                                                   : "Internal error";
        auto out = raw_json_response(status, R"({"Status":"Failed","Message":")" + message + "\"}");
        if (status == 429)
            out.headers.set("Retry-After", std::to_string(retry_after));
        return out;
    }
    if (service == target::telegram)
        return bot_status_error(status, retry_after);
    if (service == target::yookassa)
        return yookassa_status_error(status, retry_after);
    if (service == target::crypto_pay)
        return crypto_pay_status_error(status);
    if (service == target::stripe)
        return stripe_status_error(status);
    switch (status) {
    case 401: {
        auto out = raw_json_response(401, R"({"detail":"Authentication credentials were not provided."})");
        out.headers.set("WWW-Authenticate", "Bearer realm=\"api\"");
        return out;
    }
    case 403:
        return raw_json_response(403, R"({"detail":"You do not have permission to perform this action."})");
    case 404:
        return raw_json_response(404, R"({"detail":"Not found."})");
    case 429: {
        auto out = raw_json_response(429, R"({"detail":"Request was throttled. Expected available in )" +
                                              std::to_string(retry_after) + R"( seconds."})");
        out.headers.set("Retry-After", std::to_string(retry_after));
        return out;
    }
    default:
        return proxy_error_page(500, "500 Internal Server Error");
    }
}

} // namespace

struct fault_injector::impl : std::enable_shared_from_this<fault_injector::impl>
{
    explicit impl(world& simulated) : state(simulated) {}

    // Streams the body in small chunks.
    void throttle_body(http::response& response, std::size_t bytes_per_second)
    {
        static constexpr std::chrono::milliseconds chunk_interval{50};
        const std::size_t chunk = std::max<std::size_t>(1, bytes_per_second / 20);
        auto body = std::make_shared<const std::string>(std::move(response.body));
        response.body.clear();
        response.stream = [self = shared_from_this(), body, chunk](
                              http::stream_writer& out) -> async::task<void> {
            for (std::size_t offset = 0; offset < body->size(); offset += chunk) {
                const bool is_read = co_await out.write(std::string_view(*body).substr(offset, chunk));
                if (!is_read)
                    co_return;
                const auto ended = co_await self->waiting.wait(chunk_interval);
                if (ended == wait_registry::outcome::stopped)
                    co_return;
            }
        };
    }

    world& state;
    wait_registry waiting;
};

fault_injector::fault_injector(world& state) : impl_(std::make_shared<impl>(state)) {}
fault_injector::~fault_injector() = default;

async::task<void> fault_injector::start()
{
    impl_->waiting.start();
    co_return;
}

async::task<void> fault_injector::stop()
{
    impl_->waiting.stop();
    co_return;
}

wait_registry& fault_injector::waiting() const
{
    return impl_->waiting;
}

async::task<http::response> fault_injector::handle(target service, http::request& request, handler respond)
{
    return handle_async(
        service, request, [respond = std::move(respond)](response_info& info) -> async::task<http::response> {
            co_return respond(info);
        });
}

namespace {

// What a rule's `body_has` is searched in. Stepik's reads have no body, so they are told apart by their token's account.
std::string searched_text(const world& state, target service, const http::request& request)
{
    const std::string header{request.headers.get("Authorization").value_or("")};
    if (service != target::stepik || !header.starts_with("Bearer "))
        return request.body;
    return "account=" + std::to_string(state.account_of_token(header.substr(7)).value_or(0)) + ";";
}

// Applies the fault to the response.
void apply_fault(
    target service, std::string_view path, const fault_rule& rule, http::response& out, response_info& info)
{
    switch (rule.kind) {
    case fault_kind::latency:
        break; // pick_fault() sums latency separately
    case fault_kind::status_401:
        out = status_error_for(service, path, 401, 0);
        break;
    case fault_kind::status_403:
        out = status_error_for(service, path, 403, 0);
        break;
    case fault_kind::status_404:
        out = status_error_for(service, path, 404, 0);
        break;
    case fault_kind::status_429:
        out = status_error_for(service, path, 429, rule.retry_after);
        break;
    case fault_kind::status_500:
        out = status_error_for(service, path, 500, 0);
        break;
    case fault_kind::bad_gateway_html:
        out = proxy_error_page(502, "502 Bad Gateway");
        break;
    case fault_kind::timeout_before:
    case fault_kind::timeout_after:
    case fault_kind::drop:
    case fault_kind::drop_after:
    case fault_kind::drop_late:
        out = aborted_response(http::abort_kind::before_head);
        break;
    case fault_kind::truncated:
        out.abort = http::abort_kind::truncated;
        break;
    case fault_kind::failed_200:
        info.failed = true;
        out = failed_status_200_response(rule.message.value_or("Temporary error"));
        break;
    case fault_kind::empty_body:
        out = raw_json_response(200, "");
        break;
    case fault_kind::webhook_doubled: // webhook faults are applied elsewhere
    case fault_kind::webhook_delayed:
    case fault_kind::webhook_lost:
    case fault_kind::webhook_forged:
    case fault_kind::webhook_truncated:
    case fault_kind::webhook_reordered:
        break;
    }
}

} // namespace

async::task<http::response> fault_injector::handle_async(
    target service, http::request& request, async_handler respond)
{
    const auto self = impl_; // the server may finish calls after the fault injector is destroyed
    auto& state = self->state;
    const auto arrived_at = std::chrono::steady_clock::now();

    call entry;
    entry.target = service;
    entry.method = request.method;
    entry.path = path_pattern(request.path);
    entry.at = state.now();
    const auto limit = service == target::stepik ? state.settings.stepik_per_second
                       : service == target::boomstream
                           ? state.settings.boomstream_per_second
                           : 0; // Telegram has its own limits; the others have none
    const bool within_limit = state.calls.try_begin_call(service, entry.at, limit);

    // Stays empty above the limit, so that a counted fault waits for the next call.
    fault_plan::decision decided;
    if (within_limit)
        decided = state.faults.pick_fault(service,
            service == target::telegram ? method_path(request.path) : request.path,
            searched_text(state, service, request));
    auto& fault = decided.fault;
    const bool takes_effect = !fault || fault->effect.value_or(applies_before_fault(fault->kind));
    const auto pause = std::chrono::milliseconds(state.settings.latency_ms + decided.latency_ms);
    const auto paused = co_await self->waiting.wait(pause);
    const bool stopped = paused == wait_registry::outcome::stopped;

    http::response out;
    response_info info;
    if (fault && fault->kind == fault_kind::drop_late)
        info.done_at = state.now() + std::chrono::milliseconds(fault->millis.value_or(default_lateness_ms));
    if (stopped) {
        out = aborted_response(http::abort_kind::before_head);
    }
    else if (!within_limit) {
        entry.fault = "limit";
        out = status_error_for(service, request.path, 429, 1);
    }
    else if (takes_effect) {
        out = co_await respond(info);
    }

    if (fault && !stopped) {
        entry.fault = base::name_of(fault->kind);
        if (fault->kind == fault_kind::timeout_before || fault->kind == fault_kind::timeout_after) {
            const auto silence = std::chrono::milliseconds(fault->millis.value_or(default_timeout_ms));
            const auto ended = co_await self->waiting.wait(silence);
            static_cast<void>(ended); // there is no response either way
        }
        apply_fault(service, request.path, *fault, out, info);
    }
    else if (!stopped) {
        entry.detail = info.detail;
        if (info.grades != nullptr && !info.served.empty())
            info.grades->mark_served(info.served, state.now());
    }
    if (fault && !info.detail.empty())
        entry.detail = info.detail;

    entry.failed = info.failed;
    entry.status = out.abort == http::abort_kind::before_head ? 0 : out.status;
    entry.micros =
        std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - arrived_at)
            .count();
    state.calls.record_finished_call(std::move(entry));
    if (state.settings.bytes_per_second > 0 && out.abort == http::abort_kind::none && !out.body.empty())
        self->throttle_body(out, static_cast<std::size_t>(state.settings.bytes_per_second));
    co_return out;
}

void gzip_if_accepted(http::response& response, const http::request& request, bool enabled)
{
    if (!enabled || request.headers.get("Accept-Encoding").value_or("").find("gzip") == std::string::npos)
        return;
    z_stream stream{};
    constexpr int gzip_window = 15 + 16;
    if (deflateInit2(&stream, 1, Z_DEFLATED, gzip_window, 8, Z_DEFAULT_STRATEGY) != Z_OK)
        throw std::runtime_error("deflateInit2 failed");
    std::string packed(deflateBound(&stream, static_cast<uLong>(response.body.size())), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(response.body.data());
    stream.avail_in = static_cast<uInt>(response.body.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = static_cast<uInt>(packed.size());
    const int status = deflate(&stream, Z_FINISH);
    packed.resize(stream.total_out);
    deflateEnd(&stream);
    if (status != Z_STREAM_END)
        throw std::runtime_error("deflate failed");
    response.body = std::move(packed);
    response.headers.set("Content-Encoding", "gzip");
    response.headers.set("Vary", "Accept-Encoding");
}

} // namespace coursegate::sandbox
