// accounts.v_today: what waits for staff in all slices, and what has happened there (extending.md).
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The rows that have the same kind, courses and currency.
struct agenda_item
{
    std::string kind;
    std::optional<std::vector<std::int64_t>> courses{}; // nothing: the rows concern everybody
    std::int64_t count = 0;
    base::time_point since{}; // of the oldest row
    std::string path;         // of the oldest row
    std::string currency;     // empty: no money
    std::int64_t amount = 0;  // in minor currency units
    // Of the oldest row, if it is an event.
    std::string title{};
    std::string time_zone{};
    bool is_at_venue = false;

    // Whether the reader sees all of the courses. `to_change`: the reader must be allowed to change them.
    bool is_visible_to(const site::staff_rights& rights, bool to_change) const;
};

// The rows of `kinds` in the courses that `rights` sees, the oldest first. Of the kinds in `news`, only the rows
// from `midnight` on.
std::vector<agenda_item> find_agenda_items(db::transaction& tx, const site::staff_rights& rights,
    const std::vector<std::string>& kinds, const std::vector<std::string>& news, base::time_point midnight);

} // namespace coursegate::web_gateway
