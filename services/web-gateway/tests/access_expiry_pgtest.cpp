// Access expiry for courses and students, and enrollment: on pages, in the API and in previews.
#include "classroom_fixture.hpp"

#include "storage/accounts/identities.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/catalog/courses.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

void publish_expired(running_gateway& gateway)
{
    gateway.run([&]() -> async::task<void> {
        co_await gateway.db().transact([](db::transaction& tx) { publish_access_ended(tx); });
    });
}

reply explain_access(classroom& school, int lesson)
{
    return school.gateway.call("GET",
        "/v1/access-explanation?lang=en&course=5&user=" + school.anna + "&lesson=" + std::to_string(lesson));
}

} // namespace

TEST_CASE("after access expires, every page shows the date and nothing can be watched")
{
    classroom school;
    school.sign_in();
    const auto watch = [&] {
        return school.browser.post(
            "/lessons/501/watch", {{"csrf", school.browser.csrf()}, {"course", "5"}, {"part", "1"}});
    };
    school.gateway.sql("update catalog.courses set access_until = now() + interval '1 hour'");
    CHECK(school.dashboard().contains("<small>Videos available until "));
    CHECK(school.browser.get("/lessons/501").contains("Videos available until "));
    CHECK(school.browser.get("/lessons/501").contains(">Watch</span></button>"));
    REQUIRE(watch().header("Location") == "/lessons/501?course=5#part-1");
    const auto response = school.browser.get("/lessons/501");
    const auto link = response.text.substr(response.text.find("/play/"), 70);
    publish_expired(school.gateway);
    CHECK(school.gateway.count_events("access_ended") == 0);

    // As if the hour had gone by.
    school.gateway.sql("update catalog.courses set access_until = '2026-01-05 12:00+00'");
    const auto page = school.browser.get("/lessons/501");
    CHECK(page.contains("” expired on 5 January 2026."));
    CHECK_FALSE(page.contains("Watch</span></button>"));
    // A play link that was issued before the expiry no longer works.
    CHECK(school.browser.get(link, {{"Sec-Fetch-Dest", "iframe"}}).status == 403);
    CHECK(watch().header("Location") == "/lessons/501?course=5");
    CHECK(school.dashboard().contains("<small>Video access expired on 5 January 2026</small>"));
    for (const int lesson : {501, 502, 504}) {
        CHECK(has(lesson_html(school.dashboard(), lesson), "” expired on 5 January 2026."));
        CHECK(explain_access(school, lesson).at("/stage") == "access_ended");
    }
    CHECK(explain_access(school, 501).at("/open") == "false");
    CHECK(school.gateway.call("GET", "/v1/courses/5/analytics").pluck("/lessons", "opened") ==
          std::vector<std::string>{"0", "0", "0", "0"});
    publish_expired(school.gateway);
    publish_expired(school.gateway);
    // Published once per expiry, for consumers that do not track the time.
    CHECK(school.gateway.count_events("access_ended") == 1);
    CHECK(
        school.gateway.last_event("access_ended").at("/data/access_until") == "2026-01-05T12:00:00.000000Z");

    school.gateway.sql("update catalog.courses set access_until = now() + interval '8 days'");
    CHECK_FALSE(school.dashboard().contains("Videos available until "));
    school.gateway.sql("update catalog.courses set access_until = null");
    CHECK(school.browser.get("/lessons/501").contains(">Watch</span></button>"));
    CHECK(explain_access(school, 501).at("/open") == "true");
}

