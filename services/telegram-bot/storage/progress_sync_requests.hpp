// "Refresh progress": which message waits for which response of stepik-sync. The response may arrive before the
// waiting message is stored; the second transaction finds the first one's row and sends the report.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct sync_request
{
    base::uuid request_id{};
    std::int64_t course_id = 0;
    std::optional<events::sync_outcome> outcome{}; // empty: no response yet
    std::vector<std::int64_t> newly_passed_lesson_ids{};
};

struct sync_status_message
{
    std::string bot;
    std::string key; // in the send queue
    std::int64_t chat_id = 0;
    std::int64_t message_id = 0; // set if an existing message is edited
    base::uuid user_id{};
    std::int64_t lesson_id = 0; // the lesson that prompted the check; 0: none
    std::vector<sync_request> checks{};
};

// Stores that a message waits for its checks, and fills in the responses that have already arrived.
void save_sync_status_message(db::transaction& tx, sync_status_message& status_message);

// Stores a response. Returns the messages that waited for it, each with all of its checks.
std::vector<sync_status_message> record_sync_result(
    db::transaction& tx, const sync_request& completed_request);

void purge_sync_requests(db::transaction& tx); // after two days

// Responses that stepik-sync's view shows but that we have not received: the event is late or lost.
std::vector<sync_request> find_missed_sync_results(db::transaction& tx, const base::uuid& user_id);

// Whether the student has pressed a button in that message since, so that it now shows something else.
bool has_navigated_away(db::transaction& tx, const sync_status_message& status_message);

} // namespace coursegate::telegram_bot
