// The Today page and the setup checklist.
#include "classroom_fixture.hpp"
#include "sse_client.hpp"

#include "handlers/event_log/on_event.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/people/student_list_page.hpp"

#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

// Boris is the author of course 5, where Anna is; Clara is the author of course 6.
struct today_fixture : classroom
{
    test_browser boris{gateway};
    test_browser clara{gateway};

    today_fixture()
    {
        gateway.add_course(6);
        sign_in_author(boris, "boris@example.net", 5);
        sign_in_author(clara, "clara@example.net", 6);
    }

    void sign_in_author(test_browser& client, const std::string& email, int course)
    {
        const auto created = gateway.call("POST", "/v1/users",
            R"({"email": ")" + email + R"(", "boom_code": "222222222", "locale": "en"})");
        REQUIRE(gateway
                    .call("PUT", "/v1/users/" + created.at("/id") + "/roles",
                        R"({"role": "author", "course_id": )" + std::to_string(course) + "}")
                    .status == 200);
        REQUIRE(client.sign_in(email, "222222222").status == 303);
    }

    async::task<void> pass_lesson(int student, int lesson, bool backfill = false)
    {
        events::lesson_passed passed;
        passed.course_id = 5;
        passed.stepik_user_id = student;
        passed.lesson_id = lesson;
        passed.latest_passed_at = passed.seen_at = base::now();
        passed.backfill = backfill;
        std::vector<feed_record> records;
        records.push_back(to_feed_record(events::wrap("stepik-sync", passed)));
        co_await gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, records); });
    }
};

std::string figure(const std::string& page, const std::string& label)
{
    const auto at = page.find(label + "</dt>");
    if (at == page.npos)
        return "none";
    const auto from = page.find("<strong>", at) + std::string_view("<strong>").size();
    return page.substr(from, page.find('<', from) - from);
}

} // namespace

TEST_CASE("Today shows the key figures, alerts and unlocks of the reader's courses")
{
    today_fixture school;
    testkit::avoid_midnight();
    CHECK(figure(school.boris.get("/admin").text, "Active students") == "0");
    school.gateway.sql("update fixture.v_enrollments set last_viewed = now()");
    school.set_grant(501, "confirmed", "now()");
    school.gateway.sql(
        "update fixture.v_grants set earliest_passed_at = confirmed_at - interval '12 seconds' where lesson_id = 501");
    CHECK(school.boris.get("/admin").contains("<b>Anna</b> <small>Hello</small>"));
    school.set_grant(504, "failed");
    school.gateway.sql(
        "update fixture.v_grants set updated_at = now(), next_attempt_at = null where state = 'failed'");
    school.gateway.run([&]() -> async::task<void> {
        co_await school.pass_lesson(900, 501);
        co_await school.pass_lesson(900, 504);
        co_await school.pass_lesson(77, 501);
        co_await school.pass_lesson(78, 501, /*backfill=*/true); // backfilled: not shown
    });

    const auto page = school.boris.get("/admin");
    INFO(page.text);
    CHECK(page.status == 200);
    CHECK(figure(page.text, "Active students") == "2");
    CHECK(figure(page.text, "Lessons passed") == "3");
    CHECK(figure(page.text, "Time to unlock") == "12");
    CHECK(page.contains("of 1 enrolled"));
    CHECK(school.gateway.call("GET", "/v1/today").at("/headline") ==
          "Today 2 students passed at least one lesson");
    CHECK(page.contains("1 video could not be unlocked and will not be retried automatically."));
    CHECK(page.contains("href=\"/admin/students/" + school.anna + "\">"));
    CHECK(page.contains("<b>Anna</b> <small>Tasks</small>"));
    CHECK_FALSE(page.contains("<small>Hello</small>")); // one row for each student
    CHECK(page.contains("Cannot watch"));
    CHECK(page.contains("Lessons passed: 3</title>")); // today's point in the 30-day chart

    const auto other = school.clara.get("/admin");
    CHECK(figure(other.text, "Lessons passed") == "0");
    CHECK(figure(other.text, "Time to unlock") == "—");
    CHECK_FALSE(other.contains("Anna"));
    CHECK_FALSE(other.contains("could not be unlocked"));

    school.gateway.sql(
        "delete from accounts.user_roles where course_id = 6; insert into accounts.team_members (course_id, user_id, permissions)"
        " select 5, id, '{course}' from accounts.users where email = 'clara@example.net'");
    const auto without_students = school.clara.get("/admin");
    CHECK(figure(without_students.text, "Earned videos that are ready") == "0");
    CHECK(figure(without_students.text, "Active students") == "none");
    CHECK_FALSE(without_students.contains("Anna"));
}

