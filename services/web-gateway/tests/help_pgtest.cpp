// The FAQ, and support questions.
#include "classroom_fixture.hpp"

#include "handlers/middleware/admin_menu.hpp"
#include "storage/help/questions.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

// Clara is the author of course 5; Dora helps its students, and Emil checks its homework.
struct help_desk : classroom
{
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string dora = add_member("dora@example.net", "444444444");
    std::string emil = add_member("emil@example.net", "555555555");
    test_browser author = signed_in_browser("clara@example.net", "333333333");

    help_desk()
    {
        gateway.sql("insert into accounts.team_members (course_id, user_id, permissions) values (5, '" +
                    dora + "', '{students}'), (5, '" + emil + "', '{homework}')");
        sign_in();
    }

    static fields with_form_tokens(test_browser& user_browser, fields more)
    {
        more.insert(
            more.end(), {{"csrf", user_browser.csrf()}, {"nonce", base::to_string(base::new_uuid())}});
        return more;
    }
    page_response submit_form(test_browser& user_browser, const std::string& path, const fields& more)
    {
        return user_browser.post(path, with_form_tokens(user_browser, more));
    }
    reply ask_in_chat(const std::string& more, const header_list& headers = {})
    {
        return call_with_key(token_of_bot, "POST", "/v1/chat-questions",
            R"({"bot": "main", "telegram_id": 701, "first_name": "Bob", )" + more + "}", headers);
    }
    int count_notifications(const std::string& user)
    {
        return gateway.count_rows(
            "accounts.outbox o where to_jsonb(o)::text like '%notification_requested%' and body like '%\"user_id\":\"" +
            user + "%'");
    }
    int count_unanswered() { return gateway.count_rows("accounts.v_own_today"); }
};

} // namespace

TEST_CASE("an FAQ entry is saved once and shown to the audience of its list", "[help]")
{
    help_desk school;
    school.gateway.add_course(6);
    school.gateway.add_course(7);
    school.assign_role(school.clara, R"({"role": "author", "course_id": 6})");
    const auto key = school.create_api_key(school.clara, {"read", "courses"});
    const auto entry = [](const std::string& list, const std::string& question) {
        return R"({"list": ")" + list + R"(", "question": ")" + question +
               R"(", "answer": "<b>So</b> (https://a.test/x). https://a.test@evil.test"})";
    };
    CHECK(school.call_with_key(key, "POST", "/v1/faq", entry("school", "Mine?")).status == 404);
    CHECK(school.call_with_key(key, "POST", "/v1/faq", entry("course/7", "Mine?")).status == 404);
    CHECK(school.call_with_key(key, "POST", "/v1/faq", entry("course/5", " ")).error_summary() ==
          "400 invalid_value question");
    const std::string schools =
        school.gateway.call("POST", "/v1/faq", entry("school", "School?")).at("/entry_id");
    CHECK(school.call_with_key(key, "DELETE", "/v1/faq/" + schools).status == 404);
    CHECK(school.call_with_key(key, "POST", "/v1/faq", entry("author/" + school.clara, "Clara?")).status ==
          201);
    CHECK(school.call_with_key(key, "POST", "/v1/faq", entry("course/6", "Six?")).status == 201);
    const fields first{
        {"csrf", school.author.csrf()}, {"list", "course/5"}, {"question", "First?"}, {"answer", "A"}};
    CHECK(school.author.post_concurrently("/admin/faq", first, 2) == std::vector{303, 303});
    const std::string second =
        school.call_with_key(key, "POST", "/v1/faq", entry("course/5", "Second?")).at("/entry_id");
    CHECK(school.call_with_key(key, "PATCH", "/v1/faq/" + second, R"({"question": "First?"})").status == 400);
    CHECK(school.call_with_key(key, "PATCH", "/v1/faq/" + second, R"({"position": 1})").status == 200);
    CHECK(school.call_with_key(key, "GET", "/v1/faq").at("/lists/0/entries/0/question") == "Clara?");

    const auto shown = [](const page_response& page) {
        std::string out;
        // built-in answers have ids
        const std::string mark = "\"fold\">\n<summary class=\"row\"><b class=\"grow\">";
        for (auto at = page.text.find(mark); at != page.text.npos; at = page.text.find(mark, at)) {
            at += mark.size();
            out += page.text.substr(at, page.text.find('?', at) + 1 - at);
        }
        return out;
    };
    test_browser anonymous(school.gateway);
    CHECK(shown(school.browser.get("/help")) == "School?Clara?Second?First?");
    CHECK(shown(anonymous.get("/help?course=6")) == "School?"); // it has no video
    school.gateway.sql(
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (6, 501, 1, 'EEEEEEEE')");
    CHECK(shown(anonymous.get("/help?course=6")) == "School?Clara?Six?");
    CHECK(shown(anonymous.get("/help?course=7")) == "School?");
    CHECK(shown(anonymous.get("/")) == "School?Clara?Second?First?Six?");
    CHECK(anonymous.get("/help").contains(
        "&lt;b&gt;So&lt;/b&gt; (<a href=\"https://a.test/x\" rel=\"nofollow noreferrer\">https://a.test/x</a>). "
        "https://a.test@evil.test</p>"));

    CHECK(school.call_with_key(key, "DELETE", "/v1/faq/" + second).status == 204);
    CHECK(shown(school.browser.get("/help")) == "School?Clara?First?");
    school.gateway.sql(
        "insert into accounts.faq_entries select gen_random_uuid(), 'course/5', n, n, n from generate_series(9, 37) n");
    const auto full =
        school.author.post("/admin/faq", {first[0], first[1], {"question", "More?"}, {"answer", "Kept"}});
    CHECK((full.status == 422 && full.contains("up to 30 questions") && full.contains(">Kept</textarea>")));
}

