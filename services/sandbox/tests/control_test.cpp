#include "coursegate/base/encoding.hpp"
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

const json add_buyer_request = {
    {"code", "SBXGROUP"}, {"media", "V1859688"}, {"email", "a@example.org"}, {"hash", "123456789"}};

std::size_t count_buyers(sandbox_fixture& sandbox)
{
    return sandbox.call_control("GET", "ledger").value["buyers"].size();
}

// The response to one addbuyer call under a fault, and whether the call took effect.
struct outcome
{
    sandbox_fixture::test_response response;
    bool has_added_buyer = false;
};
outcome add_buyer_with_fault(const json& fault, std::chrono::milliseconds deadline = 10s)
{
    sandbox_fixture sandbox;
    auto rule = fault;
    rule["target"] = "boomstream";
    rule["count"] = 1;
    const auto set = sandbox.call_control("POST", "faults", rule);
    REQUIRE(set.status == 201);
    outcome out;
    out.response = sandbox.send("POST", "/api/ppv/addbuyer", add_buyer_request.dump(),
        {{"Authorization", "Bearer sandbox-key"}}, deadline);
    out.has_added_buyer = count_buyers(sandbox) == 1;
    // The fault was for one call; the next one is as always.
    CHECK(sandbox.call_boomstream("ppv/list", json::object()).value["Status"] == "Success");
    CHECK(sandbox.call_control("GET", "faults").value["faults"].empty());
    return out;
}

} // namespace

TEST_CASE("a fault that answers with an error adds no buyer, unless it is told to take effect")
{
    for (const auto& [kind, status] :
        std::vector<std::pair<std::string, int>>{{"status_401", 401}, {"status_403", 403},
            {"status_404", 404}, {"status_429", 429}, {"status_500", 500}, {"bad_gateway_html", 502}})
    {
        INFO(kind);
        const auto response = add_buyer_with_fault({{"kind", kind}, {"retry_after", 7}});
        CHECK(response.response.status == status);
        CHECK_FALSE(response.has_added_buyer);
        if (status == 429)
            CHECK(response.response.headers.get("Retry-After") == "7");
        if (status == 502)
            CHECK(response.response.body.starts_with("<html>"));
    }
    const auto failed = add_buyer_with_fault({{"kind", "failed_200"}, {"message", "Try later"}});
    CHECK(failed.response.status == 200);
    CHECK(failed.response.value["Status"] == "Failed");
    CHECK(failed.response.value["Message"] == "Try later");
    CHECK_FALSE(failed.has_added_buyer);
    CHECK(add_buyer_with_fault({{"kind", "bad_gateway_html"}, {"effect", true}}).has_added_buyer);
}

TEST_CASE("timeouts do not respond, before or after the effect")
{
    const auto before = add_buyer_with_fault({{"kind", "timeout_before"}}, 150ms);
    CHECK_FALSE(before.response.arrived);
    CHECK_FALSE(before.has_added_buyer);
    const auto after = add_buyer_with_fault({{"kind", "timeout_after"}}, 150ms);
    CHECK_FALSE(after.response.arrived);
    CHECK(after.has_added_buyer);
}

TEST_CASE("a dropped connection gives no response, before or after the effect")
{
    const auto before = add_buyer_with_fault({{"kind", "drop"}});
    REQUIRE(before.response.error.has_value());
    CHECK(before.response.error->code == http::errc::unknown_outcome);
    CHECK_FALSE(before.has_added_buyer);
    const auto after = add_buyer_with_fault({{"kind", "drop_after"}});
    REQUIRE(after.response.error.has_value());
    CHECK(after.response.error->code == http::errc::unknown_outcome);
    CHECK(after.has_added_buyer);
}

TEST_CASE("a truncated response breaks off, an empty one is whole and empty; both calls are done")
{
    const auto cut = add_buyer_with_fault({{"kind", "truncated"}});
    CHECK_FALSE(cut.response.arrived);
    CHECK(cut.has_added_buyer);
    const auto empty = add_buyer_with_fault({{"kind", "empty_body"}});
    CHECK(empty.response.status == 200);
    CHECK(empty.response.body.empty());
    CHECK(empty.has_added_buyer);
}

