#include "handlers/boundary/session_batch.hpp"

namespace coursegate::web_gateway {

namespace {

// Small batches: while the database looks up one batch, the pages of another are rendered.
constexpr std::size_t in_a_statement = 8;
constexpr std::size_t statements_at_once = 2;

} // namespace

struct session_batch::arrival
{
    std::string token_hash;
    std::optional<live_session> found{};
};

session_batch::session_batch(async::executor ex, db::pool& db)
    : looks(ex, db, in_a_statement, statements_at_once), live(ex, db), beats(ex, db),
      arrivals_(ex, in_a_statement,
          [&db](std::vector<std::shared_ptr<arrival>> all) -> async::task<void> {
              std::vector<std::string> hashes;
              for (const auto& one : all)
                  hashes.push_back(one->token_hash);
              auto find = [&hashes](db::transaction& tx) { return find_sessions(tx, hashes); };
              const auto found = co_await db.read_once(find);
              for (const auto& one : all)
                  if (const auto place = found.find(one->token_hash); place != found.end())
                      one->found = place->second; // copy: several requests may share a session
          },
          {.side_by_side = statements_at_once})
{}

session_batch::~session_batch() = default;

async::task<std::optional<live_session>> session_batch::session(std::string token_hash)
{
    const auto mine = std::make_shared<arrival>();
    mine->token_hash = std::move(token_hash);
    co_await arrivals_.add(mine);
    co_return std::move(mine->found);
}

} // namespace coursegate::web_gateway
