#include "coursegate/base/encoding.hpp"
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

#include <fstream>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

std::vector<std::string> keys(const json& object)
{
    std::vector<std::string> out;
    for (const auto& [key, value] : object.items())
        out.push_back(key);
    return out;
}

json recorded_object(const char* name)
{
    return json::parse(embedded_file("course/templates.json")).at(name);
}

} // namespace

TEST_CASE("the token endpoint takes Basic and form credentials and refuses the rest")
{
    sandbox_fixture sandbox;
    const auto form = sandbox.send("POST", "/oauth2/token/",
        "grant_type=client_credentials&client_id=sandbox-client&client_secret=sandbox-secret");
    REQUIRE(form.status == 200);
    CHECK(keys(form.value) == std::vector<std::string>{"access_token", "scope", "expires_in", "token_type"});
    CHECK(form.value["expires_in"] == 36000);
    CHECK(form.value["token_type"] == "Bearer");
    CHECK(form.value["scope"] == "read write");

    const auto basic = sandbox.send("POST", "/oauth2/token/", "grant_type=client_credentials",
        {{"Authorization", "Basic " + base::to_base64("sandbox-client:sandbox-secret")}});
    CHECK(basic.status == 200);
    CHECK(basic.value["access_token"] != form.value["access_token"]);

    const auto wrong = sandbox.send("POST", "/oauth2/token/", "grant_type=client_credentials",
        {{"Authorization", "Basic " + base::to_base64("sandbox-client:wrong")}});
    CHECK(wrong.status == 401);
    CHECK(wrong.body == R"({"error":"invalid_client"})");
    CHECK(
        sandbox.send("POST", "/oauth2/token/", "grant_type=password&client_id=sandbox-client").status == 400);

    sandbox.call_control("PUT", "settings", {{"client_secret_ok", false}});
    CHECK(sandbox
              .send("POST", "/oauth2/token/",
                  "grant_type=client_credentials&client_id=sandbox-client&client_secret=sandbox-secret")
              .status == 401);
}

TEST_CASE("consent gives the application a single-use authorization code")
{
    sandbox_fixture sandbox;
    const auto student = sandbox.add_students(1, {{"course", 247644}}).at(0);
    const std::string authorize_query = "client_id=sandbox-client&response_type=code&state=a%26b"
                                        "&redirect_uri=https%3A%2F%2Fwatch.example.org%2Fback";
    const auto page = sandbox.send("GET", "/oauth2/authorize/?" + authorize_query);
    REQUIRE(page.status == 200);
    CHECK(page.body.contains("name=\"state\" value=\"a&amp;b\""));
    CHECK(sandbox.send("GET", "/oauth2/authorize/?response_type=code&client_id=nobody").status == 400);

    const auto denied =
        sandbox.send("POST", "/oauth2/authorize/", authorize_query + "&user=" + std::to_string(student));
    CHECK(denied.headers.get("Location") == "https://watch.example.org/back?error=access_denied&state=a%26b");
    const auto obtain_code = [&] {
        const auto allowed = sandbox.send(
            "POST", "/oauth2/authorize/", authorize_query + "&allow=1&user=" + std::to_string(student));
        REQUIRE(allowed.status == 302);
        const auto location = allowed.headers.get("Location").value_or("");
        const auto query = http::query::parse(location.substr(location.find('?') + 1));
        CHECK(query.get("state") == "a&b");
        return query.get("code").value_or("");
    };
    const auto redeem = [&](const std::string& code, const std::string& redirect_uri) {
        return sandbox.send("POST", "/oauth2/token/",
            "grant_type=authorization_code&code=" + code +
                "&redirect_uri=" + base::percent_encode(redirect_uri),
            {{"Authorization", "Basic " + base::to_base64("sandbox-client:sandbox-secret")}});
    };
    const auto code = obtain_code();
    const auto tokens = redeem(code, "https://watch.example.org/back");
    REQUIRE(tokens.status == 200);
    CHECK(tokens.value.contains("refresh_token"));
    const auto me = sandbox.send("GET", "/api/stepics/1", "",
        {{"Authorization", "Bearer " + tokens.value["access_token"].get<std::string>()}});
    CHECK(me.value["users"][0]["id"] == student);
    CHECK(me.value["profiles"][0]["is_guest"] == false);
    // With their own token people see their own address, and where they learn.
    const std::vector<std::pair<std::string, std::string>> own{
        {"Authorization", "Bearer " + tokens.value["access_token"].get<std::string>()}};
    const auto email = me.value["profiles"][0]["email_addresses"][0].get<std::int64_t>();
    const auto address = sandbox.send("GET", "/api/email-addresses?ids[]=" + std::to_string(email), "", own);
    CHECK(address.value["email-addresses"][0]["is_verified"] == true);
    CHECK(sandbox.get_from_stepik("/api/email-addresses?ids[]=" + std::to_string(email))
            .value["email-addresses"]
            .empty());
    CHECK(sandbox.send("GET", "/api/courses/247644", "", own).value["courses"][0]["enrollment"] == 247644);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").value["courses"][0]["enrollment"].is_null());
    CHECK(redeem(code, "https://watch.example.org/back").body == R"({"error":"invalid_grant"})");
    CHECK(redeem(obtain_code(), "https://evil.example.org/").status == 400);

    // The page lists who there is; a button is enough.
    const auto id = std::to_string(student);
    CHECK(page.body.contains("name=\"allow\" value=\"" + id + "\""));
    CHECK(page.body.contains("author@example.org"));
    const auto chosen = sandbox.send("POST", "/oauth2/authorize/", authorize_query + "&user=&allow=" + id);
    CHECK(chosen.headers.get("Location").value_or("").contains("?code="));
    CHECK(chosen.headers.get("Set-Cookie") == "student=" + id + "; Path=/; SameSite=Lax");
    const auto empty = sandbox.send("POST", "/oauth2/authorize/", authorize_query + "&user=&allow=1");
    CHECK(empty.headers.get("Location") == "https://watch.example.org/back?error=access_denied&state=a%26b");
}

