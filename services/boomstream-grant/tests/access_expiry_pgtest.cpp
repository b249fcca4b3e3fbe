// Access expiry and enrollment keep changing, and Boomstream must stay consistent with our pages.
#include "domain/grant_enums.hpp"
#include "fixture.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/events/access_ended.hpp"
#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/entitlement_changed.hpp"

#include <cstdlib>
#include <iostream>
#include <random>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr auto never = "2100-12-12 23:59:59";

void set_up_course(world& w, const std::vector<std::int64_t>& lessons)
{
    w.add_course();
    for (const auto id : lessons) {
        w.add_lesson(id);
        w.attach_video(id, "MEDIA0" + std::to_string(id), "SUB" + std::to_string(id));
    }
}

// Sets the expiry as an author would: an SQL expression, or null.
async::task<void> set_access_expiry(world& w, std::string until, std::int64_t course = course_id)
{
    w.sql("update catalog.courses set access_until = " + until +
          " where course_id = " + std::to_string(course));
    events::course_connected e;
    e.course_id = course;
    e.source = "admin";
    co_await w.deliver(e);
}

} // namespace

TEST_CASE("Boomstream gets a student's own expiry, and nothing unlocks after it until it is removed")
{
    world w;
    set_up_course(w, {11, 12});
    events::entitlement_changed changed;
    changed.user_id = w.add_user(101);
    changed.course_id = course_id;
    const auto end_of = [&](const char* code) { return w.stub.buyers[code]["123456789"].end; };
    const auto ended = [&] {
        return w.query_number("select count(*) from access.v_lesson_decision where reason = 'access_ended'");
    };
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 1 && w.is_idle(); });
        w.sql("insert into accounts.student_expiries values ('" + base::to_string(changed.user_id) + "', " +
              std::to_string(course_id) + ", '2090-06-30 20:59:59+00')");
        co_await w.deliver(changed);
        co_await w.until("its end", [&] { return end_of("SUB11") == "2090-06-30 23:59:59" && w.is_idle(); });
        w.sql("update accounts.student_expiries set access_until = now() + interval '2 seconds'");
        co_await w.deliver(changed);
        co_await w.until("its new end", [&] { return !end_of("SUB11").starts_with("2090") && w.is_idle(); });
        co_await w.until("the end has come", [&] {
            return w.query_number(
                       "select count(*) from accounts.student_expiries where access_until < now()") == 1;
        });
        co_await enqueue_due_students(w.daemons[0]->context);
        co_await w.until("the end, without an event", [&] { return ended() == 2 && w.is_idle(); });
        CHECK(parse_moscow_time(end_of("SUB11")).value() <= base::now());
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.until("nothing is due", [&] { return w.is_idle(); });
        CHECK(w.count_events("grant_issued") == 1);
        w.sql("delete from accounts.student_expiries");
        co_await w.deliver(changed);
        co_await w.until("open again",
            [&] { return w.count_events("grant_issued") == 2 && end_of("SUB11") == never && w.is_idle(); });
        CHECK(ended() == 0);
    });
}

TEST_CASE("a closed course has no buyers, and reopening restores what the student had")
{
    world w;
    set_up_course(w, {11, 12});
    events::entitlement_changed changed;
    changed.user_id = w.add_user(101);
    changed.course_id = course_id;
    const auto buyers = [&] { return w.stub.buyers["SUB11"].size() + w.stub.buyers["SUB12"].size(); };
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("open", [&] { return buyers() == 1 && w.is_idle(); });
        w.sql("insert into accounts.course_closures (user_id, course_id) select id, " +
              std::to_string(course_id) + " from accounts.users");
        co_await w.deliver(changed);
        co_await w.until("closed", [&] { return buyers() == 0 && w.is_idle(); });
        w.sql("delete from learning.lesson_progress"); // only its grant unlocks lesson 11 now
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.until("nothing is due", [&] { return w.is_idle(); });
        CHECK(buyers() == 0);
        CHECK(w.decision_reason(changed.user_id, 12) == "course_closed");
        w.sql("delete from accounts.course_closures");
        co_await w.deliver(changed);
        co_await w.until("open again", [&] { return buyers() == 2 && w.is_idle(); });
        CHECK(w.decision_reason(changed.user_id, 11) == "stays_open");
        CHECK(w.query_number("select count(*) from access.v_grants where has_group_code") == 2);
        CHECK(w.count_events("grant_issued") == 2);
    });
}

