#include "storage/catalog/media.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/lesson_statuses.hpp"
#include "storage/catalog/subscription_requests.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/events/lesson_media_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement delete_media{"catalog.delete_media",
    "delete from catalog.lesson_media m using unnest($2::bigint[], $3::bigint[]) as gone(lesson_id, part)"
    " where m.course_id = $1 and m.lesson_id = gone.lesson_id and m.part = gone.part"};

constexpr db::statement insert_media{"catalog.insert_media", R"(
    insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, subscription_code, title, previous_videos,
        former_lesson_ids)
    select $1, lesson_id, part, boom_media, nullif(subscription_code, ''), title, string_to_array(previous, ','),
      string_to_array(moved_from, ',')::bigint[]
    from unnest($2::bigint[], $3::bigint[], $4::text[], $5::text[], $6::text[], $7::text[], $8::text[])
      as new(lesson_id, part, boom_media, subscription_code, title, previous, moved_from))"};

// In a copied course, a lesson that gets the video of a lesson in an older cohort is recorded as that lesson's copy,
// even if it was renamed. Anybody may know a video's code, so only cohorts of the same original are searched.
constexpr db::statement match_origins_by_video{"catalog.match_origins_by_video", R"(
    insert into catalog.lesson_origins (course_id, lesson_id, origin_id, is_by_video)
    select distinct on (own.lesson_id) c.course_id, own.lesson_id, coalesce(o.origin_id, m.lesson_id), true
    from catalog.other_cohorts c join catalog.lesson_media own using (course_id)
    join catalog.courses older on older.course_id = c.other_id and not c.is_newer
    join catalog.lesson_media m on m.course_id = older.course_id and own.boom_media = any (m.previous_videos || m.boom_media)
    left join catalog.lesson_origins o on (o.course_id, o.lesson_id) = (m.course_id, m.lesson_id)
    where c.course_id = $1 and own.boom_media = any ($2::text[])
      and not exists (select from catalog.lesson_origins taken join learning.v_structure s using (course_id, lesson_id)
        where taken.course_id = $1 and taken.origin_id = coalesce(o.origin_id, m.lesson_id)
          and not taken.is_by_video and not s.is_removed)
    order by own.lesson_id, own.part, older.connected_at desc
    on conflict (course_id, lesson_id) do update set origin_id = excluded.origin_id where lesson_origins.is_by_video)"};

constexpr db::statement clear_previous_videos{"catalog.clear_previous_videos",
    "update catalog.lesson_media set previous_videos = '{}' where course_id = $1 and lesson_id = $2 and previous_videos <> '{}'"};

constexpr db::statement update_lesson_of_videos{"catalog.update_lesson_of_videos",
    "update catalog.lesson_media set lesson_id = $3, former_lesson_ids = array_remove(former_lesson_ids, $3::bigint) || lesson_id,"
    " set_at = now() where course_id = $1 and lesson_id = $2"};

// What students have watched belongs to the video. For buyers and guests, it is also their progress.
constexpr db::statement move_lesson_views{"accounts.move_lesson_views", R"(
    update accounts.lesson_views w set lesson_id = $3 where course_id = $1 and lesson_id = $2 and not exists (
      select from accounts.lesson_views n where (n.course_id, n.lesson_id, n.user_id) = ($1, $3, w.user_id)))"};

constexpr db::statement move_playback_positions{"accounts.move_playback_positions", R"(
    update accounts.playback_positions w set lesson_id = $3 where course_id = $1 and lesson_id = $2 and not exists (
      select from accounts.playback_positions n where (n.user_id, n.course_id, n.lesson_id, n.part) = (w.user_id, $1, $3, w.part)))"};

constexpr db::statement insert_video_move{
    "catalog.insert_video_move", "insert into catalog.video_moves values ($1, $2, $3, clock_timestamp())"};

constexpr db::statement insert_lesson_without_video{"catalog.insert_lesson_without_video",
    "insert into catalog.lessons_without_video (course_id, lesson_id) values ($1, $2) on conflict do nothing"};

constexpr db::statement select_lessons_awaiting_video{"catalog.select_lessons_awaiting_video",
    "select lesson_id from catalog.lesson_problems where course_id = $1 and kind = 'lesson_without_video'"};

std::string lesson_target(std::int64_t course_id, std::int64_t lesson_id)
{
    return "course/" + std::to_string(course_id) + "/lesson/" + std::to_string(lesson_id);
}

constexpr db::statement select_kinds{"catalog.select_kinds",
    "select subscription_code, kind, is_created from catalog.subscriptions where course_id = $1"};

constexpr db::statement insert_subscriptions{"catalog.insert_subscriptions",
    "insert into catalog.subscriptions (course_id, subscription_code) select $1, unnest($2::text[])"
    " on conflict (course_id, subscription_code) do update set check_at = now() where subscriptions.kind is null"};

constexpr db::statement upsert_subscription{"catalog.upsert_subscription",
    "insert into catalog.subscriptions (course_id, subscription_code, kind) values ($1, $2, $3)"
    " on conflict (course_id, subscription_code) do update set kind = excluded.kind, set_at = now(), check_at = now()"};

