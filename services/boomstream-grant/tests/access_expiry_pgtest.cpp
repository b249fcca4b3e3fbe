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

void set_up_course(world& world, const std::vector<std::int64_t>& lessons)
{
    world.add_course();
    for (const auto id : lessons) {
        world.add_lesson(id);
        world.attach_video(id, "MEDIA0" + std::to_string(id), "SUB" + std::to_string(id));
    }
}

// Sets the expiry as an author would: an SQL expression, or null.
async::task<void> set_access_expiry(world& world, std::string until, std::int64_t course = course_id)
{
    world.sql("update catalog.courses set access_until = " + until +
              " where course_id = " + std::to_string(course));
    events::course_connected event;
    event.course_id = course;
    event.source = events::course_source::admin;
    co_await world.deliver(event);
}

} // namespace

TEST_CASE("Boomstream gets a student's own expiry, and nothing unlocks after it until it is removed")
{
    world world;
    set_up_course(world, {11, 12});
    events::entitlement_changed changed;
    changed.user_id = world.add_user(101);
    changed.course_id = course_id;
    const auto end_of = [&](const char* code) { return world.stub.buyers[code]["123456789"].end; };
    const auto ended = [&] {
        return world.query_number(
            "select count(*) from access.v_lesson_decision where reason = 'access_ended'");
    };
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until(
            "open", [&] { return world.count_events("grant_issued") == 1 && world.is_idle(); });
        world.sql("insert into accounts.student_expiries values ('" + base::to_string(changed.user_id) +
                  "', " + std::to_string(course_id) + ", '2090-06-30 20:59:59+00')");
        co_await world.deliver(changed);
        co_await world.until(
            "its end", [&] { return end_of("SUB11") == "2090-06-30 23:59:59" && world.is_idle(); });
        world.sql("update accounts.student_expiries set access_until = now() + interval '2 seconds'");
        co_await world.deliver(changed);
        co_await world.until(
            "its new end", [&] { return !end_of("SUB11").starts_with("2090") && world.is_idle(); });
        co_await world.until("the end has come", [&] {
            return world.query_number(
                       "select count(*) from accounts.student_expiries where access_until < now()") == 1;
        });
        co_await enqueue_due_students(world.daemons[0]->context);
        co_await world.until("the end, without an event", [&] { return ended() == 2 && world.is_idle(); });
        CHECK(parse_moscow_time(end_of("SUB11")).value() <= base::now());
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.until("nothing is due", [&] { return world.is_idle(); });
        CHECK(world.count_events("grant_issued") == 1);
        world.sql("delete from accounts.student_expiries");
        co_await world.deliver(changed);
        co_await world.until("open again", [&] {
            return world.count_events("grant_issued") == 2 && end_of("SUB11") == never && world.is_idle();
        });
        CHECK(ended() == 0);
    });
}

TEST_CASE("a closed course has no buyers, and reopening restores what the student had")
{
    world world;
    set_up_course(world, {11, 12});
    events::entitlement_changed changed;
    changed.user_id = world.add_user(101);
    changed.course_id = course_id;
    const auto buyers = [&] { return world.stub.buyers["SUB11"].size() + world.stub.buyers["SUB12"].size(); };
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("open", [&] { return buyers() == 1 && world.is_idle(); });
        world.sql("insert into accounts.course_closures (user_id, course_id) select id, " +
                  std::to_string(course_id) + " from accounts.users");
        co_await world.deliver(changed);
        co_await world.until("closed", [&] { return buyers() == 0 && world.is_idle(); });
        world.sql("delete from learning.lesson_progress"); // only its grant unlocks lesson 11 now
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.until("nothing is due", [&] { return world.is_idle(); });
        CHECK(buyers() == 0);
        CHECK(world.decision_reason(changed.user_id, 12) == "course_closed");
        world.sql("delete from accounts.course_closures");
        co_await world.deliver(changed);
        co_await world.until("open again", [&] { return buyers() == 2 && world.is_idle(); });
        CHECK(world.decision_reason(changed.user_id, 11) == "stays_open");
        CHECK(world.query_number("select count(*) from access.v_grants where has_group_code") == 2);
        CHECK(world.count_events("grant_issued") == 2);
    });
}

