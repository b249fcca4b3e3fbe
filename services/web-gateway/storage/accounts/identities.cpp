#include "storage/accounts/identities.hpp"
#include "storage/accounts/former_stepik_links.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/missing_names.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/events/account_linked.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <cstring>

namespace coursegate::web_gateway {
namespace {

constexpr int identity_locks = 0x63676964; // "cgid"

constexpr db::statement lock_identity{
    "accounts.lock_identity", "select pg_advisory_xact_lock($1::int, $2::int)"};

// Locks the row: a concurrent unlink either is visible here, or finds and ends the session that this
// transaction starts.
constexpr db::statement select_google{
    "accounts.select_google", "select id from accounts.users where google_sub = $1 for share"};
constexpr db::statement select_telegram{"accounts.select_telegram",
    "select id from accounts.users where telegram_id = $1::bigint and telegram_verified_at is not null for share"};
constexpr db::statement select_stepik{
    "accounts.select_stepik", "select id from accounts.users where stepik_user_id = $1::bigint for share"};

constexpr db::statement select_linked{"accounts.select_linked", R"(
    select google_sub, google_email, telegram_id, telegram_username, stepik_user_id,
      stepik_verified_at is not null as is_stepik_verified, telegram_verified_at is not null as is_telegram_verified,
      exists (select from accounts.password_hashes p where p.user_id = u.id) as has_password
    from accounts.users u where id = $1)"};

constexpr db::statement select_linked_for_change{"accounts.select_linked_for_change", R"(
    select google_sub, google_email, telegram_id, telegram_username, stepik_user_id,
      stepik_verified_at is not null as is_stepik_verified, telegram_verified_at is not null as is_telegram_verified,
      exists (select from accounts.password_hashes p where p.user_id = u.id) as has_password
    from accounts.users u where id = $1 for update)"};

// In the next three statements, a null $2 unlinks the account.
constexpr db::statement update_google{"accounts.update_google",
    "update accounts.users set google_sub = $2, google_email = $3, updated_at = now() where id = $1"};
constexpr db::statement update_telegram{"accounts.update_telegram",
    "update accounts.users set telegram_id = $2::bigint, telegram_username = $3,"
    " telegram_verified_at = case when $2::bigint is not null then now() end, updated_at = now() where id = $1"};
constexpr db::statement update_stepik{"accounts.update_stepik",
    "update accounts.users set stepik_user_id = $2::bigint, stepik_id_scope_course_ids = null, pending_stepik_user_id = null,"
    " stepik_verified_at = case when $2::bigint is not null then now() end, updated_at = now() where id = $1"};

constexpr db::statement clear_verification{"accounts.clear_verification",
    "update accounts.users set stepik_verified_at = null, updated_at = now() where id = $1"};

constexpr db::statement select_unverified_stepik{"accounts.select_unverified_stepik",
    "select id from accounts.users where stepik_user_id = $1::bigint and stepik_verified_at is null"
    " and ($2::uuid is null or id <> $2) for update"};
constexpr db::statement select_unverified_telegram{"accounts.select_unverified_telegram",
    "select id from accounts.users where telegram_id = $1::bigint and telegram_verified_at is null"
    " and ($2::uuid is null or id <> $2) for update"};

struct linked_accounts
{
    std::map<identity_provider, std::string> subjects;
    std::map<identity_provider, std::string> display_names;
    bool has_password = false;
    std::set<identity_provider> unverified{}; // IDs that staff entered and nobody has verified