TEST_CASE("a question reaches support staff once, and the student gets the answer", "[help]")
{
    help_desk school;
    CHECK(test_browser(school.gateway).get("/help/ask?course=5").header("Location") ==
          "/login?next=%2Fhelp%2Fask%3Fcourse%3D5");
    CHECK(school.browser.get("/help/ask").hidden_field("course") == "5");
    const auto too_long =
        school.submit_form(school.browser, "/help/ask", {{"course", "5"}, {"text", std::string(2001, 'x')}});
    CHECK((too_long.status == 422 && too_long.contains(std::string(2001, 'x'))));
    const auto form =
        school.with_form_tokens(school.browser, {{"course", "5"}, {"text", "Why <i>?\r\n  print(1)"}});
    CHECK(school.browser.post_concurrently("/help/ask", form, 2) == std::vector{303, 303});
    REQUIRE(school.gateway.count_rows("accounts.question_messages") == 1);
    const auto id = school.gateway.query_value("select question_id from accounts.questions");
    const auto own = "/help/questions/" + id, staffs = "/admin/questions/" + id;
    const auto page = school.author.get("/admin/questions");
    CHECK((page.contains("Why &lt;i&gt;?\n  print(1)") && page.contains("lessons passed: 2 ")));
    CHECK(school.author.get("/admin").contains("1 unanswered question"));
    school.gateway.run([&] { return web_gateway::refresh_menu_state(school.gateway.wiring()); });
    CHECK(school.author.get("/admin").contains("Questions <span class=\"badge \">1</span>"));

    // Anna adds a message while Dora writes the answer.
    CHECK(school.submit_form(school.browser, own, {{"text", "And?"}}).status == 303);
    CHECK(std::vector{school.count_notifications(school.clara), school.count_notifications(school.dora),
              school.count_notifications(school.emil)} == std::vector{1, 1, 0});
    auto dora = school.signed_in_browser("dora@example.net", "444444444");
    CHECK(dora.post_concurrently(staffs, school.with_form_tokens(dora, {{"seen", "1"}, {"text", "Because."}}),
              2) == std::vector{303, 303});
    CHECK(
        std::vector{school.count_notifications(school.anna), school.count_unanswered()} == std::vector{1, 1});
    CHECK(school.browser.get(own).contains("Because."));
    CHECK(school.call_with_key(school.create_api_key(school.emil, {"read"}), "GET", "/v1/questions/" + id)
              .status >= 403);
    CHECK(school.submit_form(school.author, staffs, {{"seen", "3"}, {"text", ""}, {"close", ""}}).status ==
          303);
    CHECK(
        std::vector{school.count_notifications(school.anna), school.count_unanswered()} == std::vector{1, 0});

    CHECK(dora.post(staffs + "/faq", {{"csrf", dora.csrf()}}).status == 404);
    CHECK(school.author.post_concurrently(staffs + "/faq", {{"csrf", school.author.csrf()}}, 2) ==
          std::vector{303, 303});
    CHECK(school.gateway.query_value(
              "select string_agg(list || question || answer, '') from accounts.faq_entries") ==
          "course/5Why <i>?   print(1)Because.");

    const auto key = school.create_api_key(school.anna, {"me"});
    CHECK(school.call_with_key(key, "POST", "/v1/me/questions", R"({"text": "?", "course_id": 9})").status ==
          404);
    for (int i = 0; i < 5; ++i)
        CHECK(school.call_with_key(key, "POST", "/v1/me/questions", R"({"text": "?"})").status ==
              (i < 4 ? 201 : 409));
    const auto alias_key = school.create_api_key(school.gateway.add_user("anna+2@example.org"), {"me"});
    CHECK(school.call_with_key(alias_key, "POST", "/v1/me/questions", R"({"text": "?"})").status == 409);
    for (int i = 0; i < 15; ++i)
        CHECK(school.submit_form(school.browser, own, {{"text", "More"}}).status == (i < 14 ? 303 : 422));
    CHECK(school.count_notifications(school.clara) == 2);
    CHECK(
        school.call_with_key(key, "GET", "/v1/me/questions?state=waiting&limit=2").at("/next_cursor") == "2");
    CHECK(school.call_with_key(school.create_api_key(school.clara, {"read"}), "GET", "/v1/questions?limit=1")
            .text.contains("\"next_cursor\":null")); // the questions to the school are not an author's

    school.gateway.sql(
        "update accounts.questions set last_at = now() - interval '181 days' where course_id is null");
    const auto purge = [](db::transaction& tx) { return web_gateway::purge_questions(tx, 100); };
    school.gateway.run([&]() -> async::task<void> { co_await school.gateway.db().transact(purge); });
    CHECK(school.gateway.count_rows("accounts.questions") == 1);
    CHECK(school.browser.get("/profile/export").contains("Because."));
    CHECK(
        school.gateway.call("DELETE", "/v1/users/" + school.anna, R"({"reason": "requested"})").status < 300);
    CHECK(school.gateway.count_rows("accounts.question_messages") == 0);
}

