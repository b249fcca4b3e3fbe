// The event log consumer: every event that anybody publishes is appended to the event log, unknown types too.
#pragma once

#include "storage/event_log/feed.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

// Appends the events in batches: what arrives during one transaction goes into the next. This handler sees every event
// of the system, so a commit for each would limit the throughput.
//
// After a crash, the unacknowledged messages are redelivered. The log's unique event_id drops duplicates, so no inbox
// row is needed.
class on_event
{
public:
    on_event(async::executor ex, db::pool& db);

    // For events::subscriptions::on_any. dead_letter: the event can't be stored (a NUL in a text). Throws
    // base::dependency_down while the database is down. Executor only; must outlive the consumer.
    async::task<events::verdict> handle(events::message_context& context);

private:
    // Without batches, 2 cores log 2,100 events a second instead of 5,200.
    async::batcher<feed_record> records_;
};

// The JSON of an event without a notification's values, details and files. They may name people other than the recipient,
// whose erasure would not find them.
std::string without_notification_content(std::string event);

feed_record to_feed_record(const events::envelope& envelope);
// Whom and what an event is about, by its `data`.
void set_subject_ids(feed_record& out, const nlohmann::json& data);

} // namespace coursegate::web_gateway