TEST_CASE("a changed expiry reaches Boomstream, in both directions and without an audit")
{
    world w;
    set_up_course(w, {11, 12});
    const auto anna = w.add_user(101);
    const auto end_of = [&](const char* code) { return w.stub.buyers[code]["123456789"].end; };
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 2 && w.is_idle(); });
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("earlier", [&] {
            return end_of("SUB11") == "2090-06-30 23:59:59" && end_of("SUB12") == end_of("SUB11") &&
                   w.is_idle();
        });
        CHECK(w.query_number("select count(*) from access.v_pending_expiry_updates") == 0);
        co_await set_access_expiry(w, "now() - interval '1 minute'");
        co_await w.until(
            "closed", [&] { return end_of("SUB11") < "2090" && end_of("SUB12") < "2090" && w.is_idle(); });
        CHECK(w.decision_reason(anna, 11) == "access_ended");
        CHECK(w.grant_states_of(anna, 11) ==
              "confirmed"); // and is unlocked again as soon as the expiry is extended
        co_await set_access_expiry(w, "null");
        co_await w.until("open again", [&] {
            return end_of("SUB11") == never && end_of("SUB12") == never &&
                   w.decision_reason(anna, 11) == "passed";
        });
    });
    CHECK(w.stub.calls["addbuyer"] == 2);
    CHECK(w.stub.calls["updatebuyer"] == 6);
    CHECK(w.stub.calls["listbuyers"] == 0);
    CHECK(w.count_events("grant_issued") == 2);
}

TEST_CASE("an expiry that changes during an update call is sent after that call")
{
    world w;
    set_up_course(w, {11});
    w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        w.stub.latency = 300ms;
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("requested", [&] { return w.stub.calls["addbuyer"] == 1; });
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'"); // the buyer is not there yet
        co_await w.until("told", [&] { return w.stub.calls["updatebuyer"] == 1; });
        co_await set_access_expiry(w, "'2091-06-30 20:59:59+00'");
        co_await w.until("the last one",
            [&] { return w.stub.buyers["SUB11"]["123456789"].end == "2091-06-30 23:59:59" && w.is_idle(); });
    });
    CHECK(w.stub.calls["updatebuyer"] == 2);
}

TEST_CASE("a lesson revoked during an expiry update is revoked right after that call")
{
    world w;
    set_up_course(w, {11});
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.stub.latency = 1s;
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("told", [&] { return w.stub.calls["updatebuyer"] == 1; });
        w.stub.latency = 0s;
        (void)co_await w.request_manual_change(anna, 11, false);
        co_await w.wait_for_grant_state(anna, 11, "revoked");
    });
    CHECK(w.stub.count_buyers("SUB11") == 0);
}

TEST_CASE("a rejected expiry update is retried, and a lost buyer is recreated")
{
    world w;
    set_up_course(w, {11});
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.stub.next = {failure_mode::refuse_failed, failure_mode::not_found};
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("there again", [&] {
            return w.stub.calls["addbuyer"] == 2 &&
                   w.stub.buyers["SUB11"]["123456789"].end == "2090-06-30 23:59:59" && w.is_idle();
        });
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(w.stub.calls["updatebuyer"] == 2);
    CHECK(w.count_events("grant_issued") == 1);
}

TEST_CASE("a lesson revoked and granted again before the call is sent still gets its new expiry")
{
    world w;
    set_up_course(w, {11});
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'their resolution')");
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("planned",
            [&] { return w.query_number("select count(*) from access.buyers where extend") == 1; });
        (void)co_await w.request_manual_change(anna, 11, false);
        co_await w.until(
            "closing", [&] { return w.query_value("select closing from access.grants") == "t"; });
        const auto request = co_await w.request_manual_change(anna, 11, true);
        co_await w.until("open again", [&] { return w.request_state(request) == "done"; });
        w.sql("delete from accounts.boomstream_pause");
        co_await w.until("told", [&] { return w.is_idle(); });
    });
    REQUIRE(w.stub.count_buyers("SUB11") == 1);
    CHECK(w.stub.buyers["SUB11"].begin()->second.end == "2090-06-30 23:59:59");
    CHECK(w.stub.calls["deletebuyer"] == 0);
}

