// Everything of stepik-sync but the broker: a database of its own, the stub for Stepik, the stores and the handlers,
// wired as main.cpp does. Events are delivered manually; deliver_work() simulates the queue stepik-sync.work.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/sync_requested.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "handlers/course_gate.hpp"
#include "handlers/on_course_connected.hpp"
#include "handlers/on_structure_sync_due.hpp"
#include "handlers/on_sweep_page_due.hpp"
#include "handlers/on_sync_requested.hpp"
#include "handlers/timers.hpp"
#include "stub_stepik.hpp"

#include <catch2/catch.hpp>

namespace coursegate::stepik_sync {

// One process's worth of stepik-sync. Several may share a database and a stub.
struct instance
{
    instance(async::executor ex, const testkit::database& database, const std::string& stepik_url,
        const base::keyring& keyring, const std::string& name)
        : pool(ex, database.settings_as("stepik-sync")), web(ex, stepik_client::http_client_settings()),
          budget(ex, pool, stepik_budget(5000, 8, name)), gate(ex, pool, budget, 8),
          stepik(ex, web, budget, client_settings(stepik_url), &gate),
          health(pool, std::chrono::seconds(300)), structure(pool, std::chrono::seconds(300)),
          sweeps(pool, sweep_settings(name)), requests(pool, std::chrono::seconds(30)), monitor(health),
          students(pool, std::chrono::seconds(300)), emails(pool, std::chrono::seconds(300)),
          tokens(pool, keyring),
          reader(stepik, pool, tokens, keyring,
              {.client_id = "sign-in", .client_secret = base::secret("sign-in-secret")}),
          student_lookups(stepik, reader, students, emails, structure, monitor, keyring),
          on_page(stepik, sweeps, structure, monitor, keyring),
          on_structure(stepik, structure, monitor, keyring), on_connected(structure),
          on_sync(reader, requests, shares, monitor)
    {}

    static stepik_client::settings client_settings(const std::string& url)
    {
        stepik_client::settings settings;
        settings.url = url;
        settings.deadline = std::chrono::seconds(5);
        return settings;
    }
    static sweep_store::settings sweep_settings(const std::string& name)
    {
        sweep_store::settings settings;
        settings.instance = name;
        settings.requests_per_second = 5000;
        return settings;
    }

    db::pool pool;
    http::client web;
    coursegate::budget::call_budget budget;
    course_gate gate;
    stepik_client stepik;
    health_store health;
    structure_store structure;
    sweep_store sweeps;
    request_store requests;
    request_shares shares{5000};
    connection_monitor monitor;
    lookup_store students;
    email_store emails;
    token_store tokens;
    student_reader reader;
    lookups student_lookups;
    on_sweep_page_due on_page;
    on_structure_sync_due on_structure;
    on_course_connected on_connected;
    on_sync_requested on_sync;

    static events::message_context context_of(const events::envelope& envelope)
    {
        events::message_context c;
        c.envelope = envelope;
        return c;
    }

    async::task<events::verdict> deliver(events::envelope envelope)
    {
        auto context = context_of(envelope);
        if (envelope.type == "sweep_page_due") {
            const auto event = events::unwrap<events::sweep_page_due>(envelope).value();
            co_return co_await on_page(event, context);
        }
        if (envelope.type == "structure_sync_due") {
            const auto event = events::unwrap<events::structure_sync_due>(envelope).value();
            co_return co_await on_structure(event, context);
        }
        if (envelope.type == "course_connected") {
            const auto event = events::unwrap<events::course_connected>(envelope).value();
            co_return co_await on_connected(event, context);
        }
        const auto event = events::unwrap<events::sync_requested>(envelope).value();
        co_return co_await on_sync(event, context);
    }
};

class world
{
public:
    world() : keys(base::secret(base::to_base64(std::string(32, 'k')))), stub(loop.get_executor())
    {
        // Module 1: lesson 10 (two tasks), 11 (theory). Module 2: lesson 20 (one task), 21 (three).
        stub.modules = {{1, {{10, {{100, "text"}, {101, "choice"}, {102, "code"}}, /*hidden=*/false},
                                {11, {{110, "video"}}, /*hidden=*/false}}},
            {2, {{20, {{200, "string"}}, /*hidden=*/false},
                    {21, {{210, "sql"}, {211, "sql"}, {212, "number"}}, /*hidden=*/false}}}};
        database.owner().execute_plain("set search_path = learning");
        testkit::run(loop, [this]() { return stub.server().start(); });
        first_instance = add_instance("one");
        connect_course("secret");
    }

    ~world()
    {
        testkit::run(loop, [this]() { return stop(); });
    }
    world(const world&) = delete;

    boost::asio::io_context loop;
    testkit::database database;
    base::keyring keys;
    stub_stepik stub;
    std::vector<std::unique_ptr<instance>> instances;
    instance* first_instance = nullptr;

    instance* add_instance(const std::string& name)
    {
        instances.push_back(
            std::make_unique<instance>(loop.get_executor(), database, stub.url(), keys, name));
        return instances.back().get();
    }