    bool is_verified(identity_provider provider) const { return !unverified.contains(provider); }
    // Whether a verified account other than `excluded` signs the user in. An access code does not count: it ends when
    // the first account is linked.
    bool can_sign_in_with(
        const std::set<identity_provider>& enabled, std::optional<identity_provider> excluded = {}) const
    {
        bool out = false;
        for (const auto& [provider, subject] : subjects)
            out = out || (provider != excluded && enabled.count(provider) > 0 && is_verified(provider));
        return out;
    }
};

linked_accounts read_linked_accounts(const pqxx::row& row)
{
    linked_accounts out;
    const auto read_provider = [&](identity_provider provider, const char* column, const char* display_name) {
        if (auto subject = db::get_optional<std::string>(row, column)) {
            out.display_names[provider] =
                display_name == nullptr ? *subject : db::get<std::string>(row, display_name);
            out.subjects[provider] = std::move(*subject);
        }
    };
    read_provider(identity_provider::google, "google_sub", "google_email");
    read_provider(identity_provider::telegram, "telegram_id", "telegram_username");
    read_provider(identity_provider::stepik, "stepik_user_id", nullptr);
    if (!db::get<bool>(row, "is_stepik_verified"))
        out.unverified.insert(identity_provider::stepik);
    if (!db::get<bool>(row, "is_telegram_verified"))
        out.unverified.insert(identity_provider::telegram);
    out.has_password = db::get<bool>(row, "has_password");
    return out;
}

linked_accounts lock_linked_accounts(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_linked_for_change, user_id);
    if (rows.empty())
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
    return read_linked_accounts(rows[0]);
}

// Several accounts may have one address, and an email opens only one of them.
bool can_sign_in_by_email(db::transaction& tx, const base::uuid& user_id)
{
    const auto recipient = find_email_recipient(tx, find_user(tx, user_id).value().email);
    return recipient.user_id == user_id && recipient.is_verified;
}

void store_identity(db::transaction& tx, const base::uuid& user_id, identity_provider provider,
    const std::optional<std::string>& subject, const std::string& display_name)
{
    switch (provider) {
    case identity_provider::google:
        tx.exec(update_google, user_id, subject, display_name);
        break;
    case identity_provider::telegram:
        tx.exec(update_telegram, user_id, subject, display_name);
        break;
    case identity_provider::stepik:
        remember_unverified_stepik_id(tx, user_id);
        tx.exec(update_stepik, user_id, subject);
        break;
    }
    // Staff can enter a Stepik ID in other ways, so publish_account_linked() does this for all of them.
    if (subject && provider != identity_provider::stepik)
        inherit_restrictions(tx, user_id);
}

nlohmann::json identity_audit_json(identity_provider provider, const std::string& subject)
{
    return {{"method", name_of(provider)}, {"subject", subject}};
}

void clear_unverified_identity(db::transaction& tx, const actor& by, const identity& identity,
    const std::optional<base::uuid>& kept_user_id)
{
    if (identity.provider == identity_provider::google)
        return; // staff cannot enter a Google account
    const bool is_stepik = identity.provider == identity_provider::stepik;
    for (const auto& row : tx.exec(is_stepik ? select_unverified_stepik : select_unverified_telegram,
             identity.subject, kept_user_id))
    {
        const auto id = db::get<base::uuid>(row, "id");
        store_identity(tx, id, identity.provider, std::nullopt, "");
        write_audit(tx, by, "identity.unlink", audit_user_name(id),
            identity_audit_json(identity.provider, identity.subject), nullptr);
        if (is_stepik)
            publish_account_linked(tx, by, id, std::nullopt);
    }
}

} // namespace

std::optional<base::uuid> find_identity_owner(db::transaction& tx, const identity& identity)
{
    // Two identities that share these 32 bits wait for each other needlessly, which costs a millisecond.
    std::int32_t lock = 0;
    const auto hash = base::sha256(std::string(name_of(identity.provider)) + ":" + identity.subject);
    std::memcpy(&lock, hash.data(), sizeof lock);
    tx.exec(lock_identity, identity_locks, lock);
    const auto& query = identity.provider == identity_provider::google     ? select_google
                        : identity.provider == identity_provider::telegram ? select_telegram
                                                                           : select_stepik;
    return db::get_first<base::uuid>(tx.exec(query, identity.subject), "id");
}

void publish_account_linked(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::optional<std::int64_t>& stepik_user_id, const std::optional<base::uuid>& merged_into)
{
    if (stepik_user_id) {
        inherit_restrictions(tx, user_id);
        end_former_stepik_links(tx, user_id);
    }
    events::account_linked linked;
    linked.user_id = user_id;
    linked.stepik_user_id = stepik_user_id;
    linked.merged_into = merged_into;
    outbox::add(tx, service_name, linked, cause_of(by));
}

void clear_unverified_stepik_id(db::transaction& tx, const actor& by, std::int64_t stepik_user_id,
    const std::optional<base::uuid>& kept_user_id)
{
    identity identity;
    identity.provider = identity_provider::stepik;
    identity.subject = std::to_string(stepik_user_id);
    clear_unverified_identity(tx, by, identity, kept_user_id);
}

