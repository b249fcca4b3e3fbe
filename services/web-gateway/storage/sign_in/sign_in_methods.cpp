#include "storage/sign_in/sign_in_methods.hpp"

#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr auto new_method_window = std::chrono::hours(24);

// For passwords and external accounts, the times come from the audit log.
constexpr db::statement select_sign_in_method_times{"accounts.select_sign_in_method_times", R"(
    select w.method, statement_timestamp() as now,
      (select max(at) from accounts.audit_log a where a.target = $1 and (a.after->>'method' = w.method
          and a.action in ('identity.link', 'identity.claim')
          or w.method = 'password' and a.action in ('password.set', 'password.change'))) as since,
      (select max(at) from accounts.audit_log a where a.target = $1 and a.action = 'session.start'
        and (a.after->>'signed_in_by' = w.method
          or w.method = 'telegram' and a.after->>'signed_in_by' in ('bot_link', 'mini_app'))) as last_used
    from unnest(array['password', 'google', 'telegram', 'stepik']) as w (method))"};

sign_in_method method_from_api_key(const listed_api_key& key, base::time_point now)
{
    sign_in_method out;
    out.name = "key-" + base::to_string(key.key_id);
    out.title = key.name;
    out.display_name = key.hint + "…";
    out.since = key.created_at;
    out.last_used = key.last_used_at;
    out.is_new = now - key.created_at < new_method_window;
    return out;
}

} // namespace

std::vector<sign_in_method> list_sign_in_methods(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<sign_in_method> out;
    const bool has_password = password_hash_of(tx, user_id).has_value();
    const auto linked = list_verified_identities(tx, user_id);
    base::time_point now;
    for (const auto& row : tx.exec(select_sign_in_method_times, audit_user_name(user_id))) {
        sign_in_method method;
        method.name = db::get<std::string>(row, "method");
        now = db::get<base::time_point>(row, "now");
        if (const auto provider = parse_provider(method.name)) {
            const auto it = linked.find(*provider);
            if (it == linked.end())
                continue;
            method.title = title_of(*provider);
            method.display_name = it->second;
        }
        else if (!has_password)
            continue;
        method.since = db::get_optional<base::time_point>(row, "since");
        method.last_used = db::get_optional<base::time_point>(row, "last_used");
        method.is_new = method.since && now - *method.since < new_method_window;
        out.push_back(std::move(method));
    }
    for (const auto& k : list_api_keys(tx, user_id))
        if (!k.expired)
            out.push_back(method_from_api_key(k, now));
    return out;
}

void remove_methods_except(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::set<std::string>& kept_methods)
{
    for (const auto& [provider, shown] : list_verified_identities(tx, user_id))
        if (!kept_methods.contains(std::string(name_of(provider))))
            force_unlink_identity(tx, by, user_id, provider);
    for (const auto& k : list_api_keys(tx, user_id))
        if (!kept_methods.contains("key-" + base::to_string(k.key_id)))
            revoke_api_key(tx, by, user_id, k.key_id);
    if (!kept_methods.contains("password"))
        remove_password(tx, by, user_id, [] { return true; });
}

} // namespace coursegate::web_gateway