TEST_CASE("a subscription that two courses use ends with the last of them")
{
    constexpr std::int64_t other = 4711;
    world w;
    w.add_course();
    w.add_course(other);
    w.add_lesson(11);
    w.add_lesson(21, 2, other);
    w.attach_video(11, "MEDIA011", "SHARED");
    w.attach_video(21, "MEDIA021", "SHARED", 1, other);
    w.stub.videos = {{"MEDIA011", {}}, {"MEDIA021", {}}}; // so both keys see the subscription
    w.add_user(101);
    const auto end = [&] { return w.stub.buyers["SHARED"]["123456789"].end; };
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 1; });
        co_await w.wait_until_seen(other);
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("its course's", [&] { return end() == "2090-06-30 23:59:59" && w.is_idle(); });
        w.sql("insert into catalog.access_rules (course_id, scope, scope_id, rule)"
              " values (4711, 'course', 4711, 'always')");
        events::access_rule_changed e;
        e.course_id = e.scope_id = other;
        e.scope = "course";
        co_await w.deliver(e);
        co_await w.until("the other's", [&] { return end() == never && w.is_idle(); });
        co_await set_access_expiry(w, "'2080-06-30 20:59:59+00'", other);
        co_await w.until("the last one's", [&] { return end() == "2090-06-30 23:59:59" && w.is_idle(); });
    });
}

TEST_CASE("an expiry that is near is sent to Boomstream first")
{
    constexpr std::int64_t other = 4711;
    world w;
    set_up_course(w, {11, 12});
    w.add_course(other);
    w.add_lesson(21, 2, other);
    w.attach_video(21, "MEDIA021", "SUB21", 1, other);
    w.settings.budget.concurrency = 1;
    w.settings.call_deadline = 30s; // the late call below is held until we have checked
    w.add_user(101);
    w.sql("update catalog.courses set access_until = now() + interval '20 hours' where course_id = 4711;"
          "insert into catalog.access_rules (course_id, scope, scope_id, rule)"
          " values (4711, 'course', 4711, 'always')");
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 2 && w.is_idle(); });
        w.stub.next = {failure_mode::late}; // holds the only call
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.until("held", [&] { return w.stub.calls["addbuyer"] == 3; });
        co_await set_access_expiry(w, "'2090-06-30 20:59:59+00'");
        co_await w.until("planned",
            [&] { return w.query_number("select count(*) from access.buyers where extend") == 2; });
        co_await set_access_expiry(w, "null", other);
        co_await w.until("planned",
            [&] { return w.query_number("select count(*) from access.buyers where extend") == 3; });
        CHECK(
            w.query_value(
                "select course_id from access.buyers where due_at is not null order by rank, due_at limit 1") ==
            "4711");
        CHECK(w.query_value("select string_agg(course_id || ':' || waiting, ' ' order by course_id)"
                            " from access.v_pending_expiry_updates") == "4711:1 247644:2");
        w.sql("insert into accounts.course_closures select id, 4711 from accounts.users");
        co_await set_access_expiry(w, "null", other);
        co_await w.until("a deletion, which is not as urgent as the update was", [&] {
            return w.query_value("select rank from access.buyers where state = 'closing'") == "normal";
        });
        w.stub.release.set();
        co_await w.until("told", [&] { return w.is_idle(); });
    });
}

TEST_CASE("an unsent grant is withdrawn when nothing unlocks its lesson any more")
{
    world w;
    set_up_course(w, {11, 12});
    w.sql("update catalog.courses set boomstream_api_key_ciphertext = null"); // everything waits
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "pending");
        w.sql(
            "update learning.enrollments set left_at = now();"
            "insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
        co_await w.until(
            "taken back", [&] { return w.grant_states_of(anna, 11) == "(none)" && w.is_idle(); });
        CHECK(w.decision_reason(anna, 11) == "left_course");
        w.sql("update learning.enrollments set left_at = null"); // returning resumes access
        w.set_api_key("stub-key");
        events::course_connected e;
        e.course_id = course_id;
        e.source = "admin";
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 1);
}

namespace {

// One course whose students, rules, lessons and expiry change at random, with the matching events.
class random_school
{
public:
    random_school(world& w, std::uint64_t seed) : w_(w), random_(seed)
    {
        set_up_course(w, lessons_);
        for (int i = 0; i < 6; ++i)
            users_.push_back(w.add_user(101 + i, code_of(i)));
    }

