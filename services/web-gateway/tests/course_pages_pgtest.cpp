// The pages about courses; Stepik and Boomstream are simulated by one small server. Against the sandbox, in a browser:
// tests/e2e/test_course.py.
#include "course_pages_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("an author connects a new course, and each problem has its own message")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 7})"); // not connected yet: the author connects it
    CHECK(school.staff_browser.get("/admin/courses").contains("You are an author of course 7 on Stepik"));
    CHECK(school.staff_browser.get("/admin/courses/7").status == 404);
    CHECK(school.staff_browser.get("/admin/courses/connect?course=7").contains("Connect course 7"));

    const auto before = school.gateway.database_snapshot();
    const auto wrong = school.submit_connect_form(
        "7", "right-id", "wrong-secret", "wrong-key", "GROUP1", /*is_confirmed=*/true);
    CHECK(wrong.status == 422);
    CHECK(wrong.contains("Stepik rejected this client ID and secret."));
    CHECK(wrong.contains("Boomstream rejected this API key."));
    CHECK(wrong.contains("value=\"right-id\"")); // need not be typed again
    CHECK(wrong.contains("value=\"GROUP1\""));
    CHECK_FALSE(wrong.contains("wrong-secret")); // secrets are not sent back
    CHECK_FALSE(wrong.contains("wrong-key"));
    CHECK(school.submit_connect_form("7", "right-id", "", "", "")
            .contains("Enter the client ID and client secret"));
    CHECK(
        school.submit_connect_form("7", "right-id", "two words", "", "").contains("A key can contain only"));
    CHECK(school.submit_connect_form("7", "right-id", "right-secret", "right-key", "OTHER")
            .contains("No subscription with this code was found in the project of this API key."));
    school.stubs.sees_grades = false;
    CHECK(school.submit_connect_form("7", "right-id", "right-secret", "", "")
            .contains("cannot view the gradebook of this course"));
    school.stubs.sees_grades = true;
    school.stubs.is_down = true;
    const auto away = school.submit_connect_form("7", "right-id", "right-secret", "right-key", "");
    CHECK(away.contains("Stepik is not responding correctly."));
    CHECK(away.contains("Boomstream is not responding correctly."));
    CHECK(away.contains("name=\"save_anyway\""));
    CHECK_FALSE(wrong.contains("name=\"save_anyway\"")); // "save anyway" does not accept an invalid key
    CHECK(school.gateway.database_snapshot() == before);

    school.stubs.is_down = false;
    const auto tried = school.call_api("POST", "/v1/courses/7/key-checks",
        R"({"stepik_client_id": "right-id", "stepik_client_secret": "right-secret",
            "boomstream_api_key": "wrong-key"})");
    CHECK(tried.at("/is_valid") == "false");
    CHECK(tried.at("/title") == "Of <Stepik>");
    CHECK(tried.pluck("/problems", "problem") == std::vector<std::string>{"wrong_api_key"});
    school.stubs.sees_learners = false; // works, with a warning
    const auto done = school.submit_connect_form("7", " right-id ", "right-secret", "right-key", "GROUP1");
    CHECK(done.header("Location") == "/admin/courses/7?done=connected_noted");
    const auto page = school.staff_browser.get(done.header("Location"));
    CHECK(page.contains("API keys saved."));
    CHECK(page.contains("Add the owner to the course staff."));
    CHECK(page.contains("Of &lt;Stepik&gt;")); // its title there
    CHECK(page.contains("Lessons have not been synced from Stepik yet."));
    CHECK(school.gateway.count_events("course_connected") == 2); // and the classroom's
    CHECK(school.gateway.last_event("course_connected").at("/data/course_id") == "7");
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where target = 'course/7' and actor = 'user/" + school.anna + "'") == 1);
    CHECK(
        school.gateway.query_value("select kind from catalog.subscriptions where course_id = 7") == "group");
    CHECK(school.gateway.query_value("select string_agg(a::text, '') from accounts.audit_log a")
              .find("right-secret") == std::string::npos);

    // Other keys later: what is left empty stays, and is tried with the rest.
    const auto keys = school.staff_browser.get("/admin/courses/connect?course=7");
    CHECK(keys.contains("Leave empty to keep the current value."));
    CHECK(keys.contains("Added on"));
    CHECK_FALSE(keys.contains("right-secret"));
    CHECK(school.submit_connect_form("7", "right-id", "", "", "GROUP1").status == 303);
    CHECK(school.submit_connect_form("7", "other-id", "", "", "")
            .contains("Enter the client ID and client secret"));
    school.stubs.is_down = true;
    CHECK(school.submit_connect_form("7", "right-id", "", "", "GROUP1", /*is_confirmed=*/true).status == 303);
}

