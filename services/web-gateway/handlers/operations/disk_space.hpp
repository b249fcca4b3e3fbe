// The problem `disk_low`. SQL cannot tell how much space is free, so this process measures it.
#pragma once

#include "coursegate/db/pool.hpp"

#include <chrono>
#include <string_view>

namespace coursegate::web_gateway {

inline constexpr std::chrono::seconds disk_check_interval{30};

// Whether the database at this URL stores its data on our machine: on loopback, or in a container of Compose. The disk
// of a hosting platform is not the operator's concern.
bool is_database_on_this_machine(std::string_view url);

// Records each disk that is low on space. The record is a lease, which expires unless the next check renews it.
async::task<void> check_disk_space(db::pool& db);

} // namespace coursegate::web_gateway
