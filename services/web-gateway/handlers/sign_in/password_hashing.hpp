// Password hashing on a thread pool, and whether a mail server is configured.
#pragma once

#include "domain/user.hpp"
#include "handlers/middleware/fair_queue.hpp"
#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/mail/mail.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Outlives the HTTP server and the timers.
struct password_service
{
    explicit password_service(std::optional<mail::settings> mail);

    bool can_send_email() const { return mail.has_value(); }
    bool can_send_email_to(std::string_view email) const
    {
        return can_send_email() && !is_placeholder_email(email);
    }

    std::optional<mail::settings> mail;
    // A hash takes 32 MiB and about 50 ms of a core. The pool is bounded, so sign-ins can't starve other
    // work. Its queue is fair, so no network delays the others for longer than one hash.
    async::thread_pool hashing;
    fair_queue hashers;
};

// argon2id by libsodium (RFC 9106). `by`: the key in the fair queue, a network or a person. Both functions
// throw busy if too many calls wait already.
async::task<std::string> hash_password(
    password_service& passwords, base::secret password, std::string by = {});
// With an empty `hash` it verifies against a dummy hash, so that timing does not reveal who has a password.
async::task<bool> verify_password(password_service& passwords, base::secret password, std::string hash,
    std::string by = {}, bool goes_first = false);
// Whether the hash was made with lower costs than the current ones.
bool needs_rehash(const std::string& hash);

} // namespace coursegate::web_gateway
