#include "integrations/stage/storage/uploads.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(recording_upload, (),
    (show_id, course_id, lesson_id, title, file_title, is_asked, is_overdue, is_given_up))

namespace {

constexpr db::statement select_recording_to_upload{"catalog.select_recording_to_upload", R"(
    select show_id, course_id, $3::bigint as lesson_id, title, left(version::text, 8) || ' ' || title as file_title,
        exists (select from catalog.v_uploads where show_id = $2 and state in ('waiting', 'done')) as is_asked,
        false as is_overdue, false as is_given_up
    from stage.v_recordings where course_id = $1 and show_id = $2)"};

constexpr db::statement upsert_upload{"catalog.upsert_upload", R"(
    insert into catalog.uploads as u (show_id, course_id, lesson_id, title, file_title, upload_url) values ($1, $2, $3, $4, $5, $6)
    on conflict (show_id) do update set upload_id = excluded.upload_id, lesson_id = $3, title = $4, file_title = $5,
        upload_url = $6, state = 'waiting', boom_media = null, requested_at = now(), next_check_at = now()
    where u.state <> 'waiting')"};

constexpr db::statement claim_due_upload{"catalog.claim_due_upload", R"(
    with due as (
        select u.show_id, coalesce(s.ended_at, u.requested_at) as sent_at
        from catalog.uploads u left join stage.v_sent_uploads s using (upload_id)
        where u.state = 'waiting' and u.next_check_at <= now()
            and (s.ended_at is not null or u.upload_url is null or u.requested_at < now() - interval '1 day')
        order by u.next_check_at limit 1 for update of u skip locked)
    update catalog.uploads u set next_check_at = now() + interval '30 seconds' from due where u.show_id = due.show_id
    returning u.*, true as is_asked, sent_at < now() - interval '10 minutes' as is_overdue,
        sent_at < now() - interval '1 day' as is_given_up)"};

constexpr db::statement update_upload_settled{"catalog.update_upload_settled", R"(
    update catalog.uploads set state = $2, boom_media = $3, upload_url = null where show_id = $1 and state = 'waiting')"};

} // namespace

const db::due_condition upload_check_is_due{std::chrono::seconds(2),
    "(select min(next_check_at) from catalog.uploads where state = 'waiting') <= now()"};

std::optional<recording_upload> recording_to_upload(
    db::transaction& tx, std::int64_t course_id, const base::uuid& show_id, std::int64_t lesson_id)
{
    return db::read_first<recording_upload>(
        tx.exec(select_recording_to_upload, course_id, show_id, lesson_id));
}

void request_upload(db::transaction& tx, const site::actor& by, const recording_upload& upload,
    const std::optional<std::string>& upload_url)
{
    if (tx.exec(upsert_upload, upload.show_id, upload.course_id, upload.lesson_id, upload.title,
              upload.file_title, upload_url)
            .affected_rows() > 0)
        write_audit(tx, by, "media.upload",
            "course/" + std::to_string(upload.course_id) + "/lesson/" + std::to_string(upload.lesson_id),
            nullptr, {{"title", upload.title}});
}

std::optional<recording_upload> claim_sent_upload(db::transaction& tx)
{
    return db::read_first<recording_upload>(tx.exec(claim_due_upload));
}

bool finish_upload(db::transaction& tx, const recording_upload& upload, upload_state state,
    const std::optional<std::string>& boom_media)
{
    return tx.exec(update_upload_settled, upload.show_id, state, boom_media).affected_rows() > 0;
}

} // namespace coursegate::web_gateway