TEST_CASE(
    "an author connects another course if Stepik confirms ownership, but never another author's", "[team]")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 7})");
    // Not connected yet.
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 8})");
    REQUIRE(school.gateway
                .call("PUT", "/v1/courses/5",
                    R"({"stepik_client_id": "right-id", "stepik_client_secret": "right-secret"})")
                .status == 200);
    CHECK(school.staff_browser.get(school.staff_browser.get("/admin/courses/connect").header("Location"))
            .contains("id=\"connect\" open"));
    const auto of_other = school.staff_browser.get("/admin/courses/connect?course=5");
    CHECK(of_other.contains("Connect course 5"));
    CHECK_FALSE(of_other.contains("right-id"));

    const auto before = school.gateway.database_snapshot();
    for (const auto* course : {"5", "8", "10"}) // an assistant sees the grades, too
        CHECK(school.submit_connect_form(course, "right-id", "right-secret", "", "", /*is_confirmed=*/true)
                .contains("could not confirm that you own this course"));
    school.stubs.manages = true;
    // The stored secret proves nothing.
    CHECK(school.submit_connect_form("5", "right-id", "", "", "").contains("Enter the client ID"));
    for (const auto* course : {"5", "8"})
        CHECK(school.submit_connect_form(course, "right-id", "right-secret", "", "")
                .contains("Another author has already connected this course."));
    school.stubs.is_down = true;
    CHECK(
        school.submit_connect_form("10", "right-id", "right-secret", "", "", /*is_confirmed=*/true).status ==
        422);
    CHECK(school.gateway.database_snapshot() == before);

    school.stubs.is_down = false;
    CHECK(school.submit_connect_form("10", "right-id", "right-secret", "", "").header("Location") ==
          "/admin/courses/10?done=connected");
    CHECK(school.staff_browser.get("/admin/courses/10/team").contains("Invite team member"));
}

TEST_CASE("the owner of a free course connects it, and is told who will be visible", "[free]")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    school.stubs.is_free = true;
    const auto try_keys = [&] {
        return school.call_api("POST", "/v1/courses/10/key-checks",
            R"({"stepik_client_id": "right-id", "stepik_client_secret": "right-secret"})");
    };
    CHECK_THAT(try_keys().at("/problems/0/sentence"), Catch::Contains("Enterprise")); // a 200 without rows
    school.stubs.sees_grades = false;
    CHECK(try_keys().at("/is_valid") == "true");
    CHECK_THAT(try_keys().at("/problems/0/sentence"), Catch::Contains("Enterprise"));
    CHECK(school.submit_connect_form("10", "right-id", "right-secret", "", "").header("Location") ==
          "/admin/courses/10?done=connected");

    school.gateway.sql(
        "insert into learning.courses (course_id, progress_source, needed_plan) values (10, 'student_tokens', 'enterprise');"
        "insert into fixture.v_course_health (course_id, ok, token_state) values (10, true, 'ok')");
    const auto page = school.staff_browser.get("/admin/courses/10");
    CHECK(page.contains("Only students who have connected Stepik"));
    CHECK(page.contains("“enterprise” plan"));
    CHECK(page.contains("This course requires sign-in with Stepik"));
    CHECK(page.contains("/login/stepik/callback"));
}