TEST_CASE("a changed expiry reaches Boomstream, in both directions and without an audit")
{
    world world;
    set_up_course(world, {11, 12});
    const auto anna = world.add_user(101);
    const auto end_of = [&](const char* code) { return world.stub.buyers[code]["123456789"].end; };
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.until(
            "open", [&] { return world.count_events("grant_issued") == 2 && world.is_idle(); });
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until("earlier", [&] {
            return end_of("SUB11") == "2090-06-30 23:59:59" && end_of("SUB12") == end_of("SUB11") &&
                   world.is_idle();
        });
        CHECK(world.query_number("select count(*) from access.v_pending_expiry_updates") == 0);
        co_await set_access_expiry(world, "now() - interval '1 minute'");
        co_await world.until("closed",
            [&] { return end_of("SUB11") < "2090" && end_of("SUB12") < "2090" && world.is_idle(); });
        CHECK(world.decision_reason(anna, 11) == "access_ended");
        // The grant stays confirmed, so extending the expiry unlocks the lesson again.
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
        co_await set_access_expiry(world, "null");
        co_await world.until("open again", [&] {
            return end_of("SUB11") == never && end_of("SUB12") == never &&
                   world.decision_reason(anna, 11) == "passed";
        });
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
    CHECK(world.stub.calls["updatebuyer"] == 6);
    CHECK(world.stub.calls["listbuyers"] == 0);
    CHECK(world.count_events("grant_issued") == 2);
}

TEST_CASE("an expiry that changes during an update call is sent after that call")
{
    world world;
    set_up_course(world, {11});
    world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        world.stub.latency = 300ms;
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("requested", [&] { return world.stub.calls["addbuyer"] == 1; });
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'"); // the buyer is not there yet
        co_await world.until("sent to Boomstream", [&] { return world.stub.calls["updatebuyer"] == 1; });
        co_await set_access_expiry(world, "'2091-06-30 20:59:59+00'");
        co_await world.until("the last one", [&] {
            return world.stub.buyers["SUB11"]["123456789"].end == "2091-06-30 23:59:59" && world.is_idle();
        });
    });
    CHECK(world.stub.calls["updatebuyer"] == 2);
}

TEST_CASE("a lesson revoked during an expiry update is revoked right after that call")
{
    world world;
    set_up_course(world, {11});
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.stub.latency = 1s;
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until("sent to Boomstream", [&] { return world.stub.calls["updatebuyer"] == 1; });
        world.stub.latency = 0s;
        (void)co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.wait_for_grant_state(anna, 11, "revoked");
    });
    CHECK(world.stub.count_buyers("SUB11") == 0);
}

TEST_CASE("a rejected expiry update is retried, and a lost buyer is recreated")
{
    world world;
    set_up_course(world, {11});
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.stub.next_faults = {failure_mode::refuse_failed, failure_mode::not_found};
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until("there again", [&] {
            return world.stub.calls["addbuyer"] == 2 &&
                   world.stub.buyers["SUB11"]["123456789"].end == "2090-06-30 23:59:59" && world.is_idle();
        });
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(world.stub.calls["updatebuyer"] == 2);
    CHECK(world.count_events("grant_issued") == 1);
}

TEST_CASE("a lesson revoked and granted again before the call is sent still gets its new expiry")
{
    world world;
    set_up_course(world, {11});
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.sql(
            "insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'their resolution')");
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until("planned",
            [&] { return world.query_number("select count(*) from access.buyers where extend") == 1; });
        (void)co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until(
            "closing", [&] { return world.query_value("select closing from access.grants") == "t"; });
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/true);
        co_await world.until("open again", [&] { return world.request_state(request) == "done"; });
        world.sql("delete from accounts.boomstream_pause");
        co_await world.until("sent to Boomstream", [&] { return world.is_idle(); });
    });
    REQUIRE(world.stub.count_buyers("SUB11") == 1);
    CHECK(world.stub.buyers["SUB11"].begin()->second.end == "2090-06-30 23:59:59");
    CHECK(world.stub.calls["deletebuyer"] == 0);
}

