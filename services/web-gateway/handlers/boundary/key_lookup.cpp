#include "handlers/boundary/key_lookup.hpp"

#include "handlers/boundary/person_limits.hpp"

namespace coursegate::web_gateway {

async::task<std::optional<api_key_owner>> look_up_key(
    gateway& g, const http::request& request, std::string key_hash)
{
    const auto turn = co_await g.person_limits.key_lookups.take(caller_network(request));
    auto look = [&](db::transaction& tx) { return find_api_key(tx, key_hash); };
    co_return co_await g.db.read_once(look);
}

} // namespace coursegate::web_gateway
