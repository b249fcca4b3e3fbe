#include "coursegate/outbox/outbox.hpp"

#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <thread>

using namespace coursegate;

namespace {

events::envelope some_event(const std::string& subject)
{
    events::envelope envelope;
    envelope.id = base::new_uuid();
    envelope.source = "/test";
    envelope.type = "lesson_passed";
    envelope.version = 1;
    envelope.time = base::now();
    envelope.subject = subject;
    envelope.correlation_id = base::to_string(envelope.id);
    envelope.traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    envelope.data = "{\"text\":\"Привет, \\\"мир\\\"\"}";
    return envelope;
}

constexpr db::statement rows{"test.rows",
    "select id, message_id, type, routing_key, correlation_id, traceparent, body,"
    " claimed_until is null as free from outbox order by id"};

struct outbox_fixture
{
    // Any daemon's role: all have the same tables.
    testkit::database data;
    db::session daemon_session{data.settings_as(slices::enabled_slices().front().service)};
};

} // namespace

TEST_CASE("an event is one row that commits or vanishes with the change it reports")
{
    outbox_fixture fixture;
    const auto event = some_event("course/1");
    fixture.daemon_session.transact([&](db::transaction& tx) { outbox::add_envelope(tx, event); });
    const auto fails = [&](db::transaction& tx) {
        outbox::add_envelope(tx, some_event("course/2"));
        throw std::runtime_error("the facts did not hold");
    };
    CHECK_THROWS(fixture.daemon_session.transact(fails));
    fixture.daemon_session.transact([&](db::transaction& tx) {
        const auto all = tx.exec(rows);
        REQUIRE(all.size() == 1);
        CHECK(db::get<base::uuid>(all[0], "message_id") == event.id);
        CHECK(db::get<std::string>(all[0], "type") == "lesson_passed");
        CHECK(db::get<std::string>(all[0], "routing_key") == "lesson_passed.v1");
        CHECK(db::get<std::string>(all[0], "correlation_id") == event.correlation_id);
        CHECK(db::get<std::string>(all[0], "traceparent") == event.traceparent);
        CHECK(db::get<std::string>(all[0], "body") == event.serialize());
        CHECK(db::get<bool>(all[0], "free"));
    });
}

TEST_CASE("many events are one statement and keep their order")
{
    outbox_fixture fixture;
    std::vector<events::envelope> all;
    for (int i = 0; i < 200; ++i)
        all.push_back(some_event("course/" + std::to_string(i)));
    fixture.daemon_session.transact([&](db::transaction& tx) {
        outbox::add_envelopes(tx, all);
        outbox::add_envelopes(tx, {});
    });
    fixture.daemon_session.transact([&](db::transaction& tx) {
        const auto written = tx.exec(rows);
        REQUIRE(written.size() == 200);
        for (int i = 0; i < 200; ++i) {
            CHECK(db::get<base::uuid>(written[i], "message_id") == all[static_cast<std::size_t>(i)].id);
            CHECK(db::get<std::string>(written[i], "body") == all[static_cast<std::size_t>(i)].serialize());
        }
    });
}

TEST_CASE("a message is new to a handler exactly once, however many try at the same time")
{
    outbox_fixture fixture;
    const auto is_first = [](db::session& session, const std::string& handler, const std::string& id) {
        return session.transact(
            [&](db::transaction& tx) { return outbox::is_first_delivery(tx, handler, id); });
    };
    CHECK(is_first(fixture.daemon_session, "a", "1"));
    CHECK_FALSE(is_first(fixture.daemon_session, "a", "1"));
    CHECK(is_first(fixture.daemon_session, "b", "1"));
    CHECK(is_first(fixture.daemon_session, "a", "2"));

    // A handler that failed has not seen it.
    const auto fails = [](db::transaction& tx) {
        CHECK(outbox::is_first_delivery(tx, "a", "3"));
        throw std::runtime_error("not yet");
    };
    CHECK_THROWS(fixture.daemon_session.transact(fails));
    CHECK(is_first(fixture.daemon_session, "a", "3"));

    std::atomic<int> firsts{0};
    std::vector<std::thread> all;
    for (int i = 0; i < 6; ++i)
        all.emplace_back([&] {
            db::session session(fixture.data.settings_as(slices::enabled_slices().front().service));
            for (int n = 0; n < 50; ++n)
                firsts += is_first(session, "race", std::to_string(n)) ? 1 : 0;
        });
    for (auto& t : all)
        t.join();
    CHECK(firsts == 50);
}

TEST_CASE("the purge takes inbox rows older than thirty days and no others")
{
    outbox_fixture fixture;
    fixture.daemon_session.transact([](db::transaction& tx) {
        tx.exec_script(R"(
    insert into inbox (handler, message_id, received_at)
    select 'old', n::text, now() - interval '31 days'
    from generate_series(1, 6000) n;insert into inbox (handler, message_id, received_at)
    select 'young', n::text, now() - interval '29 days' from generate_series(1, 100) n)");
    });
    const auto purge = [](db::transaction& tx) { return outbox::purge_inbox(tx); };
    CHECK(fixture.daemon_session.transact(purge) == 5000);
    CHECK(fixture.daemon_session.transact(purge) == 1000);
    CHECK(fixture.daemon_session.transact(purge) == 0);
    static constexpr db::statement left{
        "test.left", "select count(*) as n from inbox where handler = 'young'"};
    CHECK(fixture.daemon_session.transact(
              [](db::transaction& tx) { return db::get<int>(tx.exec(left)[0], "n"); }) == 100);
}
