// The grant list, analytics and the audit log: their content and permissions.
#include "classroom_fixture.hpp"
#include "sse_client.hpp"

#include "handlers/event_log/on_event.hpp"

#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/notification_sent.hpp"
#include "coursegate/site/csv_writer.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"

#include <set>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

// Anna's course 5, and course 6 with Boris in it. Clara is the author of course 6, Dora is support.
struct admin_fixture : classroom
{
    std::string boris =
        add_member("boris@example.net", "222222222", {}, R"(, "first_name": "Boris", "stepik_user_id": 901)");
    std::string clara = add_member("clara@example.net", "333333333");
    std::string dora = add_member("dora@example.net", "444444444");
    test_browser author{gateway};
    test_browser support{gateway};

    admin_fixture()
    {
        gateway.add_course(6);
        assign_role(clara, R"({"role": "author", "course_id": 6})");
        assign_role(dora, R"({"role": "support"})");
        gateway.sql("delete from fixture.v_grants");
        REQUIRE(author.sign_in("clara@example.net", "333333333").status == 303);
        REQUIRE(support.sign_in("dora@example.net", "444444444").status == 303);
    }

    // Passed at most 30 s before it was seen, asked for 8 ms later and confirmed after 1.2 s more; `ago`
    // before now. Returns its id.
    std::string add_grant(const std::string& user, int course, int lesson,
        const std::string& state = "confirmed", const std::string& ago = "2 seconds")
    {
        const auto id = base::to_string(base::new_uuid());
        gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, cause,
        priority, attempts, earliest_passed_at, latest_passed_at, seen_at, queued_at, requested_at, confirmed_at, updated_at)
    select ')" + id +
                    "', '" + user + "', " + std::to_string(course) + ", " + std::to_string(lesson) +
                    ", coalesce((select min(subscription_code) from catalog.lesson_media where course_id = " +
                    std::to_string(course) + " and lesson_id = " + std::to_string(lesson) + "), 'S'), '" +
                    state +
                    "', 'on_pass', 'fresh', 1, t - interval '30 s', t, t, t, t + interval '8 ms',"
                    " CASE WHEN '" +
                    state +
                    "' = 'confirmed' THEN t + interval '1.208 s' END, t + interval '1.208 s'"
                    " from (select now() - interval '" +
                    ago + "' AS t) clock");
        return id;
    }

    async::task<void> append_event(events::envelope envelope)
    {
        std::vector<feed_record> records;
        records.push_back(to_feed_record(envelope));
        co_await gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, records); });
    }

    static events::envelope grant_issued_event(const std::string& grant, const std::string& user, int course,
        base::duration took = 31s, base::time_point at = base::now())
    {
        events::grant_issued issued;
        issued.grant_id = base::parse_uuid(grant).value();
        issued.user_id = base::parse_uuid(user).value();
        issued.course_id = course;
        issued.lesson_id = 501;
        issued.subscription_code = "S";
        issued.cause = events::grant_cause::on_pass;
        issued.priority = events::call_priority::fresh;
        issued.queued_at = issued.confirmed_at = at;
        issued.earliest_passed_at = issued.confirmed_at - took;
        return events::wrap("boomstream-grant", issued);
    }
};

std::string grant_row_html(const page_response& page, const std::string& grant)
{
    const auto from = page.text.find("id=\"grant-" + grant + "\"");
    INFO(page.text);
    REQUIRE(from != std::string::npos);
    return page.text.substr(from, page.text.find("</tr>", from) - from);
}

std::string href_by_link_text(const page_response& page, const std::string& text)
{
    const auto end = page.text.find("\">" + text + "</a>");
    if (end == std::string::npos)
        return {};
    const auto from = page.text.rfind("href=\"", end) + 6;
    auto out = page.text.substr(from, end - from);
    for (auto at = out.find("&amp;"); at != out.npos; at = out.find("&amp;"))
        out.erase(at + 1, 4);
    return out;
}

std::string stream_url(const page_response& page)
{
    const auto from = page.text.find("data-stream=\"");
    REQUIRE(from != std::string::npos);
    auto out = page.text.substr(from + 13, page.text.find('"', from + 13) - from - 13);
    for (auto at = out.find("&amp;"); at != out.npos; at = out.find("&amp;"))
        out.erase(at + 1, 4);
    return out;
}

std::string cookie_header(const test_browser& browser)
{
    return "Cookie: __Host-session=" + browser.token() + "\r\n";
}

json_document event_json(const std::optional<http::sse_event>& event)
{
    json_document out;
    out.text = event ? event->data : "";
    return out;
}

} // namespace

