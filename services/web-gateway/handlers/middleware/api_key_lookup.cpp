#include "handlers/middleware/api_key_lookup.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"

namespace coursegate::web_gateway {

async::task<std::optional<api_key_owner>> look_up_api_key(
    gateway& app, const http::request& request, std::string key_hash)
{
    const auto slot = co_await app.user_limits.key_lookups.acquire(caller_network(request));
    co_return co_await app.db.read_once([&](db::transaction& tx) { return find_api_key(tx, key_hash); });
}

} // namespace coursegate::web_gateway
