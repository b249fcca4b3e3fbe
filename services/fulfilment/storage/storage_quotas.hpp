// Storage quotas: how many bytes a buyer, a package, an author and all together may keep here.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::fulfilment {

inline constexpr std::int64_t bytes_in_mb = 1'000'000;

// In MB. A buyer's limit counts files; the other limits count files and texts.
struct storage_limits
{
    std::int64_t buyer = 500;
    std::int64_t package = 2'000;
    std::int64_t author = 5'000; // all packages of all the author's courses
    std::int64_t all = 20'000;
};

// Throws `request_error` (conflict, storage_full) if a file of `file_bytes` would pass a limit. With 0, for a unit
// without a file, only texts are counted. Takes no lock: see recheck_storage_quota().
void require_storage_quota(db::transaction& tx, const storage_limits& limits, const base::uuid& user_id,
    const base::uuid& package_id, std::int64_t file_bytes);

// The same check after this transaction has inserted its file. Holds one lock for all uploads until COMMIT, so
// concurrent uploads can't pass a limit together. The slow insert is over by then.
void recheck_storage_quota(db::transaction& tx, const storage_limits& limits, const base::uuid& user_id,
    const base::uuid& package_id);

// In bytes, as the limits count them: texts as they were last measured.
struct storage_usage
{
    std::int64_t package_bytes = 0;
    std::int64_t author_bytes = 0; // the course's author who stores most
};
storage_usage load_storage_usage(db::transaction& tx, const base::uuid& package_id);

// Measures each package's texts for the checks above, and sets the metrics coursegate_stored_*. Idempotent.
void measure_storage_usage(db::transaction& tx, const storage_limits& limits);

} // namespace coursegate::fulfilment