TEST_CASE("the grant list has all timestamps, filters and pagination, and authors see only their courses")
{
    admin_fixture school;
    testkit::avoid_midnight();
    const auto annas = school.add_grant(school.anna, 5, 501);
    const auto failed = school.add_grant(school.anna, 5, 502, "failed");
    school.gateway.sql(
        "update fixture.v_grants set provider_reason = 'user <not> found', cause = 'manual' where state "
        "= 'failed'");
    const auto boriss = school.add_grant(school.boris, 6, 501, "confirmed", "3 days");
    school.gateway.sql(
        "insert into fixture.v_notifications select user_id, course_id, lesson_id, 'telegram', confirmed_at + "
        "interval '17 s' from fixture.v_grants where grant_id = '" +
        annas + "'");
    const auto all = school.support.get("/admin/grants");
    REQUIRE(all.status == 200);
    const auto row = grant_row_html(all, annas);
    CHECK(has(row, "Anna"));
    CHECK(has(row, "anna@example.org"));
    CHECK(has(row, "Hello"));
    CHECK(has(row, "Course 5"));
    CHECK(has(row, "<span class=\"badge open\">unlocked</span>"));
    CHECK(has(row, "lesson passed"));
    CHECK(has(row, "≤ 30 s<"));
    CHECK(has(row, ">8 ms<"));
    CHECK(has(row, ">1.2 s<"));
    CHECK(has(row, ">17 s<"));
    CHECK(has(row, "≤ 31 s<"));
    CHECK(has(grant_row_html(all, failed), "user &lt;not&gt; found"));
    const auto before = [&](const std::string& a, const std::string& b) {
        return all.text.find("grant-" + a) < all.text.find("grant-" + b);
    };
    CHECK(before(boriss, failed) == (boriss > failed)); // the newest first: ids are ordered by time
    CHECK(before(failed, annas) == (failed > annas));
    CHECK(all.contains("data-new=\"Show new rows: {n}\""));
    const auto of_anna = "' where grant_id = '" + annas + "'";
    school.gateway.sql("update fixture.v_grants set priority = 'backfill" + of_anna);
    CHECK(has(grant_row_html(school.support.get("/admin/grants"), annas), "<td>lesson passed</td>"));
    school.gateway.sql("update fixture.v_grants set priority = 'fresh" + of_anna);
    CHECK(all.contains("aria-current=\"page\">Video unlocks</a>"));

    // One letter for each listed grant: "a" is Anna's confirmed one, "f" her failed one, and "b" is Boris's.
    const auto shows = [&](test_browser& browser, const std::string& query) {
        const auto page = browser.get("/admin/grants?" + query);
        INFO(query << "\n" << page.text);
        REQUIRE(page.status == 200);
        std::string out;
        for (const auto& [id, message] : {std::pair(annas, "a"), {failed, "f"}, {boriss, "b"}})
            if (page.contains(id))
                out += message;
        return out;
    };
    CHECK(shows(school.support, "course=6") == "b");
    CHECK(shows(school.support, "student=ANNA%40") == "af");
    CHECK(shows(school.support, "student=boris") == "b");
    CHECK(shows(school.support, "student=901") == "b");
    CHECK(shows(school.support, "student=90") == ""); // an ID must match exactly
    CHECK(shows(school.support, "state=failed") == "f");
    CHECK(shows(school.support, "cause=on_pass") == "ab");
    CHECK(shows(school.support, "lesson=502") == "f");
    const auto then = school.gateway.query_value(
        "select to_char((now() - interval '3 days') at time zone 'UTC', 'YYYY-MM-DD')");
    CHECK(shows(school.support, "day=" + then) == "b");
    CHECK(shows(school.support, "course=5&state=confirmed&student=") == "a");
    for (const auto* bad :
        {"state=x", "cause=x", "day=26.11.2026", "day=2026-13-01", "course=x", "else=1", "cursor=x"})
        CHECK(school.support.get(std::string("/admin/grants?") + bad).status == 400);

    CHECK(shows(school.author, "") == "b");
    CHECK(shows(school.author, "student=anna") == "");
    CHECK(school.author.get("/admin/grants?course=5").status == 404);
    CHECK_FALSE(school.author.get("/admin/grants").contains("Course 5")); // nor among the choices
    school.sign_in();
    CHECK(school.browser.get("/admin/grants").status == 403);

    school.gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, cause,
        priority) select ('ffffffff-0000-7000-8000-' || lpad(n::text, 12, '0'))::uuid, user_id, 6, 504, 'S',
      'pending', 'on_pass',
      'fresh' from fixture.v_grants, generate_series(1, 58) n where grant_id = ')" +
                       boriss + "'");
    const auto first = school.support.get("/admin/grants?student=boris");
    const auto second = school.support.get(href_by_link_text(first, "Older"));
    REQUIRE(second.status == 200);
    CHECK(second.contains(boriss));
    CHECK_FALSE(second.contains(annas));         // the filter goes along
    CHECK_FALSE(second.contains("data-stream")); // older pages are not live
    std::set<std::string> seen;
    for (const auto* page : {&first, &second})
        for (auto at = page->text.find("id=\"grant-"); at != std::string::npos;
            at = page->text.find("id=\"grant-", at + 1))
            seen.insert(page->text.substr(at, 46));
    CHECK(seen.size() == 59);
    CHECK(href_by_link_text(second, "Older").empty());
}

