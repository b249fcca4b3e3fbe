#include "storage/studio/encoder_state.hpp"

#include "storage/streams/streams.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <chrono>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(rtmp_publisher, (),
    (name, client_id, width, height, frame_rate, video_codec, audio_codec, kbit_per_second, bytes,
        has_rare_video_profile, has_rare_audio_format))
BOOST_DESCRIBE_STRUCT(encoder_timing, (), (keyframe_seconds, lag_seconds, is_slow, last_segment_ms))

namespace {

constexpr db::statement update_encoder_connected{"stage.update_encoder_connected", R"(
    update stage.streams set encoder_id = $2, encoder_connected_at = now(), state = stage.state_with_encoder(state)
    where show_id = $1)"};
constexpr db::statement delete_encoder_stats{
    "stage.delete_encoder_stats", "delete from stage.encoder_statistics where show_id = $1"};
constexpr db::statement update_encoder_disconnected{"stage.update_encoder_disconnected", R"(
    update stage.streams set encoder_id = null, state = stage.state_without_encoder(state)
    where show_id = $1 and encoder_id = $2)"};
constexpr db::statement call_advance_stream_states{
    "stage.call_advance_stream_states", "select stage.advance_stream_states(), now()"};
constexpr db::statement select_current_streams{"stage.select_current_streams",
    "select state, count(*) as n from stage.current_streams() group by state"};
constexpr db::statement select_encoders{"stage.select_encoders", R"(
    select show_id, encoder_connected_at, encoder_id, keyframe_seconds, coalesce(lag_seconds, 0) as lag_seconds,
        is_slow is true as is_slow, coalesce(last_segment_ms, 0) as last_segment_ms
    from stage.streams left join stage.encoder_statistics using (show_id) where encoder_connected_at is not null)"};
// Claims each interruption once, after two minutes, and returns a row for each staff member to notify.
constexpr db::statement mark_signal_loss_notified{"stage.mark_signal_loss_notified", R"(
    with claimed as (
        update stage.streams set notified_offline_since = state_since
        where state = 'interrupted' and state_since < now() - interval '2 minutes' and notified_offline_since is distinct from state_since
        returning show_id, state_since)
    select show_id, t.state_since, s.title, s.course_id, p.user_id
    from claimed t join stage.live_shows() s using (show_id) cross join lateral (
        select distinct user_id from accounts.v_staff_permissions where course_id = s.course_id and can_edit @> '{sales}') p)"};
constexpr db::statement call_reconcile_with_origin{
    "stage.call_reconcile_with_origin", "select name, client_id from stage.reconcile_with_origin($1, $2)"};
constexpr db::statement call_record_origin_outage{
    "stage.call_record_origin_outage", "select stage.record_origin_outage()"};
constexpr db::statement call_record_origin_worker{
    "stage.call_record_origin_worker", "select stage.record_origin_worker($1, $2, $3)"};
constexpr db::statement update_key_accepted{
    "stage.update_key_accepted", "update stage.streams set key_accepted_at = now() where show_id = $1"};
constexpr db::statement delete_old_crashes{"stage.delete_old_crashes",
    "delete from stage.origin_crashes where noticed_at < now() - interval '1 day'"};
// Each measurement starts ffmpeg. So the audio is measured every round only in the preview and in an encoder's first
// minute, and otherwise about every ten seconds.
constexpr db::statement claim_due_audio_checks{"stage.claim_due_audio_checks", R"(
    update stage.encoder_statistics set audio_measured_at = now() where show_id in (
        select show_id from stage.encoder_statistics a join stage.streams t using (show_id)
        where t.encoder_id is not null and a.audio_codec <> '' and a.keyframe_seconds is not null
            and coalesce(a.audio_measured_at < now() - interval '1 second' * case
                when t.state = 'rehearsal' or t.encoder_connected_at > now() - interval '1 minute' then 1.5 else 9 end, true)
        order by a.audio_measured_at nulls first limit 4 for update of a skip locked)
    returning show_id)"};
// A peak below -50 dB counts as silence.
constexpr db::statement update_audio_level{"stage.update_audio_level", R"(
    update stage.encoder_statistics set peak_db = $2, last_sound_at = case when $2::float8 > -50 then now() else last_sound_at end
    where show_id = $1)"};
constexpr db::statement delete_old_states{
    "stage.delete_old_states", "delete from stage.stream_states where at < now() - interval '400 days'"};

void notify_signal_loss(db::transaction& tx)
{
    using texts::msg;
    for (const auto& row : tx.exec(mark_signal_loss_notified)) {
        const auto show_id = db::get<std::string>(row, "show_id");
        const auto since = db::get<base::time_point>(row, "state_since");
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"),
            "stream-interrupted/" + show_id + "/" + base::to_iso8601(since),
            msg("Video signal lost: {title}"),
            msg("“{title}” lost its video signal {when}, and viewers are waiting. Start streaming again, "
                "or end the stream in the studio."),
            {{"title", db::get<std::string>(row, "title")}});
        notification.times = {{"when", since}};
        notification.set_link("/admin/events/" + show_id + "/live", msg("Go to studio"));
        notification.course_id = db::get<std::int64_t>(row, "course_id");
        notification.urgent = true;
        notification.until = since + std::chrono::minutes(30);
        outbox::add(tx, "stage", notification);
    }
}

} // namespace