    template <class F>
    auto run_on_loop(F body)
    {
        return testkit::run(loop, std::move(body));
    }

    // As web-gateway writes it.
    void connect_course(const std::string& secret, const std::string& state = "connected",
        std::optional<int> sweep_interval_seconds = {})
    {
        const std::string row = std::to_string(stub_stepik::course_id);
        const auto ciphertext =
            keys.encrypt({"catalog.courses", "stepik_client_secret_ciphertext", row}, base::secret(secret));
        static constexpr db::statement insert{"test.insert", R"(
    insert into catalog.courses (course_id, title, state, source, stepik_client_id,
        stepik_client_secret_ciphertext, sweep_interval_seconds)
    values ($1, 'Sample', $2, 'admin', 'client', $3, $4)
    on conflict (course_id) do update set state = excluded.state,
      stepik_client_secret_ciphertext = excluded.stepik_client_secret_ciphertext,
      sweep_interval_seconds = excluded.sweep_interval_seconds)"};
        database.owner().transact([&](db::transaction& tx) {
            tx.exec(
                insert, stub_stepik::course_id, state, db::bytea_param(ciphertext), sweep_interval_seconds);
        });
    }

    // Stores new tokens as web-gateway does.
    void store_tokens(std::int64_t student, const std::string& token)
    {
        static constexpr db::statement insert{"test.insert",
            "insert into accounts.stepik_connections"
            " values ($1, gen_random_uuid(), now(), $2, $3, 'infinity')"};
        stub.access_tokens[token] = stub.refresh_tokens[token] = student;
        const auto encrypt_token = [&](const char* column) {
            return db::bytea_param(keys.encrypt(
                {"accounts.stepik_connections", column, std::to_string(student)}, base::secret(token)));
        };
        database.owner().transact([&](db::transaction& tx) {
            tx.exec(insert, student, encrypt_token("access_token_ciphertext"),
                encrypt_token("refresh_token_ciphertext"));
        });
    }

    void sql(const std::string& text) { database.sql(text); }
    std::string query_value(const std::string& query) { return database.query_value(query); }

    struct sent
    {
        events::envelope envelope;
        nlohmann::json data;
    };

    // Takes the events from the outbox; with `types`, only those.
    std::vector<sent> take_events(const std::vector<std::string>& types = {})
    {
        static constexpr db::statement take{"test.take", R"(
    with gone as (delete from learning.outbox where $1::text[] = '{}' or type = any ($1::text[])
      returning id, body)
    select body from gone order by id)"};
        return database.owner().transact([&](db::transaction& tx) {
            std::vector<sent> out;
            for (const auto& row : tx.exec(take, types)) {
                sent message;
                message.envelope = events::parse_envelope(db::get<std::string>(row, "body")).value();
                message.data = nlohmann::json::parse(message.envelope.data);
                out.push_back(std::move(message));
            }
            return out;
        });
    }

    void run_schedule_tick(instance* daemon = nullptr)
    {
        run_on_loop([&]() -> async::task<void> {
            co_await (daemon == nullptr ? first_instance : daemon)->sweeps.run_schedule_tick();
        });
    }

    // Delivers the daemon's own messages until there are none; returns how many.
    int deliver_work()
    {
        int delivered = 0;
        for (;;) {
            const auto due = take_events({"sweep_page_due", "structure_sync_due"});
            if (due.empty())
                return delivered;
            for (const auto& e : due) {
                run_on_loop([&]() { return first_instance->deliver(e.envelope); });
                ++delivered;
            }
        }
    }

    // The course's structure is read and a whole sweep is made, whatever is due.
    void run_full_sweep()
    {
        sql("update courses set sweep_due_at = now() - interval '1 second'");
        run_schedule_tick();
        deliver_work();
        // Pages that the first page has announced wait for the next tick.
        if (query_value("select count(*) from sweep_pages join sweeps using (sweep_id) "
                        "where finished_at is null and sent_at is null") != "0")
        {
            run_schedule_tick();
            deliver_work();
        }
    }

    void initial_sync()
    {
        run_schedule_tick(); // finds the course, schedules its structure
        deliver_work();
        run_full_sweep();
    }

    // A sweep, followed by the lookups that it queued.
    void sweep_and_look_up()
    {
        run_full_sweep();
        run_lookups();
    }
    void run_lookups()
    {
        run_on_loop(
            [&]() { return first_instance->student_lookups.run_due_lookups(std::chrono::seconds(20)); });
    }

    std::vector<nlohmann::json> take_pass_events()
    {
        std::vector<nlohmann::json> out;
        for (auto& e : take_events({"lesson_passed"}))
            out.push_back(std::move(e.data));
        return out;
    }

    std::string problem_names()
    {
        return query_value("select array_to_string(problem_names, ',') from course_health");
    }

private:
    async::task<void> stop()
    {
        for (auto& i : instances)
            co_await i->budget.stop();
        for (auto& i : instances)
            co_await i->pool.stop();
        co_await stub.server().stop();
    }
};

// The Stepik IDs of two students.
inline constexpr std::int64_t ann = 900000101, ben = 900000102;

} // namespace coursegate::stepik_sync
