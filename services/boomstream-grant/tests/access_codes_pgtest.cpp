// A student has a separate access code in each Boomstream project. Legacy codes shared by several projects are
// migrated gradually.
#include "fixture.hpp"
#include "storage/access_codes.hpp"
#include "storage/secret_encryption.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr std::int64_t other = 4711;
const std::string shared = "555000111"; // Anna's legacy code

// Anna studies with two authors, Boris with one of them.
struct two_authors : world
{
    base::uuid anna{}, boris{};

    two_authors()
    {
        add_course();
        add_course(other, "", "other-key");
        stub.other_keys = {"other-key"};
        for (const std::int64_t id : {11, 12}) {
            add_lesson(id);
            attach_video(id, "MEDIA0" + std::to_string(id), "SUB" + std::to_string(id));
        }
        add_lesson(21, 2, other);
        attach_video(21, "MEDIA021", "SUB21", 1, other);
        anna = add_user(101, "111111111");
        boris = add_user(102, "222222222");
    }

    async::task<void> unlock_all()
    {
        co_await record_and_deliver_pass(101, 11);
        co_await record_and_deliver_pass(101, 12);
        co_await record_and_deliver_pass(102, 11);
        co_await until("open", [this] { return count_events("grant_issued") == 3 && is_idle(); });
        events::grant_requested e;
        e.request_id = base::new_uuid();
        e.user_id = anna;
        e.course_id = other;
        e.lesson_id = 21;
        e.actor = "olga";
        e.reason = "by hand";
        co_await deliver(e, "boomstream-grant.requests");
        co_await until("open", [this] { return count_events("grant_issued") == 4 && is_idle(); });
    }

    // One code in all projects, as imported buyers may have.
    void share_code(const base::uuid& user, const std::string& code)
    {
        static constexpr db::statement all{"test.all",
            "select buyer_id, subscription_code from access.buyers where user_id = $1 and state = 'live'"};
        static constexpr db::statement set{
            "test.set", "update access.buyers set hash_ciphertext = $2, hash_hmac = $3 where buyer_id = $1"};
        const auto email = base::to_string(user) + "@example.org";
        stub.labels.erase(email);
        owner().transact([&](db::transaction& tx) {
            for (const auto& row : tx.exec(all, user)) {
                const auto id = db::get<base::uuid>(row, "buyer_id");
                tx.exec(set, id, db::bytea_param(encrypt_access_code(keys, id, base::secret(code))),
                    db::bytea_param(hmac_of_code(keys, base::secret(code))));
                auto& there = stub.buyers[db::get<std::string>(row, "subscription_code")];
                auto node =
                    there.extract(codes_of(user, db::get<std::string>(row, "subscription_code")).at(0));
                node.key() = code;
                there.insert(std::move(node));
            }
        });
    }

    async::task<void> unlock_with_shared_code()
    {
        co_await unlock_all();
        share_code(anna, shared);
        share_code(boris, "666000111");
    }

    std::vector<std::string> codes_of(const base::uuid& user, const std::string& subscription)
    {
        std::vector<std::string> out;
        for (const auto& [code, b] : stub.buyers[subscription])
            if (b.email == base::to_string(user) + "@example.org")
                out.push_back(code);
        return out;
    }
    // Beside the old one.
    std::string migrated_code(const std::string& subscription)
    {
        for (const auto& code : codes_of(anna, subscription))
            if (code != shared)
                return code;
        return {};
    }

    async::task<void> run_migration_step() { co_await daemons[0]->shared_codes.advance(); }
    int count_migrated()
    {
        return query_number(
            "select count(*) from access.buyers where replaced_buyer_id is not null and state = 'live'");
    }
    // Without a response, or not found in Boomstream's list.
    int count_unverified()
    {
        return query_number("select count(*) from access.buyers"
                            " where state = 'requested' and reason is not null and verify_after is null");
    }
    std::string migration_state() { return query_value("select state from access.code_migrations"); }
    std::string finding_summary()
    {
        return query_value("select kind || ' ' || buyers from access.v_audit_findings");
    }
};

} // namespace

