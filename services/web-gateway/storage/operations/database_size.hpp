// The size of the whole database, for the alert DatabaseGrowingFast.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

// Bytes on disk, with indexes and without the write-ahead log.
std::int64_t database_size(db::transaction& tx);

} // namespace coursegate::web_gateway