TEST_CASE("today's unlock latency is shown in percentiles and by hour, and authors see only their median")
{
    admin_fixture school;
    testkit::avoid_midnight();
    CHECK(school.support.get("/admin/grants")
            .contains("No videos have been unlocked yet for lessons passed today."));
    // One statement, or an hour could begin among them. The last rows waited longer, but not today.
    school.gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, state, priority, earliest_passed_at, confirmed_at)
    select gen_random_uuid(), gen_random_uuid(), course, 501, 'confirmed', 'fresh', at - took * interval '1 s', at
    from (select 5 as course, n as took, now() as at from generate_series(1, 100) n
      union all values (6, 500, now()), (5, 600, now() - interval '10 days'), (5, 1200, now() - interval '40 days')) g)");
    const auto page = school.support.get("/admin/grants?course=5");
    CHECK(page.contains("<strong>50 s</strong>"));
    CHECK(page.contains("<strong>95 s</strong>"));
    CHECK(page.contains("<strong>99 s</strong>"));
    CHECK(page.contains("<strong>100 videos</strong>"));
    CHECK(page.contains("<td class=\"number\">50 s</td><td class=\"number\">95 s</td>"));
    const auto today = school.support.get("/admin/analytics?course=5&days=1");
    CHECK(today.contains("<dt>Median unlock time</dt><dd><strong>50 s</strong>"));
    CHECK(today.contains("<dt>95th percentile</dt><dd><strong>95 s</strong>"));
    CHECK(school.support.get("/admin/analytics?course=5")
            .contains("<strong>51 s</strong> <small>Previous period: 20 min</small>"));
    CHECK(school.support.get("/admin/analytics?course=5&days=365").contains("<strong>102 videos</strong>"));
    CHECK(school.support.get("/admin/analytics?course=5&days=2").status == 400);
    const auto times = school.gateway.call("GET", "/v1/grants/latency?course=5");
    CHECK(times.at("/today/count") == "100");
    CHECK(times.at("/today/p95").starts_with("95"));
    CHECK(times.size("/hours") == 1);
    for (const auto* path : {"/admin/grants", "/admin/problems", "/admin/analytics?days=1"})
        CHECK_FALSE(school.author.get(path).contains("percentile"));
    CHECK(school.author.get("/admin").contains("<strong>8</strong>"));
    const auto of_one = school.support.get("/admin/analytics?course=6&days=1");
    CHECK((of_one.contains("<strong>8 min</strong>") && !of_one.contains("percentile</dt>")));
    school.gateway.sql("update fixture.v_grants set priority = 'backfill' where course_id = 6");
    CHECK(school.support.get("/admin/analytics?course=6&days=1")
            .contains("No videos have been unlocked yet for lessons passed today."));
}

TEST_CASE("the grant stream continues from its page's cursor, respects permissions, and resumes")
{
    admin_fixture school;
    const auto page = school.author.get("/admin/grants");
    auto watch = [&]() -> async::task<void> {
        // Between the page and its stream.
        const auto first = school.add_grant(school.boris, 6, 501);
        const auto first_event = school.grant_issued_event(first, school.boris, 6);
        co_await school.append_event(first_event);
        sse_client stream(school.gateway.executor(), school.gateway.port());
        const auto target = stream_url(page);
        const auto status = co_await stream.open(target, cookie_header(school.author));
        CHECK(status == "HTTP/1.1 200 OK");
        auto seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(seen->event == "grants");
        CHECK(has(event_json(seen).at("/html"), "id=\"grant-" + first + "\""));
        CHECK(has(event_json(seen).at("/html"), "boris@example.net"));

        // Anna's is another author's course; a pass leads to the grant that waits for it.
        const auto annas = school.add_grant(school.anna, 5, 501);
        const auto annas_event = school.grant_issued_event(annas, school.anna, 5);
        co_await school.append_event(annas_event);
        const auto waiting = school.add_grant(school.boris, 6, 504, "pending");
        events::lesson_passed pass;
        pass.course_id = 6;
        pass.stepik_user_id = 901;
        pass.lesson_id = 504;
        pass.latest_passed_at = pass.seen_at = base::now();
        const auto pass_event = events::wrap("stepik-sync", pass);
        co_await school.append_event(pass_event);
        seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(has(event_json(seen).at("/html"), waiting));
        CHECK_FALSE(has(seen->data, annas));
        CHECK_FALSE(has(seen->data, "anna@"));

        // So does the notification that tells the student of it.
        events::notification_sent notification;
        notification.notification_id = base::new_uuid();
        notification.user_id = base::parse_uuid(school.boris).value();
        notification.channel = events::notification_channel::telegram;
        notification.course_id = 6;
        notification.lesson_ids = {501};
        notification.notified_at = base::now();
        const auto notification_event = events::wrap("telegram-bot", notification);
        co_await school.append_event(notification_event);
        seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(has(event_json(seen).at("/html"), "id=\"grant-" + first + "\""));
        const auto cursor = seen->id;
        stream.close();

        // Events during the disconnect. A row becomes visible once every older transaction on the server has ended, so
        // they may arrive in batches: here another transaction holds back the last two.
        db::session neighbour(school.gateway.settings());
        std::vector<std::string> missed;
        for (int i = 0; i < 3; ++i) {
            if (i == 1)
                neighbour.execute_plain("begin; select pg_current_xact_id()");
            missed.push_back(school.add_grant(school.boris, 6, 502));
            const auto e = school.grant_issued_event(missed.back(), school.boris, 6);
            co_await school.append_event(e);
        }
        sse_client again(school.gateway.executor(), school.gateway.port());
        co_await again.open(target, cookie_header(school.author) + "Last-Event-ID: " + cursor + "\r\n");
        seen = co_await again.next_event(20s);
        REQUIRE(seen);
        auto reported = seen->data;
        CHECK_FALSE(has(reported, missed[1]));
        neighbour.execute_plain("commit");
        while (!has(reported, missed.back())) {
            seen = co_await again.next_event(20s);
            REQUIRE(seen);
            reported += seen->data;
        }
        for (const auto& id : missed)
            CHECK(has(reported, id));
        CHECK_FALSE(has(reported, first)); // already sent

        // A user who has signed out receives nothing more.
        school.author.post("/logout", {{"csrf", school.author.csrf()}});
        const auto late_event = school.grant_issued_event(missed.back(), school.boris, 6);
        co_await school.append_event(late_event);
        const auto nothing = co_await again.next_event(20s);
        CHECK_FALSE(nothing);
        CHECK(again.ended());
    };
    school.gateway.run(watch);
}

