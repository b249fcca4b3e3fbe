#include "coursegate/faults/readiness.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::faults {

BOOST_DESCRIBE_STRUCT(course_readiness, (),
    (course_id, course_title, earned, ready, overdue, queued, minutes_left, are_counts_current,
        unchecked_videos, students_read_at, has_videos, player_status, is_paused))

namespace {

constexpr db::statement select_readiness{"faults.select_readiness", R"(
    select course_id, course_title, earned, ready, overdue, queued, minutes_left, are_counts_current,
      unchecked_videos, students_read_at, has_videos, player_status, is_paused
    from catalog.v_course_readiness where $1::bigint[] is null or course_id = any ($1) order by course_id)",
    db::keep_plan()};

} // namespace

std::vector<texts::phrase> course_readiness::sentences() const
{
    using texts::msg;
    std::vector<texts::phrase> out;
    out.push_back({msg("Earned videos that are ready: {ready} of {total}."),
        {{"ready", std::to_string(ready)}, {"total", std::to_string(earned)}}});
    if (overdue > 0)
        out.push_back({msg("Awaited for over five minutes: {count}."), {{"count", std::to_string(overdue)}}});
    if (queued > 0)
        out.emplace_back(msg("The queue will be done in about {n} minute."),
            msg("The queue will be done in about {n} minutes."), minutes_left);
    if (!are_counts_current)
        out.push_back({msg("These figures are out of date.")});
    if (students_read_at)
        out.push_back({msg("Students were last read: {when}."), {}, {{"when", *students_read_at}}});
    else
        out.push_back({msg("Students have not been read yet.")});
    if (unchecked_videos > 0)
        out.push_back(
            {msg("Videos not checked yet: {count}."), {{"count", std::to_string(unchecked_videos)}}});
    if (needs_preview())
        out.push_back({msg("Playback is not confirmed yet.")});
    if (player_status == faults::player_status::silent)
        out.push_back({msg("The player sends no reports, so playback is not monitored.")});
    return out;
}

std::vector<course_readiness> load_readiness(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids)
{
    std::vector<course_readiness> out;
    for (const auto& row : tx.exec(select_readiness, course_ids))
        out.push_back(db::read<course_readiness>(row));
    return out;
}

} // namespace coursegate::faults