    async::task<void> apply_random_change()
    {
        const int i = random_below(6);
        const auto stepik = std::to_string(101 + i);
        const auto lesson = lessons_[static_cast<std::size_t>(random_below(4))];
        switch (random_below(9)) {
        case 0:
        case 1:
        case 2:
            co_await w_.record_and_deliver_pass(101 + i, lesson);
            break;
        case 3:
        case 4: // leaves, or comes back
            w_.sql("update learning.enrollments set left_at = case when left_at is null then now() end"
                   " where stepik_user_id = " +
                   stepik);
            co_await reconcile_student(i);
            break;
        case 5: {
            static const std::vector<std::string> rules{
                "on_pass", "always", "on_enrollment", "manual", "with_previous"};
            w_.set_rule("lesson", lesson, rules[static_cast<std::size_t>(random_below(5))]);
            events::access_rule_changed e;
            e.course_id = course_id;
            e.scope = "lesson";
            e.scope_id = lesson;
            co_await w_.deliver(e);
            break;
        }
        case 6: {
            w_.sql(
                "update learning.stepik_lessons set removed_at = case when removed_at is null then now() end"
                " where lesson_id = " +
                std::to_string(lesson) +
                "; insert into learning.courses (course_id, structure_read_at) values (" +
                std::to_string(course_id) +
                ", now()) on conflict (course_id) do update set structure_read_at = now()");
            events::course_structure_synced e;
            e.course_id = course_id;
            co_await w_.deliver(e);
            break;
        }
        case 7: {
            static const std::vector<std::string> ends{"null", "now() - interval '1 day'",
                "now() + interval '40 days'", "now() + interval '400 days'"};
            co_await set_access_expiry(w_, ends[static_cast<std::size_t>(random_below(4))]);
            break;
        }
        default:
            (void)co_await w_.request_manual_change(
                users_[static_cast<std::size_t>(i)], lesson, random_below(2) == 0);
        }
    }

    // Checks that the lessons shown as unlocked on pages and in access explanations are those that play at Boomstream.
    void check_access_matches()
    {
        const auto now = format_moscow_time(base::now());
        for (int i = 0; i < 6; ++i) {
            std::set<std::int64_t> published, why, there;
            w_.owner().transact([&](db::transaction& tx) {
                const auto& user = users_[static_cast<std::size_t>(i)];
                const auto view = courses::read_student_snapshot(tx, user);
                for (const auto& c : view.courses)
                    courses::for_each_lesson(view, c, [&](const courses::visible_lesson& l) {
                        if (l.seen == courses::display_state::open)
                            published.insert(l.trail.lesson.id);
                        auto asked = l.trail;
                        evaluate_lesson_access(tx, asked);
                        if (asked.current_verdict.open)
                            why.insert(l.trail.lesson.id);
                    });
            });
            for (const auto lesson : lessons_) {
                const auto& buyers = w_.stub.buyers["SUB" + std::to_string(lesson)];
                if (const auto b = buyers.find(code_of(i)); b != buyers.end() && b->second.end > now)
                    there.insert(lesson);
            }
            CAPTURE(i);
            CHECK(published == there);
            CHECK(why == there);
        }
    }

private:
    static std::string code_of(int i) { return std::to_string(300000000 + i); }
    int random_below(int n) { return static_cast<int>(random_() % static_cast<unsigned>(n)); }
    async::task<void> reconcile_student(int i)
    {
        events::student_enrolled e;
        e.course_id = course_id;
        e.stepik_user_id = 101 + i;
        e.seen_at = base::now();
        co_await w_.deliver(e);
    }

    world& w_;
    std::mt19937_64 random_;
    std::vector<std::int64_t> lessons_{11, 12, 13, 14};
    std::vector<base::uuid> users_;
};

} // namespace

TEST_CASE("after any course changes, Boomstream converges to what the pages show")
{
    const char* given = std::getenv("TEST_SEED");
    const std::uint64_t seed = given ? std::strtoull(given, nullptr, 10) : std::random_device{}();
    std::cout << "a course at random: seed " << seed << " (TEST_SEED=<seed> runs it again)\n";
    CAPTURE(seed);
    world w;
    random_school school(w, seed);
    w.run_scenario([&]() -> async::task<void> {
        for (int step = 0; step < 15; ++step) {
            for (int i = 0; i < 3; ++i)
                co_await school.apply_random_change();
            co_await w.until("Boomstream has caught up", [&] {
                return w.is_idle() &&
                       w.query_number(
                           "select count(*) from access.grants where state in ('pending', 'requested')") == 0;
            });
            CAPTURE(step);
            school.check_access_matches();
        }
    });
}
