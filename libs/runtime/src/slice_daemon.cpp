#include "coursegate/runtime/slice_daemon.hpp"

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/async/batcher.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/outbox/relay.hpp"
#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/slices/completed_migration.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/event_senders.hpp"
#include "coursegate/slices/installed_modules.hpp"
#include "coursegate/slices/key_rotation.hpp"
#include "heartbeat.hpp"

#include <algorithm>
#include <optional>

namespace coursegate::runtime {

namespace {

slice_settings with_search_path(slice_settings options)
{
    options.database.search_path = slices::find(options.service).search_path();
    return options;
}

outbox::relay_settings relay_settings_for(const std::string& instance)
{
    outbox::relay_settings out;
    out.claimed_by = instance;
    return out;
}

constexpr std::chrono::minutes reencrypt_interval{5};
constexpr std::size_t max_handled_batch = 500; // in one transaction

struct handled_message
{
    std::string queue, message_id;
};

// Delays the start until the database is migrated for this build and its modules. Ends it if MODULES omits a module
// of the database, because the daemon would not know what to do with that module's messages and requests.
//
// It waits on a connection with a name of its own, so that `migrate` can tell this daemon from one that is at work.
class migration_check final : public async::component
{
public:
    migration_check(const async::executor& ex, db::settings database)
    {
        database.application_name += " (starting)";
        database.connections = 1;
        db_.emplace(ex, std::move(database));
    }

    std::string_view name() const override { return is_connected_ ? "migration" : "postgresql"; }
    async::task<void> start() override
    {
        is_connected_ = false;
        co_await db_->start();
        is_connected_ = true;
        const auto missing = co_await db_->transact(slices::missing_migration);
        const auto installed = co_await db_->transact(slices::installed_modules);
        const auto mismatch = modules_mismatch(installed);
        if (!std::ranges::includes(slices::enabled_modules(), installed))
            throw base::bad_configuration(
                mismatch + ": correct MODULES, or run coursegate-ctl modules repair");
        // The advice is not `migrate`, which would skip the check for a backup.
        if (!mismatch.empty())
            throw base::dependency_down(mismatch + ": run coursegate-ctl upgrade, or correct MODULES");
        if (!missing.empty())
            throw base::dependency_down(
                "the database is not migrated to " + missing + ": run coursegate-ctl upgrade");
        for (const auto& module_name : slices::all_modules())
            metrics::get_gauge("coursegate_module_enabled", "1 if the daemon was started with this module",
                {{"module", module_name}})
                .set(installed.contains(module_name) ? 1 : 0);
        db_.reset();
    }
    async::task<void> stop() override
    {
        if (db_)
            co_await db_->stop();
    }
    async::health check() const override { return {}; }

private:
    std::optional<db::pool> db_;
    bool is_connected_ = false;
};

// Loads the lookup key before any other component needs it.
class lookup_key final : public async::component
{
public:
    lookup_key(db::pool& db, const std::string& service, base::keyring& keys)
        : db_(db), slice_(slices::find(service)), keys_(keys)
    {}

    std::string_view name() const override { return "lookup key"; }
    async::task<void> start() override { return slices::load_lookup_key(db_, slice_, keys_); }
    async::task<void> stop() override { co_return; }
    async::health check() const override { return {}; }

private:
    db::pool& db_;
    const slices::slice& slice_;
    base::keyring& keys_;
};

} // namespace

struct slice_daemon::parts
{
    parts(const async::executor& ex, slice_settings options)
        : configuration(with_search_path(std::move(options))), keys(configuration.secret_key),
          topology(slices::topology_of(slices::find(configuration.service))),
          database(ex, configuration.database), migration(ex, configuration.database),
          lookup(database, configuration.service, keys), publisher(ex, configuration.broker, topology),
          relay(ex, database, publisher, relay_settings_for(configuration.instance)),
          handled_batcher(ex, max_handled_batch,
              [this](std::vector<handled_message> all) { return record_handled(std::move(all)); })
    {}