TEST_CASE("an earlier expiry date must confirm the number of affected students, and a later one need not")
{
    classroom school;
    const auto put = [&](const std::string& body) {
        return school.gateway.call("PUT", "/v1/courses/5", body);
    };
    const auto before = school.gateway.database_snapshot();
    const auto refused = put(R"({"access_until": "2090-01-01T00:00:00Z"})");
    CHECK(refused.error_summary() == "400 invalid_value students_losing_access");
    CHECK(has(refused.at("/message"), "\"students_losing_access\": 1"));
    const auto tried = put(R"({"access_until": "2090-01-01T00:00:00Z", "dry_run": true})");
    CHECK(tried.status == 200);
    CHECK(tried.at("/students_losing_access") == "1");
    CHECK(tried.at("/access_until") == "2090-01-01T00:00:00.000000Z");
    CHECK(school.gateway.database_snapshot() == before);

    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z", "students_losing_access": 1})").status == 200);
    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z"})").status == 200); // unchanged
    CHECK(put(R"({"access_until": "2091-01-01T00:00:00Z"})").status == 200);
    CHECK(put(R"({"access_until": "2090-06-01T00:00:00Z"})").error_summary() ==
          "400 invalid_value students_losing_access");
    CHECK(put(R"({"access_until": null})").status == 200);
    // Nobody has anything to lose.
    school.gateway.sql("delete from fixture.v_grants where state = 'confirmed'");
    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z"})").status == 200);
}

TEST_CASE("an individual expiry locks unpurchased lessons on every page until it is removed", "[own end]")
{
    classroom school;
    school.sign_in();
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto page = "/admin/students/" + school.anna;
    const auto api = "/v1/users/" + school.anna + "/courses/5/access-expiry";
    const auto send = [&](const std::string& action, const std::string& day) {
        return clara.post(
            page + "/access-expiry", {{"csrf", clara.csrf()}, {"course", "5"}, {"access_until", day},
                                         {"reason", "spring group"}, {"intent", action}});
    };
    CHECK(clara.get(page).contains("Unlocked lessons that this date applies to: 1."));
    CHECK(clara.get(page + "/courses/5/closure").contains("the student will lose: 1."));
    school.gateway.sql("update catalog.courses set access_until = '2090-01-01'");
    const auto later = send("set", "2101-01-01");
    CHECK(later.status == 422);
    CHECK((later.contains("Check the year in the end date.</p>") && later.contains("value=\"2101-01-01\"") &&
           later.contains("value=\"spring group\"")));
    CHECK(send("set", "").status == 422);
    CHECK(send("set", "0026-01-05").status == 422);
    CHECK(school.gateway.count_events("entitlement_changed") == 0);

    CHECK(send("set", "2026-01-05").status == 303);
    CHECK(send("set", "2026-01-05").status == 303);
    CHECK(school.gateway.count_events("entitlement_changed") == 1);
    CHECK(school.dashboard().contains("<small>Video access expired on 5 January 2026</small>"));
    CHECK(school.browser.get("/lessons/501").contains("” expired on 5 January 2026."));
    CHECK(explain_access(school, 501).at("/stage") == "access_ended");
    CHECK(explain_access(school, 501).at("/trail/access_until") == "2026-01-05T23:59:59.000000Z");
    school.gateway.sql("update accounts.users set time_zone = 'Asia/Tokyo' where first_name = 'Anna'");
    CHECK(school.browser.get("/lessons/501").contains("expired on 6 January 2026."));
    CHECK(has(explain_access(school, 501).at("/student/sentence"), "expired on 2026-01-06."));
    school.gateway.sql("update accounts.users set time_zone = 'UTC'");
    CHECK(clara.get(page).contains("Access expiry date set: ends 5 January 2026"));
    CHECK(clara.get(page).contains("spring group"));
    const auto data = school.browser.get("/profile/export");
    CHECK((data.contains("2026-01-05T23:59:59") && !data.contains("spring group")));

    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, lesson_id, since, until, cause)"
        " values ('billing', '" +
        school.anna + "', 5, 501, '2026-01-01', '2080-01-01', 'bought')");
    CHECK(explain_access(school, 501).at("/open") == "true");
    CHECK(explain_access(school, 502).at("/stage") == "access_ended");
    CHECK(school.dashboard().contains(
        "Video access expired on 5 January 2026, except purchased or gifted videos"));
    CHECK(clara.get(page).contains(
        "1 lesson (bought): available until 31 December 2079, regardless of this setting."));
    CHECK(school.gateway.call("GET", api).at("/stays_open/0/lessons") == "1");

    CHECK(school.gateway.call("PUT", api, R"({"access_until": "2070-01-01T00:00:00Z"})").error_summary() ==
          "400 missing_field reason");
    CHECK(school.gateway.call("PUT", api, R"({"access_until": "2070-01-01T00:00:00Z", "reason": "x"})")
              .status == 200);
    CHECK(explain_access(school, 502).at("/stage") == "requested");
    const auto olga = school.add_member("olga@example.net", "444444444", R"({"role": "support"})");
    CHECK(school.call_with_key(school.create_api_key(olga, {"grants"}), "DELETE", api, R"({"reason": "x"})")
              .status == 403);
    CHECK(school.gateway.call("DELETE", api, R"({"reason": "x"})").at("/access_until") == "null");
    CHECK(clara.get(page).contains("Access expiry date removed"));

    // The expiry survives an account merge, and is removed with a deleted account.
    CHECK(send("set", "2026-01-05").status == 303);
    school.browser.post("/dashboard/check", {{"csrf", school.browser.csrf()}, {"course", "5"}});
    REQUIRE(school.gateway.count_rows("accounts.requests where stepik_user_id is not null") == 1);
    const auto other = school.add_member("other@example.org", "555555555");
    CHECK(school.gateway
              .call("POST", "/v1/users/" + other + "/merge",
                  R"({"from": "anna@example.org", "dry_run": false, "reason": "x"})")
              .status == 200);
    CHECK(school.gateway.query_value(
              "select string_agg(user_id::text, ' ') from accounts.student_expiries") == other);
    school.gateway.call("DELETE", "/v1/users/" + other, R"({"reason": "asked for it"})");
    CHECK(school.gateway.count_rows("accounts.requests where stepik_user_id is not null") == 0);
    CHECK(school.gateway.count_rows("accounts.student_expiries") == 0);
}