TEST_CASE("links to Stepik's and Telegram's pages open the sandbox's own pages")
{
    sandbox_fixture sandbox;
    for (const auto* path : {"/course/247644", "/lesson/1855603", "/lesson/1855603/step/2"})
        CHECK(sandbox.send("GET", path).body == sandbox.send("GET", "/").body);
    const auto bot = sandbox.send("GET", "/sandbox_bot?start=link_0a");
    CHECK(bot.status == 303);
    CHECK(bot.headers.get("Location") == "/phone#bot=sandbox_bot&start=link_0a");
    CHECK(sandbox.send("GET", "/another_bot").status == 404);
    const auto applications = sandbox.send("GET", "/oauth2/applications/");
    for (const auto* word : {"247644", "sandbox-client", "sandbox-secret", "sandbox-key"})
        CHECK(applications.body.contains(word));
}

TEST_CASE("a token is good until it expires or is revoked")
{
    sandbox_fixture sandbox;
    REQUIRE(sandbox.get_from_stepik("/api/course-grades?course=247644").status == 200);
    sandbox.clock.advance(9h + 59min);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644").status == 200);
    sandbox.clock.advance(1min);
    const auto expired = sandbox.get_from_stepik("/api/course-grades?course=247644");
    CHECK(expired.status == 401);
    CHECK(expired.value["detail"] == "Authentication credentials were not provided.");
    CHECK(
        sandbox.send("GET", "/api/courses/247644", {}, {{"Authorization", "Bearer nonsense"}}).status == 401);

    sandbox_fixture other;
    REQUIRE(other.get_from_stepik("/api/stepics/1").status == 200);
    other.call_control("POST", "expire-tokens");
    CHECK(other.get_from_stepik("/api/stepics/1").status == 401);
}

TEST_CASE("the recorded student's response over HTTP is the recorded response")
{
    sandbox_fixture sandbox;
    const auto response = sandbox.get_from_stepik("/api/course-grades?course=247644&user=900000101");
    REQUIRE(response.status == 200);
    CHECK(response.headers.get("Content-Type") == "application/json");
    CHECK((response.body == recorded_response()));
}

