#include "running_gateway.hpp"

#include "storage/access_grants.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/student_facts.hpp"
#include "coursegate/courses/sync_requests.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

std::string keys_of_course()
{
    return R"({"stepik_client_id": "client", "stepik_client_secret": "hush-stepik"})";
}

std::string decrypt_column(running_gateway& gateway, const char* column, const char* course)
{
    const auto ciphertext =
        gateway.query_value(std::string("select replace(encode(") + column +
                            ", 'base64'), E'\\n', '') from catalog.v_courses where course_id = " + course);
    if (ciphertext == "(none)")
        return ciphertext;
    const auto opened =
        gateway.keys().decrypt({"catalog.courses", column, course}, *base::from_base64(ciphertext));
    REQUIRE(opened.has_value());
    return opened->expose();
}

course_settings env_course_settings()
{
    course_settings settings;
    settings.id = 7;
    settings.stepik_client_id = "env-client";
    settings.stepik_client_secret = base::secret("env-secret");
    settings.default_subscription = std::optional<std::string>("ENVGROUP");
    return settings;
}

} // namespace

TEST_CASE("a course is connected with encrypted keys that no response and no table shows")
{
    running_gateway gateway;
    const std::string body = R"({"stepik_client_id": "client", "stepik_client_secret": "hush-stepik",
        "boomstream_api_key": "hush-boomstream", "default_subscription": "SBXGROUP", "title": "Основы",
        "access_until": "2090-01-01T00:00:00+03:00", "sweep_interval_seconds": 60})";
    const auto created = gateway.call("PUT", "/v1/courses/247644", body);
    REQUIRE(created.status == 201);
    CHECK(created.at("/title") == "Основы");
    CHECK(created.at("/state") == "connected");
    CHECK(created.at("/source") == "admin");
    CHECK(created.at("/has_boomstream_key") == "true");
    CHECK(created.at("/access_until") == "2089-12-31T21:00:00.000000Z");
    CHECK(created.at("/sweep_interval_seconds") == "60");
    CHECK(decrypt_column(gateway, "stepik_client_secret_ciphertext", "247644") == "hush-stepik");
    CHECK(decrypt_column(gateway, "boomstream_api_key_ciphertext", "247644") == "hush-boomstream");
    CHECK(!gateway.database_snapshot().contains("hush"));
    CHECK(gateway.last_event("course_connected").at("/data") == R"({"course_id":247644,"source":"admin"})");
    CHECK(gateway.last_audit().at("/action") == "course.connect");
    CHECK(gateway.last_audit().at("/target") == "course/247644");
    CHECK(gateway.count_rows(
              "catalog.v_subscriptions where subscription_code = 'SBXGROUP' and kind is null") == 1);

    SECTION("repeating the request changes nothing")
    {
        const auto before = gateway.database_snapshot();
        CHECK(gateway.call("PUT", "/v1/courses/247644", body).status == 200);
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("omitted fields are kept")
    {
        const auto changed = gateway.call("PUT", "/v1/courses/247644", R"({"state": "paused"})");
        CHECK(changed.status == 200);
        CHECK(changed.at("/state") == "paused");
        CHECK(changed.at("/title") == "Основы");
        CHECK(changed.at("/default_subscription") == "SBXGROUP");
        CHECK(decrypt_column(gateway, "stepik_client_secret_ciphertext", "247644") == "hush-stepik");
        CHECK(gateway.count_events("course_connected") == 2);
    }
    SECTION("null clears a field")
    {
        const auto changed = gateway.call("PUT", "/v1/courses/247644",
            R"({"boomstream_api_key": null, "default_subscription": null, "access_until": null, "sweep_interval_seconds": null})");
        CHECK(changed.at("/has_boomstream_key") == "false");
        CHECK(changed.at("/default_subscription") == "null");
        CHECK(changed.at("/access_until") == "null");
        CHECK(changed.at("/sweep_interval_seconds") == "null");
        CHECK(decrypt_column(gateway, "boomstream_api_key_ciphertext", "247644") == "(none)");
        CHECK(gateway.query_value("select access_until from catalog.v_courses") == "(none)");
    }
    SECTION("a new secret is reported as changed, not shown")
    {
        CHECK(gateway.call("PUT", "/v1/courses/247644", R"({"stepik_client_secret": "hush-other"})").status ==
              200);
        CHECK(decrypt_column(gateway, "stepik_client_secret_ciphertext", "247644") == "hush-other");
        CHECK(gateway.last_audit().at("/after/stepik_client_secret") == "changed");
        CHECK(!gateway.database_snapshot().contains("hush"));
        CHECK(gateway.count_events("course_connected") == 2);
        CHECK(gateway.call("PUT", "/v1/courses/247644", R"({"boomstream_api_key": "hush-third"})").status ==
              200);
        CHECK(gateway.last_audit().at("/after/boomstream_api_key") == "changed");
        CHECK(gateway.count_events("course_connected") == 3);
    }
    SECTION("a title change publishes no event")
    {
        CHECK(gateway.call("PUT", "/v1/courses/247644", R"({"title": "Другой"})").at("/title") == "Другой");
        CHECK(gateway.count_events("course_connected") == 1);
        CHECK(gateway.last_audit().at("/action") == "course.change");
    }
}