TEST_CASE(
    "a student's later date outlasts the course's end, and no unlock is accepted without it", "[own end]")
{
    classroom school;
    school.sign_in();
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto student = "/v1/users/" + school.anna;
    const auto unlock = [&] {
        return school.gateway.call("POST", student + "/lessons",
            R"({"course": 5, "action": "open", "lessons": [504], "reason": "ill"})");
    };
    school.gateway.sql("update catalog.courses set access_until = '2026-01-05 12:00+00'");
    CHECK(unlock().error_summary() == "400 invalid_value course");
    CHECK(school.gateway.count_rows("accounts.requests") == 0);

    REQUIRE(school.gateway
                .call("PUT", student + "/courses/5/access-expiry",
                    R"({"access_until": "2080-01-01T12:00:00Z", "reason": "ill"})")
                .status == 200);
    CHECK(school.browser.get("/lessons/501").contains(">Watch</span></button>"));
    CHECK_FALSE(school.dashboard().contains("expired"));
    CHECK(unlock().status == 202);

    school.gateway.sql("update catalog.courses set access_until = null");
    const auto tried = school.gateway.call(
        "PUT", "/v1/courses/5", R"({"access_until": "2070-01-01T00:00:00Z", "dry_run": true})");
    CHECK(tried.at("/students_losing_access") == "0");
    CHECK(tried.at("/students_outlasting/0/user_id") == school.anna);
    const auto question = clara.post(
        "/admin/courses/5", {{"csrf", clara.csrf()}, {"title", ""}, {"access_until", "2070-01-01"}});
    CHECK(question.contains(
        "1 student has their own end date and keeps access longer: Anna (1 January 2080)."));
    CHECK(school.gateway.count_rows("catalog.courses where access_until is not null") == 0);

    REQUIRE(school.gateway.call("PUT", student + "/courses/5/closure", R"({"reason": "x"})").status == 200);
    CHECK(unlock().error_summary() == "400 invalid_value course");
}

