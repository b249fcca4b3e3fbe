// Batches the session look-ups of concurrent requests. Starting the statement costs more than reading one session.
#pragma once

#include "storage/accounts/sessions.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/db/pool.hpp"

#include <memory>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// Runs on `ex` and outlives every request.
class session_lookups
{
public:
    using finder = decltype(&find_sessions);
    session_lookups(async::executor ex, db::pool& db, finder find_all);

    // Returns what `find_all` finds for this hash. Nothing is cached: the statement starts after this call, so it
    // never finds a session that has ended before. Throws base::dependency_down.
    async::task<std::optional<active_session>> find(std::string hash);

private:
    struct lookup
    {
        std::string hash;
        std::optional<active_session> found{};
    };
    async::batcher<std::shared_ptr<lookup>> lookups_; // shared: the entry outlives a cancelled caller
};

} // namespace coursegate::web_gateway
