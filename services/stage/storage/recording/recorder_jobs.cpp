#include "storage/recording/recorder_jobs.hpp"

#include "storage/recording/recordings.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <map>
#include <string_view>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(recorder_status, (), (is_paused, has_files_work, has_notifications, has_upload))
BOOST_DESCRIBE_STRUCT(aired_span, (), (begins, ends, follows_preview))
BOOST_DESCRIBE_STRUCT(recording_files, (), (show_id, version))
BOOST_DESCRIBE_STRUCT(concat_job, (), (show_id, version, next_version, attempt_count))
BOOST_DESCRIBE_STRUCT(upload_job, (), (show_id, version, upload_url))

namespace {

using texts::msg;

constexpr db::statement select_recorder_status{
    "stage.select_recorder_status", "select * from stage.poll_recorder_status($1, $2, $3)"};
constexpr db::statement select_times_to_record{
    "stage.select_times_to_record", "select * from stage.times_to_record($1)"};

constexpr db::statement select_recordings_to_clean_up{"stage.select_recordings_to_clean_up",
    "select show_id, version from stage.recordings where not is_cleaned_up"};
constexpr db::statement update_recording_cleaned_up{"stage.update_recording_cleaned_up",
    "update stage.recordings set is_cleaned_up = true where show_id = $1 and version is not distinct from $2"};

// A row that is `joining` already was interrupted by a crash, and is claimed again.
constexpr db::statement claim_recording_to_join{"stage.claim_recording_to_join", R"(
    update stage.recordings set state = 'joining', problem = null, retry_at = null, attempt_count = attempt_count + 1,
        next_version = gen_random_uuid(), is_cleaned_up = false
    where show_id = (select show_id from stage.recordings where state in ('pending', 'joining') or retry_at <= now()
        order by attempt_count, stream_ended_at limit 1 for update)
    returning show_id, version, next_version, attempt_count, extract(epoch from stream_ended_at)::float8 as stream_ended_at)"};

constexpr db::statement update_recording_ready{"stage.update_recording_ready", R"(
    update stage.recordings set state = 'ready', version = next_version, concatenated_until = stream_ended_at, seconds = $3, bytes = $4,
        skipped_segment_count = $5 + case when version is null then 0 else skipped_segment_count end, reencoded_segment_count = reencoded_segment_count + $6,
        paused_seconds = (select coalesce(extract(epoch from sum(upper(t) - lower(t))), 0)
            from unnest(stage.aired_times($1) * stage.paused_times() * tstzmultirange(tstzrange(null, stream_ended_at))) t)
    where show_id = $1 and state = 'joining' and next_version = $2)"};

// Retries back off quadratically, up to an hour. A recording without segments ('nothing') is not retried.
constexpr db::statement update_recording_failed{"stage.update_recording_failed", R"(
    update stage.recordings set state = 'failed', problem = $3, skipped_segment_count = case when version is null then $4 else skipped_segment_count end,
        retry_at = case when $3 <> 'nothing' then now() + make_interval(mins => least(attempt_count * attempt_count, 60)) end
    where show_id = $1 and state = 'joining' and next_version = $2)"};

constexpr db::statement select_unannounced_recording{"stage.select_unannounced_recording",
    "select show_id, version, last_notified_user_id from stage.recordings where state = 'ready' and not is_notified limit 1 for update"};
// The next 200 viewers after the user $2 (null: from the start). They are notified each time the stream ends. From the
// third end on, the notifications are unsolicited, and count against the author's limit.
constexpr db::statement select_recording_viewers{"stage.select_recording_viewers", R"(
    select r.user_id, stage.recording_until(false, max(r.recording_days), s.ended_at) as until,
        not exists (select from tickets.v_requested_tickets t where t.show_id = $1 and t.user_id = r.user_id and t.is_valid)
            or (select count(*) > 2 from stage.stream_states where show_id = $1 and state = 'ended') as is_unsolicited
    from tickets.v_stream_rights r join stage.streams s using (show_id)
    where show_id = $1 and r.why <> 'staff' and (r.user_id > $2) is not false
        and stage.recording_until(false, r.recording_days, s.ended_at) > now()
    group by r.user_id, s.ended_at order by r.user_id limit 200)"};
// $2 is the last viewer who was notified. Null means that nobody was left, which completes the announcement.
constexpr db::statement update_recording_announced{"stage.update_recording_announced",
    "update stage.recordings set last_notified_user_id = $2, is_notified = $2::uuid is null where show_id = $1"};

constexpr db::statement select_recording_staff{"stage.select_recording_staff", R"(
    select distinct user_id from accounts.v_staff_permissions where course_id = $1 and can_edit @> '{sales}')"};

// `due_at` is later than `delete_at` if access was granted or extended since the last check. A reopened stream has no
// end, and is checked a day later.
constexpr db::statement update_recordings_expiring{"stage.update_recordings_expiring", R"(
    with due as (
        select show_id, deletion_warned_at is not null as was_warned, greatest(delete_at,
            coalesce(stage.recording_access_end(show_id) + make_interval(days => $1), now() + interval '8 days')) as due_at
        from stage.recordings where state in ('ready', 'failed')
            and delete_at <= now() + case when deletion_warned_at is null then interval '7 days' else '0' end for update)
    update stage.recordings r set delete_at = greatest(due_at, now() + interval '7 days'),
        deletion_warned_at = case when due_at <= now() + interval '7 days' then now() end
    from due where r.show_id = due.show_id
    returning r.show_id, r.delete_at, was_warned and due_at <= now() as is_due,
        r.deletion_warned_at is not null and r.problem is distinct from 'nothing' as is_near)"};

constexpr db::statement end_open_uploads{
    "stage.end_open_uploads", "update stage.uploads set ended_at = now() where ended_at is null"};
// Claims an upload that web-gateway has prepared, by inserting its row.
constexpr db::statement insert_upload{"stage.insert_upload", R"(
    with new as (
        insert into stage.uploads (upload_id) select upload_id from catalog.v_uploads c
        where upload_url is not null and not exists (select from stage.uploads u where u.upload_id = c.upload_id)
        limit 1 returning upload_id)
    select show_id, r.version, c.upload_url
    from new join catalog.v_uploads c using (upload_id) left join stage.recordings r using (show_id))"};

constexpr db::statement delete_old_recording_rows{"stage.delete_old_recording_rows", R"(
    with pauses as (delete from stage.recording_pauses where ended_at < now() - interval '1 year')
    delete from stage.uploads u where ended_at is not null
        and not exists (select from catalog.v_uploads c where c.upload_id = u.upload_id))"};

void notify_recording_staff(db::transaction& tx, const stream& stream, const std::string& deduplication_key,
    std::string_view heading, std::string_view text, const std::map<std::string, base::time_point>& times)
{
    for (const auto& user_id :
        db::column<base::uuid>(tx.exec(select_recording_staff, stream.course_id), "user_id"))
    {
        events::notification_requested notification(
            events::sender::school(), user_id, deduplication_key, heading, text, {{"title", stream.title}});
        notification.times = times;
        notification.course_id = stream.course_id;
        notification.set_link(stream.studio_path() + "/recording", msg("Go to recording"));
        outbox::add(tx, "stage", notification);
    }
}

} // namespace