TEST_CASE("objects have the recorded fields in the recorded order")
{
    sandbox_fixture sandbox;
    for (const auto& [path, name, list] :
        std::vector<std::tuple<std::string, const char*, std::string>>{
            {"/api/courses/247644", "course", "courses"}, {"/api/sections/561993", "section", "sections"},
            {"/api/units/1881160", "unit", "units"}, {"/api/lessons/1852228", "lesson", "lessons"},
            {"/api/steps/7679036", "step", "steps"}, {"/api/users/900000101", "user", "users"}})
    {
        const auto response = sandbox.get_from_stepik(path);
        INFO(path);
        REQUIRE(response.status == 200);
        REQUIRE(response.value[list].size() == 1);
        CHECK(keys(response.value[list][0]) == keys(recorded_object(name)));
        CHECK(response.value["meta"] == json{{"page", 1}, {"has_next", false}, {"has_previous", false}});
        CHECK(sandbox.get_from_stepik(path + "0000000").status == 404);
    }
    CHECK(sandbox.get_from_stepik("/api/sections/561993").value["sections"][0]["units"] ==
          json::array(
              {1881160, 1881193, 1880870, 1884880, 1884888, 1884960, 1884981, 1884983, 1885563, 1881214}));
    CHECK(sandbox.get_from_stepik("/api/sections/561993").value["sections"][0]["position"] == 2);
    const auto unit = sandbox.get_from_stepik("/api/units/1881160").value["units"][0];
    CHECK(unit["section"] == 561993);
    CHECK(unit["lesson"] == 1855854);
    CHECK(unit["assignments"].size() == 12);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").value.contains("enrollments"));
    CHECK(sandbox.get_from_stepik("/api/users/900000101").value["users"][0]["full_name"] == "Анна Примерова");
    CHECK_FALSE(sandbox.get_from_stepik("/api/users/900000101").value["users"][0].contains("email"));
    CHECK(sandbox.get_from_stepik("/api/nonsense/1").status == 404);
}

TEST_CASE("an anonymous caller sees the public course, without groups, grades or steps")
{
    sandbox_fixture sandbox;
    const auto open = sandbox.send("GET", "/api/courses/247644");
    REQUIRE(open.status == 200);
    auto course = open.value["courses"][0];
    CHECK(course["learners_group"].is_null());
    CHECK(course["actions"]["view_grade_book"]["enabled"] == false);
    CHECK(sandbox.send("GET", "/api/lessons/1859688").value["lessons"][0]["steps"].empty());
    // The free first lesson.
    CHECK(sandbox.send("GET", "/api/lessons/1852228").value["lessons"][0]["steps"].size() == 1);
    CHECK(sandbox.send("GET", "/api/steps?ids[]=7690194").value["steps"].empty());
    CHECK(sandbox.send("GET", "/api/course-grades?course=247644").status == 401);
    CHECK(sandbox.send("GET", "/api/stepics/1").status == 401);

    course = sandbox.get_from_stepik("/api/courses/247644").value["courses"][0];
    CHECK(course["learners_group"] == 12000001);
    CHECK(course["actions"]["view_grade_book"]["enabled"] == true);
    CHECK(course["actions"]["view_grade_book"]["needs_permission"] == "assist");
    CHECK(sandbox.get_from_stepik("/api/stepics/1").value["users"][0]["id"] == 900000001);
}

TEST_CASE("an author without gradebook or learners group sees that in the response")
{
    sandbox_fixture sandbox;
    sandbox.call_control(
        "PUT", "settings", {{"grade_book_enabled", false}, {"learners_group_visible", false}});
    const auto course = sandbox.get_from_stepik("/api/courses/247644").value["courses"][0];
    CHECK(course["actions"]["view_grade_book"]["enabled"] == false);
    CHECK(course["learners_group"].is_null());
    const auto grades = sandbox.get_from_stepik("/api/course-grades?course=247644");
    CHECK(grades.status == 403);
    CHECK(grades.value["detail"] == "You do not have permission to perform this action.");
    CHECK(sandbox.get_from_stepik("/api/members?group=12000001").status == 403);
}

TEST_CASE("ids come back in the order asked, unknown ones left out, in both spellings, in one page")
{
    sandbox_fixture sandbox;
    const auto response = sandbox.get_from_stepik("/api/lessons?ids[]=1855854&ids%5B%5D=5&ids[]=1859688");
    REQUIRE(response.value["lessons"].size() == 2);
    CHECK(response.value["lessons"][0]["id"] == 1855854);
    CHECK(response.value["lessons"][1]["id"] == 1859688);

    std::string many = "/api/steps?";
    int count = 0;
    for (const auto& s : sandbox.state.classrooms()[0]->course.sections())
        for (const auto& l : s.lessons)
            for (const auto& st : l.steps)
                if (count < 100) {
                    many += "ids[]=" + std::to_string(st.id) + "&";
                    ++count;
                }
    const auto hundred = sandbox.get_from_stepik(many);
    REQUIRE(hundred.status == 200);
    CHECK(hundred.value["steps"].size() == 100);
    CHECK(hundred.value["meta"]["has_next"] == false);
    CHECK(sandbox.get_from_stepik(many + "ids[]=7690194").status == 414);
    sandbox.call_control("PUT", "settings", {{"too_many_ids_status", 400}, {"max_ids", 30}});
    CHECK(sandbox.get_from_stepik(many).status == 400);
}