TEST_CASE("a pasted table is shown as a difference and saved as it was shown")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "admin"})");
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1").status == 303);
    // A lesson's own subscription.
    CHECK(school.staff_browser.get("/admin/courses/5/lessons/501/video").contains("SAAAAAAAA"));

    const std::string good =
        "lesson\tpart\tcode\r\n501\t1\tAAAAAAAA\r\n501\t2\tMMMMMMMM\t\tA second <part>\r\n"
        "502\t\tBBBBBBBB\r\n503\t1\tCCCCCCCC\tSCCCCCCCC\r\n";
    school.gateway.sql(
        "insert into fixture.v_media (course_id, boom_media, title) select course_id, boom_media, 'Recursion.mp4' "
        "from catalog.lesson_media where lesson_id = 504");
    const auto before = school.gateway.database_snapshot();
    const auto bad =
        school.submit_media_form("look", good + "999\t1\tEEEEEEEE\n504\t1\tshort\n502\t2\tAAAAAAAA\n");
    CHECK(bad.status == 422);
    CHECK(bad.contains("3 rows cannot be saved."));
    CHECK(bad.contains("Line 6: This lesson was not found in the course on Stepik."));
    CHECK(bad.contains("Line 7: Enter a video code of 8 Latin letters and digits"));
    CHECK(bad.contains("Line 8: This video is listed twice."));
    CHECK(bad.contains("504\t1\tshort")); // to be corrected
    CHECK_FALSE(bad.contains("value=\"save\""));

    const auto shown = school.submit_media_form("look", good);
    CHECK(shown.status == 200);
    CHECK(shown.contains("2 lessons will share the subscription GROUP1"));
    CHECK(shown.contains("AAAAAAAA · SAAAAAAAA"));
    CHECK(shown.contains("AAAAAAAA · GROUP1"));
    CHECK(shown.contains("A second &lt;part&gt;"));
    CHECK(shown.contains("added"));
    CHECK(shown.contains("changed"));
    CHECK(shown.contains("<td>removed</td><td data-label=\"Before\">Recursion.mp4</td>")); // 504
    CHECK(shown.contains("1 row is unchanged."));
    CHECK(shown.contains("Saving adds this video to the subscription.")); // MMMMMMMM
    CHECK(shown.contains("the codes of all buyers in the group play it"));
    const auto mark = shown.hidden_field("mark");

    // Nothing is saved without a matching preview.
    CHECK(school.submit_media_form("save", good).status == 422);
    CHECK(school.gateway.database_snapshot() == before);
    school.add_video(502, "KKKKKKKK");
    const auto moved = school.submit_media_form("save", good, mark);
    CHECK(moved.status == 422);
    CHECK(moved.contains("has edited the course videos."));
    school.add_video(502, "BBBBBBBB");

    const auto saved =
        school.submit_media_form("save", good, school.submit_media_form("look", good).hidden_field("mark"));
    CHECK(saved.header("Location") == "/admin/courses/5?done=videos");
    CHECK(school.gateway.query_value(
              "select string_agg(lesson_id || '.' || part || boom_media, ' ' order by lesson_id, part) "
              "from catalog.lesson_media where course_id = 5") ==
          "501.1AAAAAAAA 501.2MMMMMMMM 502.1BBBBBBBB 503.1CCCCCCCC");
    CHECK(school.gateway.last_audit().at("/actor") == "user/" + school.anna);
    CHECK(school.gateway.last_event("lesson_media_changed").at("/data/course_id") == "5");
    school.gateway.sql("delete from fixture.v_media"); // a removed video keeps its title in the log
    const auto log = school.staff_browser.get("/admin/audit-log");
    CHECK(log.contains("Removed video “Recursion.mp4” from lesson “Tasks”"));
    CHECK(log.contains("Added video “A second &lt;part&gt;” to lesson “Hello”"));

    const auto page = school.staff_browser.get("/admin/courses/5?done=videos");
    CHECK(page.contains("0 of 4 videos are ready"));
    CHECK(page.contains("/lessons/504/video\">Add video<"));
    CHECK(page.contains("(2 lessons). Only the player on this site keeps")); // GROUP1 holds 501 and 502
    school.gateway.sql("update fixture.v_structure set is_removed = true where lesson_id = 503");
    CHECK(school.staff_browser.get("/admin/courses/5").contains("Videos without a lesson"));
    const auto same = school.submit_media_form("look", "501,1,AAAAAAAA\n501,2,MMMMMMMM,,A second <part>\n"
                                                       "502,1,BBBBBBBB\n503,1,CCCCCCCC,SCCCCCCCC\n");
    CHECK(same.contains("The table contains no changes.")); // a lesson that is gone keeps its row

    CHECK(has(school.call_api("GET", "/v1/courses/5/videos").text, "ZZZZZZZZ"));
}

