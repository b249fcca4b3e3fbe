#include "clients/gateway_client.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/slices/slices.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

namespace coursegate::telegram_bot {
namespace {

// Short, because a person waits in a chat, and a failed update is retried anyway.
constexpr std::chrono::seconds request_timeout{10};
constexpr int max_retries = 2;

// web-gateway would answer 403. The check here makes a forgotten declaration fail the bot's own tests, whose gateway
// is a stub.
void require_declared_call(const gateway_call& call)
{
    const auto path = call.path.substr(0, call.path.find('?'));
    const auto& declared_calls = slices::find("telegram-bot").calls;
    const auto matches = [&](const slices::api_call& declared_call) {
        return declared_call.method == call.method && slices::patterns_overlap(declared_call.path, path) &&
               (declared_call.as != slices::acting_as::itself) == call.actor_id.has_value();
    };
    if (std::none_of(declared_calls.begin(), declared_calls.end(), matches))
        throw std::logic_error(
            "`calls` of services/telegram-bot/slice.json does not include " + call.method + " " + path);
}

http::client_request build_request(const gateway_settings& settings, const gateway_call& call)
{
    http::client_request out;
    out.destination = http::destination::internal;
    out.method = call.method;
    out.url = settings.url + call.path;
    out.headers.set("Authorization", "Bearer " + settings.token.expose());
    if (call.actor_id)
        out.headers.set("X-Actor", base::to_string(*call.actor_id));
    if (!call.key.empty())
        out.headers.set("Idempotency-Key", call.key);
    if (!call.body.is_null()) {
        out.headers.set("Content-Type", "application/json");
        out.body = call.body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    }
    out.deadline = request_timeout;
    out.retries = max_retries;
    out.idempotent = !call.key.empty(); // the gateway deduplicates by the key
    return out;
}

} // namespace

// After a crash during the call, the update runs again and repeats the call with the same key. The gateway then
// returns its earlier response.
async::task<gateway_response> gateway_client::call(gateway_call call)
{
    require_declared_call(call);
    auto request = build_request(settings_, call);
    const auto response = co_await web_.send(std::move(request));
    if (!response.has_value())
        throw base::dependency_down("web-gateway is not responding: " + response.error().detail);
    gateway_response out;
    out.status = response->status;
    if (out.status < 200 || out.status >= 500 || (out.status >= 300 && out.status < 400))
        throw base::dependency_down("web-gateway returned status " + std::to_string(out.status));
    if (!response->body.empty())
        out.body = nlohmann::json::parse(response->body, nullptr, false);
    if (out.body.is_discarded())
        throw base::dependency_down("web-gateway returned invalid JSON");
    co_return out;
}

} // namespace coursegate::telegram_bot