TEST_CASE("a new user asks in the bot, and the question moves to their existing account", "[help]")
{
    help_desk school;
    CHECK(school.ask_in_chat(R"("course_id": 5, "text": " ")").status == 400);
    CHECK(school.gateway.count_rows("accounts.v_app_accounts") == 0);
    const header_list turn{{"Idempotency-Key", "telegram/main/1"}};
    const std::string id =
        school.ask_in_chat(R"("course_id": 5, "text": "How much?")", turn).at("/question_id");
    CHECK(school.ask_in_chat(R"("course_id": 5, "text": "How much?")", turn).at("/question_id") == id);
    const auto page = school.author.get("/admin/questions");
    CHECK((page.contains("<h2>Bob</h2>") && page.contains("not enrolled in this course yet") &&
           page.contains("asked in the bot")));
    CHECK(school.gateway.call("POST", "/v1/questions/" + id + "/answers", R"({"text": "Free."})").status ==
          201);
    CHECK(
        school.gateway.query_value(
            "select bot || first_text from accounts.v_question_messages where is_answer") == "mainHow much?");
    CHECK(school.browser.get("/help/questions/" + id).status == 404);

    const auto older =
        school.gateway.add_user_with_code("older@example.net", "666666666", R"(, "phone": "+79160000001")");
    const auto proof = R"({"telegram_id": 701, "phone": "79160000001"})";
    CHECK(school.call_with_key(token_of_bot, "POST", "/v1/telegram-links", proof).at("/user_id") == older);
    CHECK(school.gateway.query_value("select user_id from accounts.questions") == older);
    const auto joining = R"({"from": "older@example.net", "dry_run": false, "reason": "x"})";
    CHECK(school.gateway.call("POST", "/v1/users/" + school.anna + "/merge", joining).status == 200);
    CHECK(school.browser.get("/help/questions/" + id).contains("Free."));
}