TEST_CASE("videos are matched to lessons by title, and pasting never implicitly removes unlisted videos")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "admin"})");
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1").status == 303);
    school.gateway.sql(
        "delete from fixture.v_structure where course_id = 5; delete from catalog.lesson_media");
    std::string titles;
    std::string by_title;
    for (int i = 1; i <= 51; ++i) {
        const auto number = std::to_string(i);
        const auto id = std::to_string(500 + i);
        const auto code = "VIDEO" + std::string(3 - number.size(), '0') + number;
        school.gateway.sql(
            "insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id, "
            "lesson_position, lesson_title, gradable_steps) values (5, 50, 1, 'Basics', " +
            id + ", " + number + ", '1." + number + " Тема; часть " + number + "', 1)");
        school.add_video(500 + i, code);
        titles += "ТЕМА, часть " + number + "\t" + code + "\n";
        by_title += "Тема; часть " + number + "," + code + "\r\n";
    }
    const auto before = school.gateway.database_snapshot();

    const auto same = school.submit_media_form("look", by_title);
    CHECK(same.status == 200);
    CHECK(same.contains("51"));
    CHECK_FALSE(same.contains("removed"));
    CHECK_FALSE(school.submit_media_form("look", titles).contains("removed"));

    // Titles of another course: an error for each line, and nothing to save.
    const auto strange = school.submit_media_form("look", "Чужой урок\tVIDEO001\nЕщё один\tVIDEO002\n");
    CHECK(strange.status == 422);
    CHECK(strange.contains("Line 1: The course has no lesson called “Чужой урок”."));
    CHECK(strange.contains("Line 2: The course has no lesson called “Ещё один”."));
    CHECK_FALSE(strange.contains("removed"));
    CHECK_FALSE(strange.contains("value=\"save\""));
    for (const std::string text : {"", "Тема; часть 1\nТема; часть 2", "Чужой урок\nЕщё один"}) {
        const auto none = school.submit_media_form("look", text);
        CHECK(none.status == 422);
        CHECK(none.contains("No row has a video."));
        CHECK_FALSE(none.contains("value=\"save\""));
    }

    // Another lesson's video can't be added, and the page says why.
    const auto taken = school.submit_media_form("look", "Тема; часть 7\tVIDEO008\n");
    CHECK(taken.contains("Video VIDEO008 is already attached to the lesson “1.8 Тема; часть 8”"));
    CHECK_FALSE(taken.contains("value=\"add\""));

    // A few lines may stand for the whole map, or for themselves.
    const auto single_row = school.submit_media_form("look", "Тема; часть 7\tNEWVIDEO\n");
    CHECK(single_row.contains("50 course videos are missing from the table."));
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(school.submit_media_form("add", single_row.hidden_field("table"), single_row.hidden_field("mark"))
              .status == 303);
    CHECK(school.gateway.query_value("select boom_media from catalog.lesson_media where lesson_id = 507") ==
          "NEWVIDEO");
    CHECK(school.gateway.count_rows("catalog.lesson_media where course_id = 5") == 51);

    // The file with all lessons comes back as it is.
    const auto file = school.staff_browser.get("/admin/courses/5/media/csv");
    CHECK(file.contains("NEWVIDEO"));
    const std::string type = "multipart/form-data; boundary=edge";
    const auto part = [](const std::string& name, const std::string& content) {
        return "--edge\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + content + "\r\n";
    };
    const auto uploaded = school.staff_browser.send("POST", "/admin/courses/5/media",
        part("csrf", school.csrf) + part("table", "") + part("file", file.text) + "--edge--\r\n",
        {{"Content-Type", type}});
    CHECK(uploaded.contains("The table contains no changes."));
}

TEST_CASE("videos are selected from the project, and title matches are preselected")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "admin"})");
    CHECK(school.staff_browser.get("/admin/courses/5/media/select")
            .contains("Boomstream rejected this API key."));
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1").status == 303);
    school.gateway.sql("delete from catalog.lesson_media where lesson_id in (502, 503, 504)");
    school.stubs.videos = {"LLLLLLLL", "TTTTTTTT", "ZZZZZZZZ"};
    school.stubs.titles = {{"LLLLLLLL", "1.2 loops.mp4"}, {"TTTTTTTT", "Theory"}};

    const auto page = school.staff_browser.get("/admin/courses/5/media/select");
    CHECK(page.contains("Matched by title: 2 of 3."));
    CHECK(page.contains("<option value=\"LLLLLLLL GROUP1\" selected>1.2 loops.mp4</option>"));
    CHECK(page.contains("<option value=\"AAAAAAAA\" selected>")); // what a lesson has stays chosen
    const auto shown = school.staff_browser.post("/admin/courses/5/media/select",
        {{"csrf", school.csrf}, {"lesson-501", "AAAAAAAA"}, {"lesson-502", "LLLLLLLL GROUP1"},
            {"lesson-503", "TTTTTTTT GROUP1"}, {"lesson-504", ""}});
    CHECK(shown.contains("\"After\">1.2 loops.mp4"));
    CHECK(shown.contains("1 row is unchanged."));
    CHECK_FALSE(shown.contains("removed"));
    CHECK(school.submit_media_form("save", shown.hidden_field("table"), shown.hidden_field("mark")).status ==
          303);
    CHECK(school.gateway.query_value(
              "select string_agg(lesson_id || boom_media, ' ' order by lesson_id) from catalog.lesson_media "
              "where course_id = 5") == "501AAAAAAAA 502LLLLLLLL 503TTTTTTTT");
}