bool is_stream_key_valid(
    db::transaction& tx, const base::keyring& keys, const base::uuid& show_id, const std::string& secret)
{
    const auto offered = base::to_string(show_id) + "?key=" + secret;
    const auto s = find_stream(tx, show_id);
    return s && base::equal_in_constant_time(offered, stream_key(tx, keys, show_id).expose()) &&
           may_encoder_publish(*s, base::now());
}

bool authorize_encoder(db::transaction& tx, const base::keyring& keys, const base::uuid& show_id,
    const std::string& secret, std::int64_t client_id)
{
    if (!is_stream_key_valid(tx, keys, show_id, secret)) // an unauthorized caller takes no lock
        return false;
    lock_stream(tx, show_id);
    if (!is_stream_key_valid(
            tx, keys, show_id, secret)) // the key may have changed while this waited for the lock
        return false;
    tx.exec(update_encoder_connected, show_id, client_id);
    tx.exec(delete_encoder_stats, show_id);
    tx.wake_after_commit(encoders_changed);
    return true;
}

void record_encoder_disconnect(db::transaction& tx, const base::uuid& show_id, std::int64_t client_id)
{
    tx.exec(update_encoder_disconnected, show_id, client_id);
}

streams_snapshot advance_stream_states(db::transaction& tx)
{
    streams_snapshot out{db::get<base::time_point>(tx.exec(call_advance_stream_states).at(0), "now")};
    for (const auto& row : tx.exec(select_current_streams))
        out.counts_by_state[db::get<stream_state>(row, "state")] = db::get<std::int64_t>(row, "n");
    for (const auto& row : tx.exec(select_encoders))
        out.encoders[db::get<std::string>(row, "show_id")] = {
            db::get<base::time_point>(row, "encoder_connected_at"),
            db::get_optional<std::int64_t>(row, "encoder_id"), db::read<encoder_timing>(row)};
    if (out.counts_by_state.contains(stream_state::interrupted))
        notify_signal_loss(tx);
    return out;
}

std::vector<rtmp_publisher> reconcile_with_origin(db::transaction& tx,
    const std::vector<rtmp_publisher>& publishers, std::map<std::string, encoder_timing> timings,
    base::time_point requested_at)
{
    auto reports = nlohmann::json::array();
    for (const auto& publisher : publishers) {
        reports.push_back(site::json_of(publisher));
        reports.back().update(site::json_of(timings[publisher.name]));
    }
    std::vector<rtmp_publisher> out;
    for (const auto& row : tx.exec(call_reconcile_with_origin, reports.dump(), requested_at))
        out.push_back({db::get<std::string>(row, "name"), db::get<std::int64_t>(row, "client_id")});
    return out;
}

void record_origin_outage(db::transaction& tx)
{
    tx.exec(call_record_origin_outage);
}

void record_origin_worker(db::transaction& tx, const origin_worker& worker, base::time_point requested_at)
{
    tx.exec(call_record_origin_worker, worker.pid, worker.uptime_seconds, requested_at);
}

void record_key_accepted(db::transaction& tx, const base::uuid& show_id)
{
    tx.exec(update_key_accepted, show_id);
}

std::vector<std::string> claim_audio_checks(db::transaction& tx)
{
    std::vector<std::string> out;
    for (const auto& row : tx.exec(claim_due_audio_checks))
        out.push_back(db::get<std::string>(row, "show_id"));
    return out;
}

void save_audio_level(db::transaction& tx, const std::string& name, double peak_db)
{
    tx.exec(update_audio_level, name, peak_db);
}

void purge_stream_states(db::transaction& tx)
{
    tx.exec(delete_old_states);
    tx.exec(delete_old_crashes);
}

} // namespace coursegate::stage
