// The issuance queue (table `issuance_queue`): people whose certificate may have to change. A row only names the
// person; the worker reads the facts. So a duplicate or late event changes nothing, and the sweep makes up for a lost
// one.
//
// To keep the bot's queue short, past graduates who are notified get ten certificates a second.
#pragma once

#include "storage/certificates/signing_context.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

namespace coursegate::rewards {

inline constexpr std::string_view issuance_channel = "rewards_due"; // NOTIFY

// Call in the transaction that changes a fact about the person, such as a passed exam.
void enqueue_user_for_issuance(db::transaction& tx, const base::uuid& user_id);
// The same for a lesson that was passed. `is_backfill`: long ago, so the row waits behind the others.
void enqueue_lesson_pass(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id, bool is_backfill);

// Call after a template's requirements have changed. Enqueues everyone whose certificate is out of date. These rows
// wait behind those of single people.
void enqueue_template_candidates(db::transaction& tx, const base::uuid& template_id);
// The same for each template with this course.
void enqueue_course_candidates(db::transaction& tx, std::int64_t course_id);

// Takes up to `limit` rows, and issues, revokes or restores what they need. Returns how many rows it took. Any number
// of transactions may run this at once. Rows, certificates, events and notifications commit together: a crash before
// COMMIT leaves the rows for the next call.
int process_issuance_batch(db::transaction& tx, const signing_context& signing, int limit = 20);

// How long the oldest row has been due. Negative: the first row of a batch becomes due later. nullopt: no rows.
std::optional<std::chrono::microseconds> issuance_queue_lag(db::transaction& tx);

} // namespace coursegate::rewards
