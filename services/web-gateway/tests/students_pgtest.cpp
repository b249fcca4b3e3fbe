#include "classroom_fixture.hpp"

#include "handlers/people/student_list_page.hpp"

#include "coursegate/base/uuid.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna is in course 5; Emil may do everything, Clara is the author of `course`.
struct students_fixture : classroom
{
    test_browser emil{gateway};
    test_browser clara{gateway};
    std::string claras_id;

    explicit students_fixture(int course = 5)
    {
        add_member("emil@example.net", "555555555", R"({"role": "admin"})");
        if (course != 5)
            gateway.add_course(course);
        claras_id = add_member("clara@example.net", "333333333",
            R"({"role": "author", "course_id": )" + std::to_string(course) + "}");
        REQUIRE(emil.sign_in("emil@example.net", "555555555").status == 303);
        REQUIRE(clara.sign_in("clara@example.net", "333333333").status == 303);
    }

    std::string anna_page_path(const std::string& more = {}) const
    {
        return "/admin/students/" + anna + more;
    }
};

std::string new_idempotency_key()
{
    return base::to_string(base::new_uuid());
}

fields new_student_form(test_browser& browser, const std::string& email, const std::string& code = {},
    const std::string& stepik = {})
{
    return {{"csrf", browser.csrf()}, {"nonce", new_idempotency_key()}, {"email", email},
        {"first_name", "Boris"}, {"last_name", "B"}, {"stepik_user_id", stepik}, {"boom_code", code},
        {"locale", "en"}};
}

} // namespace

TEST_CASE("a student is found by email, name, Stepik ID and Telegram name, page by page")
{
    students_fixture school;
    school.gateway.sql(
        "update accounts.users set telegram_username = 'anna_k', last_name = 'K%' where id = '" +
        school.anna + "'");
    for (const auto* words : {"anna@", "ANNA", "k%25%20anna", "900", "anna_k"}) {
        INFO(words);
        const auto page = school.emil.get(std::string("/admin/students?q=") + words);
        CHECK(page.contains(school.anna_page_path()));
        CHECK_FALSE(page.contains("clara@example.net"));
    }
    CHECK(school.emil.get("/admin/students?q=nobody").contains("No contacts found."));
    // A whole ID, not a part of it.
    CHECK(school.emil.get("/admin/students?q=90").contains("No contacts found."));
    CHECK(school.emil.get("/admin/students?q=%25").contains(school.anna_page_path()));
    school.gateway.sql(
        "insert into accounts.users (id, email) select gen_random_uuid(), 'n' || n || '@example.com'"
        " from generate_series(1, 60) n");
    const auto first = school.emil.get("/admin/students?q=example.com");
    const auto at = first.text.find("cursor=");
    REQUIRE(at != std::string::npos);
    const auto cursor = first.text.substr(at + 7, first.text.find('"', at) - at - 7);
    const auto second = school.emil.get("/admin/students?q=example.com&cursor=" + cursor);
    int rows = 0;
    for (const auto* page : {&first, &second})
        for (auto from = page->text.find("@example.com</a>"); from != std::string::npos;
            from = page->text.find("@example.com</a>", from + 1))
            ++rows;
    CHECK(rows == 60);
    CHECK_FALSE(second.contains("Next page"));
    CHECK(school.emil.get("/admin/students?q=example.com&sort=email").contains("sort=email&amp;cursor=50"));
    const auto rest = school.emil.get("/admin/students?q=example.com&sort=email&cursor=50");
    CHECK((rest.contains("n9@") && !rest.contains("n10@") && !rest.contains("Next page")));
}

