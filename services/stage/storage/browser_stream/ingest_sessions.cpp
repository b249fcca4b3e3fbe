#include "storage/browser_stream/ingest_sessions.hpp"

#include "coursegate/db/rows.hpp"

#include <boost/describe/class.hpp>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(claimed_session, (), (ingest_session_id, show_id, container, is_h264))

namespace {

// The SQL function is in sql/stage/010_streams.sql.
constexpr db::statement call_accept_chunk{
    "stage.call_accept_chunk", "select stage.accept_chunk($1, $2, $3, $4, $5, $6, $7) as answer"};
// Claims one unclaimed session whose page has sent a chunk in the last 10 s. $1 are the shows that this instance relays
// already; they are skipped. If $2 is true, the last free slot is at stake, and other shows of their courses are
// skipped too.
constexpr db::statement claim_waiting_session{"stage.claim_waiting_session", R"(
    update stage.ingest_sessions set claimed_since = now()
    where ingest_session_id = (select ingest_session_id from stage.ingest_sessions
        where claimed_since is null and outcome is null and last_chunk_at > now() - interval '10 s'
            and show_id <> all ($1::uuid[])
            and not ($2 and show_id in (select s.show_id from tickets.v_shows s join tickets.v_shows relayed using (course_id)
                where relayed.show_id = any ($1::uuid[])))
        order by last_chunk_at limit 1 for no key update skip locked)
    returning ingest_session_id, show_id, container, is_h264)"};
// Removes the session's queued chunks and returns their bytes in order. `is_last` is true if one of them is empty,
// which is the page's end marker, or if the session has ended, was replaced, or has had no chunk for 10 s.
constexpr db::statement pop_session_chunks{"stage.pop_session_chunks", R"(
    with fetched as (delete from stage.ingest_chunks where ingest_session_id = $1 returning chunk, bytes)
    select coalesce(string_agg(bytes, '' order by chunk), '') as bytes,
        coalesce(bool_or(length(bytes) = 0), false) or not exists (select from stage.ingest_sessions
            where ingest_session_id = $1 and outcome is null and last_chunk_at > now() - interval '10 s') as is_last
    from fetched)"};
constexpr db::statement call_end_ingest_session{
    "stage.call_end_ingest_session", "select stage.end_ingest_session($1, 'lost')"};
constexpr db::statement delete_old_ingest_sessions{"stage.delete_old_ingest_sessions",
    "delete from stage.ingest_sessions where last_chunk_at < now() - interval '1 hour'"};

} // namespace

const db::due_condition ingest_session_is_waiting{std::chrono::seconds(2), R"(
    exists (select from stage.ingest_sessions where claimed_since is null and outcome is null and last_chunk_at > now() - interval '10 s'))"};

chunk_outcome accept_chunk(db::transaction& tx, const base::uuid& show_id, const video_chunk& chunk)
{
    // The first chunk creates a session, which the relay worker has to claim.
    if (chunk.number == 0)
        tx.wake_after_commit(session_pending_topic);
    const auto rows = tx.exec(call_accept_chunk, show_id, chunk.browser_stream_id, chunk.take, chunk.number,
        chunk.container, chunk.is_h264, db::bytea_param(chunk.bytes));
    return db::get<chunk_outcome>(rows[0], "answer");
}

std::optional<claimed_session> claim_ingest_session(
    db::transaction& tx, const std::vector<base::uuid>& relayed_shows, bool is_last_slot)
{
    return db::read_first<claimed_session>(tx.exec(claim_waiting_session, relayed_shows, is_last_slot));
}

fetched_chunks pop_pending_chunks(db::transaction& tx, const base::uuid& ingest_session_id)
{
    const auto rows = tx.exec(pop_session_chunks, ingest_session_id);
    return {db::get_bytes(rows[0], "bytes"), db::get<bool>(rows[0], "is_last")};
}

void mark_ingest_session_lost(db::transaction& tx, const base::uuid& ingest_session_id)
{
    tx.exec(call_end_ingest_session, ingest_session_id);
}

void purge_ingest_sessions(db::transaction& tx)
{
    tx.exec(delete_old_ingest_sessions);
}

} // namespace coursegate::stage