TEST_CASE("the grant stream applies its filter, reports rows that stop matching, and batches events")
{
    admin_fixture school;
    const auto page = school.support.get("/admin/grants?state=pending&course=6");
    auto watch = [&]() -> async::task<void> {
        sse_client stream(school.gateway.executor(), school.gateway.port());
        const auto target = stream_url(page);
        co_await stream.open(target, cookie_header(school.support));
        const bool follows = co_await testkit::eventually_async(
            20s, [&] { return school.gateway.feed().follower_count() == 1; });
        CHECK(follows);
        const auto open = school.add_grant(school.boris, 6, 501);
        const auto first = school.grant_issued_event(open, school.boris, 6);
        co_await school.append_event(first);
        auto seen = co_await stream.next_event(20s);
        if (seen && seen->event == "times") // another test's transaction has held the log back for seconds
            seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(event_json(seen).at("/gone/0") == open); // the page may still list it as pending
        CHECK_FALSE(has(event_json(seen).at("/html"), "<tr"));

        std::vector<feed_record> records;
        for (int i = 0; i < 200; ++i)
            records.push_back(to_feed_record(
                school.grant_issued_event(base::to_string(base::new_uuid()), school.boris, 6)));
        for (auto at = records.begin(); at != records.end(); at += 20) {
            const std::vector<feed_record> some(at, at + 20);
            co_await school.gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, some); });
        }
        std::size_t gone = 0;
        int chunks = 0;
        while (gone < 200) {
            seen = co_await stream.next_event(20s);
            REQUIRE(seen);
            gone += event_json(seen).size("/gone");
            ++chunks;
        }
        CHECK(gone == 200);
        CHECK(chunks < 20);
        stream.close();
        sse_client anonymous(school.gateway.executor(), school.gateway.port());
        const std::string nothing;
        const auto refused = co_await anonymous.open("/admin/grants/stream", nothing);
        CHECK(refused == "HTTP/1.1 302 Found");
        sse_client other(school.gateway.executor(), school.gateway.port());
        const auto not_hers =
            co_await other.open("/admin/grants/stream?course=5", cookie_header(school.author));
        CHECK(not_hers == "HTTP/1.1 404 Not Found");
        sse_client bad(school.gateway.executor(), school.gateway.port());
        const auto bad_cursor =
            co_await bad.open("/admin/grants/stream?from=7", cookie_header(school.author));
        CHECK(bad_cursor == "HTTP/1.1 400 Bad Request");
    };
    school.gateway.run(watch);
}