TEST_CASE("contacts are sorted by each column, within what the reader may see")
{
    students_fixture school;
    school.add_member(
        "zoe@example.net", "666666666", {}, R"(, "first_name": "aaron", "stepik_user_id": 901)");
    school.gateway.sql(
        "insert into fixture.v_enrollments values (5, 901, now(), now(), now(), now(), false)");
    const auto is_anna_first = [&](const std::string& query) {
        const auto page = school.clara.get("/admin/students?" + query);
        REQUIRE((page.contains("anna@example.org") && page.contains("zoe@example.net")));
        CHECK_FALSE(page.contains("emil@example.net"));
        return page.text.find("anna@example.org") < page.text.find("zoe@example.net");
    };
    for (const std::string filter : {"sort=", "audience=students&sort=", "q=example&sort="}) {
        INFO(filter);
        for (const auto* order : {"-name", "email", "-progress"})
            CHECK(is_anna_first(filter + order));
        for (const auto* order : {"name", "-email", "progress", "seen", "-seen"}) // Anna was never seen
            CHECK_FALSE(is_anna_first(filter + order));
    }
    school.gateway.sql(
        "update fixture.v_enrollments set last_viewed = now() - interval '1 day' where stepik_user_id = 900");
    CHECK(is_anna_first("sort=seen"));
    CHECK(school.clara.get("/admin/students?sort=phone").status == 400);
}

TEST_CASE("the student list shows progress and who needs attention")
{
    students_fixture school;
    const auto list = [&](const std::string& show = {}) {
        school.gateway.run([&] { return web_gateway::refresh_student_segments(school.gateway.wiring()); });
        return school.emil.get("/admin/students" + show);
    };
    CHECK(list().contains("2 of 3 with tasks"));
    CHECK_FALSE((list().contains("Stuck <b>") || list().contains("Stuck on")));

    // Anna comes and solves, and has passed nothing for a week.
    school.gateway.sql(
        "update fixture.v_enrollments set date_joined = now() - interval '30 days', last_viewed = now() - interval '1 day';"
        "update fixture.v_lesson_state set latest_passed_at = now() - interval '9 days' where passed");
    CHECK(list().contains("Stuck <b>1</b>"));
    CHECK(list("?show=stuck").contains("Stuck on “Tasks”: 1 of 2 solved"));
    CHECK(list("?show=stuck").contains(school.anna_page_path()));
    CHECK(list("?show=away").contains("No contacts found."));

    // Wrong answers alone leave no progress at all.
    school.gateway.sql(
        "create table fixture.kept as table fixture.v_lesson_state; delete from fixture.v_lesson_state");
    CHECK(list("?audience=stuck").contains(school.anna_page_path()));
    CHECK(list("?audience=stuck").contains(": 0 of "));
    school.gateway.sql("insert into fixture.v_lesson_state table fixture.kept");

    // Filters combine, and the buttons take the same audience.
    const auto added = list("?audience=stuck&course=&match=is_not&filter=passed:501");
    CHECK(added.header("Location") == "/admin/students?audience=stuck,-passed:501");
    CHECK(list("?audience=stuck,-passed:501").contains("No contacts found."));
    const auto both = school.clara.get("/admin/students?audience=stuck,passed:501");
    CHECK((both.contains(school.anna_page_path()) && both.contains("Stuck for a week") &&
           both.contains("Message (1)")));
    CHECK(both.contains("href=\"/admin/new-message?audience=stuck,passed:501\""));
    CHECK(list("?audience=passed:999").status == 404);
    for (const auto* kind : {"students", "active", "quiet:1", "unpassed:504", "stopped_at:504", "finishing"})
    {
        INFO(kind);
        CHECK(list("?audience=" + std::string(kind)).contains(school.anna_page_path()));
    }

    // Then she stays away, and later has passed everything.
    school.gateway.sql("update fixture.v_enrollments set last_viewed = now() - interval '15 days'");
    CHECK(list("?show=stuck").contains("No contacts found."));
    CHECK(list("?show=away").contains(school.anna_page_path()));
    CHECK(list("?show=away").contains("2 weeks ago"));
    school.gateway.sql("update fixture.v_lesson_state set passed = true");
    CHECK(list("?show=away").contains("No contacts found."));

    // Boris is on Stepik's list of another author's course only, Dmitry of this one.
    school.gateway.add_course(6);
    school.gateway.sql(
        "insert into fixture.v_enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep)"
        " values (5, 904, now(), now(), false), (6, 901, now(), now(), false)");
    const auto without_account = list("?show=no-account");
    CHECK(without_account.contains("Stepik student 904"));
    CHECK(without_account.contains("https://stepik.org/users/901\">Stepik student 901"));
    CHECK(school.clara.get("/admin/students?show=no-account").contains("Stepik student 904"));
    CHECK_FALSE(school.clara.get("/admin/students?show=no-account").contains("Stepik student 901"));
    const auto today = school.clara.get("/admin");
    CHECK(today.contains("1 student has no account yet"));
    CHECK(today.contains("href=\"/admin/students?show=no-account\">Invite students"));
    CHECK(school.emil.get("/admin").contains("2 students have no account yet"));
    CHECK(list("?show=all").status == 400);

    // Anna joins a second cohort, in which she has passed nothing.
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    CHECK(list("?course=5").contains("3 of 3 with tasks"));
    for (const auto* query : {"?course=6", "?course=6&sort=progress"})
        CHECK(list(query).contains("0 of 3 with tasks"));
}

