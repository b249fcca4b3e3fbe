#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement insert_audit{"accounts.insert_audit", R"(
    insert into accounts.audit_log (actor, on_behalf_of, action, target, before, after, reason, request_id, address,
        api_key_id, via_daemon, daemon)
    values ($1, $2, $3, $4, $5::jsonb, $6::jsonb, $7, $8, nullif($9, ''), $10, $11, 'web-gateway'))"};

constexpr db::statement insert_remote_audit{"accounts.insert_remote_audit", R"(
    insert into accounts.audit_log (actor, on_behalf_of, action, target, before, after, reason, request_id, address,
        api_key_id, via_daemon, at, daemon, received_at)
    values ($1, $2, $3, $4, $5::jsonb, $6::jsonb, $7, $8, $9, $10, $11, least($12::timestamptz, now()), $13, now()))"};

constexpr db::statement select_download{"accounts.select_download", R"(
    select 1 from accounts.audit_log where at > now() - interval '10 minutes' and actor = $1 and action = $2
      and target = $3 and after = $4::jsonb limit 1)"};

constexpr db::statement select_last_audit_id{
    "accounts.select_last_audit_id", "select coalesce(max(id), 0) as id from accounts.audit_log"};

constexpr db::statement select_audit_rows_since{"accounts.select_audit_rows_since", R"(
    select coalesce(jsonb_agg(jsonb_build_object('action', action, 'target', target, 'before', before, 'after', after)
      order by id), '[]')::text as changes from accounts.audit_log where id > $1 and request_id = $2)"};

std::optional<std::string> dump_unless_null(const nlohmann::json& value)
{
    if (value.is_null())
        return std::nullopt;
    return value.dump();
}

} // namespace

std::string audit_user_name(const base::uuid& user_id)
{
    return "user/" + base::to_string(user_id);
}

void write_audit(db::transaction& tx, const actor& by, std::string_view action, const std::string& target,
    const nlohmann::json& before, const nlohmann::json& after)
{
    tx.exec(insert_audit, by.principal, by.on_behalf_of, action, target, dump_unless_null(before),
        dump_unless_null(after), by.reason, by.request_id, by.address, by.api_key_id, by.via_daemon);
}

std::int64_t last_audit_id(db::transaction& tx)
{
    return db::get<std::int64_t>(tx.exec(select_last_audit_id)[0], "id");
}

nlohmann::json audit_rows_since(db::transaction& tx, std::int64_t last, const std::string& request_id)
{
    return nlohmann::json::parse(
        db::get<std::string>(tx.exec(select_audit_rows_since, last, request_id)[0], "changes"));
}

void audit_download(db::transaction& tx, const actor& by, std::string_view action, const std::string& target,
    const nlohmann::json& after)
{
    if (tx.exec(select_download, by.principal, action, target, after.dump()).empty())
        write_audit(tx, by, action, target, nullptr, after);
}

void write_remote_audit(db::transaction& tx, const std::string& message_id,
    const events::audit_entry_created& event, const std::string& daemon)
{
    if (outbox::is_first_delivery(tx, "web_gateway.on_audit_entry_created", message_id))
        tx.exec(insert_remote_audit, event.actor, event.on_behalf_of, event.action, event.target,
            event.before, event.after, event.reason, event.request_id.value_or(""), event.address,
            event.api_key_id, event.via_daemon, event.done_at, daemon);
}

} // namespace coursegate::web_gateway
