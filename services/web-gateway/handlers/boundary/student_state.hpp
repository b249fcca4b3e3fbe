// What the pages of all students share in one gateway.
#pragma once

#include "handlers/boundary/heart_beats.hpp"
#include "handlers/boundary/live_pages.hpp"
#include "handlers/boundary/session_lookups.hpp"

#include "coursegate/courses/view.hpp"
#include "coursegate/db/pool.hpp"

#include <cstddef>

namespace coursegate::web_gateway {

// Runs on `ex` and outlives every request.
struct student_state
{
    // Small batches: while the database reads one batch, the pages of another are rendered.
    static constexpr std::size_t in_a_statement = 8;
    static constexpr std::size_t statements_at_once = 2;

    student_state(async::executor ex, db::pool& db)
        : looks(ex, db, in_a_statement, statements_at_once), live(ex, db), beats(ex, db), sessions(ex, db)
    {}

    courses::shared_look looks; // batches students' reads of their courses
    live_pages live;            // the open pages
    heart_beats beats;          // batches the reports of video players
    session_lookups sessions;   // batches the look-ups of all sessions, including those of staff
};

} // namespace coursegate::web_gateway
