#include "clients/json_api_client.hpp"

#include "coursegate/http/client.hpp"
#include "coursegate/http/sse.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <limits>
#include <thread>

namespace coursegate::ctl {
namespace {

// Runs one coroutine to its end on a loop of its own.
void run_blocking(boost::asio::io_context& loop, async::task<void> work)
{
    std::exception_ptr error;
    boost::asio::co_spawn(loop, std::move(work), [&](std::exception_ptr e) { error = e; });
    loop.restart();
    loop.run();
    if (error)
        std::rethrow_exception(error);
}

// The circuit breaker never opens, so a caller that waits for a starting server sees its first response.
http::client_settings cli_client_settings()
{
    http::client_settings out;
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

// The client's detail is "GET host:port: reason". The reason is enough: URLs tell an operator nothing, and Telegram's
// holds the bot's token.
std::string connection_error_message(const base::error& failure)
{
    const auto colon = failure.detail.find(": ");
    return "no response from the server (" +
           failure.detail.substr(colon == std::string::npos ? 0 : colon + 2) + ")";
}

std::string http_error_message(int status, const std::string& body)
{
    const auto parsed = nlohmann::json::parse(body, nullptr, false);
    if (!parsed.is_object() || !parsed.contains("message"))
        return fmt::format(
            "the server returned status {}{}{}", status, body.empty() ? "" : ": ", body.substr(0, 300));
    auto out = parsed["message"].get<std::string>();
    if (parsed.contains("field"))
        out += " (field: " + parsed["field"].get<std::string>() + ")";
    return out;
}

} // namespace

struct json_api::impl
{
    impl(std::string url, base::secret bearer_token, std::string acting_for, std::chrono::seconds wait_limit)
        : base_url(std::move(url)), token(std::move(bearer_token)), actor(std::move(acting_for)),
          timeout(wait_limit)
    {}

    std::string base_url;
    base::secret token;
    std::string actor;
    std::chrono::seconds timeout;
    http::destination destination{};
    boost::asio::io_context loop{1};
    http::client client{loop.get_executor(), cli_client_settings()};

    http::client_request build_request(const std::string& method, const std::string& path) const
    {
        http::client_request request;
        request.method = method;
        request.url = base_url + path;
        request.deadline = timeout;
        request.destination = destination;
        request.headers.set("Accept", "application/json");
        if (!token.empty())
            request.headers.set("Authorization", "Bearer " + token.expose());
        if (!actor.empty())
            request.headers.set("X-Actor", actor);
        return request;
    }

    // Throws call_failed.
    std::string send_request(const std::string& method, const std::string& path, const nlohmann::json* body);
};

json_api::json_api(std::string base_url, base::secret token, std::string actor, std::chrono::seconds timeout,
    http::destination destination)
    : impl_(std::make_unique<impl>(std::move(base_url), std::move(token), std::move(actor), timeout))
{
    impl_->destination = destination;
}

json_api json_api::telegram(const std::string& url)
{
    return {url.empty() ? "https://api.telegram.org" : url, {}, {}, std::chrono::seconds(30),
        http::destination::telegram};
}

json_api::~json_api() = default;

std::string json_api::impl::send_request(
    const std::string& method, const std::string& path, const nlohmann::json* body)
{
    auto request = build_request(method, path);
    if (body != nullptr) {
        request.headers.set("Content-Type", "application/json");
        request.body = body->dump();
    }
    std::optional<base::result<http::client_response>> reply;
    const auto work = [&]() -> async::task<void> { reply.emplace(co_await client.send(std::move(request))); };
    run_blocking(loop, work());
    if (!reply->has_value())
        throw call_failed(
            fmt::format("{}{}", connection_error_message(reply->error()),
                method == "GET"
                    ? ""
                    : ". The operation may have completed or may still be running: check before retrying"),
            0);
    const auto& response = **reply;
    if (response.status >= 400)
        throw call_failed(http_error_message(response.status, response.body), response.status);
    return response.body;
}

nlohmann::json json_api::call(const std::string& method, const std::string& path, const nlohmann::json* body)
{
    auto parsed = nlohmann::json::parse(impl_->send_request(method, path, body), nullptr, false);
    return parsed.is_discarded() ? nlohmann::json::object() : parsed;
}

std::string json_api::get_text(const std::string& path)
{
    return impl_->send_request("GET", path, nullptr);
}

nlohmann::json json_api::get(const std::string& path)
{
    return call("GET", path);
}

nlohmann::json json_api::post(const std::string& path, const nlohmann::json& body)
{
    return call("POST", path, &body);
}

nlohmann::json json_api::put(const std::string& path, const nlohmann::json& body)
{
    return call("PUT", path, &body);
}

void json_api::follow_stream(const std::string& path, std::chrono::milliseconds max_wait,
    const std::function<bool(const std::string& type, const nlohmann::json& data)>& on_data)
{
    const auto ends_at = std::chrono::steady_clock::now() + max_wait;
    http::sse_parser parser;
    std::string unfinished; // an incomplete block; after a reconnect it comes again whole
    bool should_continue = true;
    int failures = 0;
    while (should_continue && std::chrono::steady_clock::now() < ends_at) {
        unfinished.clear();
        auto request = impl_->build_request("GET", path);
        request.headers.set("Accept", "text/event-stream");
        if (!parser.last_id().empty())
            request.headers.set("Last-Event-ID", parser.last_id());
        std::optional<base::result<int>> status;
        const auto on_event = [&](const http::sse_event& event) {
            const auto data = nlohmann::json::parse(event.data, nullptr, false);
            return data.is_discarded() || on_data(event.event, data);
        };
        const auto on_chunk = [&](std::string_view chunk) {
            failures = 0;
            unfinished += chunk;
            if (const auto end = unfinished.rfind("\n\n"); end != std::string::npos) {
                should_continue = parser.parse_chunk(unfinished.substr(0, end + 2), on_event);
                unfinished.erase(0, end + 2);
            }
            return should_continue && std::chrono::steady_clock::now() < ends_at;
        };
        const auto work = [&]() -> async::task<void> {
            status.emplace(co_await impl_->client.stream(std::move(request), on_chunk));
        };
        run_blocking(impl_->loop, work());
        if (status->has_value() && **status >= 400 && **status < 500)
            throw call_failed(http_error_message(**status, ""), **status);
        // not reached, or 503: the gateway or its database may be restarting
        if ((!status->has_value() || **status >= 500) && ++failures >= 10)
            throw call_failed(status->has_value() ? http_error_message(**status, "")
                                                  : connection_error_message(status->error()),
                status->has_value() ? **status : 0);
        if (should_continue && std::chrono::steady_clock::now() < ends_at)
            // The stream broke, as it does when the gateway restarts, so reconnect soon.
            std::this_thread::sleep_for(std::chrono::milliseconds(300));
    }
}

} // namespace coursegate::ctl
