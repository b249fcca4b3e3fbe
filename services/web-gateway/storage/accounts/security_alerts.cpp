#include "storage/accounts/security_alerts.hpp"

#include "storage/accounts/account_emails.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// $4: notify even a user who had no sign-in method before. An address disabled for sign-in may be somebody else's, so
// Telegram goes before it.
constexpr db::statement upsert_security_alert{"accounts.upsert_security_alert", R"(
    insert into accounts.security_alerts as n (notification_id, user_id, email, telegram_id, language, changes, due_at)
    select $1, u.id, case when u.email not like '%.invalid'
        and (u.email_sign_in_disabled_at is null or u.telegram_verified_at is null) then u.email end,
      case when u.telegram_verified_at is not null then u.telegram_id end, u.locale,
      jsonb_build_array($3::jsonb), greatest(now() + interval '5 seconds',
        (select max(notified_at) + interval '10 minutes' from accounts.security_alerts o where o.user_id = u.id))
    from accounts.users u where u.id = $2 and u.deleted_at is null
      and ($4::boolean or u.google_sub is not null or u.telegram_verified_at is not null or u.stepik_verified_at is not null
        or exists (select from accounts.password_hashes p where p.user_id = u.id)
        or exists (select from accounts.audit_log a where a.target = 'user/' || u.id
          and a.action = 'session.start' and a.at < now() - interval '1 hour'))
    on conflict (user_id) where notified_at is null do update set changes = n.changes || excluded.changes)"};

constexpr db::statement claim_due_security_alert{"accounts.claim_due_security_alert", R"(
    update accounts.security_alerts set notified_at = now(),
      by_telegram = not ($1::boolean and email is not null) and telegram_id is not null
    where notification_id = (select notification_id from accounts.security_alerts where notified_at is null and due_at <= now()
      order by due_at limit 1 for update skip locked)
    returning notification_id, user_id, email, language, changes::text as changes)"};

constexpr db::statement delete_old_security_alerts{"accounts.delete_old_security_alerts",
    "delete from accounts.security_alerts where notification_id in (select notification_id from accounts.security_alerts"
    " where notified_at < now() - interval '1 day' limit $1)"};

constexpr db::statement clear_address{
    "accounts.clear_address", "update accounts.security_alerts set email = null where notification_id = $1"};

} // namespace

const db::due_condition security_alert_is_due{std::chrono::seconds(2),
    "(select min(due_at) from accounts.security_alerts where notified_at is null) <= now()"};

void queue_security_alert(db::transaction& tx, const base::uuid& user_id, security_change kind,
    std::string_view text, const std::vector<std::pair<std::string, std::string>>& args)
{
    nlohmann::json change{{"text", text}, {"with", nlohmann::json::object()}};
    for (const auto& [name, value] : args)
        change["with"][name] = value;
    tx.exec(
        upsert_security_alert, base::new_uuid(), user_id, change.dump(), kind == security_change::changed);
}

bool dispatch_next_security_alert(db::transaction& tx, const base::keyring& keys, bool can_send_email)
{
    const auto rows = tx.exec(claim_due_security_alert, can_send_email);
    if (rows.empty())
        return false;
    const auto& row = rows[0];
    if (const auto email = db::get_optional<std::string>(row, "email"); email && can_send_email)
        queue_account_email(tx, keys, db::get<base::uuid>(row, "user_id"),
            account_email_kind::ways_in_changed, base::secret(db::get<std::string>(row, "changes")), email,
            db::get<std::string>(row, "language"));
    tx.exec(clear_address, db::get<base::uuid>(row, "notification_id"));
    return true;
}

std::vector<input::error_message> parse_security_changes(std::string_view message)
{
    std::vector<input::error_message> out;
    for (const auto& change : nlohmann::json::parse(message)) {
        input::error_message error;
        error.text = change.at("text").get<std::string>();
        for (const auto& [name, value] : change.at("with").items())
            error.values.emplace_back(name, value.get<std::string>());
        out.push_back(std::move(error));
    }
    return out;
}

int purge_security_alerts(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_security_alerts, limit).affected_rows());
}

} // namespace coursegate::web_gateway