TEST_CASE("a closed course shows the author's message everywhere and plays nothing, until it is reopened")
{
    classroom school;
    school.sign_in();
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto page = "/admin/students/" + school.anna + "/courses/5/closure";
    const auto api = "/v1/users/" + school.anna + "/courses/5/closure";
    const auto close = [&](const std::string& reason) {
        return clara.post(page, {{"csrf", clara.csrf()}, {"intent", "close"}, {"reason", reason},
                                    {"message_to_student", "Write to me."}});
    };
    const auto has_access = [&] {
        return school.gateway.query_value(
            "select bool_or(has_access) from accounts.v_course_students where user_id = '" + school.anna +
            "'");
    };
    school.gateway.sql("insert into fixture.v_entitlements (slice, user_id, course_id, since, source, cause)"
                       " values ('billing', '" +
                       school.anna + "', 5, '2026-01-01', '17', 'bought')");
    CHECK(clara.get("/admin/students/" + school.anna).contains(page));

    // The page names the author's other course that plays the same video, and no stranger's.
    school.gateway.add_course(6);
    school.gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, videos)
    select gen_random_uuid(), user_id, 6, 501, 'COPY', state, '{AAAAAAAA}' from fixture.v_grants where lesson_id = 501)");
    const auto names_copy = [&] { return clara.get(page).contains("/courses/6/closure"); };
    CHECK_FALSE(names_copy());
    school.gateway.sql("insert into accounts.user_roles (user_id, role, course_id)"
                       " select user_id, role, 6 from accounts.user_roles where role = 'author'");
    CHECK((names_copy() && !clara.get(page).contains("All videos of this course stop")));
    school.gateway.sql("delete from fixture.v_grants where course_id = 6");
    CHECK((!names_copy() && clara.get(page).contains("All videos of this course stop")));

    // Four digits: the students in the audience "stopped at 504", enrolled, who passed 501, and who have 501
    // unlocked. " marked" follows if the list of contacts shows the closure.
    const auto counts_and_mark = [&] {
        const auto figures = school.gateway.call("GET", "/v1/courses/5/analytics");
        return school.gateway.query_value(
                   "select count(*) from accounts.audience_members('stopped_at', null, 504, '{5}', true, '')") +
               figures.at("/enrolled") + figures.at("/lessons/0/passed") + figures.at("/lessons/0/opened") +
               (clara.get("/admin/students?course=5").contains("” is closed for this student") ? " marked"
                                                                                               : "");
    };
    CHECK(counts_and_mark() == "1111");
    const auto refused = close(std::string(501, 'x'));
    CHECK((refused.status == 422 && refused.contains("value=\"Write to me.\"")));
    CHECK(close("leaks videos").status == 303);
    CHECK(close("leaks videos").status == 303);
    CHECK(school.gateway.count_events("entitlement_changed") == 1);

    const std::string sentence = "” for you. Write to me.";
    CHECK((school.dashboard().contains(sentence) && !school.dashboard().contains("Next lesson")));
    CHECK(school.browser.get("/lessons/501").contains(sentence));
    CHECK(explain_access(school, 501).at("/stage") == "course_closed");
    CHECK_FALSE(school.browser
            .post("/lessons/501/watch", {{"csrf", school.browser.csrf()}, {"course", "5"}, {"part", "1"}})
            .contains("/play/"));
    CHECK(has_access() == "f");
    CHECK(counts_and_mark() == "0000 marked");
    CHECK_FALSE(clara.get("/admin/students/csv?q=anna").text.ends_with(",\r\n")); // the day of the closure
    school.gateway.sql("update fixture.v_lesson_state set passed = true, earliest_passed_at = now()");
    CHECK_FALSE(school.dashboard().contains("Course completed!"));
    const auto data = school.browser.get("/profile/export");
    CHECK((data.contains("Write to me.") && !data.contains("leaks videos")));
    CHECK(clara.get("/admin/students/" + school.anna).contains("Course closed for the student"));

    CHECK(school.gateway.call("DELETE", api, "{}").error_summary() == "400 missing_field reason");
    CHECK(school.gateway.call("DELETE", api, R"({"reason": "x"})").at("/is_closed") == "false");
    CHECK(explain_access(school, 501).at("/open") == "true");
    CHECK(has_access() == "t");
    CHECK(school.gateway.count_rows("accounts.outbox o where o::text like '%course-reopened/%'") == 1);
    CHECK(school.dashboard().contains("Course completed!"));

    CHECK(school.gateway.call("PUT", api, R"({"reason": "x", "message_to_student": "Bye."})")
              .at("/is_closed") == "true");
    const auto other = school.add_member("other@example.org", "555555555");
    CHECK(school.gateway
              .call("POST", "/v1/users/" + other + "/merge",
                  R"({"from": "anna@example.org", "dry_run": false, "reason": "x"})")
              .status == 200);
    CHECK(school.gateway.call("GET", "/v1/users/" + other + "/courses/5/closure").at("/message_to_student") ==
          "Bye.");
    CHECK(school.gateway.count_rows("accounts.course_closures") == 1);
}