TEST_CASE("a question shows what the student sees now, and the fix to those who may apply it", "[help]")
{
    help_desk school;
    REQUIRE(school
                .submit_form(
                    school.browser, "/help/ask", {{"course", "5"}, {"lesson", "504"}, {"text", "No video"}})
                .status == 303);
    auto assistant = school.signed_in_browser("dora@example.net", "444444444");
    const auto offers = [&](test_browser& user_browser, const std::string& button) {
        const auto page = user_browser.get("/admin/questions");
        CHECK(
            page.contains(school.gateway.call("GET", "/v1/access-explanation?lesson=504&user=" + school.anna)
                    .at("/student/sentence")));
        return page.contains(">" + button + "</");
    };
    CHECK(offers(assistant, "Unlock lesson"));
    const auto shown = assistant.get("/admin/questions");
    fields unlock;
    for (const auto* name : {"course", "lesson-504", "intent", "reason"})
        unlock.emplace_back(name, shown.hidden_field(name));
    CHECK(school.submit_form(assistant, "/admin/students/" + school.anna + "/lessons", unlock).status == 303);

    school.gateway.sql("update fixture.v_lesson_state set passed = true");
    school.set_grant(504, "failed");
    CHECK(offers(assistant, "Fix"));
    school.gateway.sql("update accounts.questions set lesson_id = null"); // asked on the help page
    CHECK_FALSE(assistant.get("/admin/questions").contains("The student now sees"));

    school.gateway.sql("update accounts.questions set lesson_id = 504; delete from fixture.v_grants;"
                       "delete from catalog.lesson_media where lesson_id = 504");
    CHECK(offers(school.author, "Add video"));
    CHECK_FALSE(offers(assistant, "Add video"));
}

TEST_CASE("a question names the lesson and the homework at which it was asked", "[help]")
{
    help_desk school;
    CHECK(school.browser.get("/lessons/502").contains("/help/ask?course=5&amp;lesson=502\">"));
    const auto form = "/help/ask?course=5&lesson=502&homework=7";
    CHECK(school.browser.get(form).hidden_field("lesson") == "502");
    const auto ask = [&](test_browser& user_browser, const char* text) {
        return school.submit_form(user_browser, "/help/ask",
            {{"course", "5"}, {"lesson", "502"}, {"homework", "7"}, {"text", text}});
    };
    const auto empty = ask(school.browser, " ");
    CHECK((empty.hidden_field("lesson") == "502" && empty.hidden_field("homework") == "7"));
    CHECK(ask(school.browser, "Why?").status == 303);
    const auto page = school.author.get("/admin/questions");
    CHECK((page.contains("/lessons/502?course=5\">Loops</a>") && page.contains("Submission #7")));

    school.add_member("fred@example.net", "666666666");
    auto outsider = school.signed_in_browser("fred@example.net", "666666666");
    CHECK_FALSE(outsider.get(form).contains("Loops"));
    CHECK(ask(outsider, "Why?").status == 404);
}