TEST_CASE("analytics show enrollment, progress and unwatched videos")
{
    admin_fixture school;
    testkit::avoid_midnight();
    school.add_grant(school.anna, 5, 501);
    school.add_grant(school.boris, 5, 501);
    school.add_grant(school.boris, 5, 502, "confirmed", "2 days");
    school.add_grant(school.boris, 5, 504, "failed");
    school.gateway.sql(R"(
    insert into fixture.v_enrollments
    values (5, 901, now() - interval '9 days', now() - interval '1 day', now(),
        now(), false), (6, 901, now(), now() - interval '8 days', now(), now(), false);
    insert into fixture.v_lesson_state values (5, 901, 501, true, 3, 3, '{}', now(), now(), now(), false))");
    school.sign_in();
    const auto page = school.support.get("/admin/analytics?course=5");
    REQUIRE(page.status == 200);
    CHECK(page.contains("show=enrolled\">2 enrolled</a>"));
    CHECK(page.contains("show=active\">1 active in the last 7 days</a>"));
    CHECK(page.contains("Unlocked but never watched: Hello, Loops"));
    CHECK(page.contains("show=passed&amp;lesson=501\">2</a>"));
    CHECK(page.contains("unlocked for 2 people, no views"));
    CHECK(page.contains("2 more lessons that no one has reached yet"));
    const auto today = school.gateway.query_value("select to_char(now() at time zone 'UTC', 'YYYY-MM-DD')");
    CHECK(page.contains("/admin/grants?course=5&amp;day=" + today + "\">2</a>"));

    // Anna watches it, twice; asking alone is not watching.
    for (int i = 0; i < 2; ++i) {
        const auto lesson = school.browser.get("/lessons/501?course=5");
        REQUIRE(
            school.browser
                .post("/lessons/501/watch", {{"csrf", school.browser.csrf()}, {"course", "5"}, {"part", "1"}})
                .status == 303);
        const auto response = school.browser.get("/lessons/501?course=5");
        CHECK(school.gateway.count_rows("accounts.lesson_views") == (i == 0 ? 0 : 1));
        const auto from = response.text.find("/play/");
        REQUIRE(from != std::string::npos);
        CHECK(
            school.browser.get(response.text.substr(from, 70), {{"Sec-Fetch-Dest", "iframe"}}).status == 302);
    }
    CHECK(school.gateway.query_value(
              "select play_count from accounts.lesson_views where user_id = '" + school.anna + "'") == "2");
    CHECK(school.browser.get("/profile/export").contains("\"play_count\": 2"));
    const auto after = school.support.get("/admin/analytics?course=5");
    CHECK_FALSE(after.contains("unlocked for 2 people, no views"));
    CHECK(after.contains("unlocked for 1 person, no views")); // 502

    const auto numbers = school.gateway.call("GET", "/v1/courses/5/analytics");
    REQUIRE(numbers.status == 200);
    CHECK(numbers.at("/enrolled") == "2");
    CHECK(numbers.at("/active") == "1");
    CHECK(numbers.pluck("/lessons", "lesson_id") == std::vector<std::string>{"501", "502", "503", "504"});
    CHECK(numbers.pluck("/lessons", "passed") == std::vector<std::string>{"2", "1", "0", "0"});
    CHECK(numbers.pluck("/lessons", "opened") == std::vector<std::string>{"2", "1", "0", "0"});
    CHECK(numbers.pluck("/lessons", "watched") == std::vector<std::string>{"1", "0", "0", "0"});
    CHECK(numbers.size("/days") == 30);
    CHECK(numbers.at("/days/29/day") == today);
    CHECK(numbers.at("/days/29/grants") == "2");
    CHECK(numbers.at("/days/27/grants") == "1");
    CHECK(school.gateway.call("GET", "/v1/courses/7/analytics").error_summary() ==
          "404 course_not_found course_id");

    // Deleting an account deletes its views.
    REQUIRE(school.browser
                .post("/profile/delete", {{"csrf", school.browser.csrf()}, {"email", "anna@example.org"}})
                .status == 200);
    CHECK(school.gateway.count_rows("accounts.lesson_views") == 0);
}

TEST_CASE("analytics name the three lessons at which most students stop, and compare cohorts")
{
    admin_fixture school;
    // 20 have enrolled: 4 never began, 6 passed the first lesson alone, 7 the second one, 3 the last. Those with an
    // odd number have been inactive for 30 days.
    school.gateway.sql(R"(
    delete from fixture.v_enrollments; delete from fixture.v_lesson_state;
    insert into fixture.v_enrollments select 5, 1000 + n, now() - (case when n <= 8 then 10 else 45 end) * interval '1 day',
      now() - (case n % 2 when 1 then 30 else 1 end) * interval '1 day', now(), now(), false from generate_series(1, 20) n;
    insert into fixture.v_lesson_state select 5, 1000 + n, 501, true, 3, 3, '{}', now(), now(), now(), false from generate_series(5, 20) n;
    insert into fixture.v_lesson_state select 5, 1000 + n, 502, true, 5, 5, '{}', now(), now(), now(), false from generate_series(11, 20) n;
    insert into fixture.v_lesson_state select 5, 1000 + n, 504, true, 2, 2, '{}', now(), now(), now(), false from generate_series(18, 20) n)");
    const auto page = school.support.get("/admin/analytics?course=5");
    const auto place_of = [&](const std::string& lesson, const std::string& figures) {
        return page.text.find("audience=stopped_at:" + lesson + "&amp;course=5\">Stopped here: " + figures);
    };
    CHECK(place_of("504", "7 of 10 (70%)") < place_of("502", "6 of 16 (38%)"));
    CHECK(place_of("502", "6 of 16 (38%)") < place_of("501", "4 of 20 (20%)"));
    CHECK(place_of("501", "4 of 20 (20%)") != std::string::npos);
    CHECK(page.contains("Inactive for two weeks: 4."));
    CHECK(school.gateway.query_value(
              "select string_agg(lesson_id || ':' || n, ' ' order by lesson_id) from ("
              "select lesson_id, count(*) as n from accounts.stopped_students(5) group by 1) l") ==
          "501:4 502:6 504:7");
    // The first lesson: everybody, the eight who enrolled in the period, and the twelve of the one before.
    CHECK(page.contains("<td class=\"number\">16 (80%)</td><td class=\"number\">4 (50%)</td>"
                        "<td class=\"number\">12 (100%)</td>"));

    // Only those who have an account can be messaged, and support staff message nobody.
    CHECK(page.contains("cannot be messaged: 7."));
    school.gateway.sql("update accounts.users set stepik_user_id = 1011 where id = '" + school.anna + "'");
    CHECK_FALSE(school.support.get("/admin/analytics?course=5").contains("/admin/new-message"));
    school.gateway.sql(
        "insert into accounts.user_roles (user_id, role, course_id) select user_id, role, 5 from accounts.user_roles"
        " where role = 'author' and course_id = 6");
    CHECK(school.author.get("/admin/analytics?course=5")
            .contains("/admin/new-message?audience=stopped_at:504&amp;course=5\">Message (1)"));
}