constexpr db::statement select_lessons_in_subscription{"catalog.select_lessons_in_subscription", R"(
    select lesson_id from catalog.lesson_media join catalog.courses using (course_id)
    where course_id = $1 and coalesce(subscription_code, default_subscription) = $2
    union
    select lesson_id from catalog.free_lessons join catalog.courses using (course_id)
    where course_id = $1 and free_lessons_subscription_code = $2 order by 1)"};

// `titles` are those in Boomstream, which are forgotten when the course no longer has the video.
nlohmann::json audit_snapshot(
    const std::vector<media_part>& parts, const std::map<std::string, std::string>& titles = {})
{
    auto out = nlohmann::json::array();
    for (const auto& video : parts) {
        out.push_back({{"lesson_id", video.lesson_id}, {"part", video.part}, {"boom_media", video.boom_media},
            {"subscription_code", json_of(video.subscription_code)}, {"title", video.title}});
        if (const auto title = titles.find(video.boom_media); title != titles.end())
            out.back()["boomstream_title"] = title->second;
    }
    return out;
}

} // namespace

void publish_media_changed(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::vector<std::int64_t>& lessons)
{
    if (lessons.empty())
        return;
    events::lesson_media_changed changed;
    changed.course_id = course_id;
    changed.lesson_ids = lessons;
    outbox::add(tx, service_name, changed, cause_of(by));
}

void register_subscriptions(db::transaction& tx, std::int64_t course_id, const std::set<std::string>& codes)
{
    tx.exec(insert_subscriptions, course_id, std::vector<std::string>(codes.begin(), codes.end()));
}

media_catalog load_media_catalog(db::transaction& tx, const courses::course& course)
{
    media_catalog out;
    out.default_subscription = course.default_subscription;
    out.existing = load_course_media(tx, course.id);
    for (const auto& row : tx.exec(select_kinds, course.id)) {
        const auto code = db::get<std::string>(row, "subscription_code");
        out.kinds.emplace(code, db::get_optional<subscription_type>(row, "kind"));
        if (db::get<bool>(row, "is_created"))
            out.created_subscriptions.insert(code);
    }
    out.structure = load_course_lessons(tx, course.id);
    return out;
}

void require_structure(
    db::transaction& tx, const media_catalog& media, const courses::course& course, const std::string& field)
{
    if (!media.structure.empty())
        return;
    const auto health = health_of_course(tx, course.id);
    auto sentence = std::string("The lessons of this course have not been synced from Stepik yet. ");
    if (health && !health->ok && !health->problems.empty())
        sentence += "Blocked by: " + in_english(health->problems.front());
    else
        sentence += "This usually takes less than a minute after connecting. Try again shortly.";
    throw request_error(error_kind::conflict, slug::structure_unknown, sentence, field);
}

media_plan put_media(db::transaction& tx, const actor& by, const course& course,
    const std::vector<media_part>& rows, std::optional<std::int64_t> whole_lesson, bool dry_run,
    bool whole_course, const std::set<std::string>& missing_videos)
{
    lock_course(tx, course.id);
    auto course_videos = load_media_catalog(tx, course);
    course_videos.missing_videos = missing_videos;
    // Removing videos must work even if the lesson is gone. Every other change needs the lesson to exist.
    const bool removes_video =
        rows.empty() && std::any_of(course_videos.existing.begin(), course_videos.existing.end(),
                            [&](const media_part& video) { return video.lesson_id == whole_lesson; });
    if (!removes_video) {
        require_structure(tx, course_videos, course, "course_id");
        const bool exists =
            !whole_lesson || std::any_of(course_videos.structure.begin(), course_videos.structure.end(),
                                 [&](const lesson& lesson) { return lesson.id == *whole_lesson; });
        if (!exists)
            throw request_error(error_kind::not_found, slug::lesson_not_found,
                "The course has no lesson " + std::to_string(*whole_lesson) + ".", "lesson_id");
    }
    auto plan = plan_media_changes(course_videos, rows, whole_lesson, whole_course);
    if (dry_run || plan.first_refused() || plan.changed_lessons.empty())
        return plan;

    std::vector<std::int64_t> lessons, parts;
    for (const auto& m : plan.to_remove)
        lessons.push_back(m.lesson_id), parts.push_back(m.part);
    tx.exec(delete_media, course.id, lessons, parts);

    lessons.clear(), parts.clear();
    std::vector<std::string> media, subscriptions, titles, previous, moved_from;
    std::set<std::string> subscription_codes;
    for (const auto& video : plan.to_write) {
        lessons.push_back(video.lesson_id);
        parts.push_back(video.part);
        media.push_back(video.boom_media);
        subscriptions.push_back(video.subscription_code.value_or(""));
        titles.push_back(video.title);
        const auto history = with_history(course_videos, video);
        previous.push_back(fmt::to_string(fmt::join(history.previous_videos, ",")));
        moved_from.push_back(fmt::to_string(fmt::join(history.former_lesson_ids, ",")));
        if (video.subscription_code)
            subscription_codes.insert(*video.subscription_code);
    }
    tx.exec(insert_media, course.id, lessons, parts, media, subscriptions, titles, previous, moved_from);
    tx.exec(match_origins_by_video, course.id, media);
    register_subscriptions(tx, course.id, subscription_codes);
    if (std::ranges::any_of(
            plan.to_write, [&](const media_part& video) { return !subscription_of(course_videos, video); }))
        request_subscription(tx, course.id, subscription_audience::students);

    auto target = "course/" + std::to_string(course.id);
    if (whole_lesson)
        target += "/lesson/" + std::to_string(*whole_lesson);
    write_audit(tx, by, "media.change", target,
        audit_snapshot(plan.to_remove, load_boomstream_titles(tx, course.id)), audit_snapshot(plan.to_write));
    publish_media_changed(tx, by, course.id, plan.changed_lessons);
    return plan;
}

