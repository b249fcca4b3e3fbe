// The program itself against a broker and a database of its own.
#include "commands/module_queues.hpp"
#include "domain/settings_file.hpp"

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/slices/key_rotation.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/process.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/algorithm/string/join.hpp>
#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

struct command_result
{
    int code = -1;
    std::string output;

    bool contains(const std::string& text) const { return output.contains(text); }
};

amqp::topology single_queue_topology(const std::string& name)
{
    amqp::topology topology;
    topology.queues.emplace_back();
    topology.queues[0].name = name;
    topology.queues[0].bindings = {"sweep_page_due.v1"};
    return topology;
}

// An operator at a terminal.
struct terminal
{
    explicit terminal(const amqp::topology& topology) : wanted(topology), broker(topology) {}

    // A new connection each time: the broker closes one that stays silent during a slow command.
    amqp::inspector inspect() const { return amqp::inspector(broker.settings()); }

    command_result run_ctl(std::vector<std::string> argv, const std::string& owner_url = {},
        const std::map<std::string, std::string>& settings = {})
    {
        testkit::process_options options;
        options.program = testkit::built_program_path("coursegate-ctl");
        options.arguments = std::move(argv);
        options.environment = settings;
        options.environment.insert({{"AMQP_URL", broker.url()}, {"AMQP_PREFIX", broker.prefix()},
            {"MODULES", boost::join(slices::enabled_modules(), ",")}});
        if (!owner_url.empty())
            options.environment["MIGRATE_DATABASE_URL"] = owner_url;
        testkit::process program(std::move(options));
        command_result out;
        out.code = program.wait(300s).value_or(-1);
        out.output = program.output();
        return out;
    }

    void enqueue(
        const std::string& queue, const std::vector<std::string>& ids, const std::string& body = "{}")
    {
        boost::asio::io_context loop;
        amqp::publisher publisher(loop.get_executor(), broker.settings(), wanted);
        auto publish = [&]() -> async::task<void> {
            co_await publisher.start();
            for (const auto& id : ids) {
                amqp::copy copy;
                copy.queue = queue_name(queue);
                copy.message_id = id;
                copy.type = "sweep_page_due";
                copy.body = body;
                copy.headers["x-reason"] = "attempts ran out";
                const auto outcome = co_await publisher.publish_copy(copy);
                CHECK(outcome == events::delivery::confirmed);
            }
            co_await publisher.stop();
        };
        testkit::run(loop, publish);
    }

    // An event that no queue is bound for, whatever its body says.
    void publish_unrouted(const std::string& id, const std::string& body)
    {
        amqp::copy copy;
        copy.message_id = id;
        copy.body = body;
        CHECK(inspect().publish("nobody_listens.v1", copy));
    }

    std::string queue_name(const std::string& queue) const { return broker.prefix() + "." + queue; }
    bool wait_for_depth(const std::string& queue, std::uint64_t count)
    {
        auto inspector = inspect();
        return testkit::eventually(
            20s, [&] { return inspector.queue_depth(queue_name(queue)).value_or(0) == count; });
    }

    amqp::topology wanted;
    testkit::broker broker;
};

// web-gateway as systemd starts it: the administrator's login is not the daemon's.
struct running_site
{
    running_site()
    {
        const std::string token = "a-token-of-this-test";
        testkit::process_options options;
        options.program = testkit::built_program_path("coursegate-ctl");
        options.arguments = {"run", "web-gateway"};
        options.environment = {{"AMQP_URL", "amqp://administrator:not-for-daemons@127.0.0.1:1"},
            {"AMQP_URL_WEB_GATEWAY", shell.broker.url()}, {"AMQP_PREFIX", shell.broker.prefix()},
            {"DATABASE_URL_WEB_GATEWAY", database.url_as("web-gateway")},
            {"SECRET_KEY", base::to_base64(std::string(32, 'k'))}, {"ADMIN_API_TOKEN", token}, {"PORT", port},
            {"ADMIN_PORT_WEB_GATEWAY", "0"}, {"MODULES", boost::join(slices::enabled_modules(), ",")}};
        gateway.emplace(std::move(options));
        REQUIRE(gateway->wait_for_output("\"message\":\"ready\"", 120s));
        settings = {{"GATEWAY_URL", "http://127.0.0.1:" + port}, {"GATEWAY_TOKEN", token}};
    }