TEST_CASE("a student has one code per Boomstream project, shared by all its subscriptions")
{
    two_authors w;
    w.run_scenario([&]() -> async::task<void> { co_await w.unlock_all(); });
    CHECK(w.stub.has_buyer("SUB11", "111111111"));
    CHECK(w.stub.has_buyer("SUB12", "111111111"));
    const auto first = w.stub.code_for_label("111111111");
    const auto second = w.codes_of(w.anna, "SUB21").at(0);
    CHECK(first != second);
    for (const auto& code : {first, second}) {
        CHECK(code.size() == 9);
        CHECK(code.front() != '0');
    }
    CHECK(w.query_number("select count(*) from access.v_buyer_hashes") == 4);

    // A returning student gets their previous code.
    w.run_scenario([&]() -> async::task<void> {
        for (const std::int64_t lesson : {11, 12}) {
            (void)co_await w.request_manual_change(w.anna, lesson, false);
            co_await w.wait_for_grant_state(w.anna, lesson, "revoked");
        }
        (void)co_await w.request_manual_change(w.anna, 12, true);
        co_await w.wait_for_grant_state(w.anna, 12, "confirmed");
    });
    CHECK(w.stub.code_for_label("111111111") == first);
    CHECK(w.stub.has_buyer("SUB12", "111111111"));
}

// A transfer changes the key, too. Imported codes are never sent, so this is how a code could reach a second project.
TEST_CASE("a course that gets the key of another project takes no code of the former project there")
{
    const std::string order = GENERATE("key first", "together", "subscription first");
    CAPTURE(order);
    two_authors w;
    w.set_api_key("stub-key", other);
    w.stub.other_keys = {"next-key"};
    w.run_scenario([&]() -> async::task<void> {
        const auto announce = [&]() -> async::task<void> {
            events::course_connected event;
            event.course_id = other;
            event.source = "admin";
            co_await w.deliver(event);
            co_await w.until("planned",
                [&] { return w.query_number("select count(*) from access.reconcile_queue") == 0; });
        };
        const auto change_subscription = [&] {
            w.sql("update catalog.lesson_media set subscription_code = 'NEXT' where lesson_id = 21");
        };
        co_await w.unlock_all();
        REQUIRE(w.stub.has_buyer("SUB21", "111111111")); // one project, so one code

        if (order == "subscription first") {
            w.stub.next = {failure_mode::not_found}; // the former key does not see it
            w.hold_retries();
            change_subscription();
            co_await announce();
            co_await w.wait_for_grant_state(w.anna, 21, "failed,confirmed");
        }
        w.set_api_key("next-key", other);
        if (order == "key first")
            co_await announce();
        change_subscription();
        co_await announce();
        co_await w.until("in the next project", [&] { return w.stub.count_buyers("NEXT") == 1; });
    });
    CHECK(w.stub.has_buyer("SUB11", "111111111"));
    CHECK_FALSE(w.stub.has_buyer("NEXT", "111111111"));
}

TEST_CASE("a shared code is migrated starting with one buyer, and deleted once the student has watched")
{
    two_authors w;
    w.run_scenario([&]() -> async::task<void> {
        co_await w.unlock_with_shared_code();
        co_await w.run_migration_step();
        co_await w.until("one has moved", [&] { return w.migration_state() == "going"; });
        CHECK(w.count_migrated() == 1);
        CHECK(w.stub.calls["addbuyer"] == 5);
        CHECK(w.stub.calls["listbuyers"] == 1);
        co_await w.run_migration_step();
        co_await w.until("all have moved", [&] { return w.count_migrated() == 3; });
        CHECK(w.migrated_code("SUB11") == w.migrated_code("SUB12"));
        CHECK(w.migrated_code("SUB11") != w.migrated_code("SUB21"));
        for (const auto* code : {"SUB11", "SUB12", "SUB21"})
            CHECK(w.stub.has_buyer(code, shared)); // for students who enter it manually
        CHECK(w.query_number("select count(*) from access.v_buyer_hashes") == 4);
        CHECK(w.query_number("select count(*) from access.v_waiting_calls") == 0);

        w.sql("insert into accounts.lesson_views (course_id, lesson_id, user_id, last_at)"
              " values (247644, 12, '" +
              base::to_string(w.anna) + "', now() + interval '1 minute')");
        co_await w.run_migration_step();
        co_await w.until("watched", [&] { return !w.stub.has_buyer("SUB12", shared); });
        CHECK(w.stub.has_buyer("SUB11", shared));
        w.sql("update access.buyers set due_at = due_at - interval '30 days' where state = 'closing'");
        co_await w.until("a month later", [&] { return w.is_idle(); });
        CHECK_FALSE(w.stub.has_buyer("SUB11", shared));
        CHECK_FALSE(w.stub.has_buyer("SUB21", shared));
    });
    CHECK(w.codes_of(w.boris, "SUB11") == std::vector<std::string>{"666000111"}); // nobody else knows it
    CHECK(w.count_events("grant_issued") == 4);
    CHECK(w.count_events("grant_revoked") == 0);
}

