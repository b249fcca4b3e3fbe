#include "coursegate/outbox/outbox.hpp"

#include "handoff_queue.hpp"

#include <unordered_map>

namespace coursegate::outbox {

namespace {

// Ids follow the order of the list: unnest keeps the order, and the sort guarantees it. $7: the relay that
// claims the rows from the start, or NULL.
constexpr db::statement add_rows{"outbox.add_rows", R"(
    insert into outbox (message_id, type, routing_key, correlation_id, traceparent, body, claimed_by,
        claimed_until)
    select message_id, type, routing_key, correlation_id, traceparent, body, $7::text,
      case when $7::text is not null then clock_timestamp() + $8::bigint * interval '1 millisecond' end
    from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[]) with ordinality
      as t (message_id, type, routing_key, correlation_id, traceparent, body, position)
    order by position returning id, message_id)"};

constexpr db::statement insert_inbox_row{"inbox.insert_inbox_row",
    "insert into inbox (handler, message_id) values ($1, $2) on conflict do nothing"};

constexpr db::statement insert_inbox_rows{"inbox.insert_inbox_rows",
    "insert into inbox (handler, message_id) select * from unnest($1::text[], $2::text[]) on conflict do nothing"};

// Deletes in small batches to keep transactions short; the index is by arrival time.
constexpr db::statement purge{"inbox.purge", R"(
    delete from inbox where ctid = any (array(
        select ctid from inbox where received_at < now() - interval '30 days' limit 5000
        for update skip locked)))"};

} // namespace

void add_envelope(db::transaction& tx, const events::envelope& envelope)
{
    add_envelopes(tx, {envelope});
}

void add_envelopes(db::transaction& tx, const std::vector<events::envelope>& all)
{
    if (all.empty())
        return;
    std::vector<base::uuid> ids;
    std::vector<std::string> types, keys, correlations, traces, bodies;
    for (const auto& envelope : all) {
        ids.push_back(envelope.id);
        types.push_back(envelope.type);
        keys.push_back(envelope.routing_key());
        correlations.push_back(envelope.correlation_id);
        traces.push_back(envelope.traceparent);
        bodies.push_back(envelope.serialize());
    }
    const auto relay = tx.attached<handoff_queue>();
    const auto claim = relay ? relay->try_reserve(all.size()) : std::nullopt;
    const auto rows = tx.exec(add_rows, ids, types, keys, correlations, traces, bodies,
        claim ? std::optional(claim->name) : std::nullopt, claim ? claim->claim_duration.count() : 0);
    if (!claim) {
        tx.wake_after_commit("outbox");
        return;
    }
    std::unordered_map<base::uuid, std::int64_t> row_of;
    for (const auto& row : rows)
        row_of.emplace(db::get<base::uuid>(row, "message_id"), db::get<std::int64_t>(row, "id"));
    std::vector<handoff_row> handed;
    for (std::size_t i = 0; i < all.size(); ++i) {
        handoff_row row;
        row.id = row_of.at(ids[i]);
        row.message = {base::to_string(ids[i]), std::move(types[i]), std::move(keys[i]),
            std::move(correlations[i]), std::move(traces[i]), std::move(bodies[i])};
        row.since = std::chrono::steady_clock::now();
        handed.push_back(std::move(row));
    }
    tx.after_commit([relay, handed = std::move(handed)] { relay->put(handed); });
}

bool is_first_delivery(db::transaction& tx, std::string_view handler, std::string_view message_id)
{
    return tx.exec(insert_inbox_row, handler, message_id).affected_rows() == 1;
}

void mark_handled(db::transaction& tx, const std::vector<std::string>& handlers,
    const std::vector<std::string>& message_ids)
{
    tx.exec(insert_inbox_rows, handlers, message_ids);
}

std::size_t purge_inbox(db::transaction& tx)
{
    return tx.exec(purge).affected_rows();
}

} // namespace coursegate::outbox
