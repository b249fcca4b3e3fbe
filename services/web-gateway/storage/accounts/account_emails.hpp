// Emails about accounts, in the queue of libs/mail. An email's secret is encrypted in its row. The text is written
// when the email is sent (handlers/sign_in/account_emails.hpp).
#pragma once

#include "storage/accounts/email_verification.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/mail/queue.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

enum class account_email_kind
{
    password_link, // these three have the token of their link
    email_link,
    sign_in_link,
    email_sign_in, // has a code, then the token of its link
    telegram_code, // the code is the token
    email_taken,
    email_changed,
    email_unconfirmed,
    restore_access,
    ways_in_changed, // its secret is the list of changes; only storage/accounts/security_alerts writes it
    invitation,      // queued with its subject and text (handlers/people/invitation_emails.hpp)
};
BOOST_DESCRIBE_ENUM(account_email_kind, password_link, email_link, sign_in_link, email_sign_in, telegram_code,
    email_taken, email_changed, email_unconfirmed, restore_access, ways_in_changed, invitation)

// The email goes to the person's email in the person's language, unless `address` and `language` are given. Nothing is
// queued if the person does not exist or has no email. An email with a token expires after an hour. `source` is that of
// the request's attempt_keys, if somebody requested the email.
void queue_account_email(db::transaction& tx, const base::keyring& keys, const base::uuid& user_id,
    account_email_kind kind, const std::optional<base::secret>& token = {},
    const std::optional<std::string>& address = {}, const std::optional<std::string>& language = {},
    const std::string& source = {});

// Queues an email of `kind` with a sign-in token. If email alone may not sign in, it has instructions instead of the
// token.
void queue_credential_email(db::transaction& tx, const base::keyring& keys, const email_recipient& recipient,
    account_email_kind kind, const base::secret& token, const std::string& source,
    const std::optional<std::string>& language = {});

// The passwordless sign-in email, to an address that need not have an account. `secret`: the code, then the link's
// token. It is not sent after `code_expires_at`.
void queue_sign_in_email(db::transaction& tx, const base::keyring& keys, const std::string& address,
    const std::string& language, const base::secret& secret, const std::string& source,
    base::time_point code_expires_at, account_email_kind kind = account_email_kind::email_sign_in);

// Empty if the email has no token. Throws runtime_error if SECRET_KEY does not decrypt it.
base::secret decrypt_email_token(const base::keyring& keys, const mail::queued_email& email);

// The recipient's current email; empty if the user no longer exists.
std::string current_recipient_email(db::transaction& tx, const mail::queued_email& email);

} // namespace coursegate::web_gateway