TEST_CASE("an alert names its lesson, is critical once the video is earned, and collapses its advice")
{
    today_fixture school;
    const auto* path = GENERATE("/admin", "/admin/problems");
    const auto load = [&] {
        school.gateway.run([&] { return refresh_menu_state(school.gateway.wiring()); });
        return school.boris.get(path);
    };
    school.gateway.sql("insert into access.media (course_id, boom_media, status)"
                       " select 5, boom_media, 'missing' from catalog.lesson_media where lesson_id = 501");
    const auto warning = load();
    CHECK(warning.contains("<b>The video of “Hello” is missing</b>"));
    CHECK(warning.contains("Health <span class=\"badge warning\">1</span>"));
    CHECK_FALSE(warning.contains("alert bad\" id=\"video_missing"));

    school.gateway.sql("update access.media set earned_count = 7");
    const auto page = load();
    CHECK(page.contains("Health <span class=\"badge bad\">1</span>"));
    const auto alert = page.text.substr(page.text.find("alert bad\" id=\"video_missing"));
    const auto visible = alert.substr(0, alert.find("<details"));
    CHECK(has(visible, "<b>Critical</b> · 7 students cannot watch it · "));
    CHECK(has(visible, "href=\"/admin/courses/5?lesson=501#lesson-501\">Replace</a>"));
    CHECK_FALSE(has(visible, "Upload the video again"));
    CHECK(has(alert, "Upload the video again"));

    school.set_grant(501, "confirmed", "now()");
    school.gateway.sql("insert into accounts.team_members (course_id, user_id, permissions)"
                       " select 5, id, '{students}' from accounts.users where email = 'clara@example.net'");
    const auto curator = school.clara.get("/admin");
    CHECK(curator.contains("7 not ready"));
    CHECK(curator.contains("Cannot watch"));
    CHECK(school.clara.get("/admin/grants").contains("Cannot watch"));
    CHECK_FALSE(curator.contains(">Replace</a>"));
}

TEST_CASE("Today of a school without courses has one action and no figures")
{
    running_gateway gateway;
    test_browser admin{gateway};
    const auto created = gateway.call(
        "POST", "/v1/users", R"({"email": "a@example.net", "boom_code": "222222222", "locale": "en"})");
    gateway.call("PUT", "/v1/users/" + created.at("/id") + "/roles", R"({"role": "admin"})");
    admin.sign_in("a@example.net", "222222222");
    const auto page = admin.get("/admin");
    CHECK(page.contains("No courses connected yet."));
    CHECK(figure(page.text, "Earned videos that are ready") == "none");
}

TEST_CASE("no advice sends the reader to Health, which shows it")
{
    for (const auto& slice : slices::all())
        for (const auto& kind : slice.problem_kinds)
            CHECK_THAT(kind.advice, !Catch::Contains("Health"));
}

TEST_CASE("Today shows the owner who waits to join the team")
{
    today_fixture school;
    const std::string line = "1 person is waiting to join the team";
    school.gateway.sql(
        "insert into accounts.team_invitations (invitation_id, course_id, token_hash, permissions, expires_at)"
        " values (gen_random_uuid(), 5, 'x', '{students}', now() + interval '7 days')");
    CHECK_FALSE(school.boris.get("/admin").contains(line));
    school.gateway.sql("update accounts.team_invitations set accepted_by = '" + school.anna + "'");
    CHECK(school.boris.get("/admin").contains(line));
    CHECK_FALSE(school.clara.get("/admin").contains(line));
    school.gateway.sql("update accounts.team_invitations set is_approved_by_owner = true");
    CHECK_FALSE(school.boris.get("/admin").contains(line));
}

TEST_CASE("the canary student is not listed or messaged as a contact", "[with-monitor]")
{
    today_fixture school;
    const auto audiences = [&] {
        return school.gateway.count_rows("unnest('{contacts, students, enrolled}'::text[]) kind,"
                                         " accounts.audience_members(kind, null, null, '{5}', false, '')");
    };
    CHECK(school.boris.get("/admin/students").contains(school.anna));
    CHECK(audiences() == 3);
    school.gateway.sql(
        "insert into monitor.canary_runs (run_id, user_id, course_id) values (gen_random_uuid(), '" +
        school.anna + "', 5)");
    CHECK_FALSE(school.boris.get("/admin/students").contains(school.anna));
    CHECK(audiences() == 0);
}