TEST_CASE("editing a lesson's video leaves other lessons unchanged")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "admin"})");
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1").status == 303);
    school.gateway.sql("delete from catalog.lesson_media where lesson_id = 502");
    school.stubs.videos = {"LLLLLLLL", "ZZZZZZZZ"};
    school.stubs.titles = {{"LLLLLLLL", "1.2 loops.mp4"}};
    const auto change = [&](const fields& more) {
        fields all{{"csrf", school.csrf}};
        all.insert(all.end(), more.begin(), more.end());
        return school.staff_browser.post("/admin/courses/5/media/lesson", all);
    };
    const auto videos = [&] {
        return school.gateway.query_value(
            "select string_agg(lesson_id || '.' || part || boom_media, ' ' order by lesson_id, part) "
            "from catalog.lesson_media where course_id = 5 and lesson_id < 503");
    };
    const auto form = school.staff_browser.get("/admin/courses/5/lessons/502/video");
    CHECK(form.contains("value=\"LLLLLLLL\" selected")); // found by its title
    CHECK(form.contains("<option value=\"ZZZZZZZZ\">"));

    const auto before = school.gateway.database_snapshot();
    const auto taken = change({{"lesson", "502"}, {"video-0", "AAAAAAAA"}});
    CHECK(taken.status == 422);
    CHECK(taken.contains("This video is already used in the lesson “"));
    CHECK(taken.contains("aria-invalid=\"true\""));
    CHECK(taken.contains("value=\"AAAAAAAA\"")); // what was typed
    CHECK(change({{"lesson", "502"}, {"video-0", "bad"}})
            .contains("Enter a video code of 8 Latin letters and digits"));
    CHECK(school.gateway.database_snapshot() == before);

    CHECK(
        change({{"lesson", "502"}, {"video-0", "https://play.boomstream.com/LLLLLLLL"}}).header("Location") ==
        "/admin/courses/5?lesson=502&done=videos#lesson-502");
    CHECK(change({{"lesson", "502"}, {"choice-1", "LLLLLLLL"}, {"video-1", ""}, {"choice-0", "AAAAAAAA"},
                     {"video-0", "ZZZZZZZZ"}})
              .status == 303);
    CHECK(videos() == "501.1AAAAAAAA 502.1LLLLLLLL 502.2ZZZZZZZZ");
    school.gateway.sql("update fixture.v_grants set state = 'revoked' where lesson_id = 502");
    CHECK(change({{"lesson", "502"}, {"video-1", ""}}).status == 303); // nobody has it
    CHECK(videos() == "501.1AAAAAAAA 502.2ZZZZZZZZ");

    // Anna has the video of lesson 501, so each change that would take it from her warns first, with a count.
    const auto kept = school.gateway.database_snapshot();
    const std::string counted = "1 student has this video and will lose it at once.";
    const auto response = change({{"lesson", "501"}, {"choice-1", ""}, {"video-1", ""}});
    CHECK((response.contains(counted) && response.hidden_field("lesson") == "501"));
    CHECK(change({{"lesson", "501"}, {"video-1", "LLLLLLLL"}, {"remove_previous", "on"}}).contains(counted));
    CHECK(school.staff_browser
            .post("/admin/courses/5/media/select", {{"csrf", school.csrf}, {"lesson-501", ""}})
            .contains("Removing takes a video from 1 student at once."));
    const auto replacing = school.submit_media_form("look", "501\t1\tLLLLLLLL");
    CHECK((replacing.contains("1 student will get another video") && !replacing.contains("Removing takes")));
    CHECK(school.staff_browser
            .post("/admin/courses/5/subscription/type",
                {{"csrf", school.csrf}, {"code", "SAAAAAAAA"}, {"kind", "single"}})
            .contains("1 student may lose videos"));
    CHECK(school.gateway.database_snapshot() == kept);
    CHECK(change({{"lesson", "501"}, {"video-1", "LLLLLLLL"}}).status == 303); // she keeps it meanwhile
    CHECK(change({{"lesson", "501"}, {"remove_previous", "on"}}).contains(counted));
    CHECK(change({{"lesson", "501"}, {"choice-1", ""},
                     {"students_losing_access", response.hidden_field("students_losing_access")}})
              .status == 303);
    CHECK(videos() == "502.2ZZZZZZZZ");
}