recorder_status poll_recorder_status(db::transaction& tx, int hours_left, bool is_full, bool has_space)
{
    return db::read<recorder_status>(tx.exec(select_recorder_status, hours_left, is_full, has_space)[0]);
}

std::vector<aired_span> recording_time_spans(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_all<aired_span>(tx.exec(select_times_to_record, show_id));
}

std::vector<recording_files> recordings_to_clean_up(db::transaction& tx)
{
    return db::read_all<recording_files>(tx.exec(select_recordings_to_clean_up));
}

void mark_recording_cleaned_up(db::transaction& tx, const recording_files& files)
{
    tx.exec(update_recording_cleaned_up, files.show_id, files.version);
}

std::optional<concat_job> claim_concat_job(db::transaction& tx)
{
    const auto rows = tx.exec(claim_recording_to_join);
    auto job = db::read_first<concat_job>(rows);
    if (job) { // if the stream was reopened, its new video belongs to a later job
        job->times = recording_time_spans(tx, job->show_id);
        std::erase_if(job->times,
            [&](const aired_span& t) { return t.begins > db::get<double>(rows[0], "stream_ended_at"); });
    }
    return job;
}

void mark_recording_ready(db::transaction& tx, const concat_job& job, int seconds, std::int64_t bytes,
    int skipped_segment_count, int reencoded_segment_count)
{
    tx.exec(update_recording_ready, job.show_id, job.next_version, seconds, bytes, skipped_segment_count,
        reencoded_segment_count);
}

