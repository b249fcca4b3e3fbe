#include "workshop.hpp"

#include "storage/workers.hpp"

#include "coursegate/site/refused.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

TEST_CASE(
    "a worker that comes back after somebody else had the task changes nothing, and the audit log has it")
{
    workshop w;
    w.add_tasks(1);
    const auto first = w.lease(w.wanda).at(0);
    CHECK(w.lease(w.willi).empty());
    CHECK(w.expire() == 0);
    w.jump("11 minutes");
    CHECK(w.expire() == 1);
    const auto second = w.lease(w.willi).at(0);
    CHECK(second.token > first.token);
    const auto audited = w.events("audit_noted");
    CHECK(w.say(w.wanda, first, lease_word::done, "late").answer == lease_answer::lost);
    CHECK(w.events("audit_noted") == std::to_string(std::stoi(audited) + 1));
    CHECK(w.say(w.wanda, second, lease_word::done, "stolen").answer == lease_answer::lost);

    CHECK(w.say(w.willi, second, lease_word::done, "good").answer == lease_answer::accepted);
    CHECK(w.say(w.willi, second, lease_word::done, "good").answer == lease_answer::repeated);
    CHECK(w.say(w.willi, second, lease_word::done, "better").answer == lease_answer::ended);
    CHECK(w.say(w.wanda, first, lease_word::done, "good").answer == lease_answer::ended);
    CHECK(w.say(w.willi, second, lease_word::failed, "good").answer == lease_answer::ended);
    CHECK(w.again(first).said == "good");
    CHECK(w.events("task_done") == "1");
    CHECK(w.events("notice_wanted") == "1");
}

TEST_CASE("finished work that comes after its lease is taken, once, when nobody else has taken the task")
{
    workshop w(GENERATE(1, 3)); // the task is a dead letter by then, or waits
    w.add_tasks(2);
    const auto both = w.lease(w.wanda, 2);
    const auto t = both.at(0);
    w.jump("11 minutes");
    CHECK(w.expire() == 2);
    CHECK(w.say(w.willi, t, lease_word::done, "stolen").answer != lease_answer::accepted);
    CHECK(w.say(w.wanda, t, lease_word::failed, "no").answer != lease_answer::accepted);
    CHECK(w.say(w.wanda, t, lease_word::done, "late").answer == lease_answer::accepted);
    CHECK(w.say(w.wanda, t, lease_word::done, "late").answer == lease_answer::repeated);
    CHECK(w.say(w.wanda, t, lease_word::done, "later").answer == lease_answer::ended);
    CHECK(w.again(t).state == task_state::done);
    CHECK(w.again(t).said == "late");

    w.in([&](db::transaction& tx) {
        cancel_task(tx, somebody(), site::all_rights(), both.at(1).task_id, "no");
    });
    CHECK(w.say(w.wanda, both.at(1), lease_word::done, "late").answer == lease_answer::ended);
    CHECK(w.lease(w.willi).empty());
    CHECK(w.events("task_done") == "1");
}

TEST_CASE("a lease that is extended does not run out")
{
    workshop w;
    w.add_tasks(1);
    const auto t = w.lease(w.wanda).at(0);
    w.jump("9 minutes");
    const auto answer = w.say(w.wanda, t, lease_word::extended);
    CHECK(answer.leased_until > base::now() + std::chrono::minutes(9));
    w.jump("9 minutes");
    CHECK(w.expire() == 0);
    CHECK(w.say(w.wanda, t, lease_word::done).answer == lease_answer::accepted);
}

TEST_CASE("after its last try a task is a dead letter with its reason, until the staff sends it back")
{
    workshop w(3);
    w.add_tasks(1);
    auto t = w.lease(w.wanda).at(0);
    CHECK(w.say(w.wanda, t, lease_word::failed, "no access").state == task_state::waiting);
    CHECK(w.say(w.wanda, t, lease_word::failed, "no access").answer == lease_answer::repeated);
    t = w.lease(w.wanda).at(0);
    w.jump("11 minutes");
    w.expire();
    t = w.lease(w.willi).at(0);
    CHECK(w.say(w.willi, t, lease_word::failed, "still none").state == task_state::failed);
    CHECK(w.lease(w.willi).empty());
    CHECK(w.again(t).said == "still none");
    const auto send = [&] {
        w.in([&](db::transaction& tx) { send_back(tx, somebody(), site::all_rights(), t.task_id); });
    };
    send();
    CHECK_THROWS_AS(send(), site::refused);
    t = w.lease(w.willi).at(0);
    CHECK(t.tries == 0);
    CHECK(w.say(w.willi, t, lease_word::hopeless, "gone for good").state == task_state::failed);
    const auto past = w.in([&](db::transaction& tx) { return past_leases(tx, t.task_id); });
    REQUIRE(past.size() == 4);
    CHECK(past[1].outcome == "expired");
    CHECK(past[3].said == "gone for good");
}

TEST_CASE("a task that failed rests before its next try")
{
    workshop w;
    w.reviews.rest = std::chrono::minutes(5);
    w.in([&](db::transaction& tx) { save_package(tx, somebody(), site::all_rights(), w.reviews); });
    w.add_tasks(1);
    w.say(w.wanda, w.lease(w.wanda).at(0), lease_word::failed, "busy");
    CHECK(w.lease(w.wanda).empty());
    CHECK(w.in([](db::transaction& tx) { return next_free(tx); }) > base::now() + std::chrono::minutes(4));
    w.jump("5 minutes");
    CHECK(w.lease(w.wanda).size() == 1);
}

TEST_CASE("a worker gets as many tasks as it asks for, and the oldest task is the first")
{
    workshop w;
    w.add_tasks(5);
    const auto first = w.lease(w.wanda, 3), rest = w.lease(w.willi, 10);
    REQUIRE(first.size() == 3);
    REQUIRE(rest.size() == 2);
    CHECK(first[0].number == 1);
    CHECK(rest[0].number == 4);
    CHECK(rest[0].worker_id == w.willi.worker_id);
}

TEST_CASE("workers get tasks of their own courses, packages and categories alone")
{
    workshop w;
    w.add_tasks(1);
    const auto found = [&](const wanted_work& what) {
        return w.in([&](db::transaction& tx) { return lease_tasks(tx, what, {w.wanda}).size(); });
    };
    wanted_work what;
    what.courses = std::vector<std::int64_t>{6};
    CHECK(found(what) == 0);
    what.courses = std::vector<std::int64_t>{5};
    what.category = "placing links";
    CHECK(found(what) == 0);
    what.category = "";
    what.package_id = base::new_uuid();
    CHECK(found(what) == 0);
    what.package_id = w.reviews.package_id;
    CHECK(found(what) == 1);
}

TEST_CASE("a worker that lets a lease run out and stays silent for two is an alarm, once, until it is back")
{
    workshop w;
    const auto clara = w.add_buyer();
    w.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" + w.text(clara.user_id) +
          "', 'author', 5)");
    w.add_tasks(2);
    w.lease(w.wanda);
    w.lease(w.willi);
    const auto silent = [&] { return w.in([](db::transaction& tx) { return note_silent(tx); }); };
    w.jump("15 minutes");
    w.expire();
    CHECK(silent() == 0); // one lease and a half
    w.lease(w.willi);
    w.jump("6 minutes");
    CHECK(silent() == 1);
    CHECK(silent() == 1);
    CHECK(w.events("notice_wanted") == "1");
    w.lease(w.wanda);
    CHECK(silent() == 0);
}
