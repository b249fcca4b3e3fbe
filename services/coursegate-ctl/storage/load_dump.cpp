#include "storage/dump.hpp"

#include "domain/dump_file.hpp"
#include "storage/stored_tables.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <istream>
#include <map>
#include <set>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr std::size_t max_batch_bytes = 1 << 20;
constexpr std::int64_t max_skipped_xids = 1'000'000; // spending this many takes a few seconds

// Sessions of other logins, and of daemons that share the owner's login, which are recognized by their names, $1.
constexpr db::statement select_other_sessions{"ctl.select_other_sessions", R"(
    select coalesce(string_agg(distinct usename, ', '), '') as names from pg_stat_activity
    where datname = current_database() and (usename <> current_user or application_name = any ($1::text[])))"};
constexpr db::statement count_people{"ctl.count_people",
    "select (select count(*) from accounts.users) as people, (select count(*) from catalog.courses) as courses",
    db::plan_each_call};

constexpr db::statement select_references{"ctl.select_references", R"(
    select coalesce(string_agg(format('alter table %s drop constraint %I;', conrelid::regclass, conname), ' '), '') as drop_sql,
      coalesce(string_agg(format('alter table %s add constraint %I %s;', conrelid::regclass, conname,
        pg_get_constraintdef(oid)), ' '), '') as add_sql
    from pg_constraint where contype = 'f' and connamespace::regnamespace::text = any ($1))"};

constexpr db::statement select_xid_columns{"ctl.select_xid_columns", R"(
    select attrelid::regclass::text as name, quote_ident(attname) as field from pg_attribute join pg_class c on c.oid = attrelid
    where relnamespace::regnamespace::text = any ($1) and relkind = 'r' and atttypid = 'xid8'::regtype and not attisdropped)"};

void require_modules_of(const nlohmann::json& head)
{
    std::vector<std::string> omitted;
    for (const auto& slice : slices::all())
        if (!slices::is_enabled(slice.service) && head.at("migrations").contains(slice.schemas.front()))
            omitted.push_back(slice.service);
    if (!omitted.empty())
        throw std::runtime_error(fmt::format(
            "the dump contains modules that are not in MODULES. Enable them first: coursegate-ctl modules "
            "enable {}",
            fmt::join(omitted, " ")));
}

// The migrations of this version that the dump had applied.
std::vector<db::migration> migrations_applied_in_dump(const nlohmann::json& head)
{
    std::set<std::pair<std::string, std::string>> dumped_migrations; // "schema/name" and the file's hash
    for (const auto& [schema, files] : head.at("migrations").items())
        for (const auto& [name, hash] : files.items())
            dumped_migrations.emplace(schema + "/" + name, hash.get<std::string>());
    auto out = slices::migrations();
    std::erase_if(out, [&](const auto& m) {
        return dumped_migrations.erase({m.schema + "/" + m.name, base::to_hex(base::sha256(m.sql))}) == 0;
    });
    if (!dumped_migrations.empty())
        throw std::runtime_error(fmt::format(
            "migration {} in the dump differs or is missing in this version: load the dump with the version "
            "that created it",
            dumped_migrations.begin()->first));
    return out;
}

// Checks that we have each key of the dump: decrypting a dummy value with the key's id fails with unknown_key only if
// we lack that key.
void require_dump_keys(const base::keyring& keys, const nlohmann::json& head)
{
    for (const auto& key : head.at("keys")) {
        const auto id = key.get<std::string>();
        const auto ciphertext = "\x01" + base::from_base64(id).value() + std::string(28, '\0');
        if (keys.decrypt({}, ciphertext).error().code == base::errc::unknown_key)
            throw std::runtime_error(fmt::format(
                "the dump contains secrets encrypted with key {}: append that key to SECRET_KEY", id));
    }
}

void require_unused_database(db::transaction& tx, const std::vector<std::string>& schemas, bool replaces)
{
    std::vector<std::string> daemons;
    for (const auto& slice : slices::all())
        daemons.push_back(slice.service);
    if (const auto names = db::get<std::string>(tx.exec(select_other_sessions, daemons)[0], "names");
        !names.empty())
        throw std::runtime_error(fmt::format("the database is in use by: {}. Stop the daemons first", names));
    if (replaces || std::find(schemas.begin(), schemas.end(), "accounts") == schemas.end())
        return;
    const auto counts = tx.exec(count_people)[0];
    const auto people = db::get<std::int64_t>(counts, "people");
    const auto courses = db::get<std::int64_t>(counts, "courses");
    if (people + courses > 0)
        throw std::runtime_error(fmt::format(
            "this database has {} users and {} courses: use --replace to overwrite them", people, courses));
}

// Collects rows and inserts them in batches, one table at a time.
class batch_inserter
{
public:
    explicit batch_inserter(db::transaction& tx, const std::vector<stored_table>& tables) : tx_(tx)
    {
        for (const auto& t : tables)
            tables_.emplace(t.name, t);
    }

