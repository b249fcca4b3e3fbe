// Undoing a mistaken manual request restores the previous state.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lesson 11 is passed and open by its rule; 12 is not passed; 13 was closed manually long ago.
struct undo_fixture : world
{
    base::uuid anna{};

    undo_fixture()
    {
        add_course();
        for (const std::int64_t id : {11, 12, 13}) {
            add_lesson(id);
            attach_video(id, "MEDIA0" + std::to_string(id), "SUB" + std::to_string(id));
        }
        anna = add_user(101);
    }

    async::task<void> set_up()
    {
        co_await record_and_deliver_pass(101, 11);
        co_await record_and_deliver_pass(101, 13);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        co_await wait_for_grant_state(anna, 13, "confirmed");
        co_await request_manual_change(anna, 13, /*is_grant=*/false);
        co_await wait_for_grant_state(anna, 13, "revoked");
    }

    // The grant states of the three lessons, and then their decision reasons.
    std::string all_states()
    {
        return grant_states_of(anna, 11) + " " + grant_states_of(anna, 12) + " " + grant_states_of(anna, 13) +
               " " + decision_reason(anna, 11) + " " + decision_reason(anna, 12) + " " +
               decision_reason(anna, 13);
    }
};

} // namespace

TEST_CASE("undoing a revoke of all lessons restores only those that were unlocked")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.set_up();
        const auto before = fixture.all_states();
        std::map<std::int64_t, base::uuid> requests;
        for (const std::int64_t id : {11, 12, 13})
            requests[id] = co_await fixture.request_manual_change(fixture.anna, id, /*is_grant=*/false);
        co_await fixture.until("closed",
            [&] { return fixture.grant_states_of(fixture.anna, 11) == "revoked" && fixture.is_idle(); });
        CHECK(fixture.decision_reason(fixture.anna, 12) == "locked_manually");
        for (const auto& [lesson, request] : requests) {
            const auto kind = events::manual_request_kind::revoke;
            co_await fixture.request_undo(request, kind, fixture.anna, lesson);
        }
        co_await fixture.until(
            "as before", [&] { return fixture.all_states() == before && fixture.is_idle(); });
        co_await fixture.until("answered", [&] { return fixture.request_state(requests[11]) == "refused"; });
    });
    CHECK(fixture.stub.has_buyer("SUB11", "123456789"));
    CHECK_FALSE(fixture.stub.has_buyer("SUB12", "123456789"));
    CHECK_FALSE(fixture.stub.has_buyer("SUB13", "123456789"));
    // Not manual.
    CHECK(fixture.query_value("select cause from access.v_grants where lesson_id = 11") == "on_pass");
    CHECK(fixture.query_value("select close_reason from access.v_lesson_decision where lesson_id = 13") ==
          "refund");
}

TEST_CASE("undoing a grant of all lessons locks those that no rule unlocks")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.set_up();
        const auto before = fixture.all_states();
        std::map<std::int64_t, base::uuid> requests;
        for (const std::int64_t id : {11, 12, 13})
            requests[id] = co_await fixture.request_manual_change(fixture.anna, id, /*is_grant=*/true);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "confirmed");
        co_await fixture.wait_for_grant_state(fixture.anna, 13, "confirmed");
        for (const auto& [lesson, request] : requests) {
            const auto kind = events::manual_request_kind::grant;
            co_await fixture.request_undo(request, kind, fixture.anna, lesson);
        }
        co_await fixture.until(
            "as before", [&] { return fixture.all_states() == before && fixture.is_idle(); });
        CHECK_FALSE(fixture.stub.has_buyer("SUB12", "123456789"));

        // The rules hold as before: what is passed later unlocks, and stays.
        co_await fixture.record_and_deliver_pass(101, 12);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "confirmed");
    });
    CHECK(fixture.stub.has_buyer("SUB12", "123456789"));
}

TEST_CASE("an undo that arrives before its request still applies")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.set_up();
        events::grant_revoke_requested late;
        late.request_id = base::new_uuid();
        late.user_id = fixture.anna;
        late.course_id = course_id;
        late.lesson_id = 11;
        late.actor = "anna";
        late.reason = "a mistake";
        const auto kind = events::manual_request_kind::revoke;
        co_await fixture.request_undo(late.request_id, kind, fixture.anna, 11);
        co_await fixture.deliver(late, "boomstream-grant.requests");
        co_await fixture.until("answered",
            [&] { return fixture.request_state(late.request_id) == "refused" && fixture.is_idle(); });
        CHECK(fixture.grant_states_of(fixture.anna, 11) == "confirmed");
        CHECK(fixture.decision_reason(fixture.anna, 11) == "passed");
    });
    CHECK(fixture.count_events("grant_revoked") == 1); // of lesson 13
}

