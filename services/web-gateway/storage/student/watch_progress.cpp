#include "storage/student/watch_progress.hpp"

#include "domain/student/playback_access.hpp"
#include "storage/catalog/player_statuses.hpp"
#include "storage/student/playback_attempts.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/db/transaction.hpp"

#include <map>
#include <set>
#include <tuple>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_players{"accounts.select_players", R"(
    select l.link_id, l.id_hash, l.user_id, l.course_id, l.lesson_id, l.part, l.boom_media, l.played_seconds as counted,
      extract(epoch from now() - l.used_at)::int as elapsed, coalesce(w.played_seconds, 0) as played_seconds,
      coalesce(w.position, 0) as position, coalesce(w.length, 0) as length, w.ended_at is not null as to_the_end
    from accounts.play_links l left join accounts.playback_positions w on w.user_id = l.user_id and w.course_id = l.course_id
      and w.lesson_id = l.lesson_id and w.part = l.part
    where l.id_hash = any($1::bytea[]) and l.used_at is not null order by l.link_id for update of l)"};

constexpr db::statement update_players{"accounts.update_players", R"(
    update accounts.play_links l set played_seconds = t.played_seconds from unnest($1::uuid[], $2::bigint[]) as t (link_id, played_seconds)
    where l.link_id = t.link_id)"};

// Adds the increment of `played_seconds`, because another device may be playing the same part.
constexpr db::statement upsert_watching{"accounts.upsert_watching", R"(
    insert into accounts.playback_positions as w (user_id, course_id, lesson_id, part, position, length, played_seconds, ended_at)
    select user_id, course_id, lesson_id, part, position, length, played_seconds, case when to_the_end then now() end
    from unnest($1::uuid[], $2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[], $8::boolean[])
      as t (user_id, course_id, lesson_id, part, position, length, played_seconds, to_the_end)
    on conflict (user_id, course_id, lesson_id, part) do update set position = excluded.position, length = excluded.length,
      played_seconds = w.played_seconds + excluded.played_seconds, ended_at = coalesce(w.ended_at, excluded.ended_at), last_at = now())"};

using part_key = std::tuple<base::uuid, std::int64_t, std::int64_t, int>; // user, course, lesson, part

struct known_part
{
    watched_part history{};
    int played_before = 0;
    bool is_changed = false; // there is something to write
};

struct known_player
{
    base::uuid link_id{};
    part_key key{};
    std::string boom_media{};
    playback_session playback{};
};

bool is_unlocked(db::transaction& tx, const part_key& key)
{
    const auto view = courses::read_student_snapshot(tx, std::get<0>(key));
    bool out = false;
    const auto check = [&](const courses::visible_lesson& lesson) {
        if (lesson.trail.lesson.id == std::get<2>(key))
            out = watchable_part(lesson.trail, std::get<3>(key)) != nullptr;
    };
    for (const auto& own : view.courses)
        if (own.course.id == std::get<1>(key))
            courses::for_each_lesson(view, own, check);
    return out;
}

void save_watched_parts(db::transaction& tx, const std::map<part_key, known_part>& parts)
{
    std::vector<base::uuid> users;
    std::vector<std::int64_t> courses, lessons, numbers, positions, lengths, played;
    std::vector<bool> ended;
    for (const auto& [key, progress] : parts) {
        if (!progress.is_changed)
            continue;
        const auto& [user, course, lesson, part] = key;
        users.push_back(user);
        courses.push_back(course);
        lessons.push_back(lesson);
        numbers.push_back(part);
        positions.push_back(progress.history.position);
        lengths.push_back(progress.history.length);
        played.push_back(progress.history.played - progress.played_before);
        ended.push_back(progress.history.to_the_end);
    }
    if (!users.empty())
        tx.exec(upsert_watching, users, courses, lessons, numbers, positions, lengths, played, ended);
}

} // namespace

void record_heartbeats(
    db::transaction& tx, const base::keyring& keys, const std::vector<heartbeat_report*>& all)
{
    std::vector<std::string> hashes;
    for (const auto* b : all)
        hashes.push_back(b->id_hash);
    std::map<std::string, known_player> players; // by hash
    std::map<part_key, known_part> parts;
    for (const auto& row : tx.exec(select_players, db::bytea_array_param(hashes))) {
        known_player player;
        player.link_id = db::get<base::uuid>(row, "link_id");
        player.key = {db::get<base::uuid>(row, "user_id"), db::get<std::int64_t>(row, "course_id"),
            db::get<std::int64_t>(row, "lesson_id"), db::get<int>(row, "part")};
        player.boom_media = db::get<std::string>(row, "boom_media");
        player.playback.counted = db::get<int>(row, "counted");
        player.playback.elapsed = db::get<int>(row, "elapsed");
        auto& part = parts[player.key];
        part.history.played = part.played_before = db::get<int>(row, "played_seconds");
        part.history.position = db::get<int>(row, "position");
        part.history.length = db::get<int>(row, "length");
        part.history.to_the_end = db::get<bool>(row, "to_the_end");
        players.emplace(db::get_bytes(row, "id_hash"), player);
    }
    std::vector<base::uuid> links;
    std::vector<std::int64_t> counted;
    std::set<std::pair<std::int64_t, std::string>> started_videos; // by course
    for (auto* report : all) {
        const auto found = players.find(report->id_hash);
        report->is_known = found != players.end();
        if (!report->is_known)
            continue;
        auto& part = parts.at(found->second.key);
        report->resume_at = resume_position(part.history, report->beat.length);
        const bool is_first_playback = found->second.playback.counted == 0;
        auto watched = part.history;
        auto playback = found->second.playback;
        if (!apply_heartbeat(watched, playback, report->beat))
            continue;
        const bool is_evidence = is_first_playback || watched.to_the_end != part.history.to_the_end;
        if (is_evidence && !is_unlocked(tx, found->second.key))
            continue;
        part.history = watched;
        found->second.playback = playback;
        if (is_first_playback)
            started_videos.emplace(std::get<1>(found->second.key), found->second.boom_media);
        part.is_changed = true;
        links.push_back(found->second.link_id);
        counted.push_back(found->second.playback.counted);
    }
    save_watched_parts(tx, parts);
    if (!links.empty())
        tx.exec(update_players, links, counted);
    for (const auto& [course_id, boom_media] : started_videos) {
        clear_playback_attempts(tx, course_id, boom_media);
        record_report_of_student(tx, keys, course_id);
    }
}

} // namespace coursegate::web_gateway
