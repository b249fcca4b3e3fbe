// Students' own Stepik tokens, encrypted.
//
// web-gateway stores the tokens of a sign-in and publishes them in accounts.v_stepik_tokens for as long as the
// Stepik account is linked. This slice stores what replaces them after a refresh. No message hands them over, so
// a crash can lose nothing, and a token is never used after its row has left that view.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>

namespace coursegate::stepik_sync {

struct stored_tokens
{
    std::int64_t stepik_user_id = 0;
    base::uuid connection_id{};
    int refresh_count = 0;
    base::secret access;
    base::secret refresh;       // empty: Stepik sent none
    bool is_unreadable = false; // SECRET_KEY does not decrypt the two
    bool is_expiring = false;   // `access` has less than a minute left
};

// Each function that takes stored_tokens does nothing if they were refreshed or replaced in the meantime.
class token_store
{
public:
    token_store(db::pool& pool, const base::keyring& keys) : pool_(pool), keys_(keys) {}

    // nullopt: the student has never connected, has unlinked Stepik, or must connect again.
    async::task<std::optional<stored_tokens>> find(std::int64_t stepik_user_id);

    // True for one caller at a time. The claim of a crashed instance expires after a minute.
    async::task<bool> claim_refresh(const stored_tokens& tokens);
    async::task<void> release_refresh(const stored_tokens& tokens, std::chrono::seconds backoff);
    // `tokens` are the claimed ones, with the new `access` and `refresh`.
    async::task<void> save_refreshed(const stored_tokens& tokens, std::chrono::seconds lifetime);
    // Discards the tokens, and notifies the student once. Enrolments and progress stay.
    async::task<void> discard_tokens_and_notify(const stored_tokens& tokens);

    // Deletes the tokens of accounts that were unlinked or erased.
    async::task<void> delete_unlinked();

private:
    db::pool& pool_;
    const base::keyring& keys_;
};

// Gives each new connection, or that of one student, its row in student_tokens. Idempotent.
void register_new_connections(db::transaction& tx, std::optional<std::int64_t> stepik_user_id = {});

} // namespace coursegate::stepik_sync
