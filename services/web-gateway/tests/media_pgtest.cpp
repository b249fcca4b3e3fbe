#include "running_gateway.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

std::string part_body(int number, const char* media)
{
    return R"({"part": )" + std::to_string(number) + R"(, "boom_media": ")" + media + "\"}";
}

std::string row_body(int lesson, int number, const char* media)
{
    return with_member(part_body(number, media), "lesson_id", std::to_string(lesson));
}

std::string list_body(const char* name, const std::vector<std::string>& entries)
{
    std::string out;
    for (const auto& e : entries)
        out += (out.empty() ? "" : ", ") + e;
    return std::string("{\"") + name + "\": [" + out + "]}";
}

std::string parts_body(const std::vector<std::string>& entries)
{
    return list_body("parts", entries);
}

std::string rows_body(const std::vector<std::string>& entries)
{
    return list_body("rows", entries);
}

constexpr const char* lesson_501 = "/v1/courses/5/lessons/501/media";
constexpr const char* lesson_502 = "/v1/courses/5/lessons/502/media";

} // namespace

TEST_CASE("videos are attached, swapped and removed, and each change is published once")
{
    running_gateway gateway;
    gateway.add_course();
    auto reply = gateway.call("PUT", lesson_501,
        parts_body({with_member(with_member(part_body(1, "AAAAAAAA"), "title", R"("Часть 1")"),
                        "subscription_code", R"("SBX1")"),
            part_body(2, "BBBBBBBB")}));
    REQUIRE(reply.status == 200);
    CHECK(reply.at("/changed") == "true");
    REQUIRE(reply.size("/parts") == 2);
    CHECK(reply.at("/parts/0/title") == "Часть 1");
    CHECK(reply.at("/parts/1/subscription_code") == "null");
    REQUIRE(reply.size("/subscriptions") == 1);
    CHECK(reply.at("/subscriptions/0/kind") == "null"); // until Boomstream reports it
    CHECK(gateway.last_event("lesson_media_changed").at("/data") == R"({"course_id":5,"lesson_ids":[501]})");
    CHECK(gateway.last_audit().at("/action") == "media.change");
    CHECK(gateway.last_audit().at("/target") == "course/5/lesson/501");
    CHECK(gateway.query_value(R"(
    select string_agg(boom_media || ':' || coalesce(subscription_code, '-') || ':' || title,
        ' ' ORDER BY part)
    from catalog.v_lesson_media)") == "AAAAAAAA:SBX1:Часть 1 BBBBBBBB:-:");

    SECTION("the same again leaves no trace")
    {
        const auto before = gateway.database_snapshot();
        reply = gateway.call("PUT", lesson_501,
            parts_body({part_body(2, "BBBBBBBB"),
                with_member(with_member(part_body(1, "AAAAAAAA"), "title", R"("Часть 1")"),
                    "subscription_code", R"("SBX1")")}));
        CHECK(reply.at("/changed") == "false");
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("omitted parts are removed")
    {
        CHECK(gateway.call("PUT", lesson_501, parts_body({part_body(1, "BBBBBBBB")})).size("/parts") == 1);
        CHECK(gateway.count_rows("catalog.lesson_media") == 1);
        CHECK(gateway.count_events("lesson_media_changed") == 2);
    }
    SECTION("an empty list takes all away, even from a lesson that vanished")
    {
        gateway.sql("delete from fixture.v_structure");
        CHECK(gateway.call("PUT", lesson_501, parts_body({})).size("/parts") == 0);
        CHECK(gateway.count_rows("catalog.lesson_media") == 0);
        CHECK(gateway.last_event("lesson_media_changed").at("/data/lesson_ids") == "[501]");
    }
}

TEST_CASE("an invalid attachment is rejected with its field and position, and changes nothing")
{
    running_gateway gateway;
    gateway.add_course();
    REQUIRE(gateway.call("PUT", lesson_501, parts_body({part_body(1, "AAAAAAAA")})).status == 200);
    gateway.sql("update fixture.v_structure set is_removed = true where lesson_id = 504");
    const auto before = gateway.database_snapshot();
    const auto refusal = [&](const char* path, const std::string& body) {
        return gateway.call("PUT", path, body).error_summary();
    };

    CHECK(refusal("/v1/courses/6/lessons/501/media", parts_body({part_body(1, "CCCCCCCC")})) ==
          "404 course_not_found course_id");
    CHECK(refusal("/v1/courses/5/lessons/999/media", parts_body({part_body(1, "CCCCCCCC")})) ==
          "404 lesson_not_found lesson_id");
    CHECK(refusal("/v1/courses/5/lessons/999/media", parts_body({})) == "404 lesson_not_found lesson_id");
    CHECK(refusal("/v1/courses/5/lessons/504/media", parts_body({part_body(1, "CCCCCCCC")})) ==
          "404 lesson_not_found lesson_id");
    CHECK(refusal("/v1/courses/5/lessons/x/media", parts_body({})) == "400 invalid_value lesson_id");
    CHECK(refusal(lesson_502, parts_body({part_body(1, "AAAAAAAA")})) == "409 duplicate parts[0].boom_media");
    CHECK(refusal(lesson_502, parts_body({part_body(1, "CCCCCCCC"), part_body(1, "DDDDDDDD")})) ==
          "409 duplicate parts[1].part");
    CHECK(refusal(lesson_502, parts_body({part_body(1, "CCCCCCCC"), part_body(2, "CCCCCCCC")})) ==
          "409 duplicate parts[1].boom_media");
    CHECK(
        refusal(lesson_502, parts_body({part_body(1, "short")})) == "400 invalid_value parts[0].boom_media");
    CHECK(refusal(lesson_502, parts_body({part_body(0, "CCCCCCCC")})) == "400 invalid_value parts[0].part");
    CHECK(refusal(lesson_502, parts_body({part_body(100, "CCCCCCCC")})) == "400 invalid_value parts[0].part");
    CHECK(refusal(lesson_502, parts_body({with_member(part_body(1, "CCCCCCCC"), "subscription_code",
                                  R"("a b")")})) == "400 invalid_value parts[0].subscription_code");
    CHECK(refusal(lesson_502, parts_body({with_member(part_body(1, "CCCCCCCC"), "title", "5")})) ==
          "400 wrong_type parts[0].title");
    CHECK(refusal(lesson_502, parts_body({with_member(part_body(1, "CCCCCCCC"), "lesson_id", "5")})) ==
          "400 unknown_field parts[0].lesson_id");
    CHECK(refusal(lesson_502, parts_body({R"("x")"})) == "400 wrong_type parts[0]");
    CHECK(refusal(lesson_502, R"({"parts": 1})") == "400 wrong_type parts");
    CHECK(refusal(lesson_502, "{}") == "400 missing_field parts");
    CHECK(gateway.database_snapshot() == before);

    const auto message =
        gateway.call("PUT", lesson_502, parts_body({part_body(1, "AAAAAAAA")})).at("/message");
    CHECK(message.contains("lesson 501, part 1"));
}

TEST_CASE("videos cannot be attached before the first sync, and the error says why")
{
    running_gateway gateway;
    gateway.add_course();
    gateway.sql("delete from fixture.v_structure; update fixture.v_course_health set ok = false, problems ="
                " '{\"Stepik refuses the client secret of this course.\"}'");
    const auto before = gateway.database_snapshot();
    const auto refused = gateway.call("PUT", lesson_501, parts_body({part_body(1, "AAAAAAAA")}));
    CHECK(refused.error_summary() == "409 structure_unknown course_id");
    CHECK(refused.at("/message").contains("refuses the client secret"));
    CHECK(gateway.call("POST", "/v1/courses/5/media", rows_body({row_body(501, 1, "AAAAAAAA")}))
              .error_summary() == "409 structure_unknown course_id");
    CHECK(gateway
              .call("PUT", "/v1/courses/5/rules", R"({"scope": "lesson", "scope_id": 501, "rule": "always"})")
              .error_summary() == "409 structure_unknown course_id");
    CHECK(gateway.database_snapshot() == before);
    // The course as a whole needs no structure.
    CHECK(
        gateway.call("PUT", "/v1/courses/5/rules", R"({"scope": "course", "rule": "always"})").status == 200);
}

TEST_CASE("many videos are attached at once after a dry run")
{
    running_gateway gateway;
    gateway.add_course();
    REQUIRE(gateway.call("PUT", lesson_501, parts_body({part_body(1, "AAAAAAAA"), part_body(2, "BBBBBBBB")}))
                .status == 200);
    const auto before = gateway.database_snapshot();
    std::vector<std::string> params{row_body(501, 1, "AAAAAAAA"), row_body(501, 2, "CCCCCCCC"),
        row_body(502, 1, "BBBBBBBB"), row_body(999, 1, "EEEEEEEE"), row_body(504, 1, "AAAAAAAA")};
    const auto dry =
        gateway.call("POST", "/v1/courses/5/media", with_member(rows_body(params), "dry_run", "true"));
    CHECK(dry.status == 200);
    CHECK(dry.at("/dry_run") == "true");
    CHECK(dry.at("/unchanged") == "1");
    CHECK(dry.at("/changed") == "1");
    CHECK(dry.at("/added") == "1");
    CHECK(dry.at("/refused") == "2");
    CHECK(dry.at("/rows/3/error") == "lesson_not_found");
    CHECK(dry.at("/rows/4/field") == "boom_media");

    const auto refused = gateway.call("POST", "/v1/courses/5/media", rows_body(params));
    CHECK(refused.error_summary() == "404 lesson_not_found rows[3].lesson_id");
    CHECK(refused.at("/refused") == "2");
    CHECK(gateway.database_snapshot() == before);

    params.resize(3);
    const auto saved = gateway.call("POST", "/v1/courses/5/media", rows_body(params));
    CHECK(saved.status == 200);
    CHECK(saved.at("/changed_lessons") == "[501,502]");
    CHECK(gateway.query_value(
              "select string_agg(lesson_id || '/' || part || '=' || boom_media, ' ' order by lesson_id, part)"
              " from catalog.v_lesson_media") == "501/1=AAAAAAAA 501/2=CCCCCCCC 502/1=BBBBBBBB");
    CHECK(gateway.last_event("lesson_media_changed").at("/data/lesson_ids") == "[501,502]");
    CHECK(gateway.count_events("lesson_media_changed") == 2);

    CHECK(gateway.call("POST", "/v1/courses/5/media", rows_body({row_body(501, 1, "bad")})).error_summary() ==
          "400 invalid_value rows[0].boom_media");
    CHECK(
        gateway.call("POST", "/v1/courses/5/media", rows_body({part_body(1, "DDDDDDDD")})).error_summary() ==
        "400 missing_field rows[0].lesson_id");
    CHECK(gateway.call("POST", "/v1/courses/6/media", rows_body({})).error_summary() ==
          "404 course_not_found course_id");
    CHECK(gateway.call("POST", "/v1/courses/5/media", with_member(rows_body({}), "dry_run", R"("yes")"))
              .error_summary() == "400 wrong_type dry_run");
}

TEST_CASE("the whole map is read, edited and replaced, unless it changed concurrently")
{
    running_gateway gateway;
    gateway.add_course();
    REQUIRE(gateway.call("PUT", lesson_501, parts_body({part_body(1, "AAAAAAAA"), part_body(2, "BBBBBBBB")}))
                .status == 200);
    const auto read = gateway.call("GET", "/v1/courses/5/media");
    CHECK(read.size("/rows") == 2);
    const header_list as_read{{"If-Match", read.headers.get("ETag").value_or("")}};
    CHECK(gateway.call("PUT", "/v1/courses/5/media", read.text, as_read).at("/changed_lessons") == "[]");
    const auto params = rows_body({row_body(501, 1, "AAAAAAAA"), row_body(502, 1, "CCCCCCCC")});
    const auto before = gateway.database_snapshot();
    const auto difference =
        gateway.call("PUT", "/v1/courses/5/media", with_member(params, "dry_run", "true"), as_read);
    CHECK(difference.at("/removed") == "1");
    CHECK(difference.at("/added") == "1");
    CHECK(difference.at("/unchanged") == "1");
    CHECK(gateway.database_snapshot() == before);

    // A concurrent change.
    REQUIRE(gateway.call("PUT", lesson_502, parts_body({part_body(1, "DDDDDDDD")})).status == 200);
    CHECK(gateway.call("PUT", "/v1/courses/5/media", params, as_read).error_summary() ==
          "412 outdated If-Match");
    CHECK(gateway.call("PUT", "/v1/courses/5/media", params).status == 200);
    CHECK(gateway.call("GET", "/v1/courses/5/media").pluck("/rows", "boom_media") ==
          std::vector<std::string>{"AAAAAAAA", "CCCCCCCC"});
}

TEST_CASE("a subscription's kind is set, and a single one holds many lessons")
{
    running_gateway gateway;
    gateway.add_course();
    const auto put = [&](const char* code, const std::string& body) {
        return gateway.call("PUT", std::string("/v1/courses/5/subscriptions/") + code, body);
    };
    CHECK(put("NEW", R"({"kind": "single"})").status == 201);
    REQUIRE(gateway
                .call("PUT", lesson_501,
                    parts_body({with_member(part_body(1, "AAAAAAAA"), "subscription_code", R"("SBX1")")}))
                .status == 200);
    const auto events = gateway.count_events("lesson_media_changed");
    const auto single = put("SBX1", R"({"kind": "single", "reason": "bought one"})");
    CHECK(single.status == 200);
    CHECK(single.at("/lessons") == "[501]");
    CHECK(gateway.count_events("lesson_media_changed") == events + 1);
    CHECK(gateway.last_audit().at("/action") == "subscription.set");
    CHECK(gateway.last_audit().at("/after/kind") == "single");
    CHECK(gateway.last_audit().at("/reason") == "bought one");
    CHECK(gateway.query_value("select kind from catalog.v_subscriptions where subscription_code = 'SBX1'") ==
          "single");

    auto before = gateway.database_snapshot();
    CHECK(put("SBX1", R"({"kind": "single"})").status == 200); // the same again
    CHECK(put("SBX1", R"({"kind": "double"})").error_summary() == "400 invalid_value kind");
    CHECK(put("SBX1", "{}").error_summary() == "400 missing_field kind");
    CHECK(put("S.X", R"({"kind": "single"})").error_summary() == "400 invalid_value code");
    CHECK(gateway.call("PUT", "/v1/courses/6/subscriptions/SBX1", R"({"kind": "single"})").error_summary() ==
          "404 course_not_found course_id");
    CHECK(gateway.database_snapshot() == before);

    REQUIRE(gateway
                .call("PUT", lesson_501,
                    parts_body({with_member(part_body(1, "AAAAAAAA"), "subscription_code", R"("TWO")")}))
                .status == 200);
    REQUIRE(gateway
                .call("PUT", lesson_502,
                    parts_body({with_member(part_body(1, "BBBBBBBB"), "subscription_code", R"("TWO")")}))
                .status == 200);
    CHECK(put("TWO", R"({"kind": "group"})").at("/exposed_lesson_count") == "2");
    CHECK(put("TWO", R"({"kind": "single"})").at("/exposed_lesson_count") == "0");
}

TEST_CASE("rules are set, changed and removed for the course, a module and a lesson")
{
    running_gateway gateway;
    gateway.add_course();
    const auto put = [&](const std::string& body) {
        return gateway.call("PUT", "/v1/courses/5/rules", body);
    };
    CHECK(put(R"({"scope": "course", "rule": "on_pass"})").at("") ==
          R"({"rule":"on_pass","scope":"course","scope_id":5})");
    CHECK(gateway.last_event("access_rule_changed").at("/data") ==
          R"({"course_id":5,"scope":"course","scope_id":5})");
    CHECK(put(R"({"scope": "module", "scope_id": 51, "rule": "after_days", "days": 7})").at("/days") == "7");
    CHECK(put(R"({"scope": "lesson", "scope_id": 503, "rule": "manual", "reason": "live only"})").status ==
          200);
    CHECK(gateway.last_audit().at("/action") == "rule.set");
    CHECK(gateway.last_audit().at("/target") == "course/5/rule/lesson/503");
    CHECK(gateway.last_audit().at("/reason") == "live only");
    CHECK(gateway.query_value(R"(
    select string_agg(scope || ' ' || scope_id || ' ' || rule || ' ' || coalesce(days::text, '-'), ', '
      order by scope) from catalog.v_access_rules)") ==
          "course 5 on_pass -, lesson 503 manual -, module 51 after_days 7");
    CHECK(gateway.count_events("access_rule_changed") == 3);

    SECTION("the same again leaves no trace")
    {
        const auto before = gateway.database_snapshot();
        CHECK(put(R"({"scope": "lesson", "scope_id": 503, "rule": "manual"})").status == 200);
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("a bad rule is rejected with the field name and changes nothing")
    {
        gateway.sql("update fixture.v_structure set is_removed = true where lesson_id = 504");
        const auto before = gateway.database_snapshot();
        CHECK(put(R"({"scope": "course"})").error_summary() == "400 missing_field rule");
        CHECK(put(R"({"rule": "always"})").error_summary() == "400 missing_field scope");
        CHECK(put(R"({"scope": "step", "rule": "always"})").error_summary() == "400 invalid_value scope");
        CHECK(
            put(R"({"scope": "lesson", "rule": "always"})").error_summary() == "400 missing_field scope_id");
        CHECK(put(R"({"scope": "lesson", "scope_id": 999, "rule": "always"})").error_summary() ==
              "404 lesson_not_found scope_id");
        CHECK(put(R"({"scope": "lesson", "scope_id": 504, "rule": "always"})").error_summary() ==
              "404 lesson_not_found scope_id");
        CHECK(put(R"({"scope": "module", "scope_id": 999, "rule": "always"})").error_summary() ==
              "404 module_not_found scope_id");
        CHECK(put(R"({"scope": "course", "rule": "never"})").error_summary() == "400 invalid_value rule");
        CHECK(
            put(R"({"scope": "course", "rule": "after_days"})").error_summary() == "400 missing_field days");
        CHECK(put(R"({"scope": "course", "rule": "after_days", "days": -1})").error_summary() ==
              "400 invalid_value days");
        CHECK(put(R"({"scope": "course", "rule": "always", "days": 1})").error_summary() ==
              "400 invalid_value days");
        CHECK(gateway.call("PUT", "/v1/courses/6/rules", R"({"scope": "course", "rule": "always"})")
                  .error_summary() == "404 course_not_found course_id");
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules?scope=lesson&scope_id=501").error_summary() ==
              "404 rule_not_found scope_id");
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules").error_summary() == "400 missing_field scope");
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules?scope=lesson").error_summary() ==
              "400 missing_field scope_id");
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules?scope=lesson&scope_id=x").error_summary() ==
              "400 invalid_value scope_id");
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("a rule is removed")
    {
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules?scope=lesson&scope_id=503").status == 204);
        // In the body, too.
        CHECK(gateway.call("DELETE", "/v1/courses/5/rules", R"({"scope": "course"})").status == 204);
        CHECK(gateway.query_value("select string_agg(scope, ' ') from catalog.v_access_rules") == "module");
        CHECK(gateway.count_events("access_rule_changed") == 5);
        CHECK(gateway.last_audit().at("/action") == "rule.remove");
        CHECK(gateway.last_audit().at("/before/rule") == "on_pass");
    }
}

TEST_CASE("when two authors attach one video concurrently, one gets an error with its location")
{
    running_gateway gateway;
    gateway.add_course();
    std::vector<int> statuses;
    const std::vector<std::string> both{std::string("PUT ") + lesson_501, std::string("PUT ") + lesson_502};
    for (const auto& r : gateway.call_concurrently(both, parts_body({part_body(1, "AAAAAAAA")})))
        statuses.push_back(r.status);
    std::sort(statuses.begin(), statuses.end());
    CHECK(statuses == std::vector<int>{200, 409});
}
