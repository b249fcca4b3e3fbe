#include "storage/lost_secrets.hpp"

#include "storage/discard_rules.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/slices/key_rotation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr db::statement select_table{"ctl.select_table", "select where to_regclass($1::text) is not null"};

constexpr db::statement select_daemon_session{"ctl.select_daemon_session",
    "select from pg_stat_activity where datname = current_database() and application_name = $1::text"};

constexpr db::statement insert_audit_row{"ctl.insert_audit_row", R"(
    insert into accounts.audit_log (actor, action, target, reason, request_id)
    values ('coursegate-ctl', 'secrets.discard', 'site', 'SECRET_KEY was lost', gen_random_uuid()::text))"};

// Each query lists the secrets to enter again, and runs only if the table beside it exists.
constexpr std::pair<const char*, const char*> missing_secret_queries[]{
    {"accounts.second_factors", R"(
        select format('second factor of %s: coursegate-ctl reset-2fa %s --reason "lost key"', email, user_id) as line
        from accounts.second_factors join accounts.users on id = user_id where secret_ciphertext = '' order by 1)"},
    {"catalog.courses", R"(
        select format('course %s (%s): %s', course_id, title, missing) as line from catalog.courses, concat_ws(' and ',
          case when stepik_client_secret_ciphertext = '' then 'Stepik client secret' end,
          case when boomstream_api_key_ciphertext is null then 'Boomstream API key' end) missing
        where missing <> '' order by 1)"},
    {"billing.provider_accounts", R"(
        select format('payment method %s of %s: %s', provider, name, missing) as line
        from billing.provider_accounts join billing.sellers using (seller_id), concat_ws(' and ',
          case when provider not in ('stars', 'transfer') and secret_ciphertext is null then 'secret key' end,
          case when provider = 'stripe' and webhook_secret_ciphertext is null then 'webhook secret' end) missing
        where missing <> '' order by 1)"},
    {"webhooks.webhooks", R"(
        select format('webhook /admin/webhooks/%s: rotate its secret, and give it to the receiver', webhook_id) as line
        from webhooks.webhooks where secret_ciphertext = '' order by 1)"},
};

bool has_table(db::transaction& tx, const std::string& table)
{
    return !tx.exec(select_table, table).empty();
}

std::set<std::string> key_prefixes(const std::string& keys)
{
    std::set<std::string> out;
    std::istringstream list(keys);
    for (std::string key; std::getline(list, key, ',');)
        out.insert(base::keyring{base::secret{key}}.current_key_prefix());
    return out;
}

std::string lost_condition(const slices::encrypted_column& column, const std::set<std::string>& prefixes)
{
    auto out = fmt::format("octet_length({}) > 0", column.column);
    for (const auto& prefix : prefixes)
        out += fmt::format(" and substr({}, 1, {}) <> decode('{}', 'hex')", column.column, prefix.size(),
            base::to_hex(prefix));
    return out;
}

std::int64_t count_rows(db::transaction& tx, const std::string& table, const std::string& condition)
{
    if (!has_table(tx, table))
        return 0;
    const auto sql = fmt::format("select count(*) from {} where {}", table, condition);
    return db::get<std::int64_t>(tx.exec({"ctl.count_lost_secrets", sql, db::plan_each_call})[0], "count");
}

void require_stopped_daemons(db::transaction& tx)
{
    for (const auto& slice : slices::all())
        if (!tx.exec(select_daemon_session, slice.service).empty())
            throw std::runtime_error(fmt::format(
                "{} is connected to the database. If it works, it still has the key: see "
                "docs/operations/lost-secret-key.md. Otherwise stop the daemons first. Nothing was changed",
                slice.service));
}

std::vector<discarded_secrets> apply_discard_rules(db::transaction& tx, const std::string& keys)
{
    const auto prefixes = key_prefixes(keys);
    std::vector<discarded_secrets> out;
    for (const auto& slice : slices::all())
        for (const auto& column : slice.encrypted_columns) {
            const auto& rule = discard_rule_of(column);
            const auto lost = lost_condition(column, prefixes);
            const auto count = count_rows(tx, column.table, lost);
            if (count == 0)
                continue;
            if (out.empty())
                require_stopped_daemons(tx);
            tx.exec_script("set local search_path = " + slice.search_path());
            tx.exec_script(fmt::format(fmt::runtime(rule.sql), fmt::arg("table", column.table),
                fmt::arg("column", column.column), fmt::arg("lost", lost)));
            if (const auto existing = std::ranges::find(out, rule.name, &discarded_secrets::name);
                existing != out.end())
                existing->count += count;
            else
                out.push_back({std::string(rule.name), std::string(rule.effect), count});
        }
    for (const auto& [prefix, count] : slices::count_encrypted_by_key(tx))
        if (!prefixes.contains(prefix))
            throw std::runtime_error("some secrets are in columns that this version does not know. Use the "
                                     "version that migrated the database. Nothing was changed");
    if (!out.empty())
        tx.exec(insert_audit_row);
    return out;
}

std::vector<std::string> list_missing_secrets(db::transaction& tx)
{
    std::vector<std::string> out;
    for (const auto& [table, sql] : missing_secret_queries)
        if (has_table(tx, table))
            for (const auto& row : tx.exec({"ctl.missing_secrets", sql, db::plan_each_call}))
                out.push_back(db::get<std::string>(row, "line"));
    return out;
}

} // namespace

void require_matching_key(db::session& owner, const std::string& keys)
{
    const auto prefixes = key_prefixes(keys);
    owner.transact([&](db::transaction& tx) {
        for (const auto& slice : slices::all())
            for (const auto& c : slice.encrypted_columns)
                if (c.table.ends_with(".lookup_key") &&
                    count_rows(tx, c.table, lost_condition(c, prefixes)) > 0)
                    throw std::runtime_error(
                        "SECRET_KEY does not match this database. Put the previous key back. If it is lost, run "
                        "coursegate-ctl discard-secrets (docs/operations/lost-secret-key.md)");
    });
}

discard_result discard_lost_secrets(db::session& owner, const std::string& keys, bool should_apply)
{
    return owner.transact([&](db::transaction& tx) {
        tx.exec_script("savepoint preview");
        discard_result out{apply_discard_rules(tx, keys), list_missing_secrets(tx)};
        if (!should_apply)
            tx.exec_script("set constraints all immediate; rollback to savepoint preview");
        return out;
    });
}

} // namespace coursegate::ctl
