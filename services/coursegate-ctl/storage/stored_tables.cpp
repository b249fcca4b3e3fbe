#include "storage/stored_tables.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::ctl {

BOOST_DESCRIBE_STRUCT(stored_table, (), (name, columns, sorting, is_sequence, has_bytes))

namespace {

// Other tools also name their table schema_migrations, and a hosting provider may have one in our database.
constexpr db::statement select_schemas{"ctl.select_schemas", R"(
    select relnamespace::regnamespace::text as schema from pg_class c
    where relname = 'schema_migrations' and relkind = 'r'
      and exists (select from pg_attribute where attrelid = c.oid and attname = 'sha256') order by 1)"};

constexpr db::statement select_tables{"ctl.select_tables", R"(
    select c.oid::regclass::text as name, relkind = 'S' as is_sequence,
      exists (select from pg_attribute where attrelid = c.oid and atttypid = 'bytea'::regtype and not attisdropped) as has_bytes,
      (select string_agg(quote_ident(attname), ', ' order by attnum) from pg_attribute
         where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = ''
           and not (relkind = 'S' and attname = 'log_cnt')) as columns,
      coalesce((select string_agg(quote_ident(attname) || case when attcollation = 0 then '' else ' collate "C"' end, ', '
                    order by array_position(indkey::int2[], attnum))
                  from pg_index join pg_attribute on attrelid = indrelid and attnum = any (indkey::int2[])
                  where indrelid = c.oid and indisprimary), case relkind when 'S' then '1' else 't::text collate "C"' end) as sorting
    from pg_class c
    where relnamespace::regnamespace::text = any ($1) and relkind in ('r', 'S') and relpersistence = 'p'
      and relname <> 'schema_migrations'
    order by c.oid::regclass::text collate "C")"};

} // namespace

std::vector<std::string> migrated_schemas(db::transaction& tx)
{
    return db::column<std::string>(tx.exec(select_schemas), "schema");
}

std::vector<stored_table> list_tables(db::transaction& tx, const std::vector<std::string>& schemas)
{
    tx.exec_script("set local search_path = ''");
    return db::read_all<stored_table>(tx.exec(select_tables, schemas));
}

} // namespace coursegate::ctl