TEST_CASE("the whole structure can be read in pages, theory steps included")
{
    sandbox_fixture sandbox;
    std::size_t lessons = 0;
    for (int page = 1;; ++page) {
        const auto response =
            sandbox.get_from_stepik("/api/lessons?course=247644&page=" + std::to_string(page));
        lessons += response.value["lessons"].size();
        CHECK(response.value["meta"]["has_previous"] == (page > 1));
        if (response.value["meta"]["has_next"] == false)
            break;
        CHECK(response.value["lessons"].size() == 20);
    }
    CHECK(lessons == 51);
    const auto theory = sandbox.get_from_stepik("/api/steps?lesson=1852228").value["steps"];
    REQUIRE(theory.size() == 1);
    CHECK(theory[0]["block"]["name"] == "text");
    CHECK(sandbox.get_from_stepik("/api/steps?lesson=1855577").value["steps"][0]["block"]["name"] == "video");
    CHECK(sandbox.get_from_stepik("/api/steps?lesson=2071929").value["steps"][0]["block"]["name"] ==
          "free-answer");
    CHECK(sandbox.get_from_stepik("/api/units?section=561993").value["units"].size() == 10);
    CHECK(sandbox.get_from_stepik("/api/units?course=247644&lesson=1855854").value["units"][0]["id"] ==
          1881160);
    CHECK(sandbox.get_from_stepik("/api/sections?course=247644").value["sections"].size() == 13);
    CHECK(sandbox.get_from_stepik("/api/steps").status == 403);
}

TEST_CASE("grade pages hold 20 rows, say whether more follow, and may be strict beyond the end")
{
    sandbox_fixture sandbox;
    const auto users = sandbox.add_students(45);
    CHECK(users.front() == 900001001);
    CHECK(users.back() == 900001045);
    auto page = sandbox.get_from_stepik("/api/course-grades?course=247644&is_teacher=false&page=1");
    REQUIRE(page.value["course-grades"].size() == 20);
    CHECK(page.value["course-grades"][0]["user"] == 900001001);
    CHECK(page.value["course-grades"][0]["results"].empty());
    CHECK(page.value["meta"] == json{{"page", 1}, {"has_next", true}, {"has_previous", false}});
    page = sandbox.get_from_stepik("/api/course-grades?course=247644&page=3"); // 46 rows with the teacher
    CHECK(page.value["course-grades"].size() == 6);
    CHECK(page.value["meta"] == json{{"page", 3}, {"has_next", false}, {"has_previous", true}});
    page = sandbox.get_from_stepik("/api/course-grades?course=247644&page=9");
    CHECK(page.status == 200);
    CHECK(page.value["course-grades"].empty());
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&page=0").status == 404);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&page_size=100")
              .value["course-grades"]
              .size() == 20);
    sandbox.call_control("PUT", "settings", {{"strict_pages", true}, {"honour_page_size", true}});
    page = sandbox.get_from_stepik("/api/course-grades?course=247644&page=9");
    CHECK(page.status == 404);
    CHECK(page.body == R"({"detail":"Invalid page."})");
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&page_size=40")
              .value["course-grades"]
              .size() == 40);
    sandbox.call_control("PUT", "settings", {{"page_size", 5}});
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644").value["course-grades"].size() == 5);
    CHECK(sandbox.get_from_stepik("/api/course-grades").status == 400);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=1").status == 404);
}

