// The transactional outbox and the inbox. add(tx, event) is the only way to publish a domain event: the
// event's row commits together with the change that it reports, or not at all. is_first_delivery(tx, …) is the
// inbox, the receiving half.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/event.hpp"

#include <string_view>

namespace coursegate::outbox {

// Writes the envelope into the daemon's own outbox (the first schema of its search_path) and hands it to the
// relay of this process after COMMIT. After a crash before COMMIT nothing has happened. After a crash
// following COMMIT the row exists and some relay sends it.
void add_envelope(db::transaction& tx, const events::envelope& envelope);

template <events::event E>
base::uuid add(
    db::transaction& tx, std::string_view service, const E& event, const events::cause& caused_by = {})
{
    const auto envelope = events::wrap(service, event, caused_by);
    add_envelope(tx, envelope);
    return envelope.id;
}

// Adds many envelopes with one statement: a sweep page adds dozens.
void add_envelopes(db::transaction& tx, const std::vector<events::envelope>& all);

// True exactly once per (handler, message_id): one INSERT … ON CONFLICT DO NOTHING in the handler's own
// transaction. Rows are kept 30 days (purged by the relay), which is longer than a dead letter goes
// unnoticed; effects also have their own natural keys.
bool is_first_delivery(db::transaction& tx, std::string_view handler, std::string_view message_id);

// Records many messages as handled at once, for callers that need not know whether it was the first time.
void mark_handled(db::transaction& tx, const std::vector<std::string>& handlers,
    const std::vector<std::string>& message_ids);

// Removes up to 5,000 inbox rows older than 30 days and returns the count. The relay calls it.
std::size_t purge_inbox(db::transaction& tx);

} // namespace coursegate::outbox
