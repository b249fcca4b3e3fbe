#include "storage/dump.hpp"

#include "domain/dump_file.hpp"
#include "storage/stored_tables.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/key_rotation.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr db::statement read_rows{"ctl.read_rows", "fetch 500 from stored", db::plan_each_call};
constexpr db::statement read_large_rows{
    "ctl.read_large_rows", "fetch 10 from stored", db::plan_each_call}; // a row with a 5 MB file takes 10 MB

std::string build_dump_header(db::transaction& tx, const std::vector<std::string>& schemas)
{
    std::string keys, migrations;
    for (const auto& [key_prefix, ciphertext_count] :
        slices::count_encrypted_by_key(tx)) // a prefix is a version byte, then the key's id
        keys += fmt::format("{}\"{}\"", keys.empty() ? "" : ",", base::to_base64(key_prefix.substr(1)));
    for (const auto& schema : schemas) {
        const auto names = fmt::format(
            "select json_object_agg(name, sha256 order by name collate \"C\")::text as names from {}.schema_migrations"
            " where not starts_with(name, '{}')", // the version that loads the dump brings its own views and functions
            schema, db::migration::repeatable_prefix);
        migrations += fmt::format(R"({}"{}":{})", migrations.empty() ? "" : ",", schema,
            db::get<std::string>(
                tx.exec(db::statement{"ctl.migration_names", names, db::plan_each_call})[0], "names"));
    }
    return fmt::format(R"({{"coursegate_dump":1,"keys":[{}],"migrations":{{{}}}}})", keys, migrations);
}

} // namespace

std::int64_t write_dump(db::session& owner, std::ostream& out, const progress_callback& on_progress)
{
    bool has_begun = false;
    return owner.transact([&](db::transaction& tx) {
        if (has_begun) // a retried transaction would write everything twice
            throw std::runtime_error("lost connection to PostgreSQL");
        tx.exec_script("set transaction isolation level repeatable read, read only");
        const auto schemas = migrated_schemas(tx);
        const auto tables = list_tables(tx, schemas);
        has_begun = true;
        dump_writer file(out);
        file.line(build_dump_header(tx, schemas));
        std::int64_t rows = 0;
        for (const auto& table : tables) {
            tx.exec_script(
                fmt::format("declare stored no scroll cursor for select row_to_json(r)::text as line from "
                            "(select {} from {} t order by {}) r",
                    table.columns, table.name, table.sorting));
            const auto& read = table.has_bytes ? read_large_rows : read_rows;
            for (auto batch = tx.exec(read); !batch.empty() && out; batch = tx.exec(read)) {
                for (const auto& r : batch)
                    file.line(fmt::format(R"(["{}",{}])", table.name, r[0].c_str()));
                rows += batch.size();
                if (on_progress)
                    on_progress(rows);
            }
            tx.exec_script("close stored");
        }
        file.finish();
        return rows;
    });
}

} // namespace coursegate::ctl