TEST_CASE("teacher rows are marked and can be left out; search, class and order work over HTTP")
{
    sandbox_fixture sandbox;
    sandbox.add_students(3, {{"klass", 62475}, {"passed_lessons", 2}});
    sandbox.add_students(2);
    const auto rows = [&](const std::string& extra_query) {
        return sandbox.get_from_stepik("/api/course-grades?course=247644" + extra_query)
            .value["course-grades"];
    };
    CHECK(rows("").size() == 6);
    CHECK(rows("&is_teacher=true").size() == 1);
    CHECK(rows("&is_teacher=true")[0]["is_teacher"] == true);
    CHECK(rows("&is_teacher=false").size() == 5);
    CHECK(rows("&klass=62475").size() == 3);
    CHECK(rows("&search=student.900001002%40example.org").size() == 1);
    CHECK(rows("&search=").size() == 6);
    CHECK(rows("&is_teacher=false&order=-score%2C-id")[0]["user"] == 900001003);
    CHECK(rows("&user=900001004")[0]["user"] == 900001004);
    CHECK(rows("&user=1").empty());

    const auto students = sandbox.get_from_stepik("/api/students?klass=62475").value["students"];
    REQUIRE(students.size() == 3);
    CHECK(keys(students[0]) == std::vector<std::string>{"id", "klass", "user", "date_joined"});
    CHECK(sandbox.get_from_stepik("/api/classes/62475").value["classes"][0]["students_count"] == 3);
}

TEST_CASE("members are found by email: none, one or many")
{
    sandbox_fixture sandbox;
    sandbox.add_students(3);
    const auto found = [&](const std::string& search) {
        return sandbox.get_from_stepik("/api/members?group=12000001&search=" + search).value["members"];
    };
    CHECK(found("nobody@example.org").empty());
    const auto by_email = found("student.900001002%40example.org");
    REQUIRE(by_email.size() == 1);
    CHECK(keys(by_email[0]) == std::vector<std::string>{"id", "group", "user", "date_joined"});
    CHECK(by_email[0]["user"] == 900001002);
    CHECK(by_email[0]["group"] == 12000001);
    CHECK(found("example.org").empty());
    sandbox.call_control("PUT", "settings", {{"false_assumption", "S5"}});
    CHECK(found("example.org").size() == 4);
    CHECK(sandbox.get_from_stepik("/api/members?group=1").status == 403);
    CHECK(sandbox.get_from_stepik("/api/groups/12000001").value["groups"][0]["users"].size() == 4);
}

TEST_CASE("grades follow a pass after the staleness delay, or when refreshed")
{
    sandbox_fixture sandbox;
    const auto user = sandbox.add_students(1)[0];
    sandbox.call_control("PUT", "settings", {{"staleness_ms", 5000}});
    sandbox.call_control("POST", "pass", {{"user", user}, {"lesson", first_lesson}});
    const auto result = [&] {
        return sandbox.get_from_stepik("/api/course-grades?course=247644&user=" + std::to_string(user))
            .value["course-grades"][0]["results"]["1859688-1"]["is_passed"];
    };
    CHECK(result() == false);
    sandbox.clock.advance(5s);
    CHECK(result() == true);
    const auto passes = sandbox.call_control("GET", "passes").value["passes"];
    REQUIRE(passes.size() == 1);
    CHECK(passes[0]["at"] == "2026-01-02T03:04:05.678000Z");
    CHECK(passes[0]["served_at"] == "2026-01-02T03:04:10.678000Z");

    sandbox.call_control("POST", "pass", {{"user", user}, {"lesson", twelve_steps}});
    const auto row = sandbox.get_from_stepik("/api/course-grades?course=247644&user=" + std::to_string(user))
                         .value["course-grades"][0];
    CHECK(row["results"]["1855854-1"]["is_passed"] == false);
    CHECK(sandbox
              .send("POST", "/api/course-grades/1/refresh", {},
                  {{"Authorization", "Bearer " + sandbox.stepik_access_token()}})
              .status == 404);
    CHECK(sandbox
              .send("POST", "/api/course-grades/" + row["id"].dump() + "/refresh", {},
                  {{"Authorization", "Bearer " + sandbox.stepik_access_token()}})
              .status == 200);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&user=" + std::to_string(user))
              .value["course-grades"][0]["results"]["1855854-1"]["is_passed"] == true);
}

