#include "storage/browser_stream/ingest_sessions.hpp"

#include "coursegate/db/rows.hpp"

#include <boost/describe/class.hpp>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(claimed_session, (), (ingest_session_id, show_id, container, is_h264))

namespace {

constexpr db::statement call_accept_chunk{
    "stage.call_accept_chunk", "select stage.accept_chunk($1, $2, $3, $4, $5, $6, $7) as answer"};
constexpr db::statement claim_waiting_session{"stage.claim_waiting_session", R"(
    update stage.ingest_sessions set claimed_since = now()
    where ingest_session_id = (select ingest_session_id from stage.ingest_sessions
        where claimed_since is null and outcome is null and last_chunk_at > now() - interval '10 s'
            and show_id <> all ($1::uuid[])
            and not ($2 and show_id in (select s.show_id from tickets.v_shows s join tickets.v_shows fed using (course_id)
                where fed.show_id = any ($1::uuid[])))
        order by last_chunk_at limit 1 for no key update skip locked)
    returning ingest_session_id, show_id, container, is_h264)"};
constexpr db::statement delete_session_chunks{"stage.delete_session_chunks", R"(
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
    const auto rows = tx.exec(delete_session_chunks, ingest_session_id);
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
