#include "database_roles.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <stdexcept>
#include <thread>

namespace coursegate::slices {

namespace {

using db::transaction;

// Roles and rights are catalogue rows: two runs at once would fail with "tuple concurrently updated". The
// lock is per database but roles are per cluster, so runs in two databases can still collide; see
// is_concurrent_update().
constexpr db::statement take_advisory_lock{"slices.take_advisory_lock",
    "select pg_advisory_xact_lock(7162819555241587456)"}; // "cgroles" as a number
constexpr db::statement find_role{"slices.find_role", R"(
    select rolsuper or rolcreaterole or rolcreatedb or rolreplication or rolbypassrls as powerful,
      rolcanlogin, rolname = current_user as self,
      (select me.rolsuper or me.rolcreaterole and (current_setting('server_version_num')::int < 160000
          or pg_has_role(r.oid, 'member with admin option'))
        from pg_roles me where me.rolname = current_user) as may_alter
    from pg_roles r where rolname = $1)"};
constexpr db::statement who_am_i{"slices.who_am_i",
    "select rolsuper, current_database() as database from pg_roles where rolname = current_user"};
constexpr db::statement find_memberships{"slices.find_memberships", R"(
    select g.rolname from pg_auth_members m join pg_roles g on g.oid = m.roleid join pg_roles u
      on u.oid = m.member
    where u.rolname = $1)"};
// Lists for REVOKE, such as "table a.b, a.c". A hosting provider may keep objects of its own in the database.
constexpr db::statement find_owned_objects{"slices.find_owned_objects", R"(
    select o.kind || ' ' || string_agg(o.name, ', ') as objects
    from (select case relkind when 'S' then 'sequence' else 'table' end, oid::regclass::text, relnamespace, relowner
          from pg_class where relkind in ('r', 'p', 'v', 'm', 'f', 'S')
        union all select 'routine', oid::regprocedure::text, pronamespace, proowner from pg_proc
        union all select 'schema', quote_ident(nspname), oid, nspowner from pg_namespace
      ) o (kind, name, namespace, owner) join pg_namespace n on n.oid = o.namespace
    where nspname !~ '^pg_' and nspname <> 'information_schema'
      and has_schema_privilege(n.oid, 'usage') and pg_has_role(o.owner, 'usage')
    group by o.kind)"};
constexpr db::statement find_relations{"slices.find_relations",
    "select c.relname, c.relkind from pg_class c join pg_namespace n on n.oid = c.relnamespace"
    " where n.nspname = $1 and c.relkind in ('r', 'p', 'v', 'm', 'S') order by 1"};
constexpr db::statement find_view{"slices.find_view",
    "select exists (select from pg_class c join pg_namespace n on n.oid = c.relnamespace"
    " where n.nspname = $1 and c.relname = $2 and c.relkind in ('v', 'm')) as does_exist"};
constexpr db::statement find_daemon_roles{"slices.find_daemon_roles", R"(
    select r.rolname from pg_class c cross join aclexplode(c.relacl) a join pg_roles r on r.oid = a.grantee
    where c.relname = 'outbox' and a.privilege_type = 'INSERT' and a.grantee <> c.relowner)"};

std::string quote_identifier(std::string_view identifier)
{
    std::string out = "\"";
    for (const char c : identifier) {
        if (c == '"')
            out += '"';
        out += c;
    }
    return out + "\"";
}

// A string literal that means the same whatever standard_conforming_strings says.
std::string quote_literal(std::string_view text)
{
    std::string out = " E'";
    for (const char c : text) {
        if (c == '\'' || c == '\\')
            out += c;
        out += c;
    }
    return out + "'";
}

// The form in which PostgreSQL stores a password (RFC 5803, SCRAM-SHA-256). We send it instead of the
// password itself, which would appear in the server's log if statement logging is on. A password that is not
// plain ASCII would need SASLprep, so it is sent as it is.
std::string scram_verifier(const std::string& password)
{
    if (std::any_of(password.begin(), password.end(), [](unsigned char c) { return c < 0x20 || c > 0x7e; }))
        return password;
    constexpr int iterations = 4096;
    const std::string salt = base::random_bytes(16);
    std::string salted(32, '\0');
    if (PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
            reinterpret_cast<const unsigned char*>(salt.data()), static_cast<int>(salt.size()), iterations,
            EVP_sha256(), static_cast<int>(salted.size()),
            reinterpret_cast<unsigned char*>(salted.data())) != 1)
        throw std::runtime_error("PBKDF2 failed");
    const auto stored_key = base::sha256(base::hmac_sha256(salted, "Client Key"));
    const auto server_key = base::hmac_sha256(salted, "Server Key");
    return fmt::format("SCRAM-SHA-256${}:{}${}:{}", iterations, base::to_base64(salt),
        base::to_base64(stored_key), base::to_base64(server_key));
}

void create_or_alter(transaction& tx, const role_setting& login, const slice& declared, bool superuser)
{
    const auto known = tx.exec(find_role, login.role);
    if (!known.empty() && (db::get<bool>(known[0], "powerful") || db::get<bool>(known[0], "self")))
        throw std::runtime_error(fmt::format(
            "role {} of {} has too many privileges for a daemon (superuser, createrole, createdb or database "
            "owner): use another role",
            login.role, login.service));
    if (!known.empty() && !db::get<bool>(known[0], "may_alter"))
        return; // an administrator manages this role, so we only grant it privileges
    if (known.empty())
        tx.exec_script(fmt::format("create role {} login", quote_identifier(login.role)));
    else if (!db::get<bool>(known[0], "rolcanlogin"))
        tx.exec_script(fmt::format("alter role {} login", quote_identifier(login.role)));
    if (!login.password.empty())
        tx.exec_script(fmt::format("alter role {} password {}", quote_identifier(login.role),
            quote_literal(scram_verifier(login.password))));

    // An open snapshot blocks vacuum, and a relay that must skip dead rows slows down by half. So limit every
    // daemon's transactions on the role, whatever the daemon's own settings say.
    tx.exec_script(fmt::format(R"(
    alter role {0} set statement_timeout = '60s';
    alter role {0} set idle_in_transaction_session_timeout = '60s';
    alter role {0} set search_path = {1})",
        quote_identifier(login.role), declared.search_path()));
    if (superuser)
        tx.exec_script(fmt::format("alter role {} set lc_messages = 'C'", quote_identifier(login.role)));
}