TEST_CASE("a response is gzipped only if the setting is on and the client accepts it")
{
    sandbox_fixture sandbox;
    sandbox.add_students(20, {{"passed_lessons", 5}});
    const std::string target = "/api/course-grades?course=247644&is_teacher=false";
    const std::vector<std::pair<std::string, std::string>> auth_header{
        {"Authorization", "Bearer " + sandbox.stepik_access_token()}};
    const auto plain = sandbox.send("GET", target, {}, auth_header, 10s, /*accept_gzip=*/true);
    CHECK_FALSE(plain.headers.get("Content-Encoding").has_value());
    sandbox.call_control("PUT", "settings", {{"gzip", true}});
    const auto unasked = sandbox.send("GET", target, {}, auth_header, 10s, /*accept_gzip=*/false);
    CHECK_FALSE(unasked.headers.get("Content-Encoding").has_value());
    const auto packed = sandbox.send("GET", target, {}, auth_header, 10s, /*accept_gzip=*/true);
    CHECK(packed.body.size() > 1'000'000);
    CHECK((packed.body == plain.body));
    CHECK(packed.headers.get("Vary") == "Accept-Encoding");
}

TEST_CASE("a second course has its own application, which sees only its own grades")
{
    sandbox_fixture sandbox;
    const auto created = sandbox.call_control("POST", "courses",
        {{"course", 300001}, {"client_id", "second"}, {"client_secret", "s2"},
            {"boomstream_api_key", "second-key"}});
    REQUIRE(created.status == 201);
    CHECK(created.value["group_subscription"] == "SBXGRP01");
    sandbox.call_control("POST", "students", {{"course", 300001}, {"count", 2}});
    const auto as_second = [&](const std::string& target) {
        return sandbox.send(
            "GET", target, {}, {{"Authorization", "Bearer " + sandbox.stepik_access_token("second", "s2")}});
    };
    CHECK(as_second("/api/course-grades?course=300001").value["course-grades"].size() == 2);
    CHECK(as_second("/api/course-grades?course=247644").status == 403);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=300001").status == 403);
    CHECK(as_second("/api/courses/300001").value["courses"][0]["learners_group"] == 12000002);
    CHECK(as_second("/api/courses/300001").value["courses"][0]["sections"][0] == 10561992);
    CHECK(
        sandbox
            .call_control("POST", "courses", {{"course", 300001}, {"client_id", "x"}, {"client_secret", "y"}})
            .status == 409);
    CHECK(sandbox.call_boomstream("ppv/listmedia", {{"code", "SBXGRP01"}}, "second-key")
              .value["Medias"]
              .size() == 51);
    CHECK(sandbox.call_boomstream("ppv/listmedia", {{"code", "SBXGRP01"}}).value["Message"] ==
          "Subscription not found");
}

TEST_CASE("structure changes show in the API and in the grade keys")
{
    sandbox_fixture sandbox;
    const auto user = sandbox.add_students(1)[0];
    sandbox.call_control("POST", "pass", {{"user", user}, {"lesson", twelve_steps}});
    const auto step =
        sandbox.call_control("POST", "course/insert-step", {{"lesson", twelve_steps}, {"position", 1}})
            .value["step"];
    CHECK(sandbox.get_from_stepik("/api/lessons/1855854").value["lessons"][0]["steps"][0] == step);
    const auto results =
        sandbox.get_from_stepik("/api/course-grades?course=247644&user=" + std::to_string(user))
            .value["course-grades"][0]["results"];
    CHECK(results["1855854-1"]["step_id"] == step);
    CHECK(results["1855854-2"]["step_id"] == 7679036);
    CHECK(results["1855854-2"]["is_passed"] == true);

    REQUIRE(
        sandbox.call_control("POST", "course/move-lesson", {{"lesson", twelve_steps}, {"section", 561992}})
            .status == 200);
    CHECK(sandbox.get_from_stepik("/api/sections/561992").value["sections"][0]["units"][0] == 1881160);
    CHECK(sandbox.get_from_stepik("/api/units/1881160").value["units"][0]["section"] == 561992);
    const auto added = sandbox.call_control(
        "POST", "course/add-lesson", {{"section", 561992}, {"title", "Новый"}, {"steps", 2}});
    REQUIRE(added.status == 201);
    CHECK(sandbox.get_from_stepik("/api/lessons/" + added.value["lesson"].dump())
              .value["lessons"][0]["steps"]
              .size() == 2);
    CHECK(sandbox.call_boomstream("media/info", {{"code", added.value["media"]}}).value["Title"] == "Новый");
    REQUIRE(sandbox.call_control("POST", "course/remove-lesson", {{"lesson", twelve_steps}}).status == 200);
    CHECK(sandbox.get_from_stepik("/api/lessons/1855854").status == 404);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").value["courses"][0]["total_units"] == 51);
}