TEST_CASE("undoing a revoke restores a lesson that no rule would unlock now")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.set_up();
        // One lesson's rule has changed since it unlocked, and then the student has left the course.
        co_await fixture.record_and_deliver_pass(101, 12);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "confirmed");
        fixture.set_rule("lesson", 12, "manual");
        fixture.sql("update learning.enrollments set left_at = now()");
        events::access_rule_changed event;
        event.course_id = course_id;
        event.scope = events::rule_scope::lesson;
        event.scope_id = 12;
        co_await fixture.deliver(event);
        co_await fixture.until("stays",
            [&] { return fixture.decision_reason(fixture.anna, 12) == "stays_open" && fixture.is_idle(); });
        CHECK(fixture.decision_reason(fixture.anna, 11) == "stays_open");
        const auto before = fixture.all_states();
        const auto first = co_await fixture.request_manual_change(fixture.anna, 11, /*is_grant=*/false);
        const auto second = co_await fixture.request_manual_change(fixture.anna, 12, /*is_grant=*/false);
        co_await fixture.wait_for_grant_state(fixture.anna, 11, "revoked");
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "revoked");
        const auto kind = events::manual_request_kind::revoke;
        co_await fixture.request_undo(first, kind, fixture.anna, 11);
        co_await fixture.request_undo(second, kind, fixture.anna, 12);
        co_await fixture.until(
            "as before", [&] { return fixture.all_states() == before && fixture.is_idle(); });
    });
    CHECK(fixture.stub.count_buyers("SUB11") == 1);
    CHECK(fixture.stub.count_buyers("SUB12") == 1);
}

TEST_CASE("undoing both a manual grant and a manual revoke leaves the lesson locked by its rule")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        const auto opened = co_await fixture.request_manual_change(fixture.anna, 12, /*is_grant=*/true);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "confirmed");
        const auto closed = co_await fixture.request_manual_change(fixture.anna, 12, /*is_grant=*/false);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "revoked");
        co_await fixture.request_undo(opened, events::manual_request_kind::grant, fixture.anna, 12);
        co_await fixture.request_undo(closed, events::manual_request_kind::revoke, fixture.anna, 12);
        co_await fixture.until("as before", [&] {
            return fixture.decision_reason(fixture.anna, 12) == "not_passed" &&
                   fixture.grant_states_of(fixture.anna, 12) == "(none)";
        });
        co_await fixture.until("no work is left", [&] { return fixture.is_idle(); });
    });
    CHECK(fixture.stub.count_buyers("SUB12") == 0);
}

TEST_CASE("a manual request is executed even if its event was lost, and an unrecorded one is not")
{
    undo_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        const auto user = base::to_string(fixture.anna);
        fixture.sql(
            "insert into accounts.requests (request_id, kind, course_id, lesson_id, user_id, actor, reason,"
            " requested_at) values (gen_random_uuid(), 'grant', 247644, 12, '" +
            user + "', 'olga', 'was ill', now() - interval '2 minutes')");
        co_await enqueue_unfinished_students(fixture.daemons[0]->context);
        co_await fixture.wait_for_grant_state(fixture.anna, 12, "confirmed");
        CHECK(fixture.query_value("select actor || ': ' || reason from access.requests") == "olga: was ill");

        events::grant_requested forged;
        forged.request_id =
            base::parse_uuid(fixture.query_value("select request_id from access.requests")).value();
        forged.user_id = fixture.anna;
        forged.course_id = course_id;
        forged.lesson_id = 13; // the request was about another
        forged.actor = "admin-token";
        const auto envelope = events::wrap("test", forged);
        const auto* entry = fixture.daemons[0]->subscriptions.find(
            "boomstream-grant.requests", envelope.type, envelope.version);
        events::message_context context;
        context.envelope = envelope;
        const auto verdict = co_await entry->handler(context);
        CHECK(verdict.what() == events::verdict::kind::dead_letter);
        co_await fixture.until("nothing to do", [&] { return fixture.is_idle(); });
        CHECK(fixture.grant_states_of(fixture.anna, 13) == "(none)");
    });
}