TEST_CASE("Today lists a student who has been stuck for a week, with the lesson and a way to help")
{
    today_fixture school;
    school.gateway.sql(R"(
    update fixture.v_enrollments set date_joined = now() - interval '20 days', last_viewed = now() - interval '2 days';
    update fixture.v_lesson_state set latest_passed_at = now() - interval '8 days' where passed)");
    const auto load = [&] {
        school.gateway.run([&] { return refresh_student_segments(school.gateway.wiring()); });
    };
    load();
    const auto page = school.boris.get("/admin");
    INFO(page.text);
    CHECK(school.gateway.call("GET", "/v1/today").at("/headline") ==
          "Today no students have been active yet, 1 is stuck");
    CHECK(page.contains(school.anna + "\">Anna</a> has been stuck on “Tasks” for a week: 1 of 2 solved"));
    const auto help = "/admin/students/" + school.anna + "?course=5&lesson=504";
    CHECK(page.contains(
        "/admin/students/" + school.anna + "?course=5&amp;lesson=504#module-51\">Help student</a>"));
    CHECK(page.contains("/admin/new-message?student=" + school.anna + "\">Send a message</a>"));
    CHECK(school.boris.get(help).contains("Unlock lesson"));
    CHECK_FALSE(school.clara.get("/admin").contains("has been stuck"));
    school.gateway.sql("update fixture.v_lesson_state set latest_passed_at = now() where lesson_id = 501");
    load();
    CHECK_FALSE(school.boris.get("/admin").contains("has been stuck"));

    // A student who has gone on to a newer cohort is not reminded of the old one.
    school.gateway.sql(R"(
    update fixture.v_enrollments set last_viewed = now() - interval '15 days';
    insert into fixture.v_enrollments (course_id, stepik_user_id, is_teacher, last_viewed) values (6, 900, false, now()))");
    const auto away = [&] {
        load();
        return school.gateway.count_rows(
            "accounts.at_risk_students where course_id = 5 and risk_type = 'away'");
    };
    CHECK(away() == 1);
    school.gateway.sql(
        "update catalog.courses set original_course_id = 5, connected_at = now() where course_id = 6");
    CHECK(away() == 0);
}

TEST_CASE("a slice's row without a time stops neither Today nor the menu")
{
    today_fixture school;
    school.gateway.wiring().navigation = slices::find("fulfilment").navigation;
    school.gateway.sql(R"(
    create or replace view accounts.v_own_today as
    select kind, '{5}'::bigint[] as courses, null::timestamptz as since, null::text as path, null::text as currency, null::bigint as amount,
      null::text as title, null::text as time_zone, false as is_at_venue
    from unnest('{questions}'::text[]) kind)");
    school.gateway.run([&] { return refresh_menu_state(school.gateway.wiring()); });
    const auto page = school.boris.get("/admin");
    CHECK(page.status == 200);
    CHECK(page.text.substr(0, page.text.find("</nav>")).contains("/admin/homework"));
}

