#include "clients/origin_client.hpp"

#include "coursegate/base/encoding.hpp"

#include <limits>
#include <utility>

namespace coursegate::stage {
namespace {

// No circuit breaker, so that the origin's recovery is noticed at once.
http::client_settings origin_client_settings()
{
    http::client_settings out;
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

} // namespace

origin_client::origin_client(async::executor ex, std::string url, base::secret token)
    : http_(std::move(ex), origin_client_settings()), url_(std::move(url)), token_(std::move(token))
{}

async::task<std::optional<std::string>> origin_client::get(std::string path)
{
    http::client_request request;
    request.destination = http::destination::internal;
    request.url = url_ + path;
    request.headers.set("X-Media-Token", token_.expose());
    request.deadline = std::chrono::seconds(3);
    auto response = co_await http_.send(std::move(request));
    if (!response || response->status != 200)
        co_return std::nullopt;
    co_return std::move(response->body);
}

async::task<void> origin_client::disconnect_publisher(std::string name, std::optional<std::int64_t> client_id)
{
    auto path = "/control/drop/publisher?app=live&name=" + base::percent_encode(name);
    if (client_id)
        path += "&clientid=" + std::to_string(*client_id);
    co_await get(std::move(path));
}

} // namespace coursegate::stage
