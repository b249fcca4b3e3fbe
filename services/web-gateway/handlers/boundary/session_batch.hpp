// Batches the session lookup that nearly every page begins with. Lookups that arrive while a statement runs
// go into the next statement. A single lookup does not wait.
#pragma once

#include "handlers/boundary/heart_beats.hpp"
#include "handlers/boundary/live_pages.hpp"
#include "storage/accounts/sessions.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/courses/view.hpp"
#include "coursegate/db/pool.hpp"

#include <memory>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// Runs on `ex` and outlives every request.
class session_batch
{
public:
    session_batch(async::executor ex, db::pool& db);
    ~session_batch();

    // As find_session.
    async::task<std::optional<live_session>> session(std::string token_hash);

    courses::shared_look looks; // batches students' reads of their courses
    live_pages live;            // the open pages
    heart_beats beats;          // batches the reports of video players

private:
    struct arrival;
    // Without batches, 2 cores serve as many dashboards (2,200 a second): only statements are saved.
    async::batcher<std::shared_ptr<arrival>> arrivals_; // shared: the entry outlives a cancelled request
};

} // namespace coursegate::web_gateway
