// Changing a key that several courses hold.
#include "course_pages_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna has entered "old-secret" and "old-key" for the courses 5 to 10. Course 6 is archived, 7 names a subscription
// of another project, Stepik does not show 9, and she is no longer an author of 10. The admin token has entered the
// same keys for 11.
struct cohorts : course_pages_fixture
{
    cohorts()
    {
        for (const std::string id : {"5", "6", "7", "9", "10", "11"}) {
            REQUIRE(
                gateway
                    .call("PUT", "/v1/courses/" + id,
                        R"({"stepik_client_id": "right-id", "stepik_client_secret": "old-secret",
                    "boomstream_api_key": "old-key", "title": "Cohort )" +
                            id + R"(", "default_subscription": ")" + (id == "7" ? "OTHER" : "GROUP1") + "\"}")
                    .status < 300);
            if (id != "10")
                sign_in_as(R"({"role": "author", "course_id": )" + id + "}");
        }
        gateway.sql("update catalog.lesson_media set subscription_code = null;"
                    "update catalog.courses set state = 'paused', archived_at = now() where course_id = 6;"
                    "update catalog.courses set stepik_keys_owner_id = '" +
                    anna + "', boomstream_key_owner_id = '" + anna + "' where course_id <> 11");
    }

    // The courses whose `column` equals that of course 5.
    std::string courses_like_first(const std::string& column)
    {
        return gateway.query_value(
            "select string_agg(course_id::text, ' ' order by course_id) from catalog.courses where " +
            column + " = (select " + column + " from catalog.courses where course_id = 5)");
    }

    page_response put_as_anna(const std::string& body)
    {
        test_browser tool(gateway, site.port());
        return tool.send(
            "PUT", "/v1/courses/5", body, {{"Authorization", "Bearer " + create_api_key(anna, {"courses"})}});
    }
};

} // namespace

TEST_CASE_METHOD(
    cohorts, "a key is changed once, and a course that cannot verify it keeps the old one", "[keys]")
{
    CHECK(staff_browser.get("/admin/courses/connect?course=5")
            .contains("if it works there: Cohort 6, Cohort 7, Cohort 9."));

    // Boomstream rejects the stored key, which must not block the change at Stepik.
    const auto stepik = submit_connect_form("5", "right-id", "right-secret", "", "GROUP1");
    CHECK(stepik.contains("<li>Cohort 6 (Stepik)</li>"));
    CHECK(stepik.contains("Cohort 9</a> (Stepik). No Stepik course with this ID"));
    CHECK(courses_like_first("stepik_secret_hmac") == "5 6 7");
    CHECK(courses_like_first("boomstream_key_hmac") == "5 6 7 9 10 11");

    CHECK(submit_connect_form("5", "right-id", "", "right-key", "GROUP1")
            .contains("Cohort 7</a> (Boomstream). No subscription with this code"));
    CHECK(courses_like_first("boomstream_key_hmac") == "5 6 9");
    CHECK(gateway.query_value("select state from catalog.courses where course_id = 6") == "paused");
    CHECK(gateway.count_rows(
              "accounts.audit_log where target = 'course/6' and actor = 'user/" + anna + "'") == 2);
}

TEST_CASE_METHOD(cohorts, "the API changes a user's key in all their courses", "[keys]")
{
    const auto wrong = put_as_anna(R"({"boomstream_api_key": "wrong-key"})");
    CHECK(wrong.status == 400);
    CHECK(wrong.contains("boomstream_api_key"));
    CHECK(put_as_anna(R"({"boomstream_api_key": "right-key", "dry_run": true})").contains("other_courses"));
    CHECK(courses_like_first("boomstream_key_hmac") == "5 6 7 9 10 11");

    json_document done;
    done.text = put_as_anna(R"({"boomstream_api_key": "right-key"})").text;
    CHECK(done.pluck("/other_courses", "is_changed") == std::vector<std::string>{"true", "false", "true"});
    CHECK(done.at("/other_courses/1/problem") == "subscription_not_found");
    CHECK(courses_like_first("boomstream_key_hmac") == "5 6 9");

    REQUIRE(gateway.call("PUT", "/v1/courses/5", R"({"stepik_client_secret": "of-operator"})").status == 200);
    CHECK(courses_like_first("stepik_secret_hmac") == "5");
}

TEST_CASE_METHOD(cohorts, "a co-author replaces another person's key in one course only", "[keys]")
{
    gateway.sql("update catalog.courses set boomstream_key_owner_id = gen_random_uuid() where course_id = 5");
    CHECK(submit_connect_form("5", "right-id", "", "right-key", "GROUP1").status == 303);
    CHECK(courses_like_first("boomstream_key_hmac") == "5");
}