TEST_CASE("analytics list the students behind a figure, and CSV exports are safe from formula injection")
{
    admin_fixture school;
    school.gateway.sql(R"(
    delete from fixture.v_enrollments; insert into fixture.v_enrollments select 5, 900 + n, now() - interval
      '9 days', now() - (n || ' days')::interval, now(), now(), false
    from generate_series(0, 119) n;update accounts.users set first_name = '=HYPERLINK("x")'
    where stepik_user_id = 901;
    update fixture.v_structure set lesson_title = '@Hello, world' where lesson_id = 501)");
    const auto first = school.support.get("/admin/analytics/students?course=5&show=enrolled");
    CHECK(first.contains("ID\">900</td>"));
    CHECK(first.contains("anna@example.org"));
    CHECK(first.contains("no account"));
    CHECK_FALSE(first.contains("ID\">1000</td>"));
    const auto second = school.support.get(href_by_link_text(first, "Next page"));
    CHECK(second.contains("ID\">1000</td>"));
    CHECK(second.contains("ID\">1019</td>"));
    CHECK(href_by_link_text(second, "Next page").empty());
    const auto active = school.support.get("/admin/analytics/students?course=5&show=active");
    CHECK(active.contains("ID\">906</td>"));
    CHECK_FALSE(active.contains("ID\">907</td>"));
    const auto passed = school.support.get("/admin/analytics/students?course=5&show=passed&lesson=501");
    CHECK(passed.contains("Passed “@Hello, world”"));
    CHECK(passed.contains("ID\">900</td>"));
    CHECK_FALSE(passed.contains("ID\">901</td>"));
    for (const auto* bad : {"?course=5", "?course=5&show=all", "?course=5&show=passed", "?show=enrolled"})
        CHECK(school.support.get(std::string("/admin/analytics/students") + bad).status == 400);

    const auto listed = school.gateway.call("GET", "/v1/courses/5/students?limit=100");
    CHECK(listed.at("/students/0/email") == "anna@example.org");
    CHECK(listed.size("/students") == 100);
    CHECK(school.gateway.call("GET", "/v1/courses/5/students?cursor=" + listed.at("/next_cursor"))
              .size("/students") == 20);
    CHECK(school.gateway.call("GET", "/v1/courses/5/students?show=passed&lesson=501").size("/students") == 1);

    const auto csv = school.support.get("/admin/analytics/students/csv?course=5&show=enrolled");
    CHECK(csv.header("Content-Type") == "text/csv; charset=utf-8");
    CHECK(csv.header("Content-Disposition") == "attachment; filename=\"course-5-enrolled.csv\"");
    CHECK(csv.text.starts_with(
        "\xef\xbb\xbfStepik ID,Email,Name,Joined,Last seen on Stepik\r\n900,anna@example.org,Anna,"));
    CHECK(csv.contains("\r\n901,boris@example.net,\"'=HYPERLINK(\"\"x\"\")\","));
    CHECK(std::count(csv.text.begin(), csv.text.end(), '\n') == 121);
    const auto lessons = school.support.get("/admin/analytics/csv?course=5&table=lessons");
    CHECK(lessons.contains("\r\nBasics,\"'@Hello, world\",1,0,0,\r\n"));
    const auto days = school.support.get("/admin/analytics/csv?course=5&table=days");
    CHECK(std::count(days.text.begin(), days.text.end(), '\n') == 31);
    CHECK(school.support.get("/admin/analytics/csv?course=5&table=all").status == 400);

    // Clara's is course 6.
    CHECK(school.author.get("/admin/analytics").contains("Course 6"));
    CHECK_FALSE(school.author.get("/admin/analytics").contains("Course 5"));
    for (const auto* page : {"/admin/analytics?course=5", "/admin/analytics/csv?course=5&table=days",
             "/admin/analytics/students?course=5&show=active",
             "/admin/analytics/students/csv?course=5&show=enrolled"})
        CHECK(school.author.get(page).status == 404);
}

