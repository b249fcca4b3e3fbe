// For each course, how many of the videos that students have earned are ready to play. The site, the bot,
// coursegate-ctl and the metrics all read it here. It counts the rows of catalog.waiting_students.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/faults/player_status.hpp"
#include "coursegate/texts/phrase.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::faults {

struct course_readiness
{
    std::int64_t course_id = 0;
    std::string course_title;
    // A video counts once for each student. Both counts may be a minute or two old.
    std::int64_t earned = 0;
    std::int64_t ready = 0;        // Boomstream has confirmed both the video and the student's code
    std::int64_t overdue = 0;      // have waited for five minutes; each belongs to a problem
    std::int64_t queued = 0;       // have waited as long, but in a queue that moves
    std::int64_t minutes_left = 0; // until that queue is empty
    bool are_counts_current = false;
    std::int64_t unchecked_videos = 0;
    std::optional<base::time_point> students_read_at{}; // the end of the last complete sweep
    bool has_videos = false;
    faults::player_status player_status{};
    bool is_paused = false; // or archived: its students are not read

    bool needs_preview() const
    {
        return !is_paused && has_videos && player_status == faults::player_status::unconfirmed;
    }
    bool is_checked() const
    {
        return (is_paused || students_read_at) && are_counts_current && unchecked_videos == 0;
    }
    // No reader may call a course healthy unless this holds, whatever its problems are.
    bool is_ready() const { return is_checked() && overdue + queued == 0; }
    std::vector<texts::phrase> sentences() const;
};

// Of these courses, or of all. An ended course is left out, and so is a paused one without earned videos. The cost does
// not depend on the number of students.
std::vector<course_readiness> load_readiness(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids = {});

} // namespace coursegate::faults