void mark_recording_failed(
    db::transaction& tx, const concat_job& job, recording_problem problem, int skipped_segment_count)
{
    tx.exec(update_recording_failed, job.show_id, job.next_version, problem, skipped_segment_count);
}

bool notify_recording_ready(db::transaction& tx)
{
    const auto unannounced = tx.exec(select_unannounced_recording);
    if (unannounced.empty())
        return false;
    const auto show_id = db::get<base::uuid>(unannounced[0], "show_id");
    const auto deduplication_key = "recording/" + db::get<std::string>(unannounced[0], "version");
    const auto stream = find_stream(tx, show_id);
    const auto heading = msg("The recording is ready: “{title}”");
    std::optional<base::uuid> last;
    for (const auto& row : tx.exec(select_recording_viewers, show_id,
             db::get_optional<base::uuid>(unannounced[0], "last_notified_user_id")))
    {
        if (!stream)
            break;
        last = db::get<base::uuid>(row, "user_id");
        events::notification_requested notification(
            events::sender::course_update(stream->course_id, !db::get<bool>(row, "is_unsolicited")), *last,
            deduplication_key, heading, msg("You can watch it until {ends}."), {{"title", stream->title}});
        notification.until = notification.times["ends"] = db::get<base::time_point>(row, "until");
        notification.topic = "streams";
        notification.time_zone = stream->time_zone;
        notification.course_id = stream->course_id;
        notification.set_link(stream->viewer_page_path(), msg("Watch recording"));
        outbox::add(tx, "stage", notification);
    }
    if (stream && stream->is_over() && !last)
        notify_recording_staff(tx, *stream, deduplication_key + "/staff", heading,
            msg("You can download it or add it to a lesson."), {});
    tx.exec(update_recording_announced, show_id, last);
    return true;
}

void expire_recordings(db::transaction& tx, int keep_days)
{
    for (const auto& row : tx.exec(update_recordings_expiring, keep_days)) {
        stream unlisted; // stands in for a show that is no longer streamed here
        unlisted.show_id = db::get<base::uuid>(row, "show_id");
        const auto stream = find_stream(tx, unlisted.show_id).value_or(unlisted);
        const auto delete_at = db::get<base::time_point>(row, "delete_at");
        site::actor by;
        by.principal = "stage";
        if (db::get<bool>(row, "is_due"))
            delete_recording(tx, by, stream);
        else if (db::get<bool>(row, "is_near"))
            notify_recording_staff(tx, stream,
                "recording_ends/" + base::to_string(stream.show_id) + "/" + base::to_iso8601(delete_at),
                msg("A recording will be deleted in a week: “{title}”"),
                msg("It is stored until {ends}. Download it, add it to a lesson, or keep it longer."),
                {{"ends", delete_at}});
    }
}

std::optional<upload_job> claim_upload_job(db::transaction& tx)
{
    tx.exec(end_open_uploads);
    return db::read_first<upload_job>(tx.exec(insert_upload));
}

void purge_recording_rows(db::transaction& tx)
{
    tx.exec(delete_old_recording_rows);
}

} // namespace coursegate::stage