TEST_CASE("the audit log shows actor, action, time, reason and IP address, and authors see only their scope")
{
    admin_fixture school;
    const auto open_lesson = [&](const std::string& user, int course, const std::string& reason) {
        REQUIRE(school.gateway
                    .call("POST", "/v1/grants",
                        R"({"user": ")" + user + R"(", "course": )" + std::to_string(course) +
                            R"(, "lesson": 501, "reason": ")" + reason + "\"}",
                        {{"X-Actor", "olga@example.org"}})
                    .status == 202);
    };
    open_lesson("anna@example.org", 5, "solved it <on> paper");
    open_lesson("boris@example.net", 6, "was asked for");
    const auto shows = [&](test_browser& browser, const std::string& query) {
        auto page = browser.get("/admin/audit-log?" + query);
        INFO(query << "\n" << page.text);
        REQUIRE(page.status == 200);
        CHECK(page.contains(">Access revoked manually</option>"));
        page.text.erase(0, page.text.rfind("</select>")); // the filter names every action
        return page;
    };
    const auto all = shows(school.support, "action=grant");
    CHECK(all.contains("Site administrator (olga@example.org)"));
    CHECK(all.contains(
        "<td>Access granted manually: lesson “Hello”</td><td><a href=\"/admin/students/" + school.anna));
    CHECK(all.contains("grant.grant"));
    CHECK(all.contains("anna@example.org/course/5/lesson/501"));
    CHECK(all.contains("solved it &lt;on&gt; paper"));
    CHECK(all.contains("127.0.0.1"));
    CHECK(all.contains("&quot;request_id&quot;"));
    CHECK(all.text.find("was asked for") < all.text.find("solved it")); // the newest first
    CHECK_FALSE(all.contains("course.connect"));
    CHECK(shows(school.support, "person=OLGA").contains("was asked for"));
    CHECK(shows(school.support, "person=clara").contains("session.start"));
    CHECK_FALSE(shows(school.support, "person=clara").contains("was asked for"));
    CHECK(shows(school.support, "target=boris%40example.net").contains("was asked for"));
    CHECK_FALSE(shows(school.support, "target=boris%40example.net").contains("solved it"));
    CHECK(shows(school.support, "target=course/6").contains("course.connect"));
    CHECK_FALSE(shows(school.support, "target=course/6").contains("was asked for")); // that was about Boris
    CHECK(shows(school.support, "course=6").contains("was asked for"));
    CHECK_FALSE(shows(school.support, "course=6").contains("solved it"));
    school.gateway.sql(
        "update accounts.audit_log set at = '2026-01-02 12:00+00' where reason = 'was asked for'");
    CHECK(shows(school.support, "from=2026-01-02&to=2026-01-02").contains("was asked for"));
    CHECK_FALSE(shows(school.support, "from=2026-01-02&to=2026-01-02").contains("solved it"));
    CHECK(shows(school.support, "to=2026-01-01").contains("No matching activity."));
    for (const auto* bad : {"from=x", "before=x", "course=x", "else=1"})
        CHECK(school.support.get(std::string("/admin/audit-log?") + bad).status == 400);

    const auto hers = shows(school.author, "");
    CHECK(hers.contains("was asked for"));
    CHECK(hers.contains("session.start")); // her own
    CHECK_FALSE(hers.contains("solved it"));
    CHECK_FALSE(hers.contains("anna@"));
    CHECK_FALSE(hers.contains("dora@"));
    CHECK_FALSE(hers.contains("user.create"));
    const auto opened = shows(school.author, "action=grant");
    CHECK_FALSE(opened.contains("127.0.0.1")); // she must not see other users' IP addresses
    CHECK(shows(school.author, "action=session").contains("127.0.0.1"));
    CHECK_FALSE(shows(school.author, "person=dora").contains("session.start"));
    CHECK(school.author.get("/admin/audit-log?course=5").status == 404);
    const auto csv = school.author.get("/admin/audit-log/csv");
    CHECK(csv.text.starts_with(
        "\xef\xbb\xbf"
        "Date and time,Who,Description,Action,Target,Reason,IP address,Old value,New value,Request ID,Recorded by\r\n"));
    CHECK(csv.contains(",web-gateway\r\n"));
    CHECK(csv.contains(",grant.grant,boris@example.net/course/6/lesson/501,was asked for,,"));
    CHECK(csv.contains(": lesson “"));
    CHECK_FALSE(csv.contains("anna@"));
    CHECK(school.support.get("/admin/audit-log/csv?action=grant").contains("127.0.0.1"));

    school.gateway.sql(R"(
    insert into accounts.audit_log (actor, request_id, action, target, before, after)
    select 'sign-in/email', 'r', action, 'course/6/' || target, before::jsonb, after::jsonb
    from (select gen_random_uuid() as id) e, lateral (values
      ('show.change', 'show/' || id, '{"title": "Gala", "venue": "A"}', '{"title": "Gala", "venue": "B"}'),
      ('stream.switch_tips', 'stream/' || id, '{"is_enabled": true}', '{"is_enabled": false}'),
      ('order.refund', 'order/12', null, '{"amount": "500.00", "currency": "RUB"}'),
      ('media.change', 'malformed', '7', '[null, {"lesson_id": []}]')) v (action, target, before, after))");
    const auto of_modules = shows(school.author, "").text;
    for (const auto* sentence : {"<td>System</td><td>Event updated: “Gala”. Changed: Venue<",
             "Tips enabled or disabled: “Gala”, now off<", "Refund started: order 12, "})
        CHECK_THAT(of_modules, Catch::Contains(sentence));

    school.gateway.sql(R"(
    insert into accounts.audit_log (actor, action, target, request_id) select 'environment', 'many.' || n,
      'course/6',
      'r' from generate_series(1, 1100) n)");
    const auto first = shows(school.author, "action=many");
    CHECK(first.contains(">many.1100<"));
    CHECK(first.contains(">many.1051<"));
    CHECK_FALSE(first.contains(">many.1050<"));
    const auto second = school.author.get(href_by_link_text(first, "Older"));
    CHECK(second.contains(">many.1050<"));
    CHECK(second.contains("<option value=\"many\" selected>"));
    CHECK_FALSE(second.contains("<td>was asked for"));
    const auto file = school.author.get("/admin/audit-log/csv?action=many"); // in several chunks
    CHECK(std::count(file.text.begin(), file.text.end(), '\n') == 1101);

    school.gateway.sql(
        "update accounts.audit_log set daemon = 'guest-list', received_at = now() where action = 'many.1100'");
    CHECK(shows(school.support, "action=many").contains("Recorded by guest-list"));
    CHECK_FALSE(shows(school.author, "action=many").contains("Recorded by"));
    CHECK(school.gateway.call("GET", "/v1/audit-log?daemon=guest-list").pluck("/rows", "action") ==
          std::vector<std::string>{"many.1100"});

    auto reply = school.gateway.call("GET", "/v1/audit-log?action=many&limit=2");
    CHECK(reply.pluck("/rows", "action") == std::vector<std::string>{"many.1100", "many.1099"});
    reply =
        school.gateway.call("GET", "/v1/audit-log?action=many&limit=2&cursor=" + reply.at("/next_cursor"));
    CHECK(reply.pluck("/rows", "action") == std::vector<std::string>{"many.1098", "many.1097"});
    reply = school.gateway.call("GET", "/v1/audit-log?course=5&action=grant");
    CHECK(reply.size("/rows") == 1);
    CHECK(reply.at("/rows/0/reason") == "solved it <on> paper");
    CHECK(reply.at("/rows/0/on_behalf_of") == "olga@example.org");
    CHECK(reply.at("/rows/0/address") == "127.0.0.1");
    CHECK(reply.at("/next_cursor") == "null");
    CHECK(school.gateway.call("GET", "/v1/audit-log?from=yesterday").error_summary() ==
          "400 invalid_value from");
    CHECK(school.gateway.call("GET", "/v1/audit-log?cursor=x").error_summary() == "400 invalid_value cursor");
    CHECK(school.gateway.call("GET", "/v1/audit-log?course=7").error_summary() ==
          "404 course_not_found course");
}