void revoke_memberships(transaction& tx, const role_setting& login)
{
    for (const auto& row : tx.exec(find_memberships, login.role))
        tx.exec_script(fmt::format("revoke {} from {}",
            quote_identifier(db::get<std::string>(row, "rolname")), quote_identifier(login.role)));
}

// Revokes all privileges of the roles on our objects. Runs in the same transaction as the grants below, so
// a running daemon never sees the state in between. Each statement rewrites the catalogue row of every
// object that it lists, so one statement names all roles.
void revoke_all(transaction& tx, const std::vector<role_setting>& roles, const std::string& database)
{
    if (roles.empty())
        return;
    std::string names;
    for (const auto& r : roles)
        names += (names.empty() ? "" : ", ") + quote_identifier(r.role);
    for (const auto& row : tx.exec(find_owned_objects))
        tx.exec_script(fmt::format("revoke all on {} from {}", db::get<std::string>(row, "objects"), names));
    tx.exec_script(fmt::format("revoke all on database {} from {}", quote_identifier(database), names));
}

void grant_own_schemas(transaction& tx, const std::string& role, const slice& declared)
{
    for (const auto& schema : declared.schemas) {
        const auto relations = tx.exec(find_relations, schema);
        if (relations.empty())
            continue; // not migrated: nothing to grant, and perhaps no such schema
        tx.exec_script(fmt::format("grant usage on schema {0} to {1};"
                                   "grant execute on all routines in schema {0} to {1}",
            quote_identifier(schema), quote_identifier(role)));
        for (const auto& row : relations) {
            const auto relation = db::get<std::string>(row, "relname");
            const auto kind = db::get<std::string>(row, "relkind");
            const char* rights = "select, insert, update, delete";
            if (kind == "S") // provider's word
                rights = "usage, select";
            else if (kind == "v" || kind == "m" || relation == "schema_migrations") // provider's word
                rights = "select";
            else if (std::find(declared.append_only.begin(), declared.append_only.end(),
                         schema + "." + relation) != declared.append_only.end())
                rights = "select, insert";
            tx.exec_script(fmt::format("grant {} on {}{}.{} to {}", rights, kind == "S" ? "sequence " : "",
                quote_identifier(schema), quote_identifier(relation), quote_identifier(role)));
        }
    }
}