TEST_CASE("latency delays an otherwise normal response")
{
    const auto began = std::chrono::steady_clock::now();
    const auto response = add_buyer_with_fault({{"kind", "latency"}, {"millis", 120}});
    CHECK(response.response.value["Status"] == "Success");
    CHECK(response.has_added_buyer);
    CHECK(std::chrono::steady_clock::now() - began >= 120ms);
}

TEST_CASE("Stepik's rejections look like Stepik's")
{
    sandbox_fixture sandbox;
    sandbox.stepik_access_token();
    const auto refused = [&](const std::string& kind) {
        sandbox.call_control(
            "POST", "faults", {{"target", "stepik"}, {"kind", kind}, {"count", 1}, {"path", "/api/courses"}});
        return sandbox.get_from_stepik("/api/courses/247644");
    };
    CHECK(refused("status_401").value["detail"] == "Authentication credentials were not provided.");
    CHECK(refused("status_403").value["detail"] == "You do not have permission to perform this action.");
    CHECK(refused("status_404").value["detail"] == "Not found.");
    const auto throttled = refused("status_429");
    CHECK(throttled.value["detail"] == "Request was throttled. Expected available in 1 seconds.");
    CHECK(throttled.headers.get("Retry-After") == "1");
    CHECK(refused("bad_gateway_html").status == 502);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").status == 200);
}

TEST_CASE("a pass does not count as served if the grades response did not arrive")
{
    sandbox_fixture sandbox;
    const auto user = sandbox.add_students(1)[0];
    sandbox.call_control("POST", "pass", {{"user", user}, {"lesson", first_lesson}});
    sandbox.stepik_access_token();
    for (const auto* kind : {"truncated", "drop_after", "empty_body"}) {
        sandbox.call_control("POST", "faults", {{"target", "stepik"}, {"kind", kind}, {"share", 1}});
        sandbox.get_from_stepik("/api/course-grades?course=247644");
        CHECK(sandbox.call_control("GET", "passes").value["passes"][0]["served_at"].is_null());
        sandbox.call_control("DELETE", "faults");
    }
    sandbox.get_from_stepik("/api/course-grades?course=247644");
    CHECK(sandbox.call_control("GET", "passes").value["passes"][0]["served_at"].is_string());
}

TEST_CASE("waiting calls end when the sandbox stops")
{
    const auto began = std::chrono::steady_clock::now();
    {
        sandbox_fixture sandbox;
        sandbox.call_control("POST", "faults",
            {{"target", "boomstream"}, {"kind", "timeout_before"}, {"count", 1}, {"millis", 60000}});
        sandbox.send("POST", "/api/ppv/list", "{}", {{"Authorization", "Bearer sandbox-key"}}, 50ms);
    }
    CHECK(std::chrono::steady_clock::now() - began < 8s);
}

TEST_CASE("a rate limit returns 429 above it and shows in the counters")
{
    sandbox_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"stepik_per_second", 3}});
    const auto token = sandbox.stepik_access_token();
    CHECK(sandbox.get_from_stepik("/api/courses/247644").status == 200);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").status == 200);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").status == 429);
    sandbox.clock.advance(1s);
    CHECK(sandbox.get_from_stepik("/api/courses/247644").status == 200);
    const auto counters = sandbox.call_control("GET", "counters").value;
    CHECK(counters["load"]["stepik"]["peak_per_second"] == 4);
    CHECK(counters["load"]["stepik"]["in_flight"] == 0);
    CHECK(counters["load"]["stepik"]["peak_in_flight"] == 1);
}

TEST_CASE("every call is counted by target, path, status and fault")
{
    sandbox_fixture sandbox;
    sandbox.get_from_stepik("/api/courses/247644");
    sandbox.get_from_stepik("/api/lessons/1859688");
    sandbox.get_from_stepik("/api/lessons/1855854");
    sandbox.call_boomstream("ppv/addbuyer", {{"code", "SBXGROUP"}});
    sandbox.call_control("POST", "faults", {{"target", "boomstream"}, {"kind", "drop"}, {"count", 1}});
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_request);
    const auto counters = sandbox.call_control("GET", "counters").value;
    CHECK(counters["total"]["stepik"] == 4); // with the token
    CHECK(counters["total"]["boomstream"] == 2);
    const auto find = [&](const std::string& path, int status) {
        for (const auto& c : counters["calls"])
            if (c["path"] == path && c["status"] == status)
                return c;
        return json();
    };
    CHECK(find("/api/lessons/{id}", 200)["calls"] == 2);
    CHECK(find("/oauth2/token/", 200)["calls"] == 1);
    CHECK(find("/api/ppv/addbuyer", 200)["failed"] == 1);
    CHECK(find("/api/ppv/addbuyer", 0)["fault"] == "drop");
    const auto calls = sandbox.call_control("GET", "calls?limit=2").value["calls"];
    REQUIRE(calls.size() == 2);
    CHECK(calls[0]["fault"] == "drop");
    sandbox.call_control("DELETE", "counters");
    CHECK(sandbox.call_control("GET", "counters").value["calls"].empty());
}