TEST_CASE("an expiry and a closure follow an unverified Stepik ID, in the courses where the ID applied")
{
    const std::string change = GENERATE("none", "unlinked", "erased", "corrected by staff");
    CAPTURE(change);
    classroom school;
    school.gateway.add_course(6);
    const auto first = base::parse_uuid(school.anna).value();
    const auto second = school.add_member("second@example.org", "555555555");
    school.gateway.sql(R"(
    update accounts.users set stepik_user_id = 77, stepik_verified_at = null, stepik_id_scope_course_ids = '{5}' where first_name = 'Anna';
    insert into accounts.student_expiries select id, generate_series(5, 6), '2026-01-05' from accounts.users where stepik_user_id = 77;
    insert into accounts.course_closures select user_id, course_id from accounts.student_expiries)");
    if (change == "corrected by staff")
        REQUIRE(
            school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"stepik_user_id": 78})").status ==
            200);
    school.gateway.run([&]() -> async::task<void> {
        co_await school.gateway.db().transact([&](db::transaction& tx) {
            actor by;
            by.principal = "test";
            if (change == "unlinked")
                unlink_identity(tx, by, first, identity_provider::stepik, {}, {});
            if (change == "erased")
                delete_account(tx, by, first);
            identity provider_identity;
            provider_identity.provider = identity_provider::stepik;
            provider_identity.subject = "77";
            link_identity(tx, by, base::parse_uuid(second).value(), provider_identity);
        });
    });
    const auto of_second = " where user_id = '" + second + "'";
    for (const auto* table : {"student_expiries", "course_closures"})
        CHECK(school.gateway.query_value(std::string("select array(select course_id from accounts.") + table +
                                         of_second + ")") == (change == "corrected by staff" ? "{}" : "{5}"));
    // No bans or quotas are shared.
    CHECK(school.gateway.count_rows("accounts.v_same_person" + of_second) == 1);
    if (change != "erased")
        return;
    // After a reopening, nothing is left that a third account could inherit.
    const auto* retained = "accounts.retained_restrictions where course_id = 5 and lesson_id = 0";
    CHECK(school.gateway.count_rows(retained) == 1);
    CHECK(school.gateway.call("DELETE", "/v1/users/" + second + "/courses/5/closure", R"({"reason": "x"})")
              .status == 200);
    CHECK(school.gateway.count_rows(retained) == 0);
}

