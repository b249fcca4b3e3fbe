#include "storage/accounts/provisional_accounts.hpp"

#include "storage/accounts/identities.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/sign_up.hpp"
#include "storage/audit_log.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// The bot has the same rule (telegram.is_blank).
constexpr db::statement select_provisional_account{"accounts.select_provisional_account", R"(
    select from accounts.v_app_accounts where user_id = $1
      and not exists (select from access.v_grants where user_id = $1)
      and not exists (select from access.v_entitlements where user_id = $1)
      and not exists (select from accounts.v_bought_goods where user_id = $1))"};

constexpr db::statement record_provisional_merged{
    "accounts.record_provisional_merged", "update accounts.users set merged_into = $2 where id = $1"};

constexpr db::statement select_left_since{"accounts.select_left_since",
    "select from accounts.unlinked_chats where telegram_id = $1 and left_at >= $2"};

} // namespace

base::uuid create_provisional_account(db::transaction& tx, const base::keyring& keys, actor by,
    const telegram_user& person, const std::string& mail_domain)
{
    by.principal = mini_app_actor;
    identity identity;
    identity.provider = identity_provider::telegram;
    identity.subject = std::to_string(person.id);
    identity.display_name = person.username;
    new_user params;
    params.first_name = person.first_name;
    params.last_name = person.last_name;
    params.locale = person.language;
    const auto id = sign_up_user(tx, keys, by, params, {{}, "telegram-" + identity.subject, mail_domain});
    link_identity(tx, by, id, identity);
    return id;
}

bool is_provisional_account(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(select_provisional_account, user_id).empty();
}

std::optional<base::uuid> find_permanent_telegram_user(db::transaction& tx, std::int64_t telegram_id)
{
    const auto found = find_user_by_telegram_id(tx, telegram_id);
    return found && is_provisional_account(tx, *found) ? std::nullopt : found;
}

void delete_provisional_account(
    db::transaction& tx, actor by, const base::uuid& provisional_id, const base::uuid& target)
{
    by.reason = texts::msg("The owner already has an older account.");
    move_questions(tx, target, provisional_id);
    move_settings(tx, target, provisional_id);
    retain_restrictions(tx, provisional_id); // it may have inherited some, which its Telegram ID passes on
    anonymize_account(tx, by, provisional_id);
    tx.exec(record_provisional_merged, provisional_id, target);
    write_audit(
        tx, by, "user.merge", audit_user_name(provisional_id), nullptr, {{"into", audit_user_name(target)}});
    publish_account_linked(tx, by, provisional_id, std::nullopt, target);
}

bool was_account_deleted_since(db::transaction& tx, std::int64_t telegram_id, base::time_point signed_at)
{
    return !tx.exec(select_left_since, telegram_id, signed_at).empty();
}

} // namespace coursegate::web_gateway