bool put_subscription(db::transaction& tx, const actor& by, const course& course, const std::string& code,
    subscription_type kind)
{
    lock_course(tx, course.id);
    const auto media = load_media_catalog(tx, course);
    const auto before = media.kinds.find(code);
    const bool is_new = before == media.kinds.end();
    if (!is_new && before->second == kind)
        return false;
    tx.exec(upsert_subscription, course.id, code, kind);
    const bool had_type = !is_new && before->second.has_value();
    write_audit(tx, by, "subscription.set", "course/" + std::to_string(course.id) + "/subscription/" + code,
        had_type ? nlohmann::json{{"kind", std::string(base::name_of(*before->second))}} : nlohmann::json(),
        nlohmann::json{{"kind", std::string(base::name_of(kind))}});
    events::lesson_media_changed changed;
    changed.course_id = course.id;
    changed.lesson_ids =
        db::column<std::int64_t>(tx.exec(select_lessons_in_subscription, course.id, code), "lesson_id");
    if (had_type ||
        !changed.lesson_ids.empty()) // students may have codes in it even if no lesson has a video there
        outbox::add(tx, service_name, changed, cause_of(by));
    return is_new;
}

void remove_previous_videos(
    db::transaction& tx, const actor& by, std::int64_t course_id, std::int64_t lesson_id)
{
    if (tx.exec(clear_previous_videos, course_id, lesson_id).affected_rows() == 0)
        return;
    write_audit(tx, by, "media.change", lesson_target(course_id, lesson_id), nullptr,
        {{"previous_videos", "removed"}});
    publish_media_changed(tx, by, course_id, {lesson_id});
}

void move_videos(
    db::transaction& tx, const actor& by, const course& course, std::int64_t from, std::int64_t to)
{
    lock_course(tx, course.id);
    const auto media = load_media_catalog(tx, course);
    // The codes of a previous video belong to its lesson, so it could not play in the new one.
    if (std::ranges::any_of(media.existing,
            [&](const media_part& part) { return part.lesson_id == from && part.awaits_replacement(); }))
        throw site::validation_error(
            "lesson", texts::msg("Wait until the new video is ready, then move it."));
    if (std::ranges::count(lessons_without_videos(media), to, &lesson::id) == 0)
        throw site::validation_error("to_lesson", texts::msg("Select a lesson that has no video."));
    if (tx.exec(update_lesson_of_videos, course.id, from, to).affected_rows() == 0)
        throw site::validation_error("lesson", texts::msg("This lesson no longer has a video."));
    tx.exec(insert_video_move, course.id, from, to);
    tx.exec(move_lesson_views, course.id, from, to);
    tx.exec(move_playback_positions, course.id, from, to);
    write_audit(
        tx, by, "media.change", lesson_target(course.id, to), {{"lesson_id", from}}, {{"lesson_id", to}});
    publish_media_changed(tx, by, course.id, {std::min(from, to), std::max(from, to)});
}

void record_added_to_subscription(
    db::transaction& tx, const actor& by, std::int64_t course_id, const media_part& video)
{
    write_audit(tx, by, "media.change", lesson_target(course_id, video.lesson_id), nullptr,
        {{"added_to_subscription", video.boom_media}});
    publish_media_changed(tx, by, course_id, {video.lesson_id});
}

std::vector<std::int64_t> list_lessons_awaiting_video(db::transaction& tx, std::int64_t course_id)
{
    return db::column<std::int64_t>(tx.exec(select_lessons_awaiting_video, course_id), "lesson_id");
}

void mark_as_needing_no_video(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::vector<std::int64_t>& lesson_ids)
{
    for (const auto lesson_id : list_lessons_awaiting_video(tx, course_id)) {
        if (std::ranges::count(lesson_ids, lesson_id) == 0)
            continue;
        tx.exec(insert_lesson_without_video, course_id, lesson_id);
        write_audit(
            tx, by, "media.change", lesson_target(course_id, lesson_id), nullptr, {{"needs_video", false}});
    }
}

} // namespace coursegate::web_gateway
