// A database with every slice's schema, a stub Boomstream over HTTP, and one or more instances of the
// daemon's workers in front of it: what a life-cycle test needs. Facts are written into the tables of the
// slices that own them, as those slices would; events are given to the daemon's own handlers.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/audit_requested.hpp"
#include "coursegate/events/boom_code_rotated.hpp"
#include "coursegate/events/course_connected.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/grant_requested.hpp"
#include "coursegate/events/grant_revoke_requested.hpp"
#include "coursegate/events/lesson_media_changed.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/student_enrolled.hpp"
#include "coursegate/events/undo_requested.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "handlers/events/on_events.hpp"
#include "handlers/job_runner.hpp"
#include "handlers/timers.hpp"
#include "stub_boomstream.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant::test {

using namespace std::chrono_literals;

inline constexpr std::int64_t course_id = 247644;
inline constexpr std::int64_t no_stepik_id = 0;

// One instance of the daemon, with its own connections and workers.
struct instance
{
    instance(async::executor ex, const db::settings& db, const base::keyring& keys, const std::string& url,
        worker_settings settings, int circuit_after)
        : pool(ex, db), web(ex, web_settings(settings, circuit_after)),
          boomstream(web, client_settings_of(url, settings)), context(ex, pool, keys, boomstream, settings),
          video_metadata(context), runner(context, video_metadata)
    {
        subscribe(subscriptions, ex, pool, keys);
    }

    static db::settings pool_settings(const testkit::database& db)
    {
        return db.settings_as("boomstream-grant");
    }
    static http::client_settings web_settings(const worker_settings& settings, int circuit_after)
    {
        http::client_settings out;
        out.connections_per_host = static_cast<std::size_t>(settings.budget.concurrency) + 2;
        out.circuit_after = circuit_after;
        return out;
    }
    static boomstream_settings client_settings_of(const std::string& url, const worker_settings& settings)
    {
        boomstream_settings out;
        out.url = url;
        out.deadline = settings.call_deadline;
        return out;
    }

    async::task<void> start()
    {
        co_await pool.start();
        co_await runner.start();
    }
    async::task<void> stop()
    {
        co_await runner.stop();
        co_await pool.stop();
    }

    db::pool pool;
    http::client web;
    boomstream_client boomstream;
    worker_context context;
    video_metadata_sync video_metadata;
    job_runner runner;
    events::subscriptions subscriptions;
};

class world : public testkit::database
{
public:
    world() : keys(base::secret(base::to_base64(base::random_bytes(32)))), stub(loop.get_executor())
    {
        settings.budget.rate = 0;
        settings.budget.concurrency = 4;
        settings.call_deadline = 20s;     // long enough for a busy machine
        settings.late_effect_window = 1h; // immune to clock steps: tests call expire_call_claims() instead
        settings.poll = 50ms;
        settings.is_woken_by_pool = false;
    }

    // Runs `body` with the stub and `instances` workers up.
    void run_scenario(testkit::scenario body, int instances = 1, std::chrono::milliseconds limit = 120s)
    {
        testkit::run(
            loop,
            [&]() -> async::task<void> {
                co_await stub.start();
                for (int i = 0; i < instances; ++i)
                    co_await add_instance();
                std::exception_ptr error;
                try {
                    co_await body();
                }
                catch (...) {
                    error = std::current_exception();
                }
                for (auto& d : daemons)
                    co_await d->stop();
                co_await stub.stop();
                if (error)
                    std::rethrow_exception(error);
            },
            limit);
        daemons.clear();
        CHECK(stub.unexpected.empty());
        CHECK(stub.peak_concurrency <= 1);
    }

    async::task<void> add_instance()
    {
        auto pool = instance::pool_settings(*this);
        pool.connections = connections.value_or(pool.connections);
        daemons.push_back(std::make_unique<instance>(
            loop.get_executor(), pool, keys, boomstream_url.value_or(stub.url()), settings, circuit_after));
        co_await daemons.back()->start();
    }

    // --- Facts ---