    testkit::database database;
    terminal shell{slices::full_topology()};
    std::string port = std::to_string(testkit::free_port());
    std::map<std::string, std::string> settings; // with which coursegate-ctl reaches this gateway
    std::optional<testkit::process> gateway;
};

constexpr auto work = "stepik-sync.work";
constexpr auto dead = "stepik-sync.work.dead";

// Stands in for the daemons whose instances `status` counts.
struct idle_workers
{
    explicit idle_workers(const terminal& shell)
        : copies(loop.get_executor(), shell.broker.settings(), shell.wanted)
    {
        for (const auto* daemon : {"stepik-sync", "boomstream-grant"})
            subscriptions.on_any(slices::find(daemon).queues.front().name, daemon,
                [](events::message_context&) -> async::task<events::verdict> {
                    co_return events::verdict::ack();
                });
        consumer.emplace(loop.get_executor(), shell.broker.settings(), shell.wanted, subscriptions, copies);
        auto start = [&]() -> async::task<void> {
            co_await copies.start();
            co_await consumer->start();
        };
        testkit::run(loop, start);
    }

    ~idle_workers()
    {
        auto stop = [&]() -> async::task<void> {
            co_await consumer->stop();
            co_await copies.stop();
        };
        testkit::run(loop, stop);
    }

    boost::asio::io_context loop;
    amqp::publisher copies;
    events::subscriptions subscriptions;
    std::optional<amqp::consumer> consumer;
};

} // namespace

TEST_CASE("migrate brings an empty system up, and a second run finds nothing to do", "[with-all]")
{
    testkit::database database(/*migrated=*/false);
    terminal shell(amqp::topology{});
    const auto first = shell.run_ctl({"migrate"}, database.url());
    INFO(first.output);
    CHECK(first.code == 0);
    CHECK(first.contains("migrations applied"));
    CHECK(!first.contains("accounts/0001_"));
    CHECK(first.contains("queues declared"));
    const auto second = shell.run_ctl({"migrate"}, database.url());
    INFO(second.output);
    CHECK(second.code == 0);
    CHECK(second.contains("database: 0 migrations applied"));
    CHECK(second.contains("queues already exist"));
    for (const auto& q : slices::full_topology().queues)
        CHECK(shell.inspect().queue_depth(shell.queue_name(q.name)).has_value());
    amqp::delete_topology(shell.broker.settings(), slices::full_topology());
}

TEST_CASE("migrate and upgrade refuse a database that another version has migrated", "[with-all]")
{
    testkit::database database;
    terminal shell(slices::full_topology());
    database.sql(
        "insert into webhooks.schema_migrations (name, sha256, version) values ('0900_other.sql', '', '0.1.0')");
    database.sql("drop schema guests cascade"); // it is migrated before webhooks
    const std::vector<std::vector<std::string>> commands{
        {"migrate"}, {"migrate", "--dry-run"}, {"upgrade", "--check"}};
    for (const auto& command : commands) {
        const auto done = shell.run_ctl(command, database.url());
        INFO(done.output);
        CHECK(done.code != 0);
        CHECK(done.contains("webhooks/0900_other.sql no longer exists. Nothing was changed."));
    }
    CHECK(database.query_number("select count(*) from pg_namespace where nspname = 'guests'") == 0);
}

TEST_CASE("migrate leaves the views, privileges and queues of a newer version alone", "[with-all]")
{
    testkit::database database;
    terminal shell(amqp::topology{});
    database.sql(R"(
    insert into webhooks.schema_migrations (name, sha256, version) values ('0900_other.sql', '', '100.0.0');
    create or replace view accounts.v_test_accounts as select 'newer'::text as slice, null::uuid as user_id;
    comment on view accounts.v_test_accounts is 'newer';
    grant usage on schema public to public)");
    const auto done = shell.run_ctl({"migrate"}, database.url());
    INFO(done.output);
    CHECK(done.code == 0);
    CHECK(done.contains("version 100.0.0 has migrated this database"));
    CHECK(database.query_number("select count(*) from accounts.v_test_accounts where slice = 'newer'") == 1);
    CHECK(database.query_number("select has_schema_privilege('public', 'public', 'usage')::int") == 1);
    CHECK_FALSE(shell.inspect().queue_depth(shell.queue_name("boomstream-grant.passes")).has_value());
}