TEST_CASE("a student is created once, with a code that is shown once")
{
    students_fixture school;
    const auto form = new_student_form(school.emil, "boris@example.net", "", "901");
    const auto created = school.emil.post("/admin/students", form);
    CHECK(created.status == 200);
    const auto at = created.text.find("class=\"code\">");
    REQUIRE(at != std::string::npos);
    const auto code = created.text.substr(at + 13, 9);
    test_browser boris(school.gateway);
    CHECK(boris.sign_in("boris@example.net", code).status == 303);
    // The same form once more, by a double click: the same response, nobody new.
    const auto before = school.gateway.database_snapshot();
    CHECK(school.emil.post("/admin/students", form).contains(code));
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(
        school.gateway.query_value("select created_by from accounts.users where email = 'boris@example.net'")
            .starts_with("user/"));

    for (const auto& [wrong, sentence] :
        std::map<fields, std::string>{
            {new_student_form(school.emil, "boris@example.net"), "Email: already in use."},
            {new_student_form(school.emil, "no address"), "The email address must contain an @"},
            {new_student_form(school.emil, "d@example.net", "12"), "A Boomstream code must have 9 digits"},
            {new_student_form(school.emil, "d@example.net", "", "901"), "Stepik ID: already in use."}})
    {
        const auto page = school.emil.post("/admin/students", wrong);
        CHECK(page.status == 422);
        CHECK(page.contains(sentence));
    }
    CHECK(school.gateway.count_rows("accounts.users where email = 'd@example.net'") == 0);
}

