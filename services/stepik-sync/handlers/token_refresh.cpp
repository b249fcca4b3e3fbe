#include "handlers/token_refresh.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace coursegate::stepik_sync {

namespace {

constexpr int max_claim_attempts = 10;
constexpr std::chrono::milliseconds claim_interval{200};
constexpr int max_save_attempts = 15;
constexpr std::chrono::seconds save_interval{2};
constexpr std::chrono::seconds refusal_backoff{10}; // Stepik throttles failed token requests

} // namespace

async::task<base::result<base::secret>> token_refresh::access_token(
    std::int64_t stepik_user_id, base::secret rejected, call_priority priority)
{
    for (int attempt = 0; attempt < max_claim_attempts; ++attempt) {
        const auto tokens = co_await store_.find(stepik_user_id);
        if (!tokens)
            co_return base::fail(stepik_errc::not_connected, "the student has no token");
        if (tokens->is_unreadable)
            co_return base::fail(
                stepik_errc::unreadable_key, "could not decrypt student token with SECRET_KEY");
        if (tokens->access.empty()) { // after coursegate-ctl discard-secrets
            co_await store_.discard_tokens_and_notify(*tokens);
            co_return base::fail(stepik_errc::not_connected, "the student's token was discarded");
        }
        if (!tokens->is_expiring && !(tokens->access == rejected))
            co_return tokens->access;
        const bool is_claimed = co_await store_.claim_refresh(*tokens);
        if (is_claimed)
            co_return co_await refresh_uncancelled(*tokens, priority);
        co_await async::sleep_for(claim_interval);
    }
    co_return base::fail(stepik_errc::busy, "the student's token is being refreshed");
}

// A stopping daemon cancels its syncs. That must not drop tokens that Stepik has just issued.
async::task<base::result<base::secret>> token_refresh::refresh_uncancelled(
    const stored_tokens& tokens, call_priority priority)
{
    namespace asio = boost::asio;
    std::optional<base::result<base::secret>> out;
    const auto body = [&]() -> async::task<void> { out = co_await refresh_tokens(tokens, priority); };
    const auto executor = co_await asio::this_coro::executor;
    co_await asio::co_spawn(
        executor, body(), asio::bind_cancellation_slot(asio::cancellation_slot(), asio::use_awaitable));
    co_return *out;
}

async::task<base::result<base::secret>> token_refresh::refresh_tokens(
    stored_tokens tokens, call_priority priority)
{
    const auto issued = co_await request_new_tokens(tokens, priority);
    if (issued.has_value()) {
        tokens.access = issued->access;
        if (!issued->refresh.empty()) // RFC 6749, section 6: otherwise the old one stays valid
            tokens.refresh = issued->refresh;
        co_await save_tokens(tokens, issued->lifetime);
        co_return tokens.access;
    }
    const auto backoff = is_transient_error(issued.error()) ? std::chrono::seconds(0) : refusal_backoff;
    if (issued.error().code == stepik_errc::not_connected)
        co_await store_.discard_tokens_and_notify(tokens);
    else
        co_await store_.release_refresh(tokens, backoff);
    co_return issued.error();
}

async::task<base::result<issued_tokens>> token_refresh::request_new_tokens(
    const stored_tokens& tokens, call_priority priority)
{
    if (tokens.refresh.empty())
        co_return base::fail(stepik_errc::not_connected, "the student has no refresh token");
    if (sign_in_.client_id.empty())
        co_return base::fail(stepik_errc::wrong_secret, "STEPIK_LOGIN_CLIENT_ID is not set for stepik-sync");
    auto issued = co_await stepik_.refresh_tokens(sign_in_, tokens.refresh, priority);
    if (!issued.has_value() && issued.error().code == stepik_errc::wrong_secret)
        co_return base::fail(stepik_errc::wrong_secret, "Stepik rejected STEPIK_LOGIN_CLIENT_SECRET");
    co_return issued;
}

// This process has the only copy of the new tokens, so it waits out a restart of the database.
async::task<void> token_refresh::save_tokens(const stored_tokens& tokens, std::chrono::seconds lifetime)
{
    for (int attempt = 1;; ++attempt) {
        try {
            co_await store_.save_refreshed(tokens, lifetime);
            co_return;
        }
        catch (const base::dependency_down&) {
            if (attempt == max_save_attempts)
                throw;
        }
        co_await async::sleep_for(save_interval);
    }
}

} // namespace coursegate::stepik_sync
