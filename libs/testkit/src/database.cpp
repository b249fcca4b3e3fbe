#include "coursegate/testkit/database.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/completed_migration.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "initial_state.hpp"
#include "servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <mutex>
#include <optional>

namespace coursegate::testkit {

namespace {

constexpr const char* template_prefix = "coursegate_template_";
constexpr std::size_t templates_kept = 32; // each set of modules and each test_schema has its own
constexpr std::size_t max_spare_databases = 3;

// "cgtestkt" as a number: one program at a time makes templates on a server.
constexpr db::statement take_advisory_lock{
    "testkit.take_advisory_lock", "select pg_advisory_lock(7162821711433591668)"};
constexpr db::statement release_advisory_lock{
    "testkit.release_advisory_lock", "select pg_advisory_unlock(7162821711433591668)"};
constexpr db::statement find_database{
    "testkit.find_database", "select exists (select from pg_database where datname = $1) as does_exist"};
constexpr db::statement list_templates{"testkit.list_templates",
    "select datname from pg_database where datname like 'coursegate\\_template\\_%' order by oid desc"};

// Returns `url` with another database and, if given, another user.
std::string with_database(const std::string& url, const std::string& database, const std::string& user = {})
{
    const auto parts = base::split_connection_url(url);
    if (parts.scheme.empty())
        throw std::runtime_error(
            "TEST_DATABASE_URL must have the form postgresql://user:password@host:port/database");
    const auto authority =
        user.empty() ? std::string(parts.authority) : user + "@" + std::string(parts.host_and_port);
    const auto parameters = parts.query.empty() ? "" : "?" + std::string(parts.query);
    return std::string(parts.scheme) + "://" + authority + "/" + database + parameters;
}

db::settings superuser_settings(const std::string& url)
{
    db::settings options;
    options.url = base::secret(url);
    options.application_name = "testkit";
    options.statement_timeout = std::chrono::minutes(10); // waiting for another program's template
    return options;
}

std::string hash_of_migrations()
{
    std::string all;
    for (const auto& s : slices::enabled_slices()) {
        all += fmt::format("{} {}\n", s.service, fmt::join(s.reads, ","));
        for (const auto& e : s.extensions)
            all += e.point + ' ' + e.view + '\n';
    }
    for (const auto& m : slices::migrations())
        all += m.schema + '/' + m.name + '\n' + m.sql;
    return base::to_hex(base::sha256(all)).substr(0, 16);
}

std::vector<slices::role_setting> test_roles()
{
    std::vector<slices::role_setting> out;
    for (const auto& s : slices::enabled_slices())
        out.push_back({s.service, s.role(), "test"});
    return out;
}

// One session for all databases that a thread creates: a connection costs the server a third as much as a
// clone.
db::session& cached_session()
{
    thread_local db::session session(superuser_settings(require_env("TEST_DATABASE_URL")));
    return session;
}

// Runs CREATE or DROP DATABASE. A test may have broken the session, so retry once on a new connection.
void exec_on_server(const std::string& sql)
{
    try {
        cached_session().execute_plain(sql);
    }
    catch (const db::unavailable&) {
        cached_session().execute_plain(sql);
    }
}

void fill_template_database(const std::string& url, const test_schema& schema)
{
    db::session owner(superuser_settings(url));
    if (!schema.sql.empty()) {
        owner.execute_plain(schema.sql);
        return;
    }
    db::migrate(owner, slices::migrations());
    slices::rebuild_extension_views(owner);
    slices::apply_roles(owner, test_roles());
    owner.transact(slices::record_completed_migration);
}

// An unfinished template has another name, so after a crash in here the next program removes it.
void create_template_database(db::session& server, const std::string& url,
    const std::string& name_of_template, const std::string& source, const test_schema& schema)
{
    const std::string unfinished = name_of_template + "_new";
    server.execute_plain("drop database if exists " + unfinished + " with (force)");
    // In the locale C only ASCII letters have a case, so a query that relies on the locale fails its test.
    server.execute_plain("create database " + unfinished + " template " + source +
                         " strategy file_copy encoding 'UTF8' locale 'C'");
    fill_template_database(with_database(url, unfinished), schema);
    // The first connection after a schema change writes the cache file that later connections start from;
    // clones inherit the file.
    db::session(superuser_settings(with_database(url, unfinished))).execute_plain("select");
    server.execute_plain("alter database " + unfinished + " rename to " + name_of_template);
    server.execute_plain("alter database " + name_of_template + " allow_connections false");

    const auto names = server.transact([](db::transaction& tx) {
        std::vector<std::string> out;
        for (const auto& row : tx.exec(list_templates))
            out.push_back(db::get<std::string>(row, "datname"));
        return out;
    });
    for (std::size_t i = templates_kept; i < names.size(); ++i)
        try {
            server.execute_plain("drop database if exists " + names[i]);
        }
        catch (const std::exception&) {
            // In use by a program of another build; a later run drops it.
        }
}

bool database_exists(db::session& server, const std::string& database)
{
    return server.transact([&](db::transaction& tx) {
        return db::get<bool>(tx.exec(find_database, database)[0], "does_exist");
    });
}

std::string template_name(const test_schema& schema)
{
    thread_local std::map<slices::module_set, std::string> names;
    auto& name = names[slices::enabled_modules()];
    if (name.empty())
        name = template_prefix + hash_of_migrations();
    return schema.sql.empty() ? name : name + '_' + base::to_hex(base::sha256(schema.sql)).substr(0, 8);
}

// The name of the template with the current migrations; creates the template if this server has none.
std::string migrated_template(db::session& server, const std::string& url, const test_schema& schema)
{
    auto name_of_template = template_name(schema);
    if (database_exists(server, name_of_template))
        return name_of_template;
    const auto source = schema.sql.empty() ? "template0" : migrated_template(server, url, {});
    // The lock belongs to this program's own session, so it ends with the program at the latest.
    server.transact([](db::transaction& tx) { tx.exec(take_advisory_lock); });
    try {
        if (!database_exists(server, name_of_template))
            create_template_database(server, url, name_of_template, source, schema);
    }
    catch (...) {
        server.transact([](db::transaction& tx) { tx.exec(release_advisory_lock); });
        throw;
    }
    server.transact([](db::transaction& tx) { tx.exec(release_advisory_lock); });
    return name_of_template;
}

} // namespace

struct database::impl
{
    // Without `schema`, the database is empty.
    explicit impl(const std::optional<test_schema>& schema) : base_url(require_env("TEST_DATABASE_URL"))
    {
        name = "test_" + base::to_hex(base::random_bytes(8));
        for (int attempt_count = 1;; ++attempt_count)
            try {
                // Copying files is a third of the work of writing each page to the log.
                exec_on_server(
                    "create database " + name + " strategy file_copy" +
                    (schema ? " template " + migrated_template(cached_session(), base_url, *schema) : ""));
                break;
            }
            catch (const pqxx::sql_error&) {
                // A program of another build removed the template between the check and its use.
                if (attempt_count == 3)
                    throw;
            }
        if (schema) // rights on a database are not cloned with it
        {
            std::string sql = "revoke all on database " + name + " from public";
            for (const auto& s : slices::enabled_slices())
                sql += "; grant connect on database " + name + " to " + s.role();
            cached_session().transact([&](db::transaction& tx) { tx.exec_script(sql); });
        }
        owner = std::make_unique<db::session>(superuser_settings(with_database(base_url, name)));
        if (schema && is_reusing) {
            copy_of = template_name(*schema);
            initial.emplace(*owner);
        }
    }

