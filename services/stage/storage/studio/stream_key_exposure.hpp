// Remembers who has seen a stream's key, and replaces the key when one of them loses the right to stream.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>

namespace coursegate::stage {

// Call it wherever the key is shown; the stream's row must exist. A nil `user_id`, the operator's token, is not
// recorded.
void record_key_reader(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// Replaces the keys that former staff have seen, and notifies the staff in the same transaction. An encoder that is
// connected stays, so that no lesson is cut off; its next connection needs the new key.
void reset_keys_of_former_staff(db::transaction& tx);

// The row moves to the account `to`. Without `to` the account is erased: its row stays under a random id until the key
// is replaced.
void reassign_key_reader(db::transaction& tx, const base::uuid& from, const std::optional<base::uuid>& to);

extern const db::due_condition stream_key_has_readers;

} // namespace coursegate::stage