TEST_CASE("status reports problems by exit code and output", "[with-all]")
{
    testkit::database database;
    terminal shell(slices::full_topology());
    const auto status = [&](int code) {
        const auto done = shell.run_ctl({"status", "--json"}, database.url());
        INFO(done.output);
        CHECK(done.code == code);
        const auto begins = done.output.find("{\n"); // on a busy machine a slow statement is logged before it
        REQUIRE(begins != std::string::npos);
        auto parsed = nlohmann::json::parse(done.output.substr(begins), nullptr, false);
        REQUIRE(parsed.is_object());
        CHECK(parsed["ok"] == (code == 0));
        return parsed;
    };
    CHECK(status(3)["broken"].size() == 2); // stepik-sync and boomstream-grant are stopped
    std::optional<idle_workers> workers(std::in_place, shell);
    auto report = status(0);
    const auto alone =
        shell.run_ctl({"status"}, database.url(), {{"AMQP_URL", "amqp://nobody:none@127.0.0.1:1"}});
    CHECK(alone.code == 3);
    CHECK(alone.contains("outbox accounts")); // the outbox backlog matters most now
    CHECK(alone.contains("NOT OK: could not inspect the broker"));
    const auto healthy = shell.run_ctl({"doctor"}, database.url());
    INFO(healthy.output);
    CHECK(healthy.contains("ok      database"));
    CHECK(healthy.contains("ok      broker"));
    CHECK(report["courses"].empty());
    CHECK(report["queues"].size() == slices::full_topology().queues.size());
    CHECK(report["outboxes"].size() == slices::all().size());

    // nobody listens to this one, and nobody was meant to
    shell.publish_unrouted("a", R"({"dataschema": "urn:coursegate:event:course_closed:v1"})");
    CHECK(shell.wait_for_depth("unrouted", 1));
    report = status(0);
    CHECK(report["unrouted"] == 1);
    CHECK(report["missed"].empty());

    for (const auto* const id : {"b", "c"})
        shell.publish_unrouted(id, R"({"dataschema": "urn:coursegate:event:lesson_passed:v1"})");
    CHECK(shell.wait_for_depth("unrouted", 3));
    report = status(3);
    REQUIRE(report["missed"].size() == 1);
    CHECK(report["missed"][0]["event"] == "lesson_passed.v1");
    CHECK(report["missed"][0]["count"] == 2);
    CHECK(report["missed"][0]["queues"].get<std::string>().contains("web-gateway.event-log"));
    CHECK(shell.run_ctl({"status"}, database.url()).contains("NOT OK: 2 × lesson_passed.v1"));
    // Inspecting did not consume them.
    CHECK(shell.inspect().drain(shell.queue_name("unrouted"), 10).size() == 3);

    shell.enqueue(dead, {"d"});
    CHECK(shell.wait_for_depth(dead, 1));
    report = status(3);
    CHECK(report["missed"].empty());
    for (const auto& q : report["queues"])
        CHECK(q["dead_letter_count"] == (q["name"] == work ? 1 : 0));
    shell.inspect().drain(shell.queue_name(dead), 1);
    workers.reset();
    amqp::delete_topology(shell.broker.settings(), single_queue_topology(work));
    report = status(3);
    CHECK(report["missing"].dump().contains(shell.queue_name("events")));
    database.sql("insert into guests.lookup_key (key_ciphertext) values ('\\x0102030405060708')");
    const auto unhealthy =
        shell.run_ctl({"doctor"}, database.url(), {{"SECRET_KEY", base::to_base64(std::string(32, 'k'))}});
    CHECK(unhealthy.contains("SECRET_KEY cannot decrypt 1 secrets in the database"));
    CHECK(unhealthy.code == 3);
    CHECK(unhealthy.contains(
        " missing. Fix: coursegate-ctl migrate (docs/operations/runbook.md#unroutedevents)"));
}

