#include "handlers/middleware/session_lookup_batcher.hpp"

#include <vector>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_sessions_per_statement = 200;

} // namespace

session_lookups::session_lookups(async::executor ex, db::pool& db, finder find_all)
    : lookups_(std::move(ex), max_sessions_per_statement,
          [&db, find_all](std::vector<std::shared_ptr<lookup>> batch) -> async::task<void> {
              std::vector<std::string> hashes;
              for (const auto& pending : batch)
                  hashes.push_back(pending->hash);
              auto found = co_await db.read_once([&](db::transaction& tx) { return find_all(tx, hashes); });
              for (std::size_t i = 0; i < batch.size(); ++i)
                  batch[i]->found = std::move(found[i]);
          })
{}

async::task<std::optional<active_session>> session_lookups::find(std::string hash)
{
    const auto pending = std::make_shared<lookup>();
    pending->hash = std::move(hash);
    co_await lookups_.add(pending);
    co_return std::move(pending->found);
}

} // namespace coursegate::web_gateway