TEST_CASE("days follow the user's time zone, and CSV cells are always text")
{
    reader kyiv;
    kyiv.language = "en";
    kyiv.time_zone = "Europe/Kyiv";
    const auto noon = base::parse_iso8601("2026-03-29T12:00:00Z").value(); // clocks go forward
    CHECK(hours_of_today(noon, kyiv).size() == 24);
    const auto days = recent_day_starts(noon, 2, kyiv);
    REQUIRE(days.size() == 3);
    CHECK(base::to_iso8601(days[0]) == "2026-03-27T22:00:00.000000Z");
    CHECK(base::to_iso8601(days[1]) == "2026-03-28T22:00:00.000000Z");
    CHECK(base::to_iso8601(days[2]) == "2026-03-29T21:00:00.000000Z");
    CHECK(format_iso_date(days[1], kyiv) == "2026-03-29");
    const auto day = parse_day_range("2026-03-29", kyiv);
    REQUIRE(day);
    CHECK(day->from == days[1]);
    CHECK(day->to == days[2]);
    for (const auto* bad : {"", "2026-3-29", "2026-02-30", "29.03.2026", "2026-03-29T", "--------01"})
        CHECK_FALSE(parse_day_range(bad, kyiv));

    const pages words;
    const auto reported = [&](base::duration d) { return format_duration(d, words, kyiv); };
    CHECK(reported(-5ms) == "0 ms");
    CHECK(reported(999ms) == "999 ms");
    CHECK(reported(1s) == "1.0 s");
    CHECK(reported(12'400ms) == "12 s");
    CHECK(reported(5min) == "5 min");
    CHECK(reported(3h) == "3 h");

    const csv_writer csv("en");
    for (const auto* formula : {"=1", "+1", "-1", "@x"})
        CHECK(csv.format_row({formula}) == "'" + std::string(formula) + "\r\n");
    CHECK(csv.format_row({"\t=1", "a,b", "a;b", "say \"x\"", "", "1-1"}) ==
          "\"'\t=1\",\"a,b\",\"a;b\",\"say \"\"x\"\"\",,1-1\r\n");
    CHECK(csv_writer("ru").format_row({"a", "b"}) == "a;b\r\n"); // as Excel expects it there
}