TEST_CASE("taking a rule back locks no purchased lesson")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    const auto offers_to_lock = [&] {
        return school.submit_rule_form("look", "lesson:501", "manual").contains("lock_unlocked");
    };
    CHECK(offers_to_lock());
    CHECK(school.submit_rule_form("look", "lesson:501", "manual")
            .contains("1 student will lose videos (1 in all)."));
    school.gateway.sql("insert into fixture.v_entitlements (slice, user_id, course_id, since)"
                       " select 'shop', id, 5, now() from accounts.users where email = 'anna@example.org'");
    CHECK_FALSE(offers_to_lock());
}

TEST_CASE("the impact of a rule is previewed before it is saved")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    // Boris is enrolled and has passed nothing; Clara has nothing to do with the course.
    for (const auto& [name, code, stepik] :
        {std::tuple("boris", "222222222", 901), std::tuple("clara", "333333333", 902)})
        REQUIRE(school.gateway
                    .call("POST", "/v1/users",
                        R"({"email": ")" + std::string(name) + R"(@example.net", "boom_code": ")" + code +
                            R"(", "stepik_user_id": )" + std::to_string(stepik) + "}")
                    .status == 201);
    school.gateway.sql(
        "insert into fixture.v_enrollments values (5, 901, now() - interval '1 day', null, now(), now(), "
        "false)");

    const auto before = school.gateway.database_snapshot();
    const auto enrolled = school.submit_rule_form("look", "lesson:504", "on_enrollment");
    CHECK(enrolled.status == 200);
    CHECK(enrolled.contains("Tasks: for all enrolled students"));
    CHECK(enrolled.contains("2 people would get access immediately."));
    CHECK(enrolled.contains("anna@example.org"));
    CHECK(enrolled.contains("boris@example.net"));
    CHECK_FALSE(enrolled.contains("not enrolled in this course."));

    const auto always = school.submit_rule_form("look", "course", "always");
    CHECK(always.contains("2 people would get access immediately."));
    CHECK_FALSE(always.contains("not enrolled in this course."));
    CHECK(always.contains("boris@example.net"));
    CHECK_FALSE(always.contains("clara@example.net")); // none of the author's students
    const auto key = school.create_api_key(school.anna, {"read"});
    const auto gains =
        school.call_with_key(key, "GET", "/v1/courses/5/rule-preview?scope=course&rule=always");
    CHECK(gains.at("/people_count") == "2");
    CHECK(gains.at("/unenrolled_count") == "0");
    CHECK(school.gateway.call("GET", "/v1/courses/5/rule-preview?scope=course&rule=always")
              .at("/unenrolled_count") == "1");
    CHECK(gains.size("/people") == 2);
    CHECK_FALSE(has(gains.text, "clara@example.net"));
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5/rule-preview?scope=course&rule=after_days")
              .error_summary() == "400 missing_field days");
    CHECK(school.submit_rule_form("look", "module:51", "after_days", "2")
            .contains("1 person would get access immediately."));
    CHECK(school.submit_rule_form("look", "lesson:504", "manual")
            .contains("No one would get access immediately."));
    CHECK(school.submit_rule_form("look", "course", "after_days").contains("Enter the number of days"));
    CHECK(school.submit_rule_form("save", "lesson:999", "manual")
            .contains("This module or lesson was not found"));
    CHECK(school.submit_rule_form("save", "lesson:504", "default")
            .contains("There is no custom rule to remove."));
    CHECK(school.submit_rule_form("save", "lesson:504", "always")
            .contains("Only an admin can unlock lessons for everyone"));
    CHECK_FALSE(has(school.staff_browser.get("/admin/courses/5/rules").text, "value=\"always\""));
    CHECK(school.gateway.database_snapshot() == before);
    // Anyone who has bought the course has it already.
    school.gateway.sql("insert into fixture.v_entitlements (slice, user_id, course_id, since)"
                       " select 'shop', id, 5, now() from accounts.users where email = 'clara@example.net'");
    CHECK(school.submit_rule_form("look", "course", "always")
            .contains("2 people would get access immediately."));
    school.gateway.sql("delete from fixture.v_entitlements");

    const auto saved = school.submit_rule_form("save", "lesson:504", "on_enrollment", "", "a gift");
    CHECK(saved.header("Location") == "/admin/courses/5?lesson=504&done=rule#lesson-504");
    CHECK(school.gateway.last_event("access_rule_changed").at("/data/course_id") == "5");
    CHECK(school.gateway.last_audit().at("/reason") == "a gift");
    const auto page = school.staff_browser.get("/admin/courses/5?done=rule");
    CHECK(page.contains("Rule saved."));
    CHECK(page.contains("<b>Everyone enrolled</b>"));
    CHECK(school.staff_browser.get("/admin/courses/5/rules?place=lesson:504")
            .contains("\"on_enrollment\" selected"));
    CHECK(school.submit_rule_form("save", "lesson:504", "default").status == 303);
    CHECK_FALSE(school.staff_browser.get("/admin/courses/5").contains("Everyone enrolled"));

    school.sign_in_as(R"({"role": "support"})"); // sees everybody, and may still change as the author
    CHECK(school.submit_rule_form("look", "course", "always").contains("clara@example.net"));
}