TEST_CASE("a closure follows a proved mailbox, Telegram ID or Google ID")
{
    classroom school;
    actor by;
    by.principal = "test";
    const auto transact = [&](auto body) {
        school.gateway.run([&]() -> async::task<void> { co_await school.gateway.db().transact(body); });
    };
    const auto is_closed = [&](const std::string& user_id) {
        return school.gateway.count_rows("accounts.course_closures where user_id = '" + user_id + "'") == 1;
    };
    const auto link_to = [&](const std::string& user_id, identity_provider provider, const char* subject) {
        identity provider_identity;
        provider_identity.provider = provider;
        provider_identity.subject = subject;
        transact([&](db::transaction& tx) {
            link_identity(tx, by, base::parse_uuid(user_id).value(), provider_identity);
        });
    };
    school.gateway.sql(R"(
    update accounts.users set google_sub = '71', telegram_id = 72, telegram_verified_at = now() where first_name = 'Anna';
    insert into accounts.course_closures select id, 5 from accounts.users where first_name = 'Anna')");
    transact([&](db::transaction& tx) { delete_account(tx, by, base::parse_uuid(school.anna).value()); });

    const auto by_mailbox = school.add_member("anna@example.org", "555555555");
    link_to(by_mailbox, identity_provider::google, "70");
    CHECK_FALSE(is_closed(by_mailbox)); // anybody can type an address
    transact([&](db::transaction& tx) { apply_email_proof(tx, by, base::parse_uuid(by_mailbox).value()); });
    CHECK(is_closed(by_mailbox));

    const auto by_google = school.add_member("google@example.org", "666666666");
    link_to(by_google, identity_provider::google, "71");
    CHECK(is_closed(by_google));

    // The Mini App's provisional account inherits the closure first, and must pass it on.
    const base::keyring keys{base::secret("a2V5LW9mLXRoZS1yZXdhcmRzLXRlc3RzLTAxMjM0NTY3ODk=")};
    telegram_user person;
    person.id = 72;
    person.language = "en";
    transact([&](db::transaction& tx) { create_provisional_account(tx, keys, by, person, "example.org"); });
    const auto by_telegram = school.add_member("telegram@example.org", "777777777");
    link_to(by_telegram, identity_provider::telegram, "72");
    CHECK(is_closed(by_telegram));
}

TEST_CASE("a person's later accounts inherit restrictions, except those that staff have lifted meanwhile")
{
    const std::string scenario = GENERATE("verified", "unverified", "merged");
    CAPTURE(scenario);
    classroom school;
    school.gateway.add_course(6);
    const auto link_stepik_to = [&](const std::string& user_id) {
        school.gateway.sql(
            "update accounts.users set stepik_user_id = null, stepik_verified_at = null where stepik_user_id = 77");
        school.gateway.run([&]() -> async::task<void> {
            co_await school.gateway.db().transact([&](db::transaction& tx) {
                actor by;
                by.principal = "test";
                identity provider_identity;
                provider_identity.provider = identity_provider::stepik;
                provider_identity.subject = "77";
                link_identity(tx, by, base::parse_uuid(user_id).value(), provider_identity);
            });
        });
    };
    const auto check_restricted_courses = [&](const std::string& user_id, const std::string& expected) {
        for (const std::string rows : {"student_expiries where true", "course_closures where true",
                 "manual_decisions where kind = 'revoke'"})
        {
            CAPTURE(rows);
            CHECK(school.gateway.query_value("select array(select distinct course_id from accounts." + rows +
                                             " and user_id = '" + user_id + "' order by 1)") == expected);
        }
    };
    school.gateway.sql(R"(
    update accounts.users set stepik_user_id = 77, stepik_verified_at = now() where first_name = 'Anna';
    insert into accounts.student_expiries select id, generate_series(5, 6), '2026-01-05' from accounts.users where stepik_user_id = 77;
    insert into accounts.course_closures select user_id, course_id from accounts.student_expiries;
    insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor)
      select gen_random_uuid(), 'revoke', user_id, course_id, course_id * 100 + 1, 'olga' from accounts.student_expiries)");
    if (scenario == "unverified") {
        school.gateway.sql(
            "update accounts.users set stepik_verified_at = null, stepik_id_scope_course_ids = '{5,6}' where stepik_user_id = 77");
        school.gateway.run([&]() -> async::task<void> {
            co_await school.gateway.db().transact([&](db::transaction& tx) {
                remember_unverified_stepik_id(tx, base::parse_uuid(school.anna).value());
            });
        });
    }

    const auto second = school.add_member("second@example.org", "555555555");
    link_stepik_to(second);
    check_restricted_courses(second, "{5,6}");
    const auto in_course_5 = " where course_id = 5 and user_id = '" + second + "';";
    school.gateway.sql(
        "delete from accounts.student_expiries" + in_course_5 + "delete from accounts.course_closures" +
        in_course_5 +
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor)"
        " values (gen_random_uuid(), 'reset', '" +
        second + "', 5, 501, 'olga')");

    const auto third = school.add_member("third@example.org", "666666666");
    if (scenario == "merged") {
        REQUIRE(school.gateway
                    .call("POST", "/v1/users/" + third + "/merge",
                        R"({"from": "second@example.org", "dry_run": false, "reason": "x"})")
                    .status == 200);
        for (const std::string table : {"student_expiries", "course_closures"})
            CHECK(school.gateway.query_value("select array(select course_id from accounts." + table +
                                             " where user_id = '" + third + "')") == "{6}");
    }
    else {
        link_stepik_to(third);
        check_restricted_courses(third, "{6}");
    }
    const auto fourth = school.add_member("fourth@example.org", "777777777");
    link_stepik_to(fourth);
    check_restricted_courses(fourth, "{6}");
}