TEST_CASE("the student page shows everything, and unlocks and locks lessons with a reason")
{
    students_fixture school;
    school.sign_in();
    const auto page = school.emil.get(school.anna_page_path());
    CHECK(page.status == 200);
    CHECK(page.contains("href=\"mailto:anna@example.org\""));
    CHECK(page.contains("name=\"lesson-504\""));
    CHECK(page.contains("name=\"lesson-501\"> <span>Hello <small>unlocked</small>"));
    CHECK(page.contains("Account created"));
    CHECK(page.contains("Signed in"));
    school.gateway.sql("update accounts.audit_log set reason = 'import of ' where action = 'user.create'");
    CHECK(school.emil.get(school.anna_page_path()).contains("import of a pasted table"));

    // Each lesson is a square, and one is explained: the first that is not open, or the one that was asked for.
    CHECK(page.contains("aria-label=\"Hello: unlocked\""));
    CHECK(page.contains("aria-label=\"Loops: unlocking\" aria-current=\"true\""));
    const auto tasks = school.emil.get(school.anna_page_path("?course=5&lesson=504"));
    CHECK(tasks.contains("aria-label=\"Tasks: started, not passed\" aria-current=\"true\""));
    CHECK(tasks.contains("<dd>1 of 2</dd>"));
    CHECK(tasks.contains("href=\"https://stepik.org/lesson/504/step/4\""));
    // It follows what happens, and stays at this lesson when another one opens.
    CHECK(page.contains("data-from=\"" + school.anna_page_path("?course=5&amp;lesson=502") + "\""));
    CHECK(tasks.contains("data-from=\"" + school.anna_page_path("?course=5&amp;lesson=504") + "\""));
    CHECK(tasks.contains("Unlock lesson"));

    const auto csrf = school.emil.csrf();
    fields form{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"}, {"intent", "open"},
        {"lesson-503", "on"}, {"lesson-504", "on"}};
    CHECK(school.emil.post(school.anna_page_path("/lessons"), form)
            .contains("Reason: this field is required."));
    form.emplace_back("reason", "she was <ill>");
    form.emplace_back("confirmed", "on");
    CHECK(school.emil.post(school.anna_page_path("/lessons"), form).header("Location") ==
          school.anna_page_path("?done=1"));
    CHECK(school.emil.post(school.anna_page_path("/lessons"), form).header("Location") ==
          school.anna_page_path("?done=1")); // once more, by a double click
    CHECK(school.gateway.count_events("grant_requested") == 2);
    CHECK(school.gateway.last_event("grant_requested").at("/data/reason") == "she was <ill>");
    CHECK(school.emil.get(school.anna_page_path("?done=1")).contains("Access granted manually"));
    CHECK(school.emil.get(school.anna_page_path()).contains("emil@example.net, she was"));
    CHECK(school.emil.get(school.anna_page_path()).contains("she was &lt;ill&gt;"));
    const fields only{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"}, {"intent", "open"},
        {"lesson-504", "on"}, {"reason", "x"}, {"confirmed", "on"}};
    CHECK(school.emil.post(school.anna_page_path("/lessons"), only).header("Location") ==
          school.anna_page_path("?done=1&course=5&lesson=504"));

    const fields all{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"}, {"intent", "close"},
        {"all", "on"}, {"reason", "a mistake"}, {"confirmed", "on"}};
    CHECK(school.emil.post(school.anna_page_path("/lessons"), all).status == 303);
    CHECK(school.gateway.count_events("grant_revoke_requested") == 4);
    const auto before = school.gateway.database_snapshot();
    const fields nothing{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"},
        {"intent", "open"}, {"reason", "x"}};
    CHECK(school.emil.post(school.anna_page_path("/lessons"), nothing)
            .contains("Lesson: this field is required."));
    const fields strange{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"},
        {"intent", "open"}, {"lesson-7", "on"}, {"reason", "x"}};
    CHECK(school.emil.post(school.anna_page_path("/lessons"), strange).status == 404);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("an API client reads a student, and unlocks and locks lessons in bulk")
{
    students_fixture school;
    const auto key = school.create_api_key(school.claras_id, {"read", "grants"});
    const auto path = "/v1/users/" + school.anna;
    CHECK(school.call_with_key(key, "GET", path).at("/courses") == "[5]");
    CHECK(school.call_with_key(key, "GET", path + "/roles").at("/roles") == "[]");
    const auto lessons = school.call_with_key(key, "GET", path + "/lessons?lang=en");
    CHECK(lessons.pluck("/courses/0/lessons", "state") ==
          std::vector<std::string>{"open", "unlocking", "unlocking", "locked"});
    CHECK(lessons.at("/courses/0/lessons/0/sentence") == "The video for “Hello” is unlocked.");

    const std::string params = R"({"course": 5, "action": "close", "reason": "a mistake")";
    const auto some =
        school.call_with_key(key, "POST", path + "/lessons", params + R"(, "lessons": [501, 504]})");
    CHECK(some.pluck("/requests", "lesson_id") == std::vector<std::string>{"501", "504"});
    CHECK(school.call_with_key(key, "POST", path + "/lessons", params + R"(, "all": true})")
              .size("/requests") == 4);
    CHECK(school.gateway.count_events("grant_revoke_requested") == 6);
    const auto before = school.gateway.database_snapshot();
    for (const auto& [more, refusal] : fields{{"}", "400 missing_field lessons"},
             {R"(, "all": true, "lessons": [501]})", "400 missing_field lessons"},
             {R"(, "lessons": [7]})", "404 lesson_not_found lessons"},
             {R"(, "lessons": ["501"]})", "400 wrong_type lessons"}})
        CHECK(school.call_with_key(key, "POST", path + "/lessons", params + more).error_summary() == refusal);
    CHECK(school.gateway.database_snapshot() == before);

    // Many things happen at the same moment, and each is on one page.
    std::vector<std::string> seen;
    std::string cursor;
    while (cursor != "null") {
        const auto page = school.call_with_key(
            key, "GET", path + "/timeline?limit=2" + (cursor.empty() ? "" : "&cursor=" + cursor));
        for (const auto& action : page.pluck("/timeline", "action"))
            seen.push_back(action);
        cursor = page.at("/next_cursor");
    }
    CHECK(std::count(seen.begin(), seen.end(), "grant.revoke") == 2); // a line for each time
    CHECK(seen.back() == "user.create");
    CHECK(school.call_with_key(key, "GET", path + "/timeline?cursor=1.2").error_summary() ==
          "400 invalid_value cursor");
}

TEST_CASE("an admin signs a person out, with a reason")
{
    students_fixture school;
    school.sign_in();
    const auto sign_out_status = [&](test_browser& browser, const std::string& reason) {
        return browser
            .post(school.anna_page_path("/sign-out"), {{"csrf", browser.csrf()}, {"reason", reason}})
            .status;
    };
    CHECK(sign_out_status(school.clara, "x") == 403);
    CHECK(sign_out_status(school.emil, std::string(501, 'x')) == 400);
    CHECK(school.browser.get("/dashboard").status == 200);
    CHECK(sign_out_status(school.emil, "the phone was stolen") == 303);
    CHECK(school.browser.get("/dashboard").status == 302);
    CHECK(school.gateway.last_audit().at("/action") == "session.end_all");
    CHECK(school.gateway.last_audit().at("/reason") == "the phone was stolen");
}

TEST_CASE("student details and the access code are changed with a reason")
{
    students_fixture school;
    const auto csrf = school.emil.csrf();
    fields account{{"csrf", csrf}, {"email", "anna@example.com"}, {"first_name", "Anna"}, {"last_name", "K"},
        {"stepik_user_id", ""}, {"reason", "she asked"}};
    CHECK(school.emil.post(school.anna_page_path("/account"), account).status == 303);
    CHECK(school.gateway.query_value(
              "select email || coalesce(stepik_user_id::text, '-') from accounts.users where id = '" +
              school.anna + "'") == "anna@example.com-");
    CHECK(school.gateway.last_audit().at("/reason") == "she asked");
    const auto changed = school.gateway.database_snapshot();
    // Once more, by a double click.
    CHECK(school.emil.post(school.anna_page_path("/account"), account).status == 303);
    CHECK(school.gateway.database_snapshot() == changed);
    account[1].second = "emil@example.net";
    CHECK(school.emil.post(school.anna_page_path("/account"), account).contains("Email: already in use."));

    // Omitted fields are kept; an empty ID unlinks the account and ends its sessions.
    const auto set_field = [&](const std::string& name, const std::string& value) {
        return school.emil.post(school.anna_page_path("/account"),
            {{"csrf", csrf}, {name, value}, {"reason", "she wrote to us"}});
    };
    CHECK(set_field("telegram_id", "424242").status == 303);
    CHECK(school.gateway.last_audit().at("/after/telegram_id") == "424242");
    CHECK(school.gateway.last_audit().at("/reason") == "she wrote to us");
    CHECK(school.gateway.query_value("select email from accounts.users where telegram_id = 424242") ==
          "anna@example.com");
    CHECK(school.emil.get(school.anna_page_path()).contains("value=\"424242\""));
    school.gateway.sql("update accounts.users set time_zone = 'Europe/Kiev' where email like 'emil%'");
    CHECK(set_field("phone", "050 123-45-67").status == 303); // as it is dialled where the author is
    CHECK(school.gateway.query_value("select phone from accounts.users where telegram_id = 424242") ==
          "380501234567");
    school.gateway.sql(R"(
    update accounts.users set telegram_id = 5, stepik_user_id = 6 where email like 'emil%';
    insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at) values
      (gen_random_uuid(), sha256('x'), ')" +
                       school.anna + "', 'mini_app', now() + interval '1 hour')");
    const auto before = school.gateway.database_snapshot();
    CHECK(set_field("telegram_id", "5").contains("Telegram ID (numeric): already in use."));
    CHECK(set_field("telegram_id", "@anna").contains("Enter a whole number."));
    CHECK(set_field("stepik_user_id", "6").contains("Stepik ID: already in use."));
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(set_field("telegram_id", "").status == 303);
    CHECK(school.gateway.count_rows("accounts.sessions where signed_in_by = 'mini_app'") == 0);

    const fields form{{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"reason", "it was seen by others"}};
    const auto created = school.emil.post(school.anna_page_path("/rotate-code"), form);
    const auto at = created.text.find("class=\"code\">");
    REQUIRE(at != std::string::npos);
    const auto code = created.text.substr(at + 13, 9);
    CHECK(school.browser.sign_in("anna@example.com", "123456789").status == 422);
    CHECK(school.browser.sign_in("anna@example.com", code).status == 303);
    // Once more, by a double click: no other code.
    CHECK(school.emil.post(school.anna_page_path("/rotate-code"), form).contains(code));
    CHECK(school.gateway.count_events("boom_code_rotated") == 1);
}

TEST_CASE("an admin gives roles and takes them away with a reason, but never the last admin's")
{
    students_fixture school;
    const auto set_role = [&](test_browser& browser, const std::string& path, const std::string& action,
                              const std::string& role, const std::string& course = {}) {
        return browser.post(path, {{"csrf", browser.csrf()}, {"intent", action}, {"role", role},
                                      {"course_id", course}, {"reason", "she teaches now"}});
    };
    const auto hers = school.anna_page_path("/roles");
    CHECK(set_role(school.emil, hers, "give", "author", "5").header("Location") ==
          school.anna_page_path("?done=1"));
    CHECK(school.gateway.last_audit().at("/action") == "role.assign");
    CHECK(school.gateway.last_audit().at("/target") == "user/" + school.anna);
    CHECK(school.gateway.last_audit().at("/reason") == "she teaches now");
    CHECK(school.emil.get(school.anna_page_path()).contains("Remove role: Author of “"));
    const auto snapshot = school.gateway.database_snapshot();
    CHECK(set_role(school.emil, hers, "give", "author", "5").status == 303); // once more, by a double click
    CHECK(set_role(school.emil, hers, "give", "author").contains("Course: this field is required."));
    CHECK(set_role(school.emil, hers, "give", "root").status == 422);
    // An author makes nobody one.
    CHECK_FALSE(school.clara.get(school.anna_page_path()).contains("Add a role"));
    CHECK(set_role(school.clara, hers, "give", "author", "5").status == 403);
    CHECK(school.gateway.database_snapshot() == snapshot);
    CHECK(school.emil
              .post(hers, {{"csrf", school.emil.csrf()}, {"intent", "take"}, {"role", "author"},
                              {"course_id", "5"}, {"reason", ""}})
              .status == 303); // a page needs no reason
    CHECK(school.gateway.last_audit().at("/action") == "role.remove");
    CHECK(school.gateway.count_rows("accounts.user_roles where user_id = '" + school.anna + "'") == 0);

    const auto path =
        "/admin/students/" +
        school.gateway.query_value("select id from accounts.users where email = 'emil@example.net'");
    const auto before = school.gateway.database_snapshot();
    CHECK(set_role(school.emil, path + "/roles", "take", "admin").contains("cannot remove the only admin"));
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(set_role(school.emil, hers, "give", "admin").status == 303);
    CHECK(set_role(school.emil, path + "/roles", "take", "admin").status == 303);
    CHECK(school.emil.get(school.anna_page_path()).status == 403);
    CHECK(school.gateway.query_value("select user_id from accounts.user_roles where role = 'admin'") ==
          school.anna);
}

TEST_CASE("staff can view the site as a student, and this is audited")
{
    students_fixture school;
    CHECK(school.emil.get(school.anna_page_path("/view-as")).status == 405);
    const auto page = school.emil.post(school.anna_page_path("/view-as"), {{"csrf", school.emil.csrf()}});
    CHECK(page.status == 200);
    CHECK(page.contains("You are viewing the site as this student:"));
    CHECK(has(lesson_html(page, 501), "data-state=\"open\""));
    CHECK_FALSE(page.contains("/dashboard/check"));
    CHECK_FALSE(page.contains("href=\"/lessons/"));
    CHECK_FALSE(page.contains("live_updates.js"));
    CHECK(school.gateway.last_audit().at("/action") == "user.impersonate");
    CHECK(school.gateway.last_audit().at("/target") == "user/" + school.anna);

    // From there to each lesson, and back.
    const auto lesson = [&](int id) { return school.anna_page_path("/view-as/5/" + std::to_string(id)); };
    CHECK(has(lesson_html(page, 501), "href=\"" + lesson(501) + "\""));
    const auto open = school.emil.get(lesson(501));
    CHECK(open.status == 200);
    CHECK(open.contains("You are viewing the site as this student:"));
    CHECK(open.contains("The student watches the video here."));
    CHECK(open.contains("action=\"" + school.anna_page_path("/view-as") + "\""));
    CHECK(open.contains("href=\"" + lesson(502) + "\"")); // the next one
    CHECK(school.gateway.last_audit().at("/action") == "user.impersonate");
    CHECK(school.gateway.last_audit().at("/target") == "user/" + school.anna + "/course/5/lesson/501");
    const auto locked = school.emil.get(lesson(504));
    CHECK(locked.contains("The video unlocks when you solve all tasks in “Tasks”: 1 of 2 so far."));
    for (const auto* seen : {&open, &locked})
        for (const auto* part : {"/watch", "/play/", "<iframe", "live_updates.js"})
            CHECK_FALSE(seen->contains(part));
    const auto before = school.gateway.database_snapshot();
    CHECK(school.emil.get(lesson(7)).status == 404);
    CHECK(school.emil.get(school.anna_page_path("/view-as/6/501")).status == 404);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE(
    "an author sees the students of their courses, manages their lessons, and takes over nobody's account")
{
    students_fixture school;
    const auto csrf = school.clara.csrf();
    CHECK(school.clara.get("/admin/students").contains("href=\"" + school.anna_page_path()));
    CHECK_FALSE(school.clara.get("/admin/students").contains("emil@example.net"));
    CHECK(school.clara.get(school.anna_page_path()).contains("name=\"lesson-504\""));
    CHECK_FALSE(school.clara.get(school.anna_page_path()).contains("Reset access code"));
    const auto before = school.gateway.database_snapshot();
    CHECK(school.clara
              .post(school.anna_page_path("/rotate-code"),
                  {{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"reason", "x"}})
              .status == 403);
    CHECK(school.clara
              .post(school.anna_page_path("/account"),
                  {{"csrf", csrf}, {"email", "mine@example.org"}, {"first_name", ""}, {"last_name", ""},
                      {"stepik_user_id", ""}, {"reason", "x"}})
              .status == 403);
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(school.clara
              .post(school.anna_page_path("/lessons"),
                  {{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", "5"}, {"intent", "open"},
                      {"lesson-504", "on"}, {"reason", "x"}})
              .status == 303);

    // What was done in another course is not hers to read.
    school.gateway.sql(R"(
    insert into accounts.audit_log (actor, action, target, reason, request_id) values ('admin-token', 'grant.grant',
        'user/)" + school.anna +
                       "/course/6/lesson/601', 'of course 6', 'x')");
    CHECK_FALSE(school.clara.get(school.anna_page_path()).contains("of course 6"));
    CHECK(school.emil.get(school.anna_page_path()).contains("of course 6"));

    // Clara may edit an account that Clara made, until it has a role.
    CHECK(
        school.clara.post("/admin/students", new_student_form(school.clara, "boris@example.net", "777777777"))
            .status == 303);
    const auto boris =
        school.gateway.query_value("select id from accounts.users where email = 'boris@example.net'");
    const auto path = "/admin/students/" + boris;
    CHECK(school.clara.get("/admin/students").contains(path));
    CHECK(school.clara.get(path).contains("Reset access code"));
    const auto created = school.clara.post(
        path + "/rotate-code", {{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"reason", "lost"}});
    CHECK(created.status == 200);
    const auto change = [&](const std::string& name, const std::string& value) {
        return school.clara.post(path + "/account", {{"csrf", csrf}, {name, value}, {"reason", "a slip"}})
            .status;
    };
    CHECK(change("email", "b@example.net") == 303);
    CHECK(change("telegram_id", "77") == 403); // only its owner can link it
    CHECK_FALSE(school.clara.get(path).contains("name=\"telegram_id\""));
    // Its owner has signed in: by adding a sign-in method Clara could take it over. The name can still be edited.
    test_browser browser(school.gateway);
    REQUIRE(
        browser.sign_in("b@example.net", created.text.substr(created.text.find("class=\"code\">") + 13, 9))
            .status == 303);
    const auto own = school.gateway.database_snapshot();
    CHECK(change("email", "clara.too@example.net") == 403);
    CHECK(change("telegram_id", "78") == 403);
    CHECK(change("stepik_user_id", "79") == 403);
    CHECK(school.clara.post(path + "/stepik", {{"csrf", csrf}, {"course", "5"}}).status == 404);
    CHECK(school.gateway.database_snapshot() == own);
    CHECK(change("first_name", "Borys") == 303);
    CHECK(school.clara.get(path).contains("The student has already signed in"));
    CHECK_FALSE(school.clara.get(path).contains("name=\"telegram_id\""));
    REQUIRE(
        school.gateway.call("PUT", "/v1/users/" + boris + "/roles", R"({"role": "support"})").status == 200);
    CHECK(school.clara
              .post(path + "/rotate-code",
                  {{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"reason", "lost"}})
              .status == 403);
}

TEST_CASE("another course's author sees nothing of a student")
{
    students_fixture school(6);
    const auto csrf = school.clara.csrf();
    CHECK_FALSE(school.clara.get("/admin/students?q=anna").contains(">Anna"));
    CHECK(school.clara.get(school.anna_page_path()).status == 404);
    CHECK(school.clara.post(school.anna_page_path("/view-as"), {{"csrf", csrf}}).status == 404);
    CHECK(school.clara.get(school.anna_page_path("/view-as/5/501")).status == 404);
    const auto before = school.gateway.database_snapshot();
    for (const auto* course : {"5", "6"})
        CHECK(school.clara
                  .post(school.anna_page_path("/lessons"),
                      {{"csrf", csrf}, {"nonce", new_idempotency_key()}, {"course", course},
                          {"intent", "open"}, {"all", "on"}, {"reason", "x"}})
                  .status == 404);
    CHECK(school.gateway.database_snapshot() == before);
}