    void add_course(std::int64_t id = course_id, const std::string& default_subscription = "SBXGROUP",
        const std::string& key = "stub-key")
    {
        static constexpr db::statement insert{"test.insert", R"(
    insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext,
        boomstream_api_key_ciphertext, default_subscription)
    values ($1, 'a course', 'admin', 'x', 'x', $2, nullif($3, '')))"};
        const auto row = std::to_string(id);
        const auto ciphertext =
            keys.encrypt({"catalog.courses", "boomstream_api_key_ciphertext", row}, base::secret(key));
        owner().transact([&](db::transaction& tx) {
            tx.exec(insert, id, db::bytea_param(ciphertext), default_subscription);
        });
        sql("insert into learning.stepik_modules (course_id, module_id, position, title) values (" + row +
            ", 1, 1, 'm')");
    }

    void set_api_key(const std::string& key, std::int64_t id = course_id)
    {
        static constexpr db::statement update{"test.update",
            "update catalog.courses set boomstream_api_key_ciphertext = $2, updated_at = now() "
            "where course_id = $1"};
        const auto row = std::to_string(id);
        const auto ciphertext =
            keys.encrypt({"catalog.courses", "boomstream_api_key_ciphertext", row}, base::secret(key));
        owner().transact([&](db::transaction& tx) { tx.exec(update, id, db::bytea_param(ciphertext)); });
    }

    void add_lesson(std::int64_t id, int tasks = 2, std::int64_t course = course_id)
    {
        static constexpr db::statement insert{"test.insert", R"(
    insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,
        gradable_steps,
        first_seen_at) values ($1, $2, 1, $3, 'l', 3, $4, now()))"};
        const int position = static_cast<int>(id % 1000);
        owner().transact([&](db::transaction& tx) { tx.exec(insert, course, id, position, tasks); });
    }

    void attach_video(std::int64_t lesson, const std::string& media, const std::string& subscription = "",
        int part = 1, std::int64_t course = course_id)
    {
        static constexpr db::statement insert{"test.insert",
            "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, subscription_code)"
            " values ($1, $2, $3, $4, nullif($5, ''))"};
        owner().transact(
            [&](db::transaction& tx) { tx.exec(insert, course, lesson, part, media, subscription); });
        // As if it had been attached long ago, before the test's passes.
        sql(R"(
    insert into access.media_first_seen (course_id, lesson_id, subscription_code, since) select course_id,
      lesson_id,
      coalesce(subscription_code, 'SBXGROUP'), now() - interval '1 day' from catalog.lesson_media
    on conflict do nothing)");
    }

    void set_rule(
        const std::string& scope, std::int64_t id, const std::string& rule, const std::string& days = "null")
    {
        sql("insert into catalog.access_rules (course_id, scope, scope_id, rule, days) values (" +
            std::to_string(course_id) + ", '" + scope + "', " + std::to_string(id) + ", '" + rule + "', " +
            days +
            ") on conflict (course_id, scope, scope_id) do update set rule = excluded.rule, days = "
            "excluded.days");
    }

    // Adds an account created yesterday, and enrolls it if it has a Stepik ID. `code` is the test's label for the
    // student's code at Boomstream. An empty `code` adds a deleted account, which has no code.
    base::uuid add_user(std::int64_t stepik_id, const std::string& code = "123456789")
    {
        static constexpr db::statement insert{"test.insert", R"(
    insert into accounts.users (id, email, stepik_user_id, created_at, deleted_at)
    values ($1, $2, nullif($3::bigint, 0), now() - interval '1 day', case when $4 then now() end))"};
        const auto id = base::new_uuid();
        const auto row = base::to_string(id);
        owner().transact(
            [&](db::transaction& tx) { tx.exec(insert, id, row + "@example.org", stepik_id, code.empty()); });
        if (stepik_id != no_stepik_id)
            enrol(stepik_id);
        if (!code.empty())
            stub.labels[row + "@example.org"] = code;
        return id;
    }

    // Rotates the student's code, as staff would.
    void set_code(const base::uuid& user, const std::string& code)
    {
        stub.labels[base::to_string(user) + "@example.org"] = code;
        static constexpr db::statement update{"test.update",
            "update accounts.users set boom_code_version = boom_code_version + 1, deleted_at = null"
            " where id = $1"};
        owner().transact([&](db::transaction& tx) { tx.exec(update, user); });
    }

    void enrol(std::int64_t stepik_id, const std::string& joined = "now() - interval '2 days'")
    {
        sql(R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
        in_first_sweep,
        discovery_source) values ()" +
            std::to_string(course_id) + ", " + std::to_string(stepik_id) + ", " + joined +
            ", now(), now(), false, gen_random_uuid()) on conflict do nothing");
    }

    // The pass as stepik-sync writes it; publish it with pass_event.
    void write_pass(std::int64_t stepik_id, std::int64_t lesson, bool backfill = false)
    {
        enrol(stepik_id);
        sql(R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
        steps_total,
        missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill, discovery_source) values ()" +
            std::to_string(course_id) + ", " + std::to_string(stepik_id) + ", " + std::to_string(lesson) +
            ", true, 2, 2, '{}', now() - interval '5 minutes', now(), now(), " +
            (backfill ? "true" : "false") + ", gen_random_uuid()) on conflict do nothing");
    }

    static events::lesson_passed pass_event(
        std::int64_t stepik_id, std::int64_t lesson, bool backfill = false)
    {
        events::lesson_passed event;
        event.course_id = course_id;
        event.stepik_user_id = stepik_id;
        event.lesson_id = lesson;
        event.latest_passed_at = event.seen_at = base::now();
        event.backfill = backfill;
        return event;
    }

    void add_shop()
    {
        sql(R"(
    create schema shop;
    create table shop.v_entitlements (user_id uuid, course_id bigint, lesson_id bigint,
      since timestamptz default now(), until timestamptz, source text, cause text,
      follows_unlock_rules boolean))");
        slices::rebuild_extension_view(owner(), "access.v_entitlements", {{"shop", "shop.v_entitlements"}});
    }

    // --- Events ---

    template <events::event E>
    async::task<void> deliver(
        E event, std::string queue = "boomstream-grant.changes", std::size_t daemon_index = 0)
    {
        const auto envelope = events::wrap("test", event);
        co_await deliver_envelope(envelope, std::move(queue), daemon_index);
    }

    async::task<void> deliver_envelope(
        events::envelope envelope, std::string queue, std::size_t daemon_index = 0)
    {
        auto& subscriptions = daemons.at(daemon_index)->subscriptions;
        const auto* entry = subscriptions.find(queue, envelope.type, envelope.version);
        REQUIRE(entry);
        events::message_context context;
        context.envelope = std::move(envelope);
        context.handler = entry->handler_name;
        context.queue = queue;
        record_request(context.envelope);
        const auto verdict = co_await entry->handler(context);
        CHECK(verdict.what() == events::verdict::kind::ack);
    }

    // web-gateway records each user request before it publishes the event.
    void record_request(const events::envelope& envelope)
    {
        static const std::map<std::string, std::string> kinds{{"grant_requested", "grant"},
            {"grant_revoke_requested", "revoke"}, {"undo_requested", ""}, {"audit_requested", "audit"},
            {"device_reset_requested", "devices"}, {"buyer_import_requested", "takeover"}};
        static constexpr db::statement insert{"test.insert", R"(
    insert into accounts.requests (request_id, kind, course_id, lesson_id, user_id, actor, undone_at,
      requested_at, reason, message_to_student)
    select (d->>'request_id')::uuid, coalesce(nullif($2, ''), d->>'kind'), (d->>'course_id')::bigint,
      (d->>'lesson_id')::bigint, (d->>'user_id')::uuid, 'anna', case when $2 = '' then now() end,
      $3::timestamptz, case when $2 in ('grant', 'revoke') then d->>'reason' else $4 end, d->>'message_to_student'
    from (select $1::jsonb as d) as event
    on conflict (request_id) do update set undone_at = coalesce(excluded.undone_at, requests.undone_at))"};
        const auto kind = kinds.find(envelope.type);
        if (kind == kinds.end())
            return;
        owner().transact([&](db::transaction& tx) {
            tx.exec(insert, envelope.data, kind->second, envelope.time, repair_reason);
        });
    }

    async::task<void> record_and_deliver_pass(
        std::int64_t stepik_id, std::int64_t lesson, std::size_t daemon_index = 0)
    {
        write_pass(stepik_id, lesson);
        auto e = pass_event(stepik_id, lesson);
        co_await deliver(e, "boomstream-grant.passes", daemon_index);
    }

    // The student buys the whole course in the shop, or gets a refund.
    async::task<void> set_purchase(const base::uuid& user, bool has_bought)
    {
        const auto id = "'" + base::to_string(user) + "'";
        sql(has_bought ? "insert into shop.v_entitlements (user_id, course_id, source) values (" + id +
                             ", 247644, '7')"
                       : "delete from shop.v_entitlements where user_id = " + id);
        events::entitlement_changed event;
        event.user_id = user;
        event.course_id = course_id;
        return deliver(event);
    }

    async::task<void> deliver_media_changed()
    {
        events::lesson_media_changed event;
        event.course_id = course_id;
        event.lesson_ids = {11};
        return deliver(event);
    }

    async::task<base::uuid> request_manual_change(const base::uuid& user, std::int64_t lesson, bool is_grant)
    {
        const auto id = base::new_uuid();
        if (is_grant) {
            events::grant_requested event;
            event.request_id = id;
            event.user_id = user;
            event.course_id = course_id;
            event.lesson_id = lesson;
            event.actor = "anna";
            event.reason = "by hand";
            co_await deliver(event, "boomstream-grant.requests");
        }
        else {
            events::grant_revoke_requested event;
            event.request_id = id;
            event.user_id = user;
            event.course_id = course_id;
            event.lesson_id = lesson;
            event.actor = "anna";
            event.reason = "refund";
            co_await deliver(event, "boomstream-grant.requests");
        }
        co_return id;
    }

    async::task<void> request_undo(
        base::uuid request, events::manual_request_kind kind, base::uuid user, std::int64_t lesson)
    {
        events::undo_requested event;
        event.request_id = request;
        event.kind = kind;
        event.user_id = user;
        event.course_id = course_id;
        event.lesson_id = lesson;
        event.actor = "olga";
        co_await deliver(event, "boomstream-grant.requests");
    }

    async::task<base::uuid> request_audit(bool dry_run, int max_repairs)
    {
        events::audit_requested event;
        event.request_id = base::new_uuid();
        event.course_id = course_id;
        event.dry_run = dry_run;
        event.max_repairs = max_repairs;
        event.actor = "anna";
        co_await deliver(event, "boomstream-grant.requests");
        co_return event.request_id;
    }

    // --- Queries ---

    std::string grant_states_of(const base::uuid& user, std::int64_t lesson)
    {
        return query_value(
            "select string_agg(state, ',' order by subscription_code) from access.v_grants where "
            "user_id = '" +
            base::to_string(user) + "' and lesson_id = " + std::to_string(lesson));
    }
    std::string decision_reason(const base::uuid& user, std::int64_t lesson)
    {
        return query_value("select reason from access.v_lesson_decision where user_id = '" +
                           base::to_string(user) + "' and lesson_id = " + std::to_string(lesson));
    }
    std::int64_t count_events(const std::string& type)
    {
        return query_number("select count(*) from access.outbox where type = '" + type + "'");
    }
    std::string request_state(const base::uuid& id)
    {
        return query_value(
            "select state from access.v_requests where request_id = '" + base::to_string(id) + "'");
    }

    // Waits; a failure names what was waited for.
    async::task<void> until(
        std::string description, std::function<bool()> condition, std::chrono::milliseconds limit = 30s)
    {
        const bool is_met = co_await testkit::eventually_async(limit, std::move(condition));
        INFO("waited for: " << description << "\ngrants: " << dump_table("grants") << "\nbuyers: "
                            << dump_table("buyers") << "\nrequests: " << dump_table("requests"));
        REQUIRE(is_met);
    }
    async::task<void> wait_for_grant_state(base::uuid user, std::int64_t lesson, std::string expected)
    {
        const std::function<bool()> has_expected_state = [this, user, lesson, expected] {
            return grant_states_of(user, lesson) == expected;
        };
        co_await until("lesson " + std::to_string(lesson) + " " + expected, has_expected_state);
    }
    // Checks videos until the course's first key has seen a subscription.
    async::task<void> wait_until_seen(std::int64_t course)
    {
        co_await check_videos_until("exists (select from access.seen_subscriptions where course_id = " +
                                    std::to_string(course) + ")");
    }
    async::task<void> check_videos_until(std::string condition)
    {
        sql("update access.media set next_fetch_at = now()");
        for (int i = 0; i < 600 && query_number("select (" + condition + ")::int") == 0; ++i) {
            co_await daemons.at(0)->video_metadata.start_next_batch();
            co_await async::sleep_for(50ms); // takes time: the batch runs in the background
        }
        INFO(condition);
        REQUIRE(query_number("select (" + condition + ")::int") == 1);
    }
    std::string dump_table(const std::string& table)
    {
        return query_value("select string_agg(row_to_json(t)::text, E'\\n') from (select * from access." +
                           table + " limit 20) t");
    }

    // Time passes for calls of unknown outcome: whatever was in progress at Boomstream is over, and its lists may be
    // read again.
    void expire_call_claims()
    {
        sql("update access.buyers set request_deadline = now() where request_deadline is not null;"
            "update access.subscription_lists set next_at = now()");
    }
    // A call has ended without a trusted outcome, and waits for expire_call_claims().
    async::task<void> wait_for_unknown_outcome()
    {
        co_await until("an unknown outcome", [this] {
            return query_number("select count(*) from access.buyers"
                                " where request_deadline is not null and reason is not null") == 1;
        });
    }

    // Rejected calls wait for release_retries(). A busy machine could otherwise miss the two seconds of a failed grant.
    void hold_retries()
    {
        sql(R"(
    create function access.hold_retry() returns trigger language plpgsql as
      $$ begin new.due_at := new.due_at + interval '1 hour'; return new; end $$;
    create trigger hold_retry before update on access.buyers for each row
      when (new.failures > old.failures) execute function access.hold_retry())");
    }
    void release_retries()
    {
        sql("update access.buyers set due_at = due_at - interval '1 hour' where failures > 0");
    }

    // True when there is no dirty student and no due or in-flight call. One statement, because one transaction ends a
    // call and marks its student dirty.
    bool is_idle()
    {
        return query_number(R"(
    select (select count(*) from access.reconcile_queue)
      + (select count(*) from access.buyers where due_at is not null or request_deadline is not null))") == 0;
    }

    boost::asio::io_context loop;
    base::keyring keys;
    stub_boomstream stub;
    std::optional<std::string> boomstream_url; // used instead of the stub
    std::optional<int> connections;            // of each instance
    std::string repair_reason;                 // record_request() stores it as the reason of a device request
    worker_settings settings;
    int circuit_after = 1000; // the circuit breaker of libs/http would interfere with fault injection
    std::vector<std::unique_ptr<instance>> daemons;
};

// A course whose lessons 11 and 12 have subscriptions of their own and 13, 14 share one.
inline void add_small_course(world& world)
{
    world.add_course();
    for (const std::int64_t id : {11, 12, 13, 14})
        world.add_lesson(id);
    world.attach_video(11, "MEDIA011", "SUB11");
    world.attach_video(12, "MEDIA012", "SUB12");
    world.attach_video(13, "MEDIA013");
    world.attach_video(14, "MEDIA014");
}

} // namespace coursegate::boomstream_grant::test