TEST_CASE("keys and codes never show in counters or recent calls")
{
    sandbox_fixture sandbox;
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_request);
    sandbox.send("GET", "/api/ppv/listbuyers?apikey=sandbox-key&code=SBXGROUP");
    sandbox.send("GET", "/V1859688?id_recovery=123456789");
    const auto shown =
        sandbox.call_control("GET", "calls").body + sandbox.call_control("GET", "counters").body;
    CHECK(!shown.contains("sandbox-key"));
    CHECK(!shown.contains("123456789"));
}

TEST_CASE("students are made with ids in a row, or as given, some lessons already passed")
{
    sandbox_fixture sandbox;
    CHECK(sandbox.add_students(3) == std::vector<std::int64_t>{900001001, 900001002, 900001003});
    const auto created = sandbox.call_control("POST", "students",
        {{"list", json::array({json{{"user", 555}, {"email", "five@example.org"}, {"first_name", "Пять"}},
                      json{{"passed_share", 0.5}, {"date_joined", "2025-01-01T00:00:00Z"}}})}});
    REQUIRE(created.status == 201);
    CHECK(created.value["students"][0]["user"] == 555);
    CHECK(created.value["students"][0]["email"] == "five@example.org");
    CHECK(created.value["students"][1]["user"] == 900001004);
    const auto list = sandbox.call_control("GET", "students?q=900001004").value;
    REQUIRE(list["students"].size() == 1);
    CHECK(list["students"][0]["passed_lessons"] == 25);
    CHECK(sandbox.call_control("GET", "passes")
            .value["passes"]
            .empty()); // what was before does not count as passing
    const auto progress = sandbox.call_control("GET", "progress").value["students"];
    CHECK(progress.size() == 5);
    CHECK(progress[4]["lessons"].size() == 25);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&user=900001004")
              .value["course-grades"][0]["date_joined"] == "2025-01-01T00:00:00Z");
    CHECK(sandbox.call_control("POST", "students", {{"count", 1}, {"list", json::array({json::object()})}})
              .status == 400);
    CHECK(sandbox.call_control("POST", "students", json::object()).status == 400);
}

TEST_CASE("the control API passes a lesson, a step, or many lessons at once")
{
    sandbox_fixture sandbox;
    const auto users = sandbox.add_students(3);
    const auto single_pass =
        sandbox.call_control("POST", "pass", {{"user", users[0]}, {"lesson", twelve_steps}});
    REQUIRE(single_pass.status == 200);
    CHECK(single_pass.value["steps"] == 12);
    CHECK(single_pass.value["lessons"] == json::array({twelve_steps}));
    CHECK(single_pass.value["at"] == "2026-01-02T03:04:05.678000Z");
    const auto step =
        sandbox.call_control("POST", "pass", {{"user", users[1]}, {"step", 7679036}, {"attempt_count", 2}});
    CHECK(step.value["steps"] == 1);
    CHECK(step.value["lessons"].empty());
    const auto many = sandbox.call_control(
        "POST", "pass-many", {{"users", users}, {"lessons", {first_lesson, twelve_steps}}});
    CHECK(many.value["lessons"] == 5);
    const auto listed = sandbox.call_control("POST", "pass-many",
        {{"passes", json::array({json{{"user", users[0]}, {"lesson", review_lesson}}})}});
    CHECK(listed.value["lessons"] == 1);
    CHECK(sandbox.call_control("GET", "passes?user=" + std::to_string(users[0])).value["passes"].size() == 3);

    const auto nothing =
        sandbox.call_control("POST", "pass", {{"user", users[0]}, {"lesson", theory_lesson}});
    CHECK(nothing.status == 409);
    CHECK(nothing.value["field"] == "lesson");
    const auto unknown = sandbox.call_control("POST", "pass", {{"user", 1}, {"lesson", twelve_steps}});
    CHECK(unknown.status == 404);
    CHECK(unknown.value["field"] == "user");
    CHECK(
        sandbox.call_control("POST", "pass", {{"user", users[0]}, {"lesson", 1}}).value["field"] == "lesson");
    CHECK(sandbox.call_control("POST", "pass", {{"course", 1}, {"user", users[0]}, {"lesson", 1}})
              .value["field"] == "course");
    CHECK(sandbox.call_control("POST", "pass", {{"user", users[0]}}).status == 400);
    CHECK(sandbox.call_control("POST", "pass-many", {{"users", users}, {"lessons", {twelve_steps + 1}}})
              .status == 404);

    REQUIRE(
        sandbox.call_control("POST", "view", {{"user", users[2]}, {"failed_step", 7690194}}).status == 200);
    CHECK(sandbox.get_from_stepik("/api/course-grades?course=247644&user=900001003")
              .value["course-grades"][0]["results"]["1859688-1"]["total_submissions"] == 2);
}