void grant_reads(transaction& tx, const std::string& role, const slice& declared)
{
    for (const auto& view : declared.reads) {
        const auto dot = view.find('.');
        const auto schema = view.substr(0, dot), relation = view.substr(dot + 1);
        if (!db::get<bool>(tx.exec(find_view, schema, relation)[0], "does_exist")) {
            // The slice that owns the view may be installed later; libs/slices' own tests require all views.
            log::warning("a declared view does not exist", {{"service", declared.service}, {"view", view}});
            continue;
        }
        tx.exec_script(fmt::format("grant usage on schema {0} to {2}; grant select on {0}.{1} to {2}",
            quote_identifier(schema), quote_identifier(relation), quote_identifier(role)));
    }
}

void apply_roles_once(db::session& owner, const std::vector<role_setting>& roles)
{
    owner.transact([&](transaction& tx) {
        lock_roles(tx);
        const auto me = tx.exec(who_am_i)[0];
        const bool superuser = db::get<bool>(me, "rolsuper");
        const auto database = db::get<std::string>(me, "database");

        tx.exec_script(
            fmt::format("revoke all on schema public from public; revoke all on database {} from public",
                quote_identifier(database)));
        for (const auto& r : roles) {
            create_or_alter(tx, r, find(r.service), superuser);
            revoke_memberships(tx, r);
        }
        revoke_all(tx, roles, database);
        for (const auto& login : roles) {
            const auto& declared = find(login.service);
            tx.exec_script(fmt::format("grant connect on database {} to {}", quote_identifier(database),
                quote_identifier(login.role)));
            grant_own_schemas(tx, login.role, declared);
            grant_reads(tx, login.role, declared);
        }
    });
}

// True when a run in another database of the server touched the same role in the meantime: PostgreSQL has no
// lock for that and ends the later one with an internal error ("tuple concurrently updated") or, when both
// created the role, with a violated index of its catalogue.
bool is_concurrent_update(const std::exception& error)
{
    if (const auto* const violated = dynamic_cast<const db::constraint_violation*>(&error))
        return violated->constraint == "pg_authid_rolname_index";
    const auto* const sql = dynamic_cast<const pqxx::sql_error*>(&error);
    return sql != nullptr && sql->sqlstate() == "XX000";
}

} // namespace

void lock_roles(transaction& tx)
{
    tx.exec(take_advisory_lock);
}

std::set<std::string> daemon_roles(transaction& tx)
{
    std::set<std::string> out;
    for (const auto& row : tx.exec(find_daemon_roles))
        out.insert(db::get<std::string>(row, "rolname"));
    return out;
}

void revoke_role(transaction& tx, const std::string& role)
{
    revoke_all(tx, {role_setting{/*service=*/"", role, /*password=*/""}},
        db::get<std::string>(tx.exec(who_am_i)[0], "database"));
}

// One idempotent transaction: a crash before its commit changes nothing.
void apply_roles(db::session& owner, const std::vector<role_setting>& roles)
{
    constexpr int attempt_count = 100; // each commit of another run can cost one
    base::backoff backoff({std::chrono::milliseconds(20), std::chrono::milliseconds(500)});
    for (int i = 1;; ++i) {
        try {
            apply_roles_once(owner, roles);
            return;
        }
        catch (const std::exception& error) {
            if (i == attempt_count || !is_concurrent_update(error))
                throw;
        }
        std::this_thread::sleep_for(backoff.next());
    }
}

} // namespace coursegate::slices
