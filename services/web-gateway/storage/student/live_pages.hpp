// What the streams of open pages ask of the database, for many pages with one statement.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// NOTIFY channel: a session ended before its time.
inline constexpr std::string_view session_channel = "session_ended";

// Who reads a page, and how many seconds ago what it shows was asked for (0: it has not said).
struct page_reader
{
    base::uuid user_id{};
    std::int64_t age = 0;
};
struct reader_facts
{
    std::optional<std::int64_t> stepik_user_id{};
    std::vector<std::int64_t> courses{};
    bool has_news = false; // since then
};
// In the order of `all`.
std::vector<reader_facts> facts_of_readers(db::transaction& tx, const std::vector<page_reader>& all);

// What happens without anything changing on a student's pages.
bool changes_pages(std::string_view event_type);

// Which of these are over.
std::vector<base::uuid> ended_sessions(db::transaction& tx, const std::vector<base::uuid>& sessions);

// Tells other daemons whose pages are looked at, for the next quarter of a minute.
void note_lookers(
    db::transaction& tx, const std::string& gateway, const std::vector<std::int64_t>& stepik_user_ids);

} // namespace coursegate::web_gateway