TEST_CASE("keep-queues restores deleted broker objects", "[with-all]")
{
    terminal shell(slices::full_topology());
    testkit::process_options options;
    options.program = testkit::built_program_path("coursegate-ctl");
    options.arguments = {"keep-queues"};
    options.environment = {{"AMQP_URL", shell.broker.url()}, {"AMQP_PREFIX", shell.broker.prefix()},
        {"MODULES", boost::join(slices::enabled_modules(), ",")}};
    testkit::process keeper(std::move(options));
    amqp::topology_guard inspector(shell.broker.settings(), slices::full_topology());
    amqp::delete_topology(shell.broker.settings(), single_queue_topology(work)); // the shared exchanges, too
    CHECK_FALSE(inspector.find_missing().empty());
    CHECK(testkit::eventually(
        3 * amqp::topology_guard::check_interval, [&] { return inspector.find_missing().empty(); }));
    CHECK(keeper.stop() == 0);
}

TEST_CASE("a disabled module's queues are deleted, unless they hold a payment", "[modules]")
{
    const slices::scoped_modules with_billing{slices::module_set{"billing"}};
    terminal shell(slices::full_topology());
    const auto broker = shell.broker.settings();
    const slices::scoped_modules core{slices::module_set{}};
    CHECK(ctl::modules_at_broker(broker, {}) == slices::module_set{"billing"});

    shell.enqueue("billing.accounts", {"a"}, R"({"dataschema": "urn:coursegate:event:account_linked:v1"})");
    for (const auto* const queue : {"billing.stars", "billing.stars.retry.10m", "billing.stars.dead"}) {
        shell.enqueue(queue, {"b"}, R"({"dataschema": "urn:coursegate:event:stars_paid:v1"})");
        REQUIRE(shell.wait_for_depth(queue, 1));
        CHECK_THROWS_WITH(ctl::require_no_leftover_work(broker),
            Catch::Contains(shell.queue_name(queue) + " still holds stars_paid.v1"));
        REQUIRE(shell.wait_for_depth(queue, 1));
        shell.inspect().drain(shell.queue_name(queue), 1);
        REQUIRE(shell.wait_for_depth(queue, 0));
    }
    CHECK_NOTHROW(ctl::require_no_leftover_work(broker));

    CHECK_THAT(ctl::leftover_queues(broker), Catch::VectorContains(shell.queue_name("telegram-bot.stars")));
    ctl::apply_topology(broker);
    CHECK(ctl::leftover_queues(broker).empty());
    CHECK(amqp::topology_guard(broker, slices::full_topology()).find_missing().empty());
    CHECK_THAT(amqp::topology_guard(broker, shell.wanted).find_missing(),
        Catch::VectorContains(shell.queue_name("billing.copies")));
    CHECK(ctl::modules_at_broker(broker, slices::all_modules()).empty());

    // A payment that arrives now has no queue. It waits until billing is enabled again.
    amqp::copy payment;
    payment.message_id = "c";
    CHECK(shell.inspect().publish("stars_paid.v1", payment));
    REQUIRE(shell.wait_for_depth("unrouted", 1));
    const slices::scoped_modules again{slices::module_set{"billing"}};
    ctl::apply_topology(broker);
    CHECK(ctl::modules_at_broker(broker, {}) == slices::module_set{"billing"});
    CHECK(amqp::topology_guard(broker, shell.wanted).republish_unrouted() == 1);
    CHECK(shell.wait_for_depth("billing.stars", 1));
}