TEST_CASE("the course page shows lessons and sync status, and saves settings")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "support"})");
    school.gateway.sql(R"(
    update fixture.v_course_health set ok = false, problems = '{The token is refused.}', students = 1200;
    update fixture.v_provider_health set circuit = 'open', pending_new_grants = 3, pending_backfill_grants = 40)");
    CHECK(school.staff_browser.get("/admin/courses").contains("needs attention"));
    const auto page = school.staff_browser.get("/admin/courses/5/settings");
    CHECK(page.status == 200);
    CHECK(page.contains("Stepik: The token is refused."));
    CHECK(page.contains("Progress updated"));
    CHECK(page.contains("1,200 students"));
    CHECK(page.contains("Videos waiting to unlock</dt><dd>43<"));
    CHECK(page.contains("Requests are paused after repeated failures"));
    const auto lessons = school.staff_browser.get("/admin/courses/5");
    CHECK(lessons.contains("Basics"));
    CHECK(lessons.contains("With the previous"));                              // Theory has no tasks
    CHECK_FALSE(page.contains("method=\"post\" action=\"/admin/courses/5\"")); // support is read-only
    CHECK_FALSE(school.staff_browser.get("/admin/courses/5/media/import").contains("<textarea"));
    CHECK_FALSE(school.staff_browser.get("/admin/courses/5/rules").contains("<select"));
    CHECK(school.staff_browser.get("/admin/courses/connect?course=5").status == 403);

    school.gateway.sql("delete from accounts.user_roles where role = 'support'");
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    const auto settings = [&](const std::string& seconds, const std::string& until,
                              const std::string& people = "0") {
        return school.staff_browser.post("/admin/courses/5",
            {{"csrf", school.csrf}, {"title", "New name"}, {"sweep_interval_seconds", seconds},
                {"access_until", until}, {"paused", "on"}, {"students_losing_access", people}});
    };
    const auto before = school.gateway.database_snapshot();
    CHECK(settings("5", "").status == 422);
    CHECK(settings("", "2080-13-01").status == 422);
    // An earlier end than "never" is shown first with the people who lose something by it.
    const auto response = settings("30", "2080-06-30");
    CHECK(response.contains(
        "1 person has unlocked videos in this course. Their access will expire earlier, on 30 June 2080."));
    CHECK(response.hidden_field("access_until") == "2080-06-30");
    CHECK(response.hidden_field("sweep_interval_seconds") == "30");
    CHECK(response.hidden_field("paused") == "on");
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(settings("30", "2080-06-30", response.hidden_field("students_losing_access")).header("Location") ==
          "/admin/courses/5/settings?done=settings");
    school.gateway.sql("insert into fixture.v_pending_expiry_updates values (5, 90000)");
    const auto follows = school.staff_browser.get("/admin/courses/5/settings");
    CHECK(follows.contains(
        "<strong>5 h</strong> until the new expiry date is fully synced to Boomstream; 90,000 remaining"));
    const auto after = school.staff_browser.get("/admin/courses/5/settings?done=settings");
    CHECK(after.contains("New name"));
    CHECK_FALSE((after.contains("Sync interval") || after.contains("Videos waiting to unlock")));
    CHECK(school.staff_browser
              .post("/admin/courses/5", {{"csrf", school.csrf}, {"title", "New name"},
                                            {"access_until", "2080-06-30"}, {"paused", "on"}})
              .status == 303);
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/sweep_interval_seconds") == "30");
    CHECK(after.contains("value=\"2080-06-30\""));
    CHECK(after.contains("This course is paused"));
    CHECK(school.gateway.last_event("course_connected").at("/data/course_id") == "5");
    // Changing the title must not extend access that expired this morning until midnight.
    school.gateway.sql("update catalog.courses set access_until = '2080-06-30 10:00+00' where course_id = 5");
    CHECK(settings("30", "2080-06-30").status == 303);
    CHECK(school.gateway.count_rows("catalog.courses where access_until = '2080-06-30 10:00+00'") == 1);
}