TEST_CASE("Today leads to the students whose access ends within a week and is not continued")
{
    classroom school;
    school.gateway.add_course(6);
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto entitle = [&](const std::string& course_and_period) {
        school.gateway.sql(
            "insert into fixture.v_entitlements (slice, user_id, course_id, since, until) values ('billing', '" +
            school.anna + "', " + course_and_period + ")");
    };
    const auto is_listed = [&] {
        const bool is_on_today = clara.get("/admin").contains("href=\"/admin/students?audience=expiring");
        CHECK(clara.get("/admin/students?audience=expiring:7").contains("anna@example.org") == is_on_today);
        return is_on_today;
    };
    entitle("6, now(), current_date + 3"); // another author's course
    CHECK_FALSE(is_listed());
    entitle("5, now(), current_date + 3");
    CHECK(is_listed());
    entitle("5, current_date + 3, current_date + 30"); // renewed
    CHECK_FALSE(is_listed());
}

TEST_CASE("the table of students follows the list's filter, whatever its length", "[table]")
{
    classroom school;
    const auto id =
        school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    school.gateway.sql(R"(
    update accounts.users set first_name = '=1+1', last_name = '"A"' where first_name = 'Anna';
    insert into accounts.users (id, email, stepik_user_id)
    select gen_random_uuid(), 's' || n || '@example.org', 1000 + n from generate_series(1, 1100) n;
    insert into fixture.v_enrollments (course_id, stepik_user_id)
    select case when n <= 1000 then 5 else 6 end, 1000 + n from generate_series(1, 1100) n;
    insert into accounts.at_risk_students (risk_type, course_id, stepik_user_id) values ('stuck', 5, 900))");
    // Without the real table's index and statistics, each student reads all enrollments.
    school.gateway.sql("create index on fixture.v_enrollments (stepik_user_id); "
                       "analyze fixture.v_enrollments, accounts.users");
    CHECK(std::ranges::count(clara.get("/admin/students/csv").text, '\n') == 1002);
    CHECK(clara.get("/admin/students?show=stuck").contains("href=\"/admin/students/csv?audience=stuck\""));
    const auto stuck = clara.get("/admin/students/csv?show=stuck");
    CHECK(stuck.text.starts_with("\xef\xbb\xbfName,Email,"));
    CHECK(std::ranges::count(stuck.text, '\n') == 2);
    CHECK_THAT(stuck.text, Catch::Contains("\r\n\"'=1+1 \"\"A\"\"\",anna@example.org,900,") &&
                               Catch::Contains(",2,3,66,Tasks,"));
    // One row for each audience.
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where action = 'course.download' and course_id = 5") == 2);
    const header_list key{{"Authorization", "Bearer " + school.create_api_key(id, {"read"})}};
    CHECK(test_browser(school.gateway).get("/v1/students/csv?q=anna", key).text == stuck.text);
    CHECK(test_browser(school.gateway).get("/v1/students/csv?q=anna&lang=ru", key).contains(";2;3;66;"));

    school.gateway.sql("insert into accounts.team_members values (5, '" + school.anna + "', '{students}')");
    school.sign_in();
    CHECK_FALSE(school.browser.get("/admin/students").contains("/admin/students/csv"));
    CHECK(school.browser.get("/admin/students/csv").status == 403);
}