TEST_CASE("a subscription that two courses use ends with the last of them")
{
    constexpr std::int64_t other = 4711;
    world world;
    world.add_course();
    world.add_course(other);
    world.add_lesson(11);
    world.add_lesson(21, /*tasks=*/2, other);
    world.attach_video(11, "MEDIA011", "SHARED");
    world.attach_video(21, "MEDIA021", "SHARED", 1, other);
    world.stub.videos = {{"MEDIA011", {}}, {"MEDIA021", {}}}; // so both keys see the subscription
    world.add_user(101);
    const auto end = [&] { return world.stub.buyers["SHARED"]["123456789"].end; };
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("open", [&] { return world.count_events("grant_issued") == 1; });
        co_await world.wait_until_seen(other);
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until(
            "its course's", [&] { return end() == "2090-06-30 23:59:59" && world.is_idle(); });
        world.sql("insert into catalog.access_rules (course_id, scope, scope_id, rule)"
                  " values (4711, 'course', 4711, 'always')");
        events::access_rule_changed event;
        event.course_id = event.scope_id = other;
        event.scope = events::rule_scope::course;
        co_await world.deliver(event);
        co_await world.until("the other's", [&] { return end() == never && world.is_idle(); });
        co_await set_access_expiry(world, "'2080-06-30 20:59:59+00'", other);
        co_await world.until(
            "the last one's", [&] { return end() == "2090-06-30 23:59:59" && world.is_idle(); });
    });
}

TEST_CASE("an expiry that is near is sent to Boomstream first")
{
    constexpr std::int64_t other = 4711;
    world world;
    set_up_course(world, {11, 12});
    world.add_course(other);
    world.add_lesson(21, /*tasks=*/2, other);
    world.attach_video(21, "MEDIA021", "SUB21", 1, other);
    world.settings.budget.concurrency = 1;
    world.settings.call_deadline = 30s; // the late call below is held until we have checked
    world.add_user(101);
    world.sql("update catalog.courses set access_until = now() + interval '20 hours' where course_id = 4711;"
              "insert into catalog.access_rules (course_id, scope, scope_id, rule)"
              " values (4711, 'course', 4711, 'always')");
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until(
            "open", [&] { return world.count_events("grant_issued") == 2 && world.is_idle(); });
        world.stub.next_faults = {failure_mode::late}; // holds the only call
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.until("held", [&] { return world.stub.calls["addbuyer"] == 3; });
        co_await set_access_expiry(world, "'2090-06-30 20:59:59+00'");
        co_await world.until("planned",
            [&] { return world.query_number("select count(*) from access.buyers where extend") == 2; });
        co_await set_access_expiry(world, "null", other);
        co_await world.until("planned",
            [&] { return world.query_number("select count(*) from access.buyers where extend") == 3; });
        CHECK(
            world.query_value(
                "select course_id from access.buyers where due_at is not null order by rank, due_at limit 1") ==
            "4711");
        CHECK(world.query_value("select string_agg(course_id || ':' || waiting, ' ' order by course_id)"
                                " from access.v_pending_expiry_updates") == "4711:1 247644:2");
        world.sql("insert into accounts.course_closures select id, 4711 from accounts.users");
        co_await set_access_expiry(world, "null", other);
        co_await world.until("a deletion, which is not as urgent as the update was", [&] {
            return world.query_value("select rank from access.buyers where state = 'closing'") == "normal";
        });
        world.stub.release.set();
        co_await world.until("sent to Boomstream", [&] { return world.is_idle(); });
    });
}

TEST_CASE("an unsent grant is withdrawn when nothing unlocks its lesson any more")
{
    world world;
    set_up_course(world, {11, 12});
    world.sql("update catalog.courses set boomstream_api_key_ciphertext = null"); // everything waits
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "pending");
        world.sql(
            "update learning.enrollments set left_at = now();"
            "insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
        co_await world.until(
            "taken back", [&] { return world.grant_states_of(anna, 11) == "(none)" && world.is_idle(); });
        CHECK(world.decision_reason(anna, 11) == "left_course");
        world.sql("update learning.enrollments set left_at = null"); // returning resumes access
        world.set_api_key("stub-key");
        events::course_connected event;
        event.course_id = course_id;
        event.source = events::course_source::admin;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 1);
}