    // ["accounts.users",{…}]
    void add_line(const std::string& line)
    {
        const auto end = line.find('"', 2);
        const auto found = end == line.npos ? tables_.end() : tables_.find(line.substr(2, end - 2));
        if (found == tables_.end() || !line.ends_with("}]"))
            throw std::runtime_error(
                "the dump contains a line that is not a table row: " + line.substr(0, 80));
        if (&found->second != table_ || rows_.size() > max_batch_bytes)
            flush();
        table_ = &found->second;
        rows_ += rows_.empty() ? '[' : ',';
        rows_.append(line, end + 2, line.size() - end - 3);
    }

    void flush()
    {
        if (rows_.empty())
            return;
        const auto sql =
            table_->is_sequence
                ? fmt::format("select setval('{}', last_value, is_called) from "
                              "json_to_recordset($1::json) as s(last_value bigint, is_called boolean)",
                      table_->name)
                : fmt::format("insert into {0} ({1}) overriding system value select {1} from "
                              "json_populate_recordset(null::{0}, $1::json)",
                      table_->name, table_->columns);
        tx_.exec(db::statement{"ctl.load_rows", sql, db::plan_each_call}, rows_ + "]");
        rows_.clear();
    }

private:
    db::transaction& tx_;
    std::map<std::string, stored_table> tables_;
    const stored_table* table_ = nullptr;
    std::string rows_;
};

// Readers of the event log see only rows whose transaction id this server has already passed. If this
// server's counter is behind that of the dump's server, we spend ids until it catches up. If the gap is too
// large, we lower the rows' ids instead, keeping their order.
void advance_transaction_ids(db::transaction& tx, const std::vector<std::string>& schemas)
{
    const auto xid_columns = tx.exec(select_xid_columns, schemas);
    std::string latest = "0";
    for (const auto& p : xid_columns)
        latest += fmt::format(", (select max({}::text::bigint) from {})", db::get<std::string>(p, "field"),
            db::get<std::string>(p, "name"));
    const auto sql = fmt::format("select greatest({}) - pg_current_xact_id()::text::bigint as ahead", latest);
    const auto ahead =
        db::get<std::int64_t>(tx.exec(db::statement{"ctl.ids_ahead", sql, db::plan_each_call})[0], "ahead");
    if (ahead <= 0)
        return;
    // a block with an exception handler takes its own transaction id once it writes
    if (ahead <= max_skipped_xids)
        return tx.exec_script(fmt::format(R"(
            create temporary table spent_ids (id int) on commit drop;
            do $$ begin for i in 1..{} loop
                begin insert into spent_ids values (i); exception when no_data_found then null; end;
            end loop; end $$)",
            ahead));
    for (const auto& p : xid_columns)
        tx.exec_script(fmt::format("update {0} set {1} = greatest({1}::text::bigint - {2}, 3)::text::xid8",
            db::get<std::string>(p, "name"), db::get<std::string>(p, "field"), ahead));
}

std::int64_t fill_tables(db::transaction& tx, dump_reader& file, const progress_callback& on_progress)
{
    const auto schemas = migrated_schemas(tx);
    const auto tables = list_tables(tx, schemas);
    // Drop foreign keys, because rows come table by table and not in the order of their references. Disable
    // triggers, because they already ran when the rows were first written.
    const auto references = tx.exec(select_references, schemas)[0];
    std::string before = db::get<std::string>(references, "drop_sql"), after, all;
    for (const auto& table : tables)
        if (!table.is_sequence) {
            before += fmt::format("alter table {} disable trigger user;", table.name);
            after += fmt::format("alter table {} enable trigger user;", table.name);
            all += (all.empty() ? "" : ", ") + table.name;
        }
    tx.exec_script(before + "truncate " + all); // removes the rows that migrations inserted
    batch_inserter rows(tx, tables);
    std::int64_t count = 0;
    for (auto line = file.line(); line; line = file.line()) {
        rows.add_line(*line);
        if (++count % 1000 == 0 && on_progress)
            on_progress(count);
    }
    rows.flush();
    advance_transaction_ids(tx, schemas);
    tx.exec_script(after + db::get<std::string>(references, "add_sql"));
    return count;
}

// Thrown to roll back the transaction of a dry run.
struct dry_run_rollback
{
    std::int64_t rows;
};

} // namespace

std::int64_t load_dump(db::session& owner, const base::keyring& keys, const load_options& options)
try {
    return owner.transact([&](db::transaction& tx) {
        const auto in = options.open();
        dump_reader file(*in);
        const auto head = nlohmann::json::parse(file.line().value_or(""), nullptr, false);
        if (!head.is_object() || head.value("coursegate_dump", 0) != 1)
            throw std::runtime_error("not a dump created by `coursegate-ctl dump`");
        require_modules_of(head);
        const auto migrations = migrations_applied_in_dump(head);
        require_dump_keys(keys, head);
        const auto existing_schemas = migrated_schemas(tx);
        require_unused_database(tx, existing_schemas, options.replaces);
        for (const auto& schema : existing_schemas)
            tx.exec_script(fmt::format("drop schema {} cascade", schema));
        db::migrate(tx, migrations);
        const auto rows = fill_tables(tx, file, options.on_progress);
        if (options.is_dry_run) {
            db::migrate(tx, slices::migrations()); // the rows of an earlier version must survive this, too
            throw dry_run_rollback{rows};
        }
        return rows;
    });
}
catch (const dry_run_rollback& rollback) {
    return rollback.rows;
}

} // namespace coursegate::ctl
