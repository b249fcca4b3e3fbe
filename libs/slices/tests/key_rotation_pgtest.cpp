// Secrets at rest, over every table of the build that has any.
#include "coursegate/slices/key_rotation.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>

using namespace coursegate;

namespace {

using slices::encrypted_column;

// One key per letter, in order. The tests use 'o' for the old key and 'n' for the new one, so "no" has both.
base::keyring make_keyring(const std::string& letters)
{
    std::string list;
    for (const char c : letters)
        list += (list.empty() ? "" : ",") + base::to_base64(std::string(32, c));
    return base::keyring{base::secret{list}};
}

std::vector<encrypted_column> all_encrypted_columns()
{
    std::vector<encrypted_column> out;
    for (const auto& s : slices::all())
        out.insert(out.end(), s.encrypted_columns.begin(), s.encrypted_columns.end());
    return out;
}

constexpr db::statement types_of_columns{"test.types_of_columns", R"(
    select format_type(atttypid, null) as type from unnest($2::text[]) with ordinality n (name, place)
    join pg_attribute on attrelid = $1::regclass and attname = name order by place)"};

constexpr db::statement other_key_columns{"test.other_key_columns", R"(
    select attname::text as name from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any (conkey)
    where contype = 'p' and conrelid = $1::regclass and attidentity = '' and attname <> all ($2::text[]))"};

// A row with nothing but its name and its key; returns the name.
std::string add_row(db::transaction& tx, const encrypted_column& column)
{
    tx.exec_script(fmt::format(R"(
        set local session_replication_role = replica; -- neither triggers nor foreign keys
        do $do$ declare what text; begin
            for what in select format('drop constraint %I', conname) from pg_constraint
                where conrelid = '{0}'::regclass and contype = 'c'
              union all select format('alter %I drop not null', attname) from pg_attribute
                where attrelid = '{0}'::regclass and attnum > 0 and attnotnull and attidentity = ''
                  and attnum <> all (select unnest(conkey) from pg_constraint where conrelid = attrelid and contype = 'p')
            loop execute 'alter table {0} ' || what; end loop;
        end $do$)",
        column.table));
    auto filled = column.row;
    for (const auto& r : tx.exec(other_key_columns, column.table, column.row))
        filled.push_back(db::get<std::string>(r, "name"));
    std::vector<std::string> values;
    for (const auto& r : tx.exec(types_of_columns, column.table, filled)) {
        const auto type = db::get<std::string>(r, "type");
        values.emplace_back(type == "uuid"      ? "'018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f'"
                            : type == "text"    ? "'a'"
                            : type == "boolean" ? "true"
                                                : "7");
    }
    const auto insert = fmt::format("insert into {} ({}) values ({}) on conflict do nothing", column.table,
        fmt::join(filled, ", "), fmt::join(values, ", "));
    const auto select =
        fmt::format("select concat_ws('/', {}) as row from {}", fmt::join(column.row, ", "), column.table);
    tx.exec({"test.insert", insert, db::plan_each_call});
    return db::get<std::string>(tx.exec({"test.row", select, db::plan_each_call})[0], "row");
}

} // namespace

TEST_CASE("every _ciphertext column is declared in its owner's slice.json")
{
    testkit::database data;
    constexpr db::statement columns{"test.columns", R"(
        select table_schema || '.' || table_name || '.' || column_name as box from information_schema.columns
        join information_schema.tables using (table_schema, table_name)
        where column_name ~ '_ciphertext$' and data_type = 'bytea' and table_type = 'BASE TABLE' order by 1)"};
    std::set<std::string> declared, there;
    for (const auto& c : all_encrypted_columns())
        declared.insert(c.table + "." + c.column);
    data.owner().transact([&](db::transaction& tx) {
        for (const auto& r : tx.exec(columns))
            there.insert(db::get<std::string>(r, "box"));
    });
    // Always null. It can be dropped once no supported rollback leads to 1.0.0, which reads it.
    there.erase("accounts.users.boom_code_ciphertext");
    CHECK(declared == there);
}

TEST_CASE("each slice re-encrypts all its columns, and then the old key can be removed")
{
    testkit::database data;
    const auto old = make_keyring("o"), both = make_keyring("no"), fresh = make_keyring("n");
    std::map<std::string, std::pair<encrypted_column, std::string>> rows;
    for (const auto& column : all_encrypted_columns())
        data.owner().transact([&](db::transaction& tx) {
            const auto row = add_row(tx, column);
            const auto update = fmt::format("update {} set {} = $1", column.table, column.column);
            tx.exec({"test.seal", update, db::plan_each_call},
                db::bytea_param(old.encrypt(
                    {column.table, column.column, row}, base::secret{column.column + " of " + row})));
            rows[column.table + "." + column.column] = {column, row};
        });
    const auto count = static_cast<std::int64_t>(rows.size());
    CHECK(data.owner().transact(slices::count_encrypted_by_key) ==
          std::map<std::string, std::int64_t>{{old.current_key_prefix(), count}});

    for (const auto& slice : slices::all()) {
        boost::asio::io_context loop;
        db::pool db{loop.get_executor(), data.settings_as(slice.service)};
        const auto seal = [&]() -> async::task<void> {
            co_await db.start();
            co_await slices::reencrypt_columns(db, slice, both);
            co_await db.stop();
        };
        testkit::run(loop, seal);
    }
    CHECK(data.owner().transact(slices::count_encrypted_by_key) ==
          std::map<std::string, std::int64_t>{{fresh.current_key_prefix(), count}});
    for (const auto& [name, at] : rows) {
        INFO(name);
        const auto& [column, row] = at;
        const auto select = fmt::format("select {} as box from {}", column.column, column.table);
        const auto ciphertext = data.owner().transact([&](db::transaction& tx) {
            return db::get_bytes(tx.exec({"test.box", select, db::plan_each_call})[0], "box");
        });
        CHECK(fresh.decrypt({column.table, column.column, row}, ciphertext).value().expose() ==
              column.column + " of " + row);
    }
}

TEST_CASE("HMACs stay when SECRET_KEY changes")
{
    testkit::database data;
    const auto& slice = slices::find("boomstream-grant");
    boost::asio::io_context loop;
    const auto hmac = [&](const std::string& letters) {
        auto keys = make_keyring(letters);
        db::pool db{loop.get_executor(), data.settings_as(slice.service)};
        const auto take = [&]() -> async::task<void> {
            co_await db.start();
            co_await slices::load_lookup_key(db, slice, keys);
            co_await db.stop();
        };
        testkit::run(loop, take);
        return keys.hmac("code", "123456789");
    };
    const auto first = hmac("o");
    // SECRET_KEY alone is not enough to compute it.
    CHECK(first != make_keyring("o").hmac("code", "123456789"));
    CHECK(hmac("no") == first);
    CHECK_THROWS_AS(hmac("n"), base::bad_configuration); // it has not been re-encrypted yet
}
