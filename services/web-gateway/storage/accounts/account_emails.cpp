#include "storage/accounts/account_emails.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/input/mailbox.hpp"

#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_account_recipient{"accounts.select_account_recipient", R"(
    select coalesce($3, email) as email, coalesce($4, locale) as language from accounts.users
    where id = $1 and (deleted_at is null or $2::boolean) and coalesce($3, email) not like '%.invalid')"};

constexpr db::statement select_email{
    "accounts.select_email", "select email from accounts.users where id = $1"};

constexpr std::chrono::hours link_email_ttl{1};

base::encryption_context email_encryption_context(const std::string& email_id)
{
    return {"accounts.mail_queue", "secret_ciphertext", email_id};
}

} // namespace

void queue_account_email(db::transaction& tx, const base::keyring& keys, const base::uuid& user_id,
    account_email_kind kind, const std::optional<base::secret>& token,
    const std::optional<std::string>& address, const std::optional<std::string>& language,
    const std::string& source)
{
    const bool lists_changes = kind == account_email_kind::ways_in_changed; // also sent for a deleted account
    const auto recipient = tx.exec(select_account_recipient, user_id, lists_changes, address, language);
    if (recipient.empty())
        return;
    mail::queued_email out;
    out.kind = base::name_of(kind);
    out.user_id = user_id;
    out.to = db::get<std::string>(recipient[0], "email");
    out.mailbox = input::normalize_mailbox(out.to);
    out.source = source;
    out.language = db::get<std::string>(recipient[0], "language");
    const auto id = base::to_string(out.id);
    if (token)
        out.secret_ciphertext = keys.encrypt(email_encryption_context(id), *token);
    if (token && !lists_changes)
        out.until = base::now() + link_email_ttl;
    mail::enqueue(tx, out);
}

void queue_credential_email(db::transaction& tx, const base::keyring& keys, const email_recipient& recipient,
    account_email_kind kind, const base::secret& token, const std::string& source,
    const std::optional<std::string>& language)
{
    queue_account_email(tx, keys, recipient.user_id.value_or(base::uuid{}),
        recipient.can_sign_in ? kind : account_email_kind::email_unconfirmed,
        recipient.can_sign_in ? std::optional(token) : std::nullopt, std::nullopt, language, source);
}

void queue_sign_in_email(db::transaction& tx, const base::keyring& keys, const std::string& address,
    const std::string& language, const base::secret& secret, const std::string& source,
    base::time_point code_expires_at, account_email_kind kind)
{
    mail::queued_email out;
    out.kind = base::name_of(kind);
    out.to = address;
    out.mailbox = input::normalize_mailbox(address);
    out.source = source;
    out.language = language;
    const auto id = base::to_string(out.id);
    out.secret_ciphertext = keys.encrypt(email_encryption_context(id), secret);
    out.until = code_expires_at;
    mail::enqueue(tx, out);
}

base::secret decrypt_email_token(const base::keyring& keys, const mail::queued_email& email)
{
    if (email.secret_ciphertext.empty())
        return {};
    const auto id = base::to_string(email.id);
    auto token = keys.decrypt(email_encryption_context(id), email.secret_ciphertext);
    if (!token.has_value())
        throw std::runtime_error("could not decrypt the queued email with SECRET_KEY");
    return std::move(*token);
}

std::string current_recipient_email(db::transaction& tx, const mail::queued_email& email)
{
    const auto rows = tx.exec(select_email, email.user_id);
    return rows.empty() ? std::string() : db::get<std::string>(rows[0], "email");
}

} // namespace coursegate::web_gateway
