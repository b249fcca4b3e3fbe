// Letters about accounts, in the queue of libs/mail. What is secret in them is sealed in their row; their words are found
// when they go out (handlers/sign_in/letters.hpp).
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/mail/queue.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

// `kind`: password_link, email_link, sign_in_link (with the token of their link), email_taken, email_changed,
// let_in_again, telegram_code (which is the token), ways_in_changed (with what has changed; written by
// storage/accounts/way_in_notices alone). In the person's language, to their e-mail unless `language` and `to` are given. To
// nobody where there is no such person, or no e-mail of theirs. With a token it is worth nothing after an hour.
void write_letter(db::transaction& tx, const base::keyring& keys, const base::uuid& user_id,
    const std::string& kind, const std::optional<base::secret>& token = {},
    const std::optional<std::string>& to = {}, const std::optional<std::string>& language = {});

// Empty: there is none. Throws std::runtime_error where SECRET_KEY does not open it.
base::secret token_in(const base::keyring& keys, const mail::queued_letter& l);

// Of the person, by now; empty: they are gone.
std::string email_of_reader(db::transaction& tx, const mail::queued_letter& l);

} // namespace coursegate::web_gateway