TEST_CASE("what a student can watch right now is listed by subscription")
{
    sandbox_fixture sandbox;
    const auto user = std::to_string(sandbox.add_students(1)[0]);
    CHECK(sandbox.call_control("GET", "students/" + user).value["access"].empty());
    sandbox.call_boomstream(
        "ppv/addbuyer", {{"code", "S1859688"}, {"media", "V1859688"},
                            {"email", "student.900001001@example.org"}, {"hash", "111111111"}});
    sandbox.call_boomstream("ppv/addbuyer", {{"code", "SBXGROUP"}, {"media", "V1859688"},
                                                {"email", "hidden@example.org"}, {"hash", "222222222"}});
    auto access = sandbox.call_control("GET", "students/" + user).value["access"];
    REQUIRE(access.size() == 1);
    CHECK(access[0]["subscription"] == "S1859688");
    CHECK(access[0]["videos"][0]["lesson"] == first_lesson);
    access = sandbox.call_control("GET", "students/" + user + "?code=222-222-222").value["access"];
    REQUIRE(access.size() == 2);
    CHECK(access[0]["videos"].size() == 51); // the group has them all
    CHECK(sandbox.call_control("GET", "students/1").status == 404);
}

TEST_CASE("subscriptions can be listed with the lessons' codes, and made manually")
{
    sandbox_fixture sandbox;
    const auto subscriptions = sandbox.call_control("GET", "subscriptions").value;
    CHECK(subscriptions["group"] == "SBXGROUP");
    CHECK(subscriptions["lessons"].size() == 51);
    CHECK(subscriptions["lessons"][0]["media"] == "V1852228");
    CHECK(subscriptions["lessons"][0]["subscription"] == "S1852228");
    CHECK(sandbox
              .call_control(
                  "POST", "subscriptions", {{"code", "BLOCK001"}, {"kind", "group"}, {"media", {"V1859688"}}})
              .status == 201);
    CHECK(sandbox.call_boomstream("ppv/listmedia", {{"code", "BLOCK001"}}).value["Medias"].size() == 1);
    CHECK(sandbox.call_control("POST", "subscriptions", {{"code", "short"}}).value["field"] == "code");
    CHECK(sandbox.call_control("POST", "subscriptions", {{"code", "BLOCK002"}, {"media", {"NOTTHERE"}}})
              .status == 404);
}

TEST_CASE("bad input to the control API names the field and changes nothing")
{
    sandbox_fixture sandbox;
    const auto refused = [&](const std::string& method, const std::string& path, const json& body) {
        const auto response = sandbox.call_control(method, path, body);
        CHECK(response.status == 400);
        return response.value["field"].get<std::string>();
    };
    CHECK(refused("PUT", "settings", {{"page_size", 0}}) == "page_size");
    CHECK(refused("PUT", "settings", {{"page_size", "20"}}) == "page_size");
    CHECK(refused("PUT", "settings", {{"list_shape", "round"}}) == "list_shape");
    CHECK(refused("PUT", "settings", {{"gzip", true}, {"gzipp", true}}) == "gzipp");
    CHECK(sandbox.call_control("GET", "settings").value["gzip"] == false);
    CHECK(refused("POST", "faults", {{"target", "stepic"}, {"kind", "drop"}, {"count", 1}}) == "target");
    CHECK(refused("POST", "faults", {{"target", "stepik"}, {"kind", "meteor"}, {"count", 1}}) == "kind");
    CHECK(refused("POST", "faults", {{"target", "stepik"}, {"kind", "drop"}}) == "share");
    CHECK(refused("POST", "faults", {{"target", "stepik"}, {"kind", "failed_200"}, {"count", 1}}) == "kind");
    CHECK(refused("POST", "faults", {{"target", "stepik"}, {"kind", "drop"}, {"share", 1.5}}) == "share");
    CHECK(refused("POST", "students", {{"list", json::array({json{{"user", "x"}}})}}) == "list[0].user");
    const auto not_json = sandbox.send("POST", "/control/pass", "{");
    CHECK(not_json.status == 400);
    CHECK(sandbox.call_control("DELETE", "faults/7").status == 404);
    CHECK(sandbox.call_control("GET", "nonsense").status == 404);
}