namespace {

// One course whose students, rules, lessons and expiry change at random, with the matching events.
class random_school
{
public:
    random_school(world& world, std::uint64_t seed) : world_(world), random_(seed)
    {
        set_up_course(world, lessons_);
        for (int i = 0; i < 6; ++i)
            users_.push_back(world.add_user(101 + i, code_of(i)));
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
            co_await world_.record_and_deliver_pass(101 + i, lesson);
            break;
        case 3:
        case 4: // leaves, or comes back
            world_.sql("update learning.enrollments set left_at = case when left_at is null then now() end"
                       " where stepik_user_id = " +
                       stepik);
            co_await reconcile_student(i);
            break;
        case 5: {
            static const std::vector<std::string> rules{
                "on_pass", "always", "on_enrollment", "manual", "with_previous"};
            world_.set_rule("lesson", lesson, rules[static_cast<std::size_t>(random_below(5))]);
            events::access_rule_changed event;
            event.course_id = course_id;
            event.scope = events::rule_scope::lesson;
            event.scope_id = lesson;
            co_await world_.deliver(event);
            break;
        }
        case 6: {
            world_.sql(
                "update learning.stepik_lessons set removed_at = case when removed_at is null then now() end"
                " where lesson_id = " +
                std::to_string(lesson) +
                "; insert into learning.courses (course_id, structure_read_at) values (" +
                std::to_string(course_id) +
                ", now()) on conflict (course_id) do update set structure_read_at = now()");
            events::course_structure_synced e;
            e.course_id = course_id;
            co_await world_.deliver(e);
            break;
        }
        case 7: {
            static const std::vector<std::string> ends{"null", "now() - interval '1 day'",
                "now() + interval '40 days'", "now() + interval '400 days'"};
            co_await set_access_expiry(world_, ends[static_cast<std::size_t>(random_below(4))]);
            break;
        }
        default:
            (void)co_await world_.request_manual_change(
                users_[static_cast<std::size_t>(i)], lesson, random_below(2) == 0);
        }
    }

    // Checks that the lessons shown as unlocked on pages and in access explanations are those that play at Boomstream.
    void check_access_matches()
    {
        const auto now = format_moscow_time(base::now());
        for (int i = 0; i < 6; ++i) {
            std::set<std::int64_t> published, open_by_trail, playable;
            world_.owner().transact([&](db::transaction& tx) {
                const auto& user = users_[static_cast<std::size_t>(i)];
                const auto view = courses::read_student_snapshot(tx, user);
                for (const auto& c : view.courses)
                    courses::for_each_lesson(view, c, [&](const courses::visible_lesson& visible) {
                        if (visible.state == courses::display_state::open)
                            published.insert(visible.trail.lesson.id);
                        auto trail = visible.trail;
                        evaluate_lesson_access(tx, trail);
                        if (trail.verdict.open)
                            open_by_trail.insert(visible.trail.lesson.id);
                    });
            });
            for (const auto lesson : lessons_) {
                const auto& buyers = world_.stub.buyers["SUB" + std::to_string(lesson)];
                if (const auto b = buyers.find(code_of(i)); b != buyers.end() && b->second.end > now)
                    playable.insert(lesson);
            }
            CAPTURE(i);
            CHECK(published == playable);
            CHECK(open_by_trail == playable);
        }
    }

private:
    static std::string code_of(int i) { return std::to_string(300000000 + i); }
    int random_below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
    async::task<void> reconcile_student(int i)
    {
        events::student_enrolled event;
        event.course_id = course_id;
        event.stepik_user_id = 101 + i;
        event.seen_at = base::now();
        co_await world_.deliver(event);
    }

    world& world_;
    std::mt19937_64 random_;
    std::vector<std::int64_t> lessons_{11, 12, 13, 14};
    std::vector<base::uuid> users_;
};

} // namespace

TEST_CASE("after any course changes, Boomstream converges to what the pages show")
{
    const char* seed_text = std::getenv("TEST_SEED");
    const std::uint64_t seed = seed_text ? std::strtoull(seed_text, nullptr, 10) : std::random_device{}();
    std::cout << "a course at random: seed " << seed << " (TEST_SEED=<seed> runs it again)\n";
    CAPTURE(seed);
    world world;
    random_school school(world, seed);
    world.run_scenario([&]() -> async::task<void> {
        for (int step = 0; step < 15; ++step) {
            for (int i = 0; i < 3; ++i)
                co_await school.apply_random_change();
            co_await world.until("Boomstream has caught up", [&] {
                return world.is_idle() &&
                       world.query_number(
                           "select count(*) from access.grants where state in ('pending', 'requested')") == 0;
            });
            CAPTURE(step);
            school.check_access_matches();
        }
    });
}