TEST_CASE("a step's submissions come in pages, and only their attempts name the students")
{
    sandbox_fixture sandbox;
    const auto insert_step = [&](const char* block) {
        const auto lesson = sandbox.call_control("GET", "subscriptions").value["lessons"][0]["lesson"];
        return sandbox.call_control("POST", "course/insert-step", {{"lesson", lesson}, {"block", block}})
            .value["step"];
    };
    const auto list = [&](const json& step, const std::string& query = "") {
        return sandbox.get_from_stepik("/api/submissions?step=" + step.dump() + query);
    };
    const json task = insert_step("choice");
    const auto students = sandbox.add_students(21);
    for (const auto student : students)
        sandbox.call_control("POST", "pass", {{"user", student}, {"step", task}});
    sandbox.call_control("POST", "view", {{"user", students[0]}, {"failed_step", task}});

    const json newest = list(task, "&status=correct&order=desc").value["submissions"];
    REQUIRE(newest.size() == 20);
    CHECK(newest[0]["reply"]["text"] == "sandbox-private-answer");
    CHECK_FALSE(newest[0].contains("user"));
    CHECK(sandbox.get_from_stepik("/api/attempts/" + newest[0]["attempt"].dump())
              .value["attempts"][0]["user"] == students.back());
    CHECK(list(task, "&page=2").value["submissions"][1]["status"] == "wrong");
    CHECK(list(insert_step("text")).status == 400);
    sandbox.call_control("POST", "course/remove-step", {{"step", task}});
    CHECK(list(task).status == 404);
}

TEST_CASE("a review waits, attempts run out, and a module takes solutions only between its dates")
{
    sandbox_fixture sandbox;
    const auto student = sandbox.add_students(1).front();
    const std::int64_t reviewed = 7679036, limited = 7679037, plain = 7679040;
    const auto submit = [&](const char* action, std::int64_t task) {
        return sandbox.call_control("POST", action, {{"user", student}, {"step", task}}).status;
    };
    const auto first_of = [&](const std::string& objects, const std::string& rest) -> json {
        return sandbox.get_from_stepik("/api/" + objects + rest).value[objects][0];
    };
    const auto row = [&] {
        return first_of("course-grades", "?course=247644&user=" + std::to_string(student));
    };

    CHECK(submit("send-for-review", reviewed) == 409);
    sandbox.call_control("POST", "course/configure-step", {{"step", reviewed}, {"review", true}});
    REQUIRE(submit("send-for-review", reviewed) == 200);
    const json waiting = row();
    CHECK(waiting["results"]["1855854-1"]["is_review_started"] == true);
    CHECK(waiting["results"]["1855854-1"]["is_passed"] == false);
    sandbox.clock.advance(1h);
    REQUIRE(submit("pass", reviewed) == 200);
    CHECK(row()["results"]["1855854-1"]["is_passed"] == true);
    CHECK(row()["results"]["1855854-1"]["total_submissions"] == 1);
    CHECK(row()["last_viewed"] == waiting["last_viewed"]);

    sandbox.call_control("POST", "course/configure-step", {{"step", limited}, {"max_submissions", 1}});
    CHECK(first_of("steps", "/7679037")["has_submissions_restrictions"] == true);
    CHECK(first_of("steps", "/7679037")["max_submissions_count"] == 1);
    CHECK(first_of("steps", "/7679040")["has_submissions_restrictions"] == false);
    CHECK(first_of("steps", "/7679040")["max_submissions_count"] == 3);
    CHECK(sandbox.call_control("POST", "view", {{"user", student}, {"failed_step", limited}}).status == 200);
    CHECK(submit("pass", limited) == 409);

    const std::string begin = "2026-01-03T00:00:00Z";
    sandbox.call_control("POST", "course/schedule",
        {{"section", 561993}, {"begin_date", begin}, {"end_date", "2026-01-04T00:00:00Z"}});
    CHECK(first_of("sections", "/561993")["begin_date_source"] == begin);
    CHECK(first_of("units", "/1881160")["begin_date"] == begin);
    CHECK(first_of("units", "/1881160")["begin_date_source"].is_null());
    CHECK(submit("pass", plain) == 409);
    sandbox.clock.advance(24h);
    CHECK(submit("pass", plain) == 200);
    sandbox.clock.advance(24h);
    CHECK(submit("pass", 7679043) == 409);
}