TEST_CASE("an unexpected code stops the migration, is reported, and is retried only on request")
{
    two_authors w;
    w.run_scenario([&]() -> async::task<void> {
        co_await w.unlock_with_shared_code();
        w.stub.keeps_old_code = true;
        co_await w.run_migration_step();
        co_await w.until("stopped", [&] { return w.finding_summary() == "codes_shared 3"; });
        co_await w.run_migration_step();
        co_await w.run_migration_step();
        CHECK(w.stub.calls["addbuyer"] == 5);
        CHECK(w.query_number("select count(*) from access.buyers where state = 'live'") == 4);

        w.sql("insert into accounts.boomstream_pause (paused_by, reason)"
              " values ('ops', 'they have fixed it')");
        co_await w.run_migration_step();
        CHECK(w.stub.calls["addbuyer"] == 5);
        CHECK(w.finding_summary() == "(none)");
        w.stub.keeps_old_code = false;
        w.sql("delete from accounts.boomstream_pause");
        co_await w.run_migration_step();
        co_await w.until("one has moved", [&] { return w.migration_state() == "going"; });
        CHECK(w.stub.calls["addbuyer"] == 6);
    });
}

TEST_CASE("students keep watching if Boomstream replaces the old code with the new one")
{
    two_authors w;
    w.run_scenario([&]() -> async::task<void> {
        co_await w.unlock_with_shared_code();
        w.stub.replaces_code = true;
        co_await w.run_migration_step();
        co_await w.until("one has moved", [&] { return w.migration_state() == "going"; });
        co_await w.run_migration_step();
        co_await w.until("all have moved", [&] { return w.count_migrated() == 3; });
        w.sql("update access.buyers set due_at = now() where state = 'closing'");
        co_await w.until("quiet", [&] { return w.is_idle(); });
    });
    for (const auto* code : {"SUB11", "SUB12", "SUB21"})
        CHECK(w.codes_of(w.anna, code) == std::vector<std::string>{w.migrated_code(code)});
}

TEST_CASE("a new code counts when Boomstream's list has it, also after a repeated call")
{
    two_authors w;
    w.run_scenario([&]() -> async::task<void> {
        co_await w.unlock_with_shared_code();
        w.stub.next = {
            failure_mode::cut_before}; // as after a crash before the call: retried, with the same code
        co_await w.run_migration_step();
        co_await w.until("not there", [&] { return w.count_unverified() == 1; });
        CHECK(w.query_number("select count(*) from access.v_buyer_hashes") ==
              4); // pages use the old one meanwhile
        w.expire_call_claims();
        co_await w.until("one has moved", [&] {
            w.sql("update access.subscription_lists set next_at = now()");
            return w.migration_state() == "going";
        });
        CHECK(w.stub.calls["addbuyer"] == 6);

        w.stub.next = {failure_mode::none, failure_mode::forgotten};
        co_await w.run_migration_step();
        co_await w.until(
            "one there, one not", [&] { return w.count_migrated() == 2 && w.count_unverified() == 1; });
        w.expire_call_claims();
        co_await w.until("stopped", [&] { return w.finding_summary() == "codes_shared 1"; });
        CHECK(w.stub.calls["addbuyer"] == 8);
    });
}
