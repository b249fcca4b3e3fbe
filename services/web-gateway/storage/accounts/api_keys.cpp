#include "storage/accounts/api_keys.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/authenticated_user_row.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(listed_api_key, (), (key_id, name, hint, created_at, expires_at, last_used_at, expired))

namespace {

// Locks the owner, so that the second of two concurrent calls counts the key that the first created.
constexpr db::statement lock_owner{
    "accounts.lock_owner", "select 1 from accounts.users where id = $1 for update"};

constexpr db::statement count_keys{
    "accounts.count_keys", "select count(*) as keys from accounts.api_keys where user_id = $1"};

constexpr db::statement insert_key{"accounts.insert_key",
    "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes, expires_at)"
    " values ($1, $2, $3, $4, $5, $6, now() + make_interval(days => $7))"};

constexpr db::statement select_own_api_keys{"accounts.select_own_api_keys", R"(
    select key_id, name, hint, scopes, created_at, expires_at, last_used_at,
      coalesce(expires_at <= now(), false) as expired
    from accounts.api_keys where user_id = $1 order by key_id desc)"};

constexpr db::statement delete_key{
    "accounts.delete_key", "delete from accounts.api_keys where key_id = $1 and user_id = $2 returning name"};

constexpr db::statement delete_keys_of{
    "accounts.delete_keys_of", "delete from accounts.api_keys where user_id = $1"};

constexpr db::statement select_owner{"accounts.select_owner", R"(
    select k.key_id, k.scopes, u.*,
      k.last_used_at is null or k.last_used_at < statement_timestamp() - interval '5 minutes' as should_record_use
    from accounts.api_keys k join accounts.known_people u using (user_id)
    where k.key_hash = $1 and (k.expires_at is null or k.expires_at > statement_timestamp()))"};

constexpr db::statement update_used{"accounts.update_used",
    "update accounts.api_keys set last_used_at = now() where key_id = $1"
    " and (last_used_at is null or last_used_at < now() - interval '5 minutes')"};

constexpr db::statement mark_expiring{"accounts.mark_expiring", R"(
    update accounts.api_keys set is_expiry_notified = true
    where not is_expiry_notified and expires_at between now() and now() + interval '7 days' and last_used_at > now() - interval '7 days'
    returning key_id, user_id, name, expires_at)"};

constexpr db::statement count_expiring{"accounts.count_expiring", R"(
    select count(*) as keys from accounts.api_keys
    where expires_at between now() and now() + interval '3 days' and last_used_at > now() - interval '1 day')"};

std::set<std::string, std::less<>> read_scopes(const pqxx::row& row)
{
    const auto names = db::get<std::vector<std::string>>(row, "scopes");
    return {names.begin(), names.end()};
}

request_error key_limit_error()
{
    const auto limit = std::to_string(max_api_keys);
    request_error out(error_kind::conflict, slug::too_many_keys,
        "The limit of " + limit + " API keys has been reached. Revoke one first.", "name");
    out.set_user_message(
        {std::string(texts::msg("You already have {n} API keys. Revoke one first.")), {{"n", limit}}});
    return out;
}

} // namespace

void create_api_key(db::transaction& tx, const actor& by, const new_api_key& key)
{
    tx.exec(lock_owner, key.user_id);
    if (db::get<int>(tx.exec(count_keys, key.user_id)[0], "keys") >= max_api_keys)
        throw key_limit_error();
    queue_security_alert(tx, key.user_id, security_change::changed, texts::msg("API key created: {name}"),
        {{"name", key.name}});
    const std::vector<std::string> scopes(key.scopes.begin(), key.scopes.end());
    tx.exec(insert_key, key.key_id, key.user_id, key.name, key.hint, db::bytea_param(key.key_hash), scopes,
        key.days);
    write_audit(tx, by, "api_key.create", audit_user_name(key.user_id), nullptr,
        {{"key_id", base::to_string(key.key_id)}, {"name", key.name}, {"hint", key.hint}, {"scopes", scopes},
            {"days", key.days ? nlohmann::json(*key.days) : nlohmann::json()}});
}

std::vector<listed_api_key> list_api_keys(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<listed_api_key> out;
    for (const auto& r : tx.exec(select_own_api_keys, user_id)) {
        auto k = db::read<listed_api_key>(r);
        k.scopes = read_scopes(r);
        out.push_back(std::move(k));
    }
    return out;
}

bool revoke_api_key(db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& key_id)
{
    const auto gone = tx.exec(delete_key, key_id, user_id);
    if (gone.empty())
        return false;
    write_audit(tx, by, "api_key.revoke", audit_user_name(user_id),
        {{"key_id", base::to_string(key_id)}, {"name", db::get<std::string>(gone[0], "name")}}, nullptr);
    return true;
}

void delete_user_api_keys(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_keys_of, user_id);
}

std::optional<api_key_owner> find_api_key(db::transaction& tx, const std::string& key_hash)
{
    const auto rows = tx.exec(select_owner, db::bytea_param(key_hash));
    if (rows.empty())
        return std::nullopt;
    api_key_owner out;
    out.key_id = db::get<base::uuid>(rows[0], "key_id");
    out.scopes = read_scopes(rows[0]);
    out.should_record_use = db::get<bool>(rows[0], "should_record_use");
    out.user = read_authenticated_user(rows[0]);
    return out;
}

void record_api_key_used(db::transaction& tx, const base::uuid& key_id)
{
    tx.exec(update_used, key_id);
}

int notify_expiring_api_keys(db::transaction& tx)
{
    using texts::msg;
    for (const auto& row : tx.exec(mark_expiring)) {
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"),
            "api_key_ends/" + base::to_string(db::get<base::uuid>(row, "key_id")),
            msg("Your API key expires soon"),
            msg("“{name}” expires {when}. Create a new key and update the application that uses it."),
            {{"name", db::get<std::string>(row, "name")}});
        notification.times = {{"when", db::get<base::time_point>(row, "expires_at")}};
        notification.until = db::get<base::time_point>(row, "expires_at");
        notification.set_link("/profile/api-keys", msg("Manage API keys"));
        outbox::add(tx, service_name, notification);
    }
    return db::get<int>(tx.exec(count_expiring)[0], "keys");
}

} // namespace coursegate::web_gateway