TEST_CASE("reset restores the initial state")
{
    sandbox_fixture sandbox;
    const auto user = sandbox.add_students(1)[0];
    sandbox.call_control("POST", "pass", {{"user", user}, {"lesson", first_lesson}});
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_request);
    sandbox.call_control("PUT", "settings", {{"gzip", true}});
    sandbox.call_control("POST", "faults", {{"target", "stepik"}, {"kind", "drop"}, {"share", 0.5}});
    REQUIRE(sandbox.call_control("POST", "reset", {{"seed", 5}}).status == 200);
    CHECK(count_buyers(sandbox) == 0);
    CHECK(sandbox.call_control("GET", "students").value["total"] == 0);
    CHECK(sandbox.call_control("GET", "settings").value["gzip"] == false);
    CHECK(sandbox.call_control("GET", "faults").value["faults"].empty());
    CHECK(sandbox.call_control("GET", "passes").value["passes"].empty());
    CHECK(sandbox.add_students(1)[0] == 900001001);
}

TEST_CASE("the page and its files come with their content types and a strict policy")
{
    sandbox_fixture sandbox;
    for (const auto& [path, type] :
        std::vector<std::pair<std::string, std::string>>{{"/", "text/html"}, {"/page/page.css", "text/css"},
            {"/page/page.js", "text/javascript"}, {"/page/icon.svg", "image/svg+xml"},
            {"/page/player.css", "text/css"}, {"/page/player.js", "text/javascript"}})
    {
        INFO(path);
        const auto response = sandbox.send("GET", path);
        CHECK(response.status == 200);
        CHECK_FALSE(response.body.empty());
        CHECK(response.headers.get("Content-Type")->starts_with(type));
        CHECK(response.headers.get("Content-Security-Policy")->starts_with("default-src 'self'"));
    }
    const auto page = sandbox.send("GET", "/").body;
    CHECK(!page.contains("style="));
    CHECK(!page.contains("<script>"));
    CHECK(!page.contains("https://"));
    CHECK(sandbox.call_control("GET", "counters").value["total"]["boomstream"] == 0);
}

TEST_CASE("the control API lists the courses and their structure")
{
    sandbox_fixture sandbox;
    const auto course = sandbox.call_control("GET", "courses/247644").value;
    CHECK(course["modules"].size() == 13);
    CHECK(course["modules"][0]["lessons"][0]["gradable"] == 0);
    CHECK(course["modules"][0]["lessons"][0]["media"] == "V1852228");
    CHECK(sandbox.call_control("GET", "courses/1").status == 404);
    const auto courses = sandbox.call_control("GET", "courses").value["courses"];
    REQUIRE(courses.size() == 1);
    CHECK(courses[0]["clients"] == json::array({"sandbox-client"}));
}

TEST_CASE("removed faults report their hit counts")
{
    sandbox_fixture sandbox;
    sandbox.call_control(
        "POST", "faults", {{"target", "boomstream"}, {"kind", "failed_200"}, {"count", 1}, {"message", ""}});
    sandbox.call_control("POST", "faults", {{"target", "stepik"}, {"kind", "status_500"}, {"share", 1.0}});
    // An empty message is none; a message of its own may hold anything.
    CHECK(sandbox.call_boomstream("ppv/list", sandbox_fixture::json::object()).value ==
          sandbox_fixture::json{{"Status", "Failed"}});
    sandbox.send("GET", "/api/courses/247644");
    sandbox.send("GET", "/api/courses/247644");
    const auto removed = sandbox.call_control("DELETE", "faults").value["removed"];
    REQUIRE(removed.size() == 2);
    CHECK(removed[0]["kind"] == "failed_200");
    CHECK(removed[0]["hits"] == 1);
    CHECK(removed[1]["hits"] == 2);
    CHECK(sandbox.call_control("GET", "faults").value["faults"].empty());
    sandbox.call_control("POST", "faults",
        {{"target", "boomstream"}, {"kind", "failed_200"}, {"count", 1}, {"message", "say \"no\""}});
    CHECK(sandbox.call_boomstream("ppv/list", sandbox_fixture::json::object()).value["Message"] ==
          "say \"no\"");
}

