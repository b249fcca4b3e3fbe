// What a retry or a dead letter looks like: pure functions from a received message to the copy that is
// published.
#pragma once

#include "connection.hpp"

#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/base/clock.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <string>

namespace coursegate::amqp {

// Our own headers, all text.
namespace header {
inline constexpr auto attempts = "x-attempts";               // failed attempts so far
inline constexpr auto handler = "x-handler";                 // the handler that failed last
inline constexpr auto reason = "x-reason";                   // why it is a dead letter
inline constexpr auto first_error = "x-first-error";         // of the first attempt
inline constexpr auto last_error = "x-last-error";           // of the last attempt
inline constexpr auto first_failed_at = "x-first-failed-at"; // ISO 8601
inline constexpr auto origin_user = "x-origin-user";         // the first publisher (user_id names the copier)
inline constexpr auto origin_queue = "x-origin-queue";       // full name
inline constexpr auto routing_key = "x-routing-key";         // the original key on the events exchange
inline constexpr auto traceparent = "traceparent";
inline constexpr auto redriven = "x-redriven"; // was a dead letter: the consumer records when it is handled
} // namespace header

// Messages that this library sends to itself; no handler sees them.
inline constexpr auto probe_type = "probe";
inline constexpr auto redrive_type = "redrive";

struct failure
{
    std::string handler; // "" when no handler was found
    std::string error;   // one message
    base::time_point at;
};

// 1 for the first delivery. A header that is no number counts as 0 attempts.
int attempt_of(const properties& metadata);

// The routing key under which an event arrived, even in a copy; "" for a message put into the queue manually.
// The broker checks only which login publishes under which key, so a message is trusted only as the event that its key
// names.
std::string original_routing_key(const message& received);

// The login that first published an event, also if `received` is a copy. The broker refuses a user_id that is not the
// publisher's login, but accepts a message without one: that gives "". Nothing for a message put into the queue
// manually.
std::optional<std::string> original_publisher(const message& received);

// The delay before the attempt after `attempt` when the handler named no delay (it threw). Each attempt uses
// the next longer delay.
std::chrono::milliseconds retry_delay_after(int attempt);

// `attempt` is the one that just failed.
copy retry_copy(const message& received, const std::string& full_queue, std::chrono::milliseconds delay,
    int attempt, const failure& cause);
copy dead_letter_copy(const message& received, const std::string& full_queue, const std::string& reason,
    int attempt, const failure& cause);

// For a redrive: resets the attempts and removes the failure headers.
copy redrive_copy(const message& received, const std::string& to_queue);

// For a message that only changes queues: keeps its publisher, routing key and record of failures.
copy moved_copy(const message& received);

// make_redrive_request() builds the request that asks a queue's consumer to redrive these dead letters.
// redrive_request_ids() reads the ids back; the set is empty if the message is not such a request.
copy make_redrive_request(const std::set<std::string>& ids);
std::set<std::string> redrive_request_ids(const message& received);

// The message id. A message put into a queue manually may have no id, and is then identified by its body's hash.
std::string message_id_of(const message& received);
dead_letter as_dead_letter(message received);

// Makes text fit for a header: no secrets, one line, limited length, so that a provider's HTML page does not
// travel as an error.
std::string sanitize_header_text(std::string_view text);

} // namespace coursegate::amqp