TEST_CASE("an author finds a student on Stepik by email, and confirms the link")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "right-key", "").status == 303);
    REQUIRE(school.staff_browser
                .post("/admin/students",
                    {{"csrf", school.csrf}, {"nonce", base::to_string(base::new_uuid())},
                        {"email", "boris+b@example.net"}, {"first_name", ""}, {"last_name", ""},
                        {"stepik_user_id", ""}, {"boom_code", "777777777"}, {"locale", "en"}})
                .status == 303);
    const auto boris =
        "/admin/students/" +
        school.gateway.query_value("select id from accounts.users where email = 'boris+b@example.net'");
    const auto find = [&] {
        return school.staff_browser.post(boris + "/stepik", {{"csrf", school.csrf}, {"course", "5"}});
    };
    CHECK(school.staff_browser.get(boris).contains("Find on Stepik"));
    const auto before = school.gateway.database_snapshot();
    const auto found = find();
    CHECK(found.status == 200);
    CHECK(found.contains("<strong>Boris &lt;B&gt;</strong> 901"));
    school.stubs.is_down = true;
    CHECK(find().contains("Stepik is not responding correctly."));
    school.stubs.is_down = false;
    school.stubs.sees_learners = false;
    CHECK(find().contains("cannot view the student list on Stepik"));
    school.stubs.sees_learners = true;
    CHECK(
        school.staff_browser.post(boris + "/stepik", {{"csrf", school.csrf}, {"course", "6"}}).status == 404);
    CHECK(school.staff_browser
              .post("/admin/students/" + school.anna + "/stepik", {{"csrf", school.csrf}, {"course", "5"}})
              .status == 404);
    CHECK(school.gateway.database_snapshot() == before);

    // An ID entered by an author applies once the course lists it, which holds for anyone found on Stepik.
    school.gateway.sql("insert into fixture.v_enrollments (course_id, stepik_user_id) values (5, 901)");
    const fields link{{"csrf", school.csrf}, {"stepik_user_id", found.hidden_field("stepik_user_id")},
        {"reason", "found by e-mail"}};
    CHECK(school.staff_browser.post(boris + "/account", link).status == 303);
    CHECK(school.gateway.last_event("account_linked").at("/data/stepik_user_id") == "901");
    CHECK(school.gateway.last_audit().at("/reason") == "found by e-mail");
    CHECK_FALSE(school.staff_browser.get(boris).contains("Find on Stepik"));
    school.gateway.sql("update accounts.users set stepik_user_id = null, email = 'nobody@example.net' where "
                       "stepik_user_id = 901");
    CHECK(find().contains("No student with the email address nobody@example.net"));
}

TEST_CASE("the form of the keys names the videos that a new default subscription lacks")
{
    course_pages_fixture school;
    school.sign_in_as(R"({"role": "author", "course_id": 5})");
    school.gateway.sql(
        "update catalog.lesson_media set subscription_code = null where lesson_id in (501, 504)");
    const auto page = school.submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1");
    CHECK(page.status == 422);
    CHECK(page.contains("is missing from the new subscription: Tasks (DDDDDDDD)"));
    CHECK_FALSE(page.contains("CCCCCCCC")); // it names its own subscription
    CHECK(school
              .submit_connect_form(
                  "5", "right-id", "right-secret", "right-key", "GROUP1", /*is_confirmed=*/true)
              .status == 303);
}