TEST_CASE(
    "Today and the menu show money, waiting work and problems, according to permissions", "[with-fulfilment]")
{
    today_fixture school;
    testkit::avoid_midnight();
    school.gateway.wiring().navigation = slices::find("fulfilment").navigation;
    const auto bar_of = [&](test_browser& browser) {
        school.gateway.run([&] { return refresh_menu_state(school.gateway.wiring()); });
        const auto page = browser.get("/admin").text;
        return page.substr(0, page.find("</nav>"));
    };
    CHECK(bar_of(school.boris).contains("/admin/homework"));
    CHECK(bar_of(school.boris).contains(">Health</a>"));
    CHECK(school.boris.get("/admin").contains("All caught up."));

    school.set_grant(504, "failed");
    school.gateway.sql(R"(
    update fixture.v_grants set updated_at = now(), next_attempt_at = null where state = 'failed';
    insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
    insert into billing.seller_courses (course_id, seller_id) select 5, seller_id from billing.sellers;
    insert into billing.products (product_id, seller_id, title, term) select seller_id, seller_id, 'All', 'forever' from billing.sellers;
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total,
        state, expires_at, paid_at)
      select gen_random_uuid(), seller_id, seller_id, gen_random_uuid(), '', 'All', 'forever', '[]', c, t, t, 'paid', now(), now() - ago::interval
      from billing.sellers, (values ('RUB', 199000, '0 s'), ('RUB', 398000, '0 s'), ('XTR', 250, '0 s'), ('RUB', 100, '24 h')) o (c, t, ago);
    insert into fulfilment.packages (package_id, course_id, title, submissions_per_day, lease_seconds, max_attempts, retry_seconds)
      values (gen_random_uuid(), 5, 'Review', 1, 60, 1, 0);
    insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day)
      select gen_random_uuid(), package_id, package_id, package_id, current_date from fulfilment.packages)");
    const std::string sales = "5,970\u00a0₽ + 250\u00a0★", homework = "1 submission is awaiting review";
    CHECK(figure(school.boris.get("/admin").text, "Revenue") == sales);
    CHECK(figure(school.clara.get("/admin").text, "Revenue") == "0");
    CHECK(school.boris.get("/admin").contains(homework));
    CHECK(bar_of(school.boris).contains(">Health <span class=\"badge"));
    CHECK(school.clara.get("/admin").contains("All caught up."));
    CHECK(bar_of(school.clara).contains(">Health</a>"));

    school.gateway.sql("insert into accounts.team_members (course_id, user_id, permissions)"
                       " select 5, id, '{homework}' from accounts.users where email = 'clara@example.net'");
    const auto as_checker = school.clara.get("/admin");
    CHECK(as_checker.contains(homework));
    CHECK_FALSE(as_checker.contains(sales));
    CHECK_FALSE(as_checker.contains("could not be unlocked"));
    school.gateway.sql("update accounts.team_members set permissions = '{sales}'");
    CHECK(school.clara.get("/admin").contains(sales));
    school.gateway.sql(
        "insert into billing.seller_courses (course_id, seller_id) select 7, seller_id from billing.sellers");
    // A seller's money needs the right in all of its courses.
    CHECK_FALSE(school.clara.get("/admin").contains(sales));

    school.gateway.sql("insert into accounts.student_expiries (user_id, course_id, access_until) values ('" +
                       school.anna + "', 5, now() + interval '8 days')");
    CHECK_FALSE(school.boris.get("/admin").contains("Access expires"));
    school.gateway.sql("update accounts.student_expiries set access_until = now() + interval '6 days'");
    CHECK(school.boris.get("/admin").contains("Access expires for 1 student within a week"));

    const auto reported = school.gateway.call("GET", "/v1/today?lang=ru");
    CHECK(reported.at("/lines/0/sentence") == "Продажи: 3 заказа на 5\u00a0970\u00a0₽ + 250\u00a0★");
    CHECK(reported.at("/lines/1/kind") == "problem");
    CHECK(school.gateway.call("GET", "/v1/today?time_zone=Mars").error_summary() ==
          "400 invalid_value time_zone");
}

TEST_CASE("the setup checklist is shown until it is completed or dismissed")
{
    today_fixture school;
    school.gateway.sql("delete from catalog.lesson_media where lesson_id = 503");
    const auto course = school.boris.get("/admin/courses/5");
    INFO(course.text);
    CHECK(course.contains("Videos: added to 3 of 4 lessons"));
    CHECK(course.contains("Students: 1 of 1 can sign in"));
    school.gateway.wiring().urls.has_stepik_sign_in = true; // so nobody has to be imported
    CHECK_FALSE(school.boris.get("/admin").contains("can sign in"));
    const auto today = school.boris.get("/admin");
    CHECK(today.contains("Videos: added to 3 of 4 lessons"));
    CHECK_FALSE(school.clara.get("/admin").contains("Videos: added to 3 of 4 lessons"));

    school.add_video(503, "CCCCCCCC");
    school.gateway.sql(
        "update accounts.users set telegram_id = 5, telegram_verified_at = now() where email = 'boris@example.net'");
    school.gateway.sql("update fixture.v_course_health set token_state = 'ok'");
    CHECK(school.boris.get("/admin/courses/5").contains("Run test"));
    school.gateway.sql(
        R"(insert into catalog.probes (course_id, finished_at, verdicts) values (5, now(), '{"B8": "holds"}'))");
    school.boris.get("/go/5/501"); // says nothing about the lessons on Stepik
    CHECK(school.boris.get("/admin").contains("Put the links into your lessons"));
    school.sign_in();
    school.browser.get("/go/5/501");
    CHECK_FALSE(school.boris.get("/admin/courses/5").contains("to go</h2>"));
    school.gateway.sql("delete from catalog.lesson_media where lesson_id = 503");
    CHECK(school.boris.get("/admin/courses/5").contains("1 step to go</h2>"));

    const fields nothing{{"csrf", school.boris.csrf()}};
    CHECK(school.boris.post("/admin/courses/6/setup-checklist", nothing).status == 404);
    for (int times = 0; times < 2; ++times)
        CHECK(school.boris.post("/admin/courses/5/setup-checklist", nothing).header("Location") ==
              "/admin/courses/5");
    CHECK_FALSE(school.boris.get("/admin/courses/5").contains("to go</h2>"));
    CHECK_FALSE(school.boris.get("/admin").contains("to go</h2>"));
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'course.dismiss_checklist'") == 1);
}

