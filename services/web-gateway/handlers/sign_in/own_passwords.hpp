// What own passwords need: threads that hash, and whether a mail server is set up.
#pragma once

#include "domain/user.hpp"
#include "handlers/boundary/fair_queue.hpp"
#include "handlers/boundary/gateway.hpp"

#include "coursegate/async/workers.hpp"
#include "coursegate/mail/mail.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Outlives the HTTP server and the timers.
struct own_passwords
{
    explicit own_passwords(std::optional<mail::settings> mail);

    bool mails() const { return mail.has_value(); }
    bool mails_to(std::string_view email) const { return mails() && !is_nobodys(email); }

    std::optional<mail::settings> mail;
    // A hash takes 32 MiB and about 50 ms of a core: bounded, so that sign-ins can't starve everything else, and shared
    // out, so that no network keeps others waiting for longer than a hash takes.
    async::workers hashing;
    fair_queue hashers;
};

// argon2id by libsodium (RFC 9106). `by`: who must not take the turns of all others, a network or a person. Throw
// async::busy when too many wait already.
async::task<std::string> hash_password(own_passwords& p, base::secret password, std::string by = {});
// `hash` empty: the work of one that fits nobody, so that time does not tell who has a password.
async::task<bool> fits_password(
    own_passwords& p, base::secret password, std::string hash, std::string by = {}, bool goes_first = false);
// Made with lower costs than today's.
bool is_old_hash(const std::string& hash);

} // namespace coursegate::web_gateway