TEST_CASE("the first admin is created once and gets a sign-in link")
{
    running_site site;
    auto& shell = site.shell;
    auto& database = site.database;
    const auto& settings = site.settings;
    const auto& port = site.port;
    const auto admin = [&](std::vector<std::string> argv) {
        argv.insert(argv.begin(), "admin");
        return shell.run_ctl(std::move(argv), {}, settings);
    };
    const auto state = [&] {
        return database.query_value(R"(
    select count(*) filter (where role = 'admin') || ' of ' || (select count(*) from accounts.users) || ', '
      || (select count(*) from accounts.audit_log) || ' audit rows' from accounts.user_roles)");
    };

    const auto first = admin({"--email", "olga+school@example.org"});
    INFO(first.output);
    CHECK(first.code == 0);
    CHECK(first.contains("http://127.0.0.1:" + port + "/login/link?token="));
    CHECK(first.contains("olga+school@example.org is an administrator"));
    CHECK(state() == "1 of 1, 3 audit rows");

    const auto second = admin({"--email", "OLGA+school@example.org"});
    CHECK(second.code == 0);
    CHECK_FALSE(second.contains("/login/link"));
    CHECK(second.contains("is an administrator"));
    CHECK(state() == "1 of 1, 3 audit rows");

    CHECK(admin({}).code == 2);
    CHECK(admin({"olga@example.org"}).code == 2);
    const auto wrong = admin({"--email", "olga"});
    CHECK(wrong.code == 1);
    CHECK(wrong.contains("The email address must contain an @"));
    const auto unknown = shell.run_ctl({"admin", "--email", "x@example.org"}, {},
        {{"GATEWAY_URL", "http://127.0.0.1:" + port}, {"GATEWAY_TOKEN", "another-token-0123"}});
    CHECK(unknown.code == 1);
    CHECK(unknown.contains("Invalid or expired token or API key"));
    CHECK(state() == "1 of 1, 3 audit rows");

    const auto link = shell.run_ctl({"link", "olga+school@example.org"}, {}, settings);
    CHECK(link.code == 0);
    CHECK(link.contains("http://127.0.0.1:" + port + "/login/link?token="));
    CHECK(shell.run_ctl({"link", "nobody@example.org"}, {}, settings).code == 1);
    CHECK(shell.run_ctl({"link"}, {}, settings).code == 2);

    database.sql("insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at)"
                 " select id, 'x', now() from accounts.users");
    const auto reset = shell.run_ctl(
        {"reset-2fa", "olga+school@example.org", "--reason", "the phone is gone"}, {}, settings);
    INFO(reset.output);
    CHECK(reset.code == 0);
    CHECK(database.query_value(R"(
    select (select count(*) from accounts.second_factors) || ' ' || action || ': ' || reason
    from accounts.audit_log order by id desc limit 1)") == "0 second_factor.reset: the phone is gone");
    CHECK(shell.run_ctl({"reset-2fa", "olga+school@example.org"}, {}, settings).code == 2); // no reason

    const auto run_command = [&](std::vector<std::string> argv) {
        return shell.run_ctl(std::move(argv), {}, settings);
    };
    const auto tried = run_command({"users", "add", "anna@example.org", "--first-name", "Anna", "--dry-run"});
    INFO(tried.output);
    CHECK(tried.contains("email: – → anna@example.org"));
    CHECK(tried.contains("nothing was changed"));
    CHECK(run_command({"users", "anna"}).contains("none"));
    CHECK(run_command({"users", "add", "anna@example.org", "--first-name", "Anna"}).contains("boom_code"));
    CHECK(run_command({"users", "anna"}).contains("anna@example.org  Anna"));
    // A similar user does not match either.
    CHECK(run_command({"users", "add-role", "nna@example.org", "ops"}).contains("no user matches"));
    CHECK(run_command({"users", "add-role", "anna", "ops"}).contains("specify the full email"));
    CHECK(run_command({"users", "add-role", "anna@example.org", "ops"}).code == 0);
    CHECK(run_command({"users", "staff"}).contains("ops    –  anna@example.org"));
    CHECK(run_command({"users", "lessons", "example.org"}).contains("matches several users"));
    CHECK(run_command({"users", "erase", "anna@example.org", "--reason", "ANNA asked for it"})
            .contains("must not contain the name"));
    const auto dry_run = run_command({"users", "erase", "anna@example.org", "--reason", "asked for it"});
    CHECK(dry_run.contains("run again with --yes"));
    CHECK(run_command({"users", "erase", "anna@example.org", "--reason", "asked for it", "--yes", "--json"})
            .contains(R"("dry_run": false)"));
    CHECK(run_command({"users", "anna"}).contains("none"));
    CHECK(run_command({"users", "erase"}).code == 2);
    CHECK(site.gateway->stop() == 0);
}

TEST_CASE("importing from the legacy system twice creates no duplicates")
{
    running_site site;
    REQUIRE(site.shell.run_ctl({"admin", "--email", "olga@example.org"}, {}, site.settings).code == 0);
    site.database.sql(R"(
        insert into catalog.courses (course_id, title, state, source, stepik_client_id, stepik_client_secret_ciphertext)
          values (247644, 'C++', 'connected', 'admin', 'x', 'x');
        insert into learning.stepik_modules (course_id, module_id, position, title) values (247644, 561993, 1, 'A');
        insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps,
          first_seen_at) values (247644, 1855603, 561993, 1, 'B', 1, 1, now()))");
    const auto move = [&](const std::string& last) {
        std::vector<std::string> argv{"move-in", "services/coursegate-ctl/tests/legacy_export.json", "--menu",
            "services/coursegate-ctl/tests/menu_tree.py", "--course", "247644", "--as", "olga@example.org"};
        if (!last.empty())
            argv.push_back(last);
        auto out = site.shell.run_ctl(std::move(argv), {}, site.settings);
        INFO(out.output);
        CHECK(out.code == 0);
        return out;
    };
    const auto state = [&] {
        return site.database.query_value(
            "select (select count(*) from accounts.users) || ', ' || (select count(*) from catalog.lesson_media)");
    };

    const auto preview = move("");
    CHECK(preview.contains("users 6 (emil at example.org): "));
    CHECK(preview.contains("users: 5 new, 0 to update, 0 unchanged, 2 rejected"));
    CHECK(preview.contains("videos: 2 new, 0 unchanged, 0 skipped"));
    CHECK(preview.contains("Nothing was changed"));
    CHECK(state() == "1, 0");
    CHECK(move("--yes").contains("5 created"));
    CHECK(state() == "6, 2");
    const auto again = move("--yes");
    CHECK(again.contains("users: 0 new, 0 to update, 5 unchanged, 2 rejected"));
    CHECK(again.contains("videos: 0 new, 2 unchanged, 0 skipped"));
    CHECK(state() == "6, 2");
}

