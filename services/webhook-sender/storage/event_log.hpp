// The event log that web-gateway publishes (accounts.v_event_log), with every event once. We read it in
// transaction order and only up to the oldest running transaction, so that an event that commits late is
// never skipped.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::webhook_sender {

// NOTIFY channel of the log.
inline constexpr std::string_view log_channel = "feed";

struct log_position
{
    std::string xid;
    std::int64_t seq = 0;
};

struct logged_event
{
    base::uuid event_id{};
    std::string type;
    std::optional<std::int64_t> course_id{};
    std::string ordering_key; // "student/<Stepik id>", else "user/<id>", else "course/<id>"
    std::string body;         // JSON on one line: the event's data, event_id, time, type
};

struct log_page
{
    std::vector<logged_event> events;  // of the types that webhooks can ask for
    std::optional<log_position> end{}; // the position of the page's last row; nothing: the page is empty
    bool is_full = false;
    bool more_unsettled = false; // more events wait for an older transaction to end
};
log_page read_log(db::transaction& tx, const log_position& from, int limit);

extern const db::due_condition log_has_new_events;

} // namespace coursegate::webhook_sender