    async::task<void> record_handled(std::vector<handled_message> all)
    {
        std::vector<std::string> queues, ids;
        for (auto& handled : all) {
            queues.push_back(std::move(handled.queue));
            ids.push_back(std::move(handled.message_id));
        }
        co_await database.transact([&](db::transaction& tx) { outbox::mark_handled(tx, queues, ids); });
    }

    const slice_settings configuration;
    base::keyring keys;
    const amqp::topology topology;
    db::pool database;
    migration_check migration;
    lookup_key lookup;
    amqp::publisher publisher;
    outbox::relay relay;
    events::subscriptions subscriptions;
    // Batching raises the throughput of a queue from 3,000 to 8,000 events a second (measured on 2 cores).
    async::batcher<handled_message> handled_batcher;
    std::optional<amqp::consumer> consumer;
};

slice_daemon::slice_daemon(int argc, char** argv, const std::string& service, const std::string& description,
    const std::function<void(environment&)>& read)
    : slice_daemon([&] {
          slice_settings out;
          configure(argc, argv, service, description, [&](environment& env) {
              read_modules(env);
              if (!slices::is_enabled(service))
                  env.add_error(
                      "MODULES does not include " + service + ": coursegate-ctl modules enable " + service);
              out = read_slice_settings(env, service);
              read(env);
              // One rule for all daemons, with or without a provider: an installation is real unless a sandbox
              // simulates its Stepik.
              env.reject_known_secrets(
                  {env.url("STEPIK_URL", "for tests: Stepik base URL", "https://stepik.org")});
          });
          return out;
      }())
{}

slice_daemon::slice_daemon(slice_settings options)
    : daemon(options), parts_(std::make_unique<parts>(executor(), std::move(options)))
{}

slice_daemon::~slice_daemon() = default;

const slice_settings& slice_daemon::configuration() const
{
    return parts_->configuration;
}

const base::keyring& slice_daemon::keys() const
{
    return parts_->keys;
}

db::pool& slice_daemon::database()
{
    return parts_->database;
}

events::subscriptions& slice_daemon::subscriptions()
{
    return parts_->subscriptions;
}

bool slice_daemon::is_broker_healthy() const
{
    return parts_->publisher.check().ok && (!parts_->consumer || parts_->consumer->check().ok);
}

void slice_daemon::run_when(
    const db::due_condition& condition, std::string name, std::function<async::task<void>()> tick)
{
    database().wake_when(
        condition, run_periodically(db::fallback_interval, std::move(name), std::move(tick)));
}

int slice_daemon::run(const components& work, const components& listeners)
{
    auto& owned = *parts_;
    components all{owned.migration, owned.database, owned.lookup, owned.publisher, owned.relay};
    all.insert(all.end(), work.begin(), work.end());
    // accounts.v_handled_messages shows monitor that no message was lost, and shows the person who redrove a dead
    // letter that it was handled. The queue's name stands for all its handlers. After a crash following this record,
    // the message is redelivered and is already done.
    const auto note = [&owned](std::string queue, std::string message_id) -> async::task<void> {
        handled_message handled{std::move(queue), std::move(message_id)};
        co_await owned.handled_batcher.add(std::move(handled));
    };
    if (!owned.subscriptions.queues().empty())
        all.push_back(owned.consumer.emplace(executor(), owned.configuration.broker, owned.topology,
            owned.subscriptions, owned.publisher, note, slices::validate_sender));
    all.insert(all.end(), listeners.begin(), listeners.end());
    if (owned.keys.has_older_keys())
        run_periodically(reencrypt_interval, "re-encrypt", [&owned] {
            return slices::reencrypt_columns(
                owned.database, slices::find(owned.configuration.service), owned.keys);
        });
    start_in_order(all);
    background().spawn("heartbeat", [&owned] {
        return send_heartbeats(
            owned.database, owned.configuration.service, owned.consumer ? &*owned.consumer : nullptr);
    });
    return daemon::run();
}

} // namespace coursegate::runtime
