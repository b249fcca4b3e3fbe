// Key rotation for encrypted columns in all tables of a slice: the `encrypted_columns` of its slice.json, and the
// built-in tables. Values encrypted with an older key of SECRET_KEY are re-encrypted, so that the key can be removed.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/slices/slices.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace coursegate::slices {

// Gives `keys` the slice's own HMAC key, which is encrypted in the slice's table lookup_key. The first daemon of a new
// slice generates the key. `keys` must outlive the task.
async::task<void> load_lookup_key(db::pool& db, const slice& declared, base::keyring& keys);

// Re-encrypts with the first key what older keys have encrypted, a few table pages per transaction. Locked rows are
// skipped until the next run. Any number of processes may run it at once. A crash leaves each value intact, under
// either the old or the new key.
async::task<void> reencrypt_columns(db::pool& db, const slice& declared, const base::keyring& keys);

// Counts the encrypted values of the whole database by the prefix of the key that encrypted them
// (base::keyring::current_key_prefix). For the database owner; the tables may be of another version.
std::map<std::string, std::int64_t> count_encrypted_by_key(db::transaction& tx);

} // namespace coursegate::slices