TEST_CASE("a bad field of a course is rejected with the field name and changes nothing")
{
    running_gateway gateway;
    REQUIRE(gateway.call("PUT", "/v1/courses/5", keys_of_course()).status == 201);
    const auto before = gateway.database_snapshot();
    struct row
    {
        const char* field;
        std::string value;
        const char* error_summary;
    };
    const std::vector<row> rows{
        {"stepik_client_secret", R"(null)", "400 missing_field stepik_client_secret"},
        {"stepik_client_id", R"(null)", "400 missing_field stepik_client_id"},
        {"stepik_client_id", R"("a b")", "400 invalid_value stepik_client_id"},
        {"stepik_client_secret", R"("")", "400 invalid_value stepik_client_secret"},
        {"stepik_client_secret", R"(5)", "400 wrong_type stepik_client_secret"},
        {"boomstream_api_key", R"("a\nb")", "400 invalid_value boomstream_api_key"},
        {"default_subscription", R"("a/b")", "400 invalid_value default_subscription"},
        {"access_until", R"("tomorrow")", "400 invalid_value access_until"},
        {"sweep_interval_seconds", R"(9)", "400 invalid_value sweep_interval_seconds"},
        {"sweep_interval_seconds", R"("60")", "400 wrong_type sweep_interval_seconds"},
        {"state", R"("gone")", "400 invalid_value state"},
        {"source", R"("environment")", "400 unknown_field source"},
        {"title", "\"" + std::string(201, 'x') + "\"", "400 invalid_value title"},
    };
    for (const auto& row : rows) {
        INFO(row.field << " " << row.value);
        CHECK(gateway.call("PUT", "/v1/courses/6", with_member(keys_of_course(), row.field, row.value))
                  .error_summary() == row.error_summary);
    }
    CHECK(gateway.call("PUT", "/v1/courses/0", keys_of_course()).error_summary() ==
          "400 invalid_value course_id");
    CHECK(gateway.call("PUT", "/v1/courses/x", keys_of_course()).error_summary() ==
          "400 invalid_value course_id");
    CHECK(gateway.call("PUT", "/v1/courses/5", R"({"stepik_client_id": "other"})").error_summary() ==
          "400 missing_field stepik_client_secret");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("the course in the environment is connected at startup and takes precedence")
{
    running_gateway gateway(env_course_settings());
    CHECK(gateway.query_value("select source from catalog.v_courses where course_id = 7") == "environment");
    CHECK(decrypt_column(gateway, "stepik_client_secret_ciphertext", "7") == "env-secret");
    CHECK(gateway.last_event("course_connected").at("/data/source") == "environment");
    CHECK(gateway.last_audit().at("/actor") == "environment");

    SECTION("a restart with the same settings changes nothing")
    {
        const auto before = gateway.database_snapshot();
        gateway.restart_with(env_course_settings());
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("a restart with another secret saves it and publishes an event")
    {
        auto settings = env_course_settings();
        settings.stepik_client_secret = base::secret("env-secret-2");
        gateway.restart_with(settings);
        CHECK(decrypt_column(gateway, "stepik_client_secret_ciphertext", "7") == "env-secret-2");
        CHECK(gateway.count_events("course_connected") == 2);
    }
    SECTION("an author can edit only the fields that the environment does not set")
    {
        const auto before = gateway.database_snapshot();
        CHECK(gateway.call("PUT", "/v1/courses/7", R"({"stepik_client_secret": "mine"})").error_summary() ==
              "409 set_by_environment stepik_client_secret");
        CHECK(gateway.call("PUT", "/v1/courses/7", R"({"default_subscription": "MINE"})").error_summary() ==
              "409 set_by_environment default_subscription");
        CHECK(gateway.database_snapshot() == before);
        const auto own_course =
            gateway.call("PUT", "/v1/courses/7", R"({"title": "Mine", "boomstream_api_key": "my-key"})");
        CHECK(own_course.status == 200);
        CHECK(own_course.at("/source") == "environment");
        gateway.restart_with(env_course_settings());
        CHECK(decrypt_column(gateway, "boomstream_api_key_ciphertext", "7") == "my-key");
        CHECK(gateway.query_value("select title from catalog.v_courses") == "Mine");
    }
    SECTION("another course is the author's own")
    {
        CHECK(gateway.call("PUT", "/v1/courses/8", keys_of_course()).at("/source") == "admin");
    }
}

TEST_CASE("a course that an author connected is taken over by the environment")
{
    running_gateway gateway;
    REQUIRE(gateway.call("PUT", "/v1/courses/7", keys_of_course()).status == 201);
    gateway.restart_with(env_course_settings());
    CHECK(gateway.query_value("select source || ' ' || stepik_client_id from catalog.v_courses") ==
          "environment env-client");
    CHECK(gateway.count_events("course_connected") == 2);
}

TEST_CASE("course details include structure, missing videos, exposed lessons and health")
{
    running_gateway gateway;
    gateway.add_course();
    const auto attach = [&](const char* lesson, const char* parts) {
        const auto path = std::string("/v1/courses/5/lessons/") + lesson + "/media";
        REQUIRE(gateway.call("PUT", path, std::string(R"({"parts": )") + parts + "}").status == 200);
    };
    attach("501", R"([{"part": 1, "boom_media": "AAAAAAAA", "subscription_code": "GROUP"},
                      {"part": 2, "boom_media": "BBBBBBBB", "subscription_code": "GROUP"}])");
    attach("502", R"([{"part": 1, "boom_media": "CCCCCCCC", "subscription_code": "GROUP"}])");
    attach("503", R"([{"part": 1, "boom_media": "DDDDDDDD", "subscription_code": "ALONE"}])");
    REQUIRE(
        gateway.call("PUT", "/v1/courses/5/rules", R"({"scope": "module", "scope_id": 50, "rule": "always"})")
            .status == 200);
    gateway.sql(R"(
    update fixture.v_structure set is_removed = true where lesson_id = 502;
    update fixture.v_course_health set ok = false, problems = '{"The Stepik secret is wrong."}';insert into
      fixture.v_provider_health values (5, false, 'The Boomstream key is not accepted.', now(), 'open', 5, 3,
        40))");

    const auto course = gateway.call("GET", "/v1/courses/5");
    CHECK(course.at("/is_structure_synced") == "true");
    REQUIRE(course.size("/modules") == 2);
    CHECK(course.at("/modules/0/title") == "Basics");
    CHECK(course.size("/modules/0/lessons/0/media") == 2);
    CHECK(course.at("/modules/0/lessons/0/rule") == R"({"rule":"always","scope":"module","scope_id":50})");
    CHECK(course.at("/modules/1/lessons/0/rule/rule") == "with_previous");
    REQUIRE(course.size("/lessons_without_video") == 1);
    CHECK(course.at("/lessons_without_video/0/lesson_id") == "504");
    REQUIRE(course.size("/videos_without_lesson") == 1);
    CHECK(course.at("/videos_without_lesson/0/boom_media") == "CCCCCCCC");
    REQUIRE(course.size("/lessons_nobody_can_pass") == 1);
    CHECK(course.at("/lessons_nobody_can_pass/0/lesson_id") == "503");
    REQUIRE(course.size("/subscriptions") == 2);
    CHECK(course.at("/subscriptions/1/subscription_code") == "GROUP");
    CHECK(course.at("/subscriptions/1/exposed_lesson_count") == "2");
    CHECK(course.size("/rules") == 1);
    CHECK(course.at("/health/problems/0") == "The Stepik secret is wrong.");
    CHECK(course.at("/provider/ok") == "false");
    CHECK(course.at("/provider/problem") == "The Boomstream key is not accepted.");
    CHECK(course.at("/provider/pending_backfill_grants") == "40");

    const auto all = gateway.call("GET", "/v1/courses");
    REQUIRE(all.size("/courses") == 1);
    CHECK(all.at("/courses/0/health/ok") == "false");
    CHECK(gateway.call("GET", "/v1/courses/6").error_summary() == "404 course_not_found course_id");
    CHECK(gateway.call("GET", "/v1/courses/5?x=1").error_summary() == "400 unknown_field x");
}

TEST_CASE("a course reports that it is not synced yet, or has no Boomstream key")
{
    running_gateway gateway;
    REQUIRE(gateway.call("PUT", "/v1/courses/5", keys_of_course()).status == 201);
    const auto course = gateway.call("GET", "/v1/courses/5");
    CHECK(course.at("/is_structure_synced") == "false");
    CHECK(course.at("/health/ok") == "false");
    CHECK(course.size("/health/problems") == 1);
    CHECK(course.at("/provider/ok") == "false");
    CHECK(course.at("/provider/problem").contains("Boomstream API key"));
}

TEST_CASE("the gateway's queries run against the real views of the other slices")
{
    running_gateway gateway({}, /*fake_other_slices=*/false);
    REQUIRE(gateway.call("PUT", "/v1/courses/5", keys_of_course()).status == 201);
    CHECK(gateway.call("GET", "/v1/courses").status == 200);
    CHECK(gateway.call("GET", "/v1/courses/5").status == 200);
    CHECK(gateway.call("GET", "/v1/grants").status == 200);
    gateway.sql(
        "insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,"
        " steps_total, missing_steps, backfill) values (5, 1, 1, false, 0, 1, '{7}', false)");
    const auto id = base::new_uuid();
    auto body = [&](db::transaction& tx) {
        courses_with_lesson(tx, 1);
        enrollment_of(tx, 5, 1);
        CHECK(progress_of(tx, 5, 1, 1)->missing.size() == 1);
        find_sync_request(tx, id);
        load_recent_syncs(tx, 5, id);
        grants_of_lesson(tx, id, 5, 1);
        find_access_decision(tx, id, 5, 1);
        find_grant_request(tx, id);
        find_audit_request(tx, id);
    };
    gateway.run([&]() -> async::task<void> { co_await gateway.db().transact(body); });
}