TEST_CASE("a call above the limit uses up no fault")
{
    sandbox_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"boomstream_per_second", 1}});
    CHECK(sandbox.call_boomstream("ppv/list", sandbox_fixture::json::object()).status == 200);
    sandbox.call_control("POST", "faults", {{"target", "boomstream"}, {"kind", "status_500"}, {"count", 1}});
    CHECK(sandbox.call_boomstream("ppv/list", sandbox_fixture::json::object()).status == 429);
    CHECK(sandbox.call_control("GET", "faults").value["faults"].at(0)["left"] == 1);
}

TEST_CASE("a pass that is rejected happens in no other course either")
{
    sandbox_fixture sandbox;
    const auto user = sandbox.add_students(1).at(0);
    sandbox.call_control("POST", "courses",
        {{"course", 300001}, {"client_id", "c2"}, {"client_secret", "s2"}, {"boomstream_api_key", "k2"},
            {"same_lessons", true}});
    CHECK(sandbox.call_control("POST", "pass", {{"course", 300001}, {"user", user}, {"lesson", first_lesson}})
              .status == 404);
    CHECK(sandbox.call_control("POST", "pass", {{"course", 300001}, {"user", user}, {"step", 7690194}})
              .status == 404);
    CHECK(sandbox.call_control("GET", "progress").value["students"].at(0)["lessons"].empty());
}

TEST_CASE("an application's credentials are decoded as a form's")
{
    sandbox_fixture sandbox;
    sandbox.call_control("POST", "courses",
        {{"course", 300001}, {"client_id", "c&2"}, {"client_secret", "a+b/c="},
            {"boomstream_api_key", "k2"}});
    const auto basic =
        "Basic " + base::to_base64(base::percent_encode("c&2") + ":" + base::percent_encode("a+b/c="));
    CHECK(sandbox.send("POST", "/oauth2/token/", "grant_type=client_credentials", {{"Authorization", basic}})
              .status == 200);
}

TEST_CASE("bytes_per_second slows a response down without cutting it")
{
    sandbox_fixture sandbox;
    const auto unthrottled = sandbox.get_from_stepik("/api/courses/247644");
    REQUIRE(unthrottled.status == 200);
    sandbox.call_control(
        "PUT", "settings", {{"bytes_per_second", static_cast<int>(unthrottled.body.size()) * 4}});
    const auto begin = std::chrono::steady_clock::now();
    const auto slow = sandbox.get_from_stepik("/api/courses/247644");
    CHECK(std::chrono::steady_clock::now() - begin >= std::chrono::milliseconds(200));
    CHECK(slow.value["courses"].size() == 1);
    CHECK(slow.body.size() == unthrottled.body.size());
}

TEST_CASE("a list may show every buyer twice")
{
    sandbox_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"repeat_listed_buyers", true}});
    sandbox.call_boomstream(
        "ppv/addbuyer", {{"code", "SBXGROUP"}, {"media", "V" + std::to_string(twelve_steps)},
                            {"email", "a@example.org"}, {"hash", "123456789"}});
    const auto items = sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value["Items"];
    REQUIRE(items.size() == 2);
    CHECK(items[0] == items[1]);
}

TEST_CASE("a game day request is delivered to its runner once")
{
    sandbox_fixture sandbox;
    CHECK(sandbox.call_control("GET", "game-day").value.empty());
    CHECK(sandbox.call_control("POST", "game-day").status == 202);
    const json published{{"is_enabled", false}};
    CHECK(sandbox.call_control("PUT", "game-day", published).value["is_requested"] == true);
    CHECK(sandbox.call_control("PUT", "game-day", published).value["is_requested"] == false);
    CHECK(sandbox.call_control("GET", "game-day").value == published);
}
