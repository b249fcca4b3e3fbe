#include "storage/recording/recordings.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {
namespace {

constexpr db::statement select_recording{"stage.select_recording", R"(
    select coalesce(r.state, 'none') as state, r.problem, r.version, coalesce(r.seconds, 0) as seconds,
        coalesce(r.bytes, 0) as bytes, coalesce(r.skipped_segment_count, 0) as skipped_segment_count, coalesce(r.reencoded_segment_count, 0) as reencoded_segment_count,
        coalesce(r.paused_seconds, 0) as paused_seconds, last.watched_until,
        case when r.state in ('ready', 'failed')
            then greatest(r.delete_at, last.watched_until + make_interval(days => $2)) end as delete_at,
        (select hours_left from stage.recording_disk),
        exists (select from stage.recording_pauses where ended_at is null) as is_paused,
        case when c.state <> 'waiting' then c.state when c.upload_url is not null and u.ended_at is null then 'sending'
            when c.state = 'waiting' then 'processing' end as upload, c.lesson_id, c.boom_media
    from stage.recording_access_end($1) as last (watched_until)
    left join stage.recordings r on r.show_id = $1
    left join catalog.v_uploads c on c.show_id = $1 left join stage.uploads u using (upload_id))"};

constexpr db::statement select_recording_audience{"stage.select_recording_audience", R"(
    select count(distinct r.user_id)::int as people from tickets.v_stream_rights r join stage.streams s using (show_id)
    where show_id = $1 and r.why <> 'staff' and stage.recording_until(false, r.recording_days, s.ended_at) > now())"};

constexpr db::statement select_lesson_options{"stage.select_lesson_options", R"(
    select lesson_id, module_position || '.' || lesson_position || ' ' || lesson_title as title
    from learning.v_structure where course_id = $1 and not is_removed order by module_position, lesson_position)"};

constexpr db::statement requeue_failed_recording{"stage.requeue_failed_recording", R"(
    update stage.recordings set state = 'pending', problem = null, retry_at = null where show_id = $1 and state = 'failed')"};

constexpr db::statement update_recording_retention{"stage.update_recording_retention", R"(
    update stage.recordings set delete_at = now() + make_interval(days => $2), deletion_warned_at = null
    where show_id = $1 and state <> 'deleted' and delete_at < now() + make_interval(days => $2 - 1))"};

constexpr db::statement update_recording_deleted{"stage.update_recording_deleted", R"(
    update stage.recordings set state = 'deleted', problem = null, retry_at = null, version = null, is_cleaned_up = false,
        concatenated_until = stream_ended_at, seconds = 0, bytes = 0, skipped_segment_count = 0, reencoded_segment_count = 0, paused_seconds = 0, last_notified_user_id = null
    where show_id = $1 and state <> 'deleted')"};

} // namespace

void audit_recording(db::transaction& tx, const site::actor& by, const stream& stream, const char* action)
{
    site::write_audit(tx, "stage", by, action, stream.audit_target(), nullptr, {{"title", stream.title}});
}

recording load_recording(db::transaction& tx, const base::uuid& show_id, int keep_days)
{
    return db::read<recording>(tx.exec(select_recording, show_id, keep_days)[0]);
}

int count_recording_audience(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<int>(tx.exec(select_recording_audience, show_id)[0], "people");
}

std::vector<lesson_option> list_lesson_options(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<lesson_option>(tx.exec(select_lesson_options, course_id));
}

void retry_recording_assembly(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (tx.exec(requeue_failed_recording, stream.show_id).affected_rows() > 0)
        audit_recording(tx, by, stream, "stream.recording_retry");
}

void extend_recording_retention(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (tx.exec(update_recording_retention, stream.show_id, retention_extension_days).affected_rows() > 0)
        audit_recording(tx, by, stream, "stream.recording_keep");
}

void delete_recording(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (tx.exec(update_recording_deleted, stream.show_id).affected_rows() > 0)
        audit_recording(tx, by, stream, "stream.recording_delete");
}

} // namespace coursegate::stage
