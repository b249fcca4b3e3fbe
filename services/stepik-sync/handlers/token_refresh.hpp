// Provides a student's valid access token, and refreshes it in one instance at a time.
//
// A refresh claims the student's row, calls Stepik, and saves the new tokens.
// - A clean stop waits for all three.
// - Crash before the call: the claim expires, and the next sync refreshes.
// - Crash or lost response after Stepik has issued the tokens: the next refresh sends the old refresh token. If
//   Stepik accepts each only once, the connection is lost, and the student is asked to connect again. OAuth has
//   no way to close this gap. No progress is lost, and no video is closed.
#pragma once

#include "clients/stepik_client.hpp"
#include "storage/token_store.hpp"

namespace coursegate::stepik_sync {

class token_refresh
{
public:
    // `sign_in`: the application that students authorise; its client_id is empty if there is none.
    token_refresh(stepik_client& stepik, token_store& store, application sign_in)
        : stepik_(stepik), store_(store), sign_in_(std::move(sign_in))
    {}

    // `rejected`: a token that has just got a 401, or empty. Errors: not_connected, unreadable_key, busy (another
    // instance is refreshing), and those of stepik_client::refresh_tokens.
    async::task<base::result<base::secret>> access_token(
        std::int64_t stepik_user_id, base::secret rejected, call_priority priority);

private:
    async::task<base::result<base::secret>> refresh_uncancelled(
        const stored_tokens& tokens, call_priority priority);
    async::task<base::result<base::secret>> refresh_tokens(stored_tokens tokens, call_priority priority);
    async::task<base::result<issued_tokens>> request_new_tokens(
        const stored_tokens& tokens, call_priority priority);
    async::task<void> save_tokens(const stored_tokens& tokens, std::chrono::seconds lifetime);

    stepik_client& stepik_;
    token_store& store_;
    application sign_in_;
};

} // namespace coursegate::stepik_sync
