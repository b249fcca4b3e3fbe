#include "storage/playback_auth/viewing_sessions.hpp"

#include "storage/streams/streams.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(viewer_access, (), (is_staff, recording_days, recording_until))
BOOST_DESCRIBE_STRUCT(token_decision, (), (verdict, other_device))

namespace {

constexpr db::statement select_viewer_access{
    "stage.select_viewer_access", "select * from stage.viewer_access($1, $2)"};
constexpr db::statement call_issue_playback_token{"stage.call_issue_playback_token",
    "select * from stage.issue_playback_token($1, $2, $3, $4, $5, $6, $7)"};
constexpr db::statement select_other_device{"stage.select_other_device", R"(
    select 'elsewhere' as verdict, w.device as other_device from stage.viewer_access($1, $2) a,
        stage.viewings_to_evict($1, $2, $3, stage.device_limit(a.is_staff, a.ticket_count, $4)) w
    where w.is_elsewhere)"};
constexpr db::statement call_end_invalid_viewings{
    "stage.call_end_invalid_viewings", "select stage.end_invalid_viewings($1, $2)"};
constexpr db::statement call_authorize_edge_requests{
    "stage.call_authorize_edge_requests", "select * from stage.authorize_edge_requests($1, $2, $3, $4, $5)"};

// Moves the minutes of account $1 to account $2. If $2 is null, they go to a random id, which anonymizes them and keeps
// the show's totals.
constexpr db::statement move_viewed_minutes{"stage.move_viewed_minutes", R"(
    with gone as (delete from stage.viewed_minutes where user_id = $1 returning *)
    insert into stage.viewed_minutes as m (show_id, user_id, minute, seconds, tickets)
    select show_id, coalesce($2, (select gen_random_uuid())), minute, seconds, tickets from gone
    on conflict (show_id, user_id, minute) do update
    set seconds = least(m.seconds + excluded.seconds, 60), tickets = m.tickets + excluded.tickets)"};
constexpr db::statement delete_viewings_of{"stage.delete_viewings_of", R"(
    with counts as (delete from stage.token_counts where user_id = $1)
    delete from stage.viewing_sessions where user_id = $1)"};
constexpr db::statement delete_old_viewings{"stage.delete_old_viewings", R"(
    delete from stage.viewing_sessions where viewing_id in (
        select viewing_id from stage.viewing_sessions where seen_at < now() - interval '2 hours' for update skip locked))"};
constexpr db::statement delete_old_token_counts{"stage.delete_old_token_counts",
    "delete from stage.token_counts where since < now() - interval '1 hour'"};
constexpr db::statement delete_old_minutes{"stage.delete_old_minutes", R"(
    delete from stage.viewed_minutes where ctid = any(array(
        select ctid from stage.viewed_minutes where minute < now() - interval '400 days' limit 50000)))"};

std::optional<base::uuid> session_of_viewer(const site::visitor& viewer)
{
    return viewer.session_id.is_nil() ? std::nullopt : std::optional(viewer.session_id);
}

} // namespace

std::optional<viewer_access> find_viewer_access(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    if (user_id.is_nil())
        return std::nullopt;
    return db::read_first<viewer_access>(tx.exec(select_viewer_access, show_id, user_id));
}

token_decision issue_playback_token(db::transaction& tx, const stream& stream, const site::visitor& viewer,
    const token_request& params, const std::string& token, int devices_per_ticket)
{
    if (stream.is_cancelled && !params.is_download)
        return {token_verdict::cancelled};
    ensure_stream_row(tx, stream.show_id);
    return db::read<token_decision>(tx.exec(call_issue_playback_token, stream.show_id, viewer.user_id,
        session_of_viewer(viewer), db::bytea_param(base::sha256(params.old_token)),
        db::bytea_param(base::sha256(token)), params.takes_over, devices_per_ticket)[0]);
}

std::optional<token_decision> find_other_device(
    db::transaction& tx, const base::uuid& show_id, const site::visitor& viewer, int devices_per_ticket)
{
    return db::read_first<token_decision>(
        tx.exec(select_other_device, show_id, viewer.user_id, session_of_viewer(viewer), devices_per_ticket));
}

void end_invalid_viewings(db::transaction& tx, const base::uuid& show_id, int devices_per_ticket)
{
    tx.exec(call_end_invalid_viewings, show_id, devices_per_ticket);
}

std::vector<edge_auth_decision> authorize_edge_requests(
    db::transaction& tx, const std::vector<edge_auth_request>& requests)
{
    std::vector<std::string> hashes, purposes, networks, user_agents;
    std::vector<base::uuid> shows;
    for (const auto& request : requests) {
        hashes.push_back(base::sha256(request.token));
        shows.push_back(request.show_id);
        purposes.emplace_back(base::name_of(request.purpose));
        networks.push_back(request.network);
        user_agents.push_back(request.user_agent);
    }
    std::vector<edge_auth_decision> out(requests.size(), {edge_auth_status::denied});
    for (const auto& row : tx.exec(call_authorize_edge_requests, db::bytea_array_param(hashes), shows,
             purposes, networks, user_agents))
        out.at(static_cast<std::size_t>(db::get<int>(row, "ordinal") - 1)) = {
            db::get<bool>(row, "is_open") ? edge_auth_status::allowed : edge_auth_status::no_video,
            db::get<std::string>(row, "device_slot"), db::get<std::int64_t>(row, "first_segment")};
    return out;
}

void merge_user_viewings(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(delete_viewings_of, from); // first, so that no request adds a minute afterwards
    tx.exec(move_viewed_minutes, from, to);
}

void delete_user_viewings(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_viewings_of, user_id);
    tx.exec(move_viewed_minutes, user_id, std::nullopt);
}

void purge_viewings(db::transaction& tx)
{
    tx.exec(delete_old_token_counts);
    tx.exec(delete_old_viewings);
    tx.exec(delete_old_minutes);
}

} // namespace coursegate::stage
