#include "storage/student/play_links.hpp"

#include "domain/student/playback_access.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(play_link, (),
    (link_id, session_id, user_id, course_id, lesson_id, part, boom_media, opens_window, is_used))

namespace {

constexpr db::statement delete_unused_play_links{"accounts.delete_unused_play_links",
    "delete from accounts.play_links"
    " where session_id = $1 and course_id = $2 and lesson_id = $3 and used_at is null"};

constexpr db::statement insert_play_link{"accounts.insert_play_link", R"(
    insert into accounts.play_links (link_id, id_hash, session_id, user_id, course_id, lesson_id, part,
        boom_media, opens_window, expires_at)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, now() + make_interval(secs => $10))
    on conflict (id_hash) do nothing)"};

constexpr db::statement select_unused_play_link{"accounts.select_unused_play_link", R"(
    select *, used_at is not null as is_used from accounts.play_links where session_id = $1 and course_id = $2
      and lesson_id = $3 and used_at is null and expires_at > now() and not opens_window order by created_at desc limit 1)"};

// $3 says whether the link is opened in a window of its own. It is null if the browser does not say, and then any link
// matches.
constexpr db::statement mark_play_link_used{"accounts.mark_play_link_used", R"(
    update accounts.play_links set used_at = now()
    where session_id = $1 and id_hash = $2 and used_at is null and expires_at > now()
      and coalesce(opens_window = $3::boolean, true)
    returning *, used_at is not null as is_used)"};

constexpr db::statement select_play_link{"accounts.select_play_link", R"(
    select *, used_at is not null as is_used from accounts.play_links where session_id = $1 and id_hash = $2)"};

constexpr db::statement update_video_of_link{
    "accounts.update_video_of_link", "update accounts.play_links set boom_media = $2 where link_id = $1"};

constexpr db::statement update_lookup_request{"accounts.update_lookup_request",
    "update accounts.play_links set diagnosis_request_id = $2 where link_id = $1"};

constexpr db::statement upsert_lesson_view{"accounts.upsert_lesson_view",
    "insert into accounts.lesson_views as w (course_id, lesson_id, user_id) values ($1, $2, $3)"
    " on conflict (course_id, lesson_id, user_id) do update set last_at = now(), play_count = w.play_count + 1"};

constexpr db::statement delete_old_play_links{"accounts.delete_old_play_links",
    "delete from accounts.play_links where link_id in (select link_id from accounts.play_links"
    " where expires_at < now() - case when used_at is null then interval '1 hour' else interval '1 day' end limit $1)"};

constexpr db::statement select_earlier_stall{"accounts.select_earlier_stall", R"(
    select from accounts.play_links where session_id = $1 and course_id = $2 and lesson_id = $3 and link_id <> $4
      and diagnosis_request_id is not null and used_at > now() - interval '10 minutes')"};

} // namespace

bool has_stalled_before(db::transaction& tx, const play_link& link)
{
    return !tx.exec(select_earlier_stall, link.session_id, link.course_id, link.lesson_id, link.link_id)
                .empty();
}

void add_play_link(db::transaction& tx, const actor& by, const play_link& link, const std::string& id_hash)
{
    tx.exec(delete_unused_play_links, link.session_id, link.course_id, link.lesson_id);
    tx.exec(insert_play_link, link.link_id, db::bytea_param(id_hash), link.session_id, link.user_id,
        link.course_id, link.lesson_id, link.part, link.boom_media, link.opens_window, play_link_ttl.count());
    write_audit(tx, by, "video.watch",
        audit_user_name(link.user_id) + "/course/" + std::to_string(link.course_id) + "/lesson/" +
            std::to_string(link.lesson_id),
        nullptr, {{"part", link.part}});
}

std::optional<play_link> find_unused_play_link(
    db::transaction& tx, const base::uuid& session_id, std::int64_t course_id, std::int64_t lesson_id)
{
    return db::read_first<play_link>(tx.exec(select_unused_play_link, session_id, course_id, lesson_id));
}

std::optional<play_link> consume_play_link(db::transaction& tx, const base::uuid& session_id,
    const std::string& id_hash, std::optional<bool> in_window)
{
    return db::read_first<play_link>(
        tx.exec(mark_play_link_used, session_id, db::bytea_param(id_hash), in_window));
}

std::optional<play_link> find_play_link(
    db::transaction& tx, const base::uuid& session_id, const std::string& id_hash)
{
    return db::read_first<play_link>(tx.exec(select_play_link, session_id, db::bytea_param(id_hash)));
}

void set_video_of_link(db::transaction& tx, play_link& link, const std::string& boom_media)
{
    link.boom_media = boom_media;
    tx.exec(update_video_of_link, link.link_id, boom_media);
}

void record_lookup_request(db::transaction& tx, const base::uuid& link_id, const base::uuid& request_id)
{
    tx.exec(update_lookup_request, link_id, request_id);
}

void record_video_view(db::transaction& tx, const play_link& link)
{
    tx.exec(upsert_lesson_view, link.course_id, link.lesson_id, link.user_id);
}

int purge_play_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_play_links, limit).affected_rows());
}

} // namespace coursegate::web_gateway
