// What nearly every page begins with, for all who come within a moment: whoever asks while a statement runs
// is in the next one. Alone, one waits for nobody.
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

// Lives on `ex`, longer than every request.
class session_batch
{
public:
    session_batch(async::executor ex, db::pool& db);
    ~session_batch();

    // As find_session.
    async::task<std::optional<live_session>> session(std::string token_hash);

    courses::shared_look looks; // of students at their courses
    live_pages live;            // that people look at
    heart_beats beats;          // of players on them

private:
    struct arrival;
    async::batcher<std::shared_ptr<arrival>> arrivals_; // a request that is given up leaves its place behind
};

} // namespace coursegate::web_gateway