link_result link_identity(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const identity& identity, ownership_proof proof, bool replaces)
{
    auto owner = find_identity_owner(tx, identity);
    if (!owner || *owner != user_id) {
        clear_unverified_identity(tx, by, identity, user_id);
        owner = find_identity_owner(tx, identity);
    }
    std::optional<base::uuid> provisional_id;
    if (owner && *owner != user_id && identity.provider == identity_provider::telegram &&
        is_provisional_account(tx, *owner))
        provisional_id.swap(owner);
    if (owner && *owner != user_id)
        return link_result::linked_to_other_user;
    const auto before = lock_linked_accounts(tx, user_id);
    const auto other = before.subjects.find(identity.provider);
    const bool has_other = other != before.subjects.end() && other->second != identity.subject;
    proof.method = base::find_enum<proof_method>(name_of(identity.provider)).value();
    proof.emails.insert(proof.emails.end(), identity.verified_emails.begin(), identity.verified_emails.end());
    proof.is_repeated = owner && before.is_verified(identity.provider);
    if (proof.is_repeated) {
        apply_ownership_proof(tx, by, user_id, proof);
        return link_result::already_linked;
    }
    if (has_other && before.is_verified(identity.provider)) {
        if (!replaces)
            return link_result::has_another;
        end_sessions_by_provider(tx, user_id, identity.provider, proof.session_id);
    }
    if (provisional_id)
        delete_provisional_account(tx, by, *provisional_id, user_id);
    queue_security_alert(tx, user_id, has_other ? security_change::changed : security_change::added,
        texts::msg("Sign-in method added: {method} {account}"),
        {{"method", std::string(title_of(identity.provider))}, {"account", identity.display_name}});
    apply_ownership_proof(tx, by, user_id, proof);
    store_identity(tx, user_id, identity.provider, identity.subject, identity.display_name);
    if (identity.provider ==
        identity_provider::stepik) // else staff would know the student only by their address
        set_missing_name(tx, by, user_id,
            identity.first_name + (identity.first_name.empty() ? "" : " ") + identity.last_name);
    write_audit(tx, by, "identity.link", audit_user_name(user_id),
        has_other ? identity_audit_json(identity.provider, other->second) : nlohmann::json(),
        identity_audit_json(identity.provider, identity.subject));
    if (identity.provider !=
        identity_provider::google) // a previously unverified Stepik ID now applies to more courses
        publish_account_linked(tx, by, user_id, find_user(tx, user_id)->stepik_user_id);
    return link_result::linked;
}

void link_imported_identity(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const identity& identity)
{
    if (find_identity_owner(tx, identity))
        return;
    clear_unverified_identity(tx, by, identity, user_id);
    store_identity(tx, user_id, identity.provider, identity.subject, identity.display_name);
    write_audit(tx, by, "identity.link", audit_user_name(user_id), nullptr,
        identity_audit_json(identity.provider, identity.subject));
}

unlink_result unlink_identity(db::transaction& tx, const actor& by, const base::uuid& user_id,
    identity_provider provider, const enabled_sign_in_methods& enabled, const base::uuid& kept_session_id)
{
    const auto before = lock_linked_accounts(tx, user_id);
    const auto it = before.subjects.find(provider);
    if (it == before.subjects.end())
        return unlink_result::not_linked;
    const bool has_other_method = before.can_sign_in_with(enabled.providers, provider) ||
                                  (enabled.password && before.has_password) ||
                                  (enabled.email && can_sign_in_by_email(tx, user_id));
    if (before.is_verified(provider) && !has_other_method)
        return unlink_result::last_method;
    queue_security_alert(tx, user_id, security_change::changed,
        texts::msg("Sign-in method removed: {method}"), {{"method", std::string(title_of(provider))}});
    store_identity(tx, user_id, provider, std::nullopt, "");
    const auto ended = end_sessions_by_provider(tx, user_id, provider, kept_session_id);
    write_audit(tx, by, "identity.unlink", audit_user_name(user_id),
        identity_audit_json(provider, it->second), {{"sessions_ended", ended}});
    if (provider == identity_provider::stepik)
        publish_account_linked(tx, by, user_id, std::nullopt);
    return unlink_result::unlinked;
}

bool has_passwordless_method(
    db::transaction& tx, const base::uuid& user_id, const enabled_sign_in_methods& enabled)
{
    return lock_linked_accounts(tx, user_id).can_sign_in_with(enabled.providers) ||
           (enabled.email && can_sign_in_by_email(tx, user_id));
}

std::map<identity_provider, std::string> list_identities(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_linked, user_id);
    if (rows.empty())
        return {};
    auto out = read_linked_accounts(rows[0]);
    if (!out.is_verified(identity_provider::telegram))
        out.display_names.erase(identity_provider::telegram);
    return out.display_names;
}

std::map<identity_provider, std::string> list_verified_identities(
    db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_linked, user_id);
    if (rows.empty())
        return {};
    auto out = read_linked_accounts(rows[0]);
    for (const auto provider : out.unverified)
        out.display_names.erase(provider);
    return out.display_names;
}

void force_unlink_identity(
    db::transaction& tx, const actor& by, const base::uuid& user_id, identity_provider provider)
{
    const auto before = lock_linked_accounts(tx, user_id);
    const auto it = before.subjects.find(provider);
    if (it == before.subjects.end())
        return;
    queue_security_alert(tx, user_id, security_change::changed,
        texts::msg("Sign-in method removed: {method}"), {{"method", std::string(title_of(provider))}});
    if (provider == identity_provider::stepik)
        tx.exec(clear_verification, user_id);
    else
        store_identity(tx, user_id, provider, std::nullopt, "");
    write_audit(tx, by, "identity.unlink", audit_user_name(user_id),
        identity_audit_json(provider, it->second), nullptr);
}

std::optional<base::uuid> find_user_by_telegram_id(db::transaction& tx, std::int64_t telegram_id)
{
    identity identity;
    identity.provider = identity_provider::telegram;
    identity.subject = std::to_string(telegram_id);
    return find_identity_owner(tx, identity);
}

} // namespace coursegate::web_gateway