TEST_CASE("a staff page is notified of changes in its courses until the user signs out")
{
    today_fixture school;
    auto watch = [&]() -> async::task<void> {
        sse_client anonymous(school.gateway.executor(), school.gateway.port());
        const std::string nothing;
        const auto refused = co_await anonymous.open("/admin/updates", nothing);
        CHECK(refused == "HTTP/1.1 302 Found");

        sse_client hers(school.gateway.executor(), school.gateway.port());
        sse_client his(school.gateway.executor(), school.gateway.port());
        const auto clara = "Cookie: __Host-session=" + school.clara.token() + "\r\n";
        const auto boris = "Cookie: __Host-session=" + school.boris.token() + "\r\n";
        co_await hers.open("/admin/updates", clara);
        const auto status_line = co_await his.open("/admin/updates?age=1", boris);
        CHECK(status_line == "HTTP/1.1 200 OK");
        co_await school.pass_lesson(900, 501);
        const auto moved = co_await his.next_event(20s);
        REQUIRE(moved);
        CHECK(moved->event == "changed");
        CHECK(moved->data == "1"); // the event has no content
        const auto quiet = co_await hers.next_event(300ms);
        CHECK_FALSE(quiet);

        school.gateway.sql(
            "delete from accounts.sessions where user_id in (select id from accounts.users where email = 'boris@example.net')");
        co_await school.pass_lesson(900, 502);
        auto last = co_await his.next_event(20s);
        while (last)
            last = co_await his.next_event(20s);
        CHECK(his.ended());
    };
    school.gateway.run(watch);
}

TEST_CASE("Today leads to the students who cannot go on alone, and their lesson can be unlocked there")
{
    today_fixture school;
    school.gateway.sql("insert into fixture.v_blocked_lessons values (5, 900, 504, 'no_attempts_left');"
                       "insert into fixture.v_lesson_decision values ('" +
                       school.anna + "', 5, 504, false, 'not_passed')");
    CHECK(school.boris.get("/admin").contains("1 student cannot finish a lesson without help"));
    CHECK_FALSE(school.clara.get("/admin").contains("cannot finish"));
    const std::string path = "/admin/problems/students?course=5&kind=stuck_on_tasks";
    CHECK(school.clara.get(path).status != 200);
    const auto list = school.boris.get(path);
    CHECK(list.contains("Tasks<br><small>No attempts left"));
    CHECK(list.contains("action=\"/admin/students/" + school.anna + "/lessons\""));

    school.gateway.sql("update fixture.v_lesson_decision set open = true, reason = 'granted_manually'");
    CHECK_FALSE(school.boris.get("/admin").contains("cannot finish"));
}

TEST_CASE("Today counts the earned videos of a paused or archived course")
{
    today_fixture school;
    school.gateway.sql(
        "insert into access.media (course_id, boom_media, status, earned_count) values (5, 'AAAAAAAA', 'ready', 7);"
        "update catalog.courses set state = 'paused'");
    CHECK(figure(school.boris.get("/admin").text, "Earned videos that are ready") == "7");
    school.gateway.sql("update catalog.courses set archived_at = now()");
    CHECK(figure(school.boris.get("/admin").text, "Earned videos that are ready") == "7");
    CHECK_FALSE(school.boris.get("/admin/problems").contains("Playback is not confirmed"));
    CHECK_FALSE(school.clara.get("/admin/problems").contains("Earned videos that are ready"));
}
