// What the pages of all students share in one gateway.
#pragma once

#include "handlers/middleware/heartbeat_batcher.hpp"
#include "handlers/middleware/live_updates.hpp"
#include "handlers/middleware/session_lookup_batcher.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/db/pool.hpp"

#include <cstddef>

namespace coursegate::web_gateway {

// Runs on `ex` and outlives every request.
struct student_services
{
    // Small batches: while the database reads one batch, the pages of another are rendered.
    static constexpr std::size_t query_batch_size = 8;
    static constexpr std::size_t max_concurrent_queries = 2;

    student_services(async::executor ex, db::pool& db, const base::keyring& keys)
        : course_reads(ex, db, query_batch_size, max_concurrent_queries, /*with_home_items=*/false),
          home_reads(ex, db, query_batch_size, max_concurrent_queries), live(ex, db),
          heartbeats(ex, db, keys), sessions(ex, db, find_sessions),
          sessions_of_play_links(ex, db, find_sessions_of_play_links)
    {}

    courses::snapshot_loader course_reads; // batches students' reads of their courses
    courses::snapshot_loader home_reads;   // the same with the modules' items
    live_pages live;                       // the open pages
    heartbeat_batcher heartbeats;          // batches the reports of video players
    session_lookups sessions;              // batches the look-ups of all sessions, including those of staff
    session_lookups sessions_of_play_links;
};

} // namespace coursegate::web_gateway
