// webhooks.deliveries: the events that each webhook must receive, from the event log to the receiver's response.
//
// Events become deliveries in the transaction that moves the log cursor past them. A crash before COMMIT changes
// neither, and only one instance moves the cursor. An instance leases a delivery for longer than an attempt may last;
// if the instance dies, another sends the delivery again under the same id. Events about one student are sent in log
// order: only the first waiting delivery is due, and the next becomes due when that one is delivered or given up. A
// transaction that changes waiting deliveries locks the webhook's row, so that no transaction decides on stale data.
#pragma once

#include "storage/event_log.hpp"
#include "storage/webhooks.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::webhook_sender {

// ---- From the event log ----

log_position load_log_cursor(db::transaction& tx);
// Moves the log cursor. False: another instance is processing these events, or has processed them.
bool advance_log_cursor(db::transaction& tx, const log_position& from, const log_position& to);

struct subscribed_webhook
{
    base::uuid webhook_id{};
    webhook_settings settings; // without the URL
    owner_rights owner;        // as of now
};
std::vector<subscribed_webhook> list_subscribed_webhooks(db::transaction& tx);

struct new_delivery
{
    base::uuid webhook_id{};
    base::uuid event_id{};
    std::string type;
    std::optional<std::int64_t> course_id{}; // nothing: a test
    std::string ordering_key;                // deliveries with the same value are sent in order
    std::string body;
};
void add_deliveries(db::transaction& tx, const std::vector<new_delivery>& deliveries);

// ---- Sending ----

struct due_delivery
{
    std::int64_t delivery_id = 0;
    base::uuid event_id{};
    std::string type;
    std::optional<std::int64_t> course_id{};
    std::string ordering_key;
    std::string body; // as it is sent
    bool has_contacts = false;
    int attempt_count = 0; // this one included
    base::time_point first_attempt_at{};
};
struct due_webhook
{
    base::uuid webhook_id{};
    std::string url;
    std::vector<base::secret> secrets; // the current secret first
    owner_rights owner;                // as of now
    std::vector<due_delivery> deliveries;
};
// Leases the due deliveries of one webhook. Nothing: no webhook has both a due delivery and a free slot. A failing
// webhook gets one attempt at a time, so that dead endpoints hardly delay the others.
std::optional<due_webhook> lease_due_deliveries(db::transaction& tx, const base::keyring& keys);

inline constexpr int max_in_flight = 4; // concurrent attempts per webhook, across all instances

struct delivery_attempt
{
    bool is_delivered = false;
    bool is_gone = false;                              // 410: disables the webhook
    std::optional<base::time_point> next_attempt_at{}; // nothing, and not delivered: given up
    std::optional<int> response_status{};
    std::string response_body;
    std::string problem; // set if there was no response
    std::chrono::milliseconds duration{0};
};
// Stores the outcome of an attempt. Disables the webhook after a 410, or if all its attempts have failed for
// webhook_retry_period; then writes an audit row and notifies the owner. Does nothing if the attempt outlasted its
// lease and the delivery was leased again.
void record_attempt(db::transaction& tx, const due_webhook& webhook, const due_delivery& delivery,
    const delivery_attempt& attempt);

// How long the oldest due delivery has waited for an instance. Counts only active webhooks that are not
// failing.
std::chrono::seconds oldest_due_age(db::transaction& tx);

// ---- Listing and resending ----

struct webhook_delivery
{
    std::int64_t delivery_id = 0;
    base::uuid event_id{};
    std::string type;
    std::string body;
    delivery_state state = delivery_state::waiting;
    int attempt_count = 0;
    base::time_point created_at{};
    std::optional<base::time_point> last_attempt_at{};
    std::optional<base::time_point> next_attempt_at{}; // nothing while an earlier event of the student waits
    std::optional<int> response_status{};
    std::string response_body;
    std::string problem;
    std::optional<int> duration_ms{};
};
// The newest first; `before` is the cursor: the last id of the previous page.
std::vector<webhook_delivery> deliveries_of(db::transaction& tx, const base::uuid& webhook_id,
    std::optional<delivery_state> state, const std::optional<std::int64_t>& before, int limit);

// The next three functions each write an audit row.
// Queues an event whose only purpose is to test the webhook; returns the event's id.
base::uuid send_test_event(db::transaction& tx, const actor& by, const webhook& webhook);
// Queues the event again, whatever its state; an attempt that is running just continues. Throws `request_error`
// (event_not_found) naming "event_id".
void resend_delivery(
    db::transaction& tx, const actor& by, const webhook& webhook, const base::uuid& event_id);
// Queues again the deliveries created from `since` on that have failed so far: the oldest first, at most
// max_resent. Returns how many.
int resend_failed(db::transaction& tx, const actor& by, const webhook& webhook, base::time_point since);

inline constexpr int max_resent = 10'000; // at a time

// Deletes up to `limit` deliveries that are older than 30 days; returns how many.
int purge_deliveries(db::transaction& tx, int limit);

extern const db::due_condition delivery_is_due;

} // namespace coursegate::webhook_sender