TEST_CASE("an unenrolled student keeps unlocked lessons, sees that no new ones unlock, and is excluded from "
          "analytics")
{
    classroom school;
    school.sign_in();
    school.gateway.sql(
        "update fixture.v_enrollments set left_at = now(); delete from fixture.v_grants where lesson_id <> 501;"
        "update fixture.v_lesson_state set passed = true");
    const auto page = school.dashboard();
    CHECK(has(lesson_html(page, 501), "data-state=\"open\""));
    CHECK(has(lesson_html(page, 502), "no new ones will unlock."));
    CHECK(has(lesson_html(page, 504), "href=\"https://stepik.org/course/5\""));
    CHECK(page.contains("You are not enrolled in this course on Stepik."));
    const auto numbers = school.gateway.call("GET", "/v1/courses/5/analytics");
    CHECK(numbers.at("/enrolled") == "0");
    CHECK(numbers.pluck("/lessons", "opened") == std::vector<std::string>{"0", "0", "0", "0"});
    CHECK(numbers.pluck("/lessons", "passed") == std::vector<std::string>{"0", "0", "0", "0"});
    CHECK(school.gateway.call("GET", "/v1/courses/5/students").size("/students") == 0);
    const auto reported = explain_access(school, 502);
    CHECK(reported.at("/stage") == "left_course");
    CHECK(reported.at("/trail/progress/enrolled") == "false");
}

TEST_CASE("a Stepik teacher sees why the course has no progress for them, and where to go next")
{
    classroom school;
    school.sign_in();
    school.browser.post("/dashboard/check", {{"csrf", school.browser.csrf()}, {"course", "5"}});
    school.gateway.sql(
        "insert into fixture.v_sync_requests select request_id, 5, 900, now(), now(), 'not_enrolled', null"
        " from accounts.requests");
    school.gateway.sql(
        "update fixture.v_enrollments set is_teacher = true; delete from fixture.v_grants; delete from fixture.v_lesson_state");
    const auto sentence = "You teach this course, so Stepik does not track your progress.";
    const auto as_teacher = school.dashboard();
    for (const int lesson : {501, 503, 504})
        CHECK(has(lesson_html(as_teacher, lesson), sentence));
    CHECK(as_teacher.contains("Ask the course author to unlock lessons for you."));
    CHECK_FALSE(as_teacher.contains("Refresh progress"));
    CHECK_FALSE(as_teacher.contains("You are not enrolled")); // although the sync's outcome was not_enrolled
    const auto own_page = "/admin/students/" + school.anna;
    CHECK_FALSE(as_teacher.contains(own_page));
    REQUIRE(school.gateway
                .call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "author", "course_id": 5})")
                .status == 200);
    const auto as_author = school.dashboard();
    CHECK(as_author.contains(
        "href=\"" + own_page + "#course-5\">Grant yourself access to the lessons you need.</a>"));
    CHECK(school.browser.get(own_page).contains("Unlock selected"));
    CHECK(explain_access(school, 501).at("/stage") == "teaches");
}
