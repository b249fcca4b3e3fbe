#include "storage/database_allowance.hpp"

#include "coursegate/db/rows.hpp"

#include <stdexcept>

namespace coursegate::ctl {

BOOST_DESCRIBE_STRUCT(
    database_allowance, (), (is_superuser, can_create_roles, connections, own_connections, roles))

namespace {

// reserved_connections exists since PostgreSQL 16.
constexpr db::statement select_allowance{"ctl.select_allowance", R"(
    select rolsuper as is_superuser, rolsuper or rolcreaterole as can_create_roles, connections,
      least(connections, nullif(rolconnlimit, -1)) as own_connections,
      array(select rolname::text from pg_roles) as roles
    from pg_roles, (select least(nullif(datconnlimit, -1), current_setting('max_connections')::int
          - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true)::int, 0)) as connections
        from pg_database where datname = current_database()) d
    where rolname = session_user)"};

// $1 lists our schemas, and $2 the daemons' roles.
constexpr db::statement select_missing_right{"ctl.select_missing_right", R"(
    select 'the database is read-only' as problem where current_setting('transaction_read_only')::boolean
    union all select format('%s may not create schemas in this database', current_user)
      where not has_database_privilege(current_database(), 'create')
    union all select format('%s does not own %s.%s', current_user, nspname, relname)
      from pg_class join pg_namespace n on n.oid = relnamespace
      where nspname = any ($1::text[]) and relkind in ('r', 'v') and not pg_has_role(relowner, 'usage')
    union all select format('%s does not own the schema %s', current_user, nspname) from pg_namespace
      where nspname = any ($1::text[]) and not pg_has_role(nspowner, 'usage')
    union all select format('%s may not create the role %s', current_user, name) from unnest($2::text[]) name, pg_roles
      where rolname = current_user and not (rolsuper or rolcreaterole) and name not in (select rolname from pg_roles)
    union all select format('role %s has too many privileges for a daemon', rolname) from pg_roles
      where rolname = any ($2::text[]) and (rolsuper
        or rolname <> current_user and (rolcreaterole or rolcreatedb or rolreplication or rolbypassrls))
    limit 1)"};

} // namespace

database_allowance read_allowance(const db::settings& owner)
{
    return db::session{owner}.transact(
        [](db::transaction& tx) { return db::read<database_allowance>(tx.exec(select_allowance)[0]); });
}

void require_database_rights(
    const db::settings& owner, const std::vector<std::string>& schemas, const std::vector<std::string>& roles)
{
    db::session{owner}.transact([&](db::transaction& tx) {
        if (const auto problem =
                db::get_first<std::string>(tx.exec(select_missing_right, schemas, roles), "problem"))
            throw std::runtime_error("database: " + *problem);
    });
}

} // namespace coursegate::ctl