    ~impl()
    {
        owner.reset();
        try {
            exec_on_server("drop database if exists " + name + " with (force)");
        }
        catch (const std::exception& error) {
            std::fprintf(stderr, "testkit: %s stays behind: %s\n", name.c_str(), error.what());
        }
    }

    static std::unique_ptr<impl> take_spare_or_create(const test_schema& schema)
    {
        std::unique_lock lock(spares_mutex);
        const auto found = std::ranges::find(spares, template_name(schema), &impl::copy_of);
        if (found == spares.end()) {
            lock.unlock();
            return std::make_unique<impl>(schema);
        }
        auto spare = std::move(*found);
        spares.erase(found);
        return spare;
    }

    static inline bool is_reusing = false;
    static inline std::mutex spares_mutex;
    static std::vector<std::unique_ptr<impl>> spares; // the oldest first

    std::string base_url;
    std::string name;
    std::string copy_of;
    std::unique_ptr<db::session> owner;
    std::optional<initial_state> initial;
};

// Not inline, because clang would need the complete class for that.
std::vector<std::unique_ptr<database::impl>> database::impl::spares;

database::reuse::reuse()
{
    impl::is_reusing = true;
}

database::reuse::~reuse()
{
    impl::is_reusing = false;
    impl::spares.clear();
}

database::database(bool migrated)
    : impl_(migrated ? impl::take_spare_or_create({}) : std::make_unique<impl>(std::nullopt))
{}

database::database(const test_schema& schema) : impl_(impl::take_spare_or_create(schema)) {}

database::~database()
{
    try {
        if (!impl::is_reusing || !impl_->initial || !impl_->initial->restore(*impl_->owner))
            return;
        const std::lock_guard lock(impl::spares_mutex);
        if (impl::spares.size() == max_spare_databases)
            impl::spares.erase(impl::spares.begin());
        impl::spares.push_back(std::move(impl_));
    }
    catch (const std::exception& error) {
        std::fprintf(stderr, "testkit: a database is dropped instead of reused: %s\n", error.what());
    }
}

std::string database::url() const
{
    return with_database(impl_->base_url, impl_->name);
}

std::string database::url_as(const std::string& service) const
{
    return with_database(impl_->base_url, impl_->name, slices::find(service).role() + ":test");
}

db::settings database::settings_as(const std::string& service) const
{
    db::settings options;
    options.url = base::secret(url_as(service));
    options.application_name = service;
    options.search_path = slices::find(service).search_path();
    return options;
}

db::session& database::owner()
{
    return *impl_->owner;
}

void database::sql(const std::string& script)
{
    impl_->owner->transact([&](db::transaction& tx) { tx.exec_script(script); });
}

std::string database::query_value(const std::string& query)
{
    return impl_->owner->transact([&](db::transaction& tx) {
        const auto rows = tx.exec(db::statement{"test.one", query, db::plan_each_call});
        return rows.empty() || rows[0][0].is_null() ? std::string("(none)") : rows[0][0].as<std::string>();
    });
}

std::int64_t database::query_number(const std::string& query)
{
    const auto found = query_value(query);
    return found == "(none)" ? 0 : std::stoll(found);
}

} // namespace coursegate::testkit
