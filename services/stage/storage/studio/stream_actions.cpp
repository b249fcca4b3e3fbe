#include "storage/studio/stream_actions.hpp"

#include "storage/studio/encoder_state.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace coursegate::stage {
namespace {

using texts::msg;

constexpr db::statement update_stream_state{
    "stage.update_stream_state", "update stage.streams set state = $2 where show_id = $1"};
constexpr db::statement update_stream_key{"stage.update_stream_key", R"(
    update stage.streams set key_salt = gen_random_uuid(), encoder_id = null, state = stage.state_without_encoder(state)
    where show_id = $1)"};
constexpr db::statement select_stream_status{"stage.select_stream_status", R"(
    select jsonb_build_object('is_origin_down', coalesce(unresponsive_since < now() - interval '5 seconds', false)
            and exists (select from stage.current_streams() where show_id = $1),
        'encoder_statistics', (select to_jsonb(a) - 'show_id' from stage.judged_arrivals a where show_id = $1)) as status
    from stage.origin_health)"};

site::request_error stream_state_error(std::string_view text)
{
    site::request_error out(site::error_kind::conflict, "stream_state", std::string(text));
    out.set_user_message({std::string(text), {}});
    return out;
}

} // namespace

void audit_stream_action(
    db::transaction& tx, const site::actor& by, const stream& stream, std::string_view action)
{
    site::write_audit(tx, "stage", by, action, stream.audit_target(), nullptr, {{"event", stream.title}});
    tx.wake_after_commit(encoders_changed);
}

bool may_end_stream(const stream& stream, base::time_point now)
{
    return !stream.is_over() && (stream.has_begun() || stream.starts_at <= now);
}

bool may_reopen_stream(const stream& stream, base::time_point now)
{
    const auto end =
        stream.has_begun() ? std::max(stream.ends_at, stream.ended_at.value_or(now)) : stream.ends_at;
    return stream.is_over() && !stream.is_cancelled && now < end + stream::grace_period;
}

void start_stream(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (stream.state == stream_state::live)
        return;
    if (stream.state != stream_state::rehearsal)
        throw stream_state_error(msg("No video signal. Start streaming in OBS first."));
    tx.exec(update_stream_state, stream.show_id, stream_state::live);
    audit_stream_action(tx, by, stream, "stream.start");
}

void end_stream(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (stream.is_over())
        return;
    if (!may_end_stream(stream, base::now()))
        throw stream_state_error(msg("The stream has not started. To call it off, cancel the event."));
    tx.exec(update_stream_state, stream.show_id, stream_state::ended);
    audit_stream_action(tx, by, stream, "stream.end");
}

void reopen_stream(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (!stream.is_over())
        return;
    if (!may_reopen_stream(stream, base::now()))
        throw stream_state_error(msg("This stream cannot be reopened. Create a new event instead."));
    tx.exec(update_stream_state, stream.show_id,
        stream.has_begun() ? stream_state::interrupted : stream_state::waiting);
    audit_stream_action(tx, by, stream, "stream.reopen");
}

void reset_stream_key(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (stream.is_over())
        throw stream_state_error(msg("The stream has ended and no longer has a key."));
    tx.exec(update_stream_key, stream.show_id);
    audit_stream_action(tx, by, stream, "stream.reset_key");
}

nlohmann::json stream_status_json(db::transaction& tx, const stream& stream)
{
    auto out = nlohmann::json::parse(
        db::get<std::string>(tx.exec(select_stream_status, stream.show_id).at(0), "status"));
    out.update({{"show_id", base::to_string(stream.show_id)}, {"state", site::json_of(stream.state)},
        {"started_at", site::json_of(stream.started_at)}, {"ended_at", site::json_of(stream.ended_at)}});
    return out;
}

} // namespace coursegate::stage
