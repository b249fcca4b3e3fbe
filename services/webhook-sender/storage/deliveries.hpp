// webhooks.deliveries: what each webhook is to be told, from the event log to the other side's
// answer.
//
// Events become deliveries in the transaction that moves the place in the log over them: a crash before COMMIT leaves
// both as they were, and of several instances one does it. One takes a delivery for longer than a try
// may last; one that dies leaves it to the others, who send it again under the same id. What is about one
// student goes in the order of the log: the first that waits is due, the others are when it was delivered or
// given up. Whoever changes what waits holds the webhook's row, so that nobody decides by what was there
// before.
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

log_position place_in_log(db::transaction& tx);
// False: another instance is at these events, or has been.
bool move_in_log(db::transaction& tx, const log_position& from, const log_position& to);

struct listening_webhook
{
    base::uuid webhook_id{};
    webhook_settings settings; // without the address
    staff_rights owner;        // as of now
};
std::vector<listening_webhook> listening_webhooks(db::transaction& tx);

struct new_delivery
{
    base::uuid webhook_id{};
    base::uuid event_id{};
    std::string type;
    std::optional<std::int64_t> course_id{}; // nothing: a test
    std::string about;                       // what has this in common goes one after another
    std::string body;
};
void add_deliveries(db::transaction& tx, const std::vector<new_delivery>& news);

// ---- Sending ----

struct due_delivery
{
    std::int64_t delivery_id = 0;
    base::uuid event_id{};
    std::optional<std::int64_t> course_id{};
    std::string about;
    std::string body;
    int tries = 0; // this one included
    base::time_point first_tried_at{};
};
struct due_webhook
{
    base::uuid webhook_id{};
    std::string url;
    std::vector<base::secret> secrets; // the new one first
    staff_rights owner;                // as of now
    std::vector<due_delivery> deliveries;
};
// What is due of one webhook; nothing: none has anything that is due and room for it. One that fails gets one
// try at a time, so that those that are dead cost the others little.
std::optional<due_webhook> take_due_deliveries(db::transaction& tx, const base::keyring& keys);

inline constexpr int most_under_way = 4; // of one webhook, in all instances

struct webhook_try
{
    bool is_delivered = false;
    bool is_gone = false;                          // 410: switches the webhook off
    std::optional<base::time_point> next_try_at{}; // neither: given up
    std::optional<int> status{};
    std::string answer;
    std::string problem; // where there was no answer
    std::chrono::milliseconds took{0};
};
// A webhook that has only failed for webhook_tried_for is switched off, too; with an audit row, and its owner is told. Does nothing
// when the try took too long and the delivery is somebody else's by now.
void settle_delivery(db::transaction& tx, const due_webhook& w, const due_delivery& d, const webhook_try& t);

// How long what is due has waited for an instance at most, where the other side answers.
std::chrono::seconds longest_wait(db::transaction& tx);

// ---- Looking, and sending again ----

struct webhook_delivery
{
    std::int64_t delivery_id = 0;
    base::uuid event_id{};
    std::string type;
    std::string body;
    std::string state; // waiting, delivered, given_up
    int tries = 0;
    base::time_point created_at{};
    std::optional<base::time_point> tried_at{};
    std::optional<base::time_point> next_try_at{}; // nothing where an earlier one of the student waits, too
    std::optional<int> status{};
    std::string answer;
    std::string problem;
    std::optional<int> took_ms{};
};
// Newest first; `before` is the last id of the page before.
std::vector<webhook_delivery> deliveries_of(db::transaction& tx, const base::uuid& webhook_id,
    const std::optional<std::string>& state, const std::optional<std::int64_t>& before, int limit);

// All three leave an audit row. An event that says nothing but that the webhook works; its id.
base::uuid send_test_event(db::transaction& tx, const actor& by, const webhook& w);
// At once, whatever became of it; one that is under way goes on. Throws `refused` (event_not_found) naming
// "event_id".
void resend_delivery(db::transaction& tx, const actor& by, const webhook& w, const base::uuid& event_id);
// What was to be told since then and has failed so far, the oldest first, at most most_resent; how many.
int resend_failed(db::transaction& tx, const actor& by, const webhook& w, base::time_point since);

inline constexpr int most_resent = 10'000; // at a time

// Forgets up to `most` that are 30 days old; returns how many.
int purge_deliveries(db::transaction& tx, int most);

} // namespace coursegate::webhook_sender