TEST_CASE("SECRET_KEY is rotated step by step when the daemons are restarted manually", "[with-guest-list]")
{
    testkit::database database;
    terminal shell(amqp::topology{});
    const auto file =
        std::filesystem::temp_directory_path() / ("settings." + base::to_hex(base::random_bytes(6)));
    const auto old = base::to_base64(std::string(32, 'o'));
    std::ofstream(file) << "# ours\nSECRET_KEY=" << old << "\n";
    const auto setting = [&] {
        std::ifstream in(file);
        return ctl::parse_settings(std::string{std::istreambuf_iterator<char>(in), {}}).at("SECRET_KEY");
    };
    const auto restart_daemon = [&] { // re-encrypts as a daemon does; returns an HMAC that must not change
        const auto& slice = slices::find("guest-list");
        base::keyring keys{base::secret{setting()}};
        boost::asio::io_context loop;
        db::pool db{loop.get_executor(), database.settings_as(slice.service)};
        const auto work = [&]() -> async::task<void> {
            co_await db.start();
            co_await slices::load_lookup_key(db, slice, keys);
            co_await slices::reencrypt_columns(db, slice, keys);
            co_await db.stop();
        };
        testkit::run(loop, work);
        return keys.hmac("code", "123456789");
    };
    const auto rotate = [&](std::vector<std::string> argv = {}) {
        argv.insert(argv.begin(), "rotate-keys");
        auto done = shell.run_ctl(std::move(argv), database.url(), {{"COURSEGATE_SETTINGS", file.string()}});
        INFO(done.output);
        CHECK(done.code == 0);
        return done;
    };
    const auto lookup_hmac = restart_daemon();
    CHECK(rotate({"--dry-run"}).contains("re-encrypted: 1."));
    CHECK(setting() == old);

    CHECK(rotate().contains("restart every daemon, then run this command again"));
    CHECK(setting().starts_with(old + ",")); // every daemon knows the key before any encrypts with it
    CHECK(restart_daemon() == lookup_hmac);
    CHECK(rotate().contains("restart every daemon, then run this command again"));
    CHECK(setting().ends_with("," + old));
    CHECK(restart_daemon() == lookup_hmac);
    CHECK(rotate().contains("the old key is no longer in use"));
    CHECK(!setting().contains(','));
    CHECK(setting() != old);
    CHECK(restart_daemon() == lookup_hmac);
    std::filesystem::remove(file);
}
