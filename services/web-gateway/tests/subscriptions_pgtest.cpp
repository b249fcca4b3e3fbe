// The types of subscriptions, the change from a group to a code for each video, and free lessons.
#include "classroom_fixture.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/subscription_type_sync.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// All four videos of the course are in one group. The author's site asks a scripted Boomstream.
struct grouped_course : classroom
{
    std::map<std::string, std::string> types{{"GROUP", "group"}, {"SINGLE", "single"}, {"SILENT", ""}};
    std::vector<std::string> videos{"AAAAAAAA", "BBBBBBBB", "CCCCCCCC", "DDDDDDDD"}; // of each subscription
    bool is_down = false;
    http::server boomstream{gateway.executor(), http::server_settings(), boomstream_routes()};
    std::string url = start_boomstream();
    http::client web{gateway.executor()};
    course_checks checks{web, url, url};
    second_gateway front{gateway, gateway_stubs{nullptr, {}, &checks}};
    test_browser author{gateway, front.port()};

    grouped_course()
    {
        add_member("boris@example.net", "222222222", R"({"role": "author", "course_id": 5})");
        REQUIRE(author.sign_in("boris@example.net", "222222222").status == 303);
        gateway.sql(
            "update catalog.lesson_media set subscription_code = 'GROUP';"
            "insert into catalog.subscriptions (course_id, subscription_code, kind) values (5, 'GROUP', 'group')");
        set_grant(501, "confirmed", "now()");
    }
    ~grouped_course()
    {
        gateway.run([this]() -> async::task<void> { co_await boomstream.stop(); });
    }

    std::vector<http::route> boomstream_routes()
    {
        return {{"POST", "/api/ppv/{method}",
            [this](http::request&) -> async::task<http::response> { co_return listing_response(); }}};
    }
    http::response listing_response() const
    {
        nlohmann::json out;
        for (const auto& [code, type] : types)
            out["Items"].push_back({{"Code", code}, {"Type", type}});
        for (const auto& code : videos)
            out["Medias"].push_back({{"Code", code}});
        return http::response::json(is_down ? 502 : 200, out);
    }
    std::string start_boomstream()
    {
        gateway.run([this]() -> async::task<void> { co_await boomstream.start(); });
        return "http://127.0.0.1:" + std::to_string(boomstream.port());
    }

    void sync_types()
    {
        gateway.run([this] { return sync_subscription_types(front.wiring()); });
    }
    std::string stored_type(const std::string& code)
    {
        return gateway.query_value(
            "select kind from catalog.v_subscriptions where subscription_code = '" + code + "'");
    }
    page_response submit_course_form(const std::string& page, fields entered = {})
    {
        entered.emplace_back("csrf", author.csrf());
        return author.post("/admin/courses/5/" + page, entered);
    }
    page_response switch_subscription(const std::string& code)
    {
        return submit_course_form("subscription", {{"subscription_code", code}, {"step", "change"}});
    }
};

} // namespace

TEST_CASE("the type of a subscription is read from Boomstream, also after a failure, and corrects the author")
{
    grouped_course school;
    school.gateway.sql("update catalog.lesson_media set subscription_code = null");
    REQUIRE(
        school.gateway.call("PUT", "/v1/courses/5", R"({"default_subscription": "SINGLE"})").status == 200);
    school.is_down = true;
    school.sync_types();
    CHECK(school.stored_type("SINGLE") == "(none)");

    school.is_down = false;
    school.gateway.sql("update catalog.subscriptions set check_at = check_at - interval '5 minutes'");
    const auto events_before = school.gateway.count_events("lesson_media_changed");
    school.sync_types();
    CHECK(school.stored_type("SINGLE") == "single");
    CHECK(school.gateway.count_events("lesson_media_changed") == events_before + 1);
    CHECK(school.gateway.call("GET", "/v1/courses/5/subscription").at("/exposed_video_count") == "0");

    REQUIRE(school.gateway.call("PUT", "/v1/courses/5/subscriptions/SINGLE", R"({"kind": "group"})").status ==
            200);
    school.sync_types();
    CHECK(school.stored_type("SINGLE") == "single");
}

TEST_CASE("the author is asked for a type that Boomstream does not report")
{
    grouped_course school;
    REQUIRE(
        school.gateway.call("PUT", "/v1/courses/5", R"({"default_subscription": "SILENT"})").status == 200);
    school.sync_types();
    CHECK(school.author.get("/admin/courses/5").contains("Select subscription type"));
    CHECK(school.author.get("/admin/courses/5/settings").contains("has not reported the type of SILENT"));
    school.gateway.sql("update catalog.subscriptions set set_at = now() - interval '2 minutes'");
    CHECK(school.gateway.call("GET", "/v1/problems").at("/problems/0/kind") == "subscription_type");

    CHECK(school.submit_course_form("subscription/type", {{"code", "SILENT"}, {"kind", "single"}}).status ==
          303);
    school.sync_types();
    CHECK(school.stored_type("SILENT") == "single");
    CHECK(school.gateway.call("GET", "/v1/problems").size("/problems") == 0);
    // To correct it.
    CHECK(school.author.get("/admin/courses/5/settings").contains("<legend>SILENT</legend>"));
}

TEST_CASE("a subscription that was deleted in Boomstream can be replaced in the settings")
{
    grouped_course school;
    school.gateway.sql("update catalog.subscriptions set kind = 'single' where subscription_code = 'GROUP'");
    CHECK_FALSE(school.author.get("/admin/courses/5/settings").contains("New subscription code"));
    school.gateway.sql(
        "insert into fixture.v_audit_findings (course_id, kind, subscription_code) values (5, 'subscription_gone', 'GROUP')");
    CHECK(school.author.get("/admin/courses/5").contains("Subscription: not found in Boomstream"));
    CHECK(school.author.get("/admin/courses/5/settings").contains("New subscription code"));
    REQUIRE(school.switch_subscription("SINGLE").status == 303);
    CHECK(school.gateway.count_rows("catalog.v_lesson_media where effective_subscription = 'SINGLE'") == 4);
    CHECK_FALSE(school.author.get("/admin/courses/5/settings").contains("New subscription code"));
}

TEST_CASE("a course changes only to a single subscription that has all its videos")
{
    grouped_course school;
    const std::string exposure_warning = "Subscription: one code unlocks 4 videos";
    CHECK(school.author.get("/admin/courses/5").contains("class=\"exposed\""));
    CHECK(school.author.get("/admin").contains(exposure_warning));
    school.submit_course_form("setup-checklist");
    CHECK(school.author.get("/admin/courses/5").contains(exposure_warning));

    const auto events_before = school.gateway.count_events("lesson_media_changed");
    CHECK(school.submit_course_form("subscription", {{"subscription_code", "SINGLE"}})
            .contains("Switch to SINGLE"));
    CHECK(school.switch_subscription("GROUP").status == 422);
    CHECK(school.switch_subscription("SILENT").contains("name=\"confirmed\""));
    school.videos.pop_back();
    const auto preview = school.submit_course_form("subscription", {{"subscription_code", "SINGLE"}});
    CHECK(preview.contains("Tasks (DDDDDDDD)"));
    CHECK_FALSE(preview.contains("AAAAAAAA"));
    CHECK_FALSE(preview.contains("Switch to SINGLE"));
    CHECK(school.switch_subscription("SINGLE").status == 422);
    CHECK(school.gateway.count_events("lesson_media_changed") == events_before);

    school.videos.emplace_back("DDDDDDDD");
    for (int times = 0; times < 2; ++times)
        CHECK(school.switch_subscription("SINGLE").status == 303);
    CHECK(school.gateway.count_events("lesson_media_changed") == events_before + 1);
    CHECK(school.gateway.query_value("select default_subscription from catalog.courses") == "SINGLE");
    CHECK_FALSE(school.author.get("/admin/courses/5").contains(exposure_warning));
}

TEST_CASE("the API changes the subscription once under its Idempotency-Key")
{
    grouped_course school;
    test_browser tool(school.gateway, school.front.port());
    const auto put = [&] {
        return tool.send("PUT", "/v1/courses/5/subscription", R"({"subscription_code": "SINGLE"})",
            {{"Authorization", std::string("Bearer ") + token}, {"Idempotency-Key", "change"}});
    };
    CHECK(put().status == 200);
    CHECK(school.stored_type("SINGLE") == "single");
    const auto before = school.gateway.database_snapshot();
    CHECK(put().header("Idempotent-Replayed") == "true");
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("a change of subscription leaves the default that the environment gives")
{
    grouped_course school;
    auto& configured = school.front.wiring().environment_course.emplace();
    configured.id = 5;
    configured.default_subscription = std::optional<std::string>("GROUP");
    school.gateway.sql("update catalog.courses set default_subscription = 'GROUP'");
    CHECK(school.switch_subscription("SINGLE").status == 303);
    CHECK(school.gateway.query_value("select default_subscription from catalog.courses") == "GROUP");
    CHECK(school.gateway.count_rows("catalog.lesson_media where subscription_code = 'SINGLE'") == 4);
}

TEST_CASE("a student watches in the group until each video has its own code")
{
    grouped_course school;
    school.sign_in();
    REQUIRE(school.switch_subscription("SINGLE").status == 303);
    school.gateway.sql(
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 501, 2, 'EEEEEEEE');"
        "update fixture.v_grants set videos = '{AAAAAAAA,EEEEEEEE}' where lesson_id = 501;"
        "insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, has_group_code)"
        " values (gen_random_uuid(), '" +
        school.anna + "', 5, 501, 'SINGLE', 'pending', false)");
    school.set_boomstream_code("555666777", "SINGLE", "AAAAAAAA");
    school.set_boomstream_code("555666888", "SINGLE", "EEEEEEEE");
    school.set_boomstream_code("555666999", "SINGLE", "BBBBBBBB");
    CHECK(school.browser.get("/lessons/501?course=5").contains("652</strong>"));

    school.gateway.sql(
        "update fixture.v_grants set state = 'confirmed', confirmed_at = now(), videos = '{AAAAAAAA,EEEEEEEE}'"
        " where subscription_code = 'SINGLE'");
    const auto page = school.browser.get("/lessons/501?course=5");
    CHECK(page.contains("888</strong>"));
    CHECK(page.text.find("777</strong>") < page.text.find("888</strong>"));
    CHECK_FALSE(page.contains("999</strong>"));

    school.gateway.sql("insert into fixture.v_exhausted_activations values ('" + school.anna +
                       "', 5, 'SINGLE', now(), false, 'BBBBBBBB')");
    CHECK_FALSE(has(lesson_html(school.dashboard(), 501), "device"));
    school.gateway.sql("update fixture.v_exhausted_activations set boom_media = 'EEEEEEEE'");
    CHECK(has(lesson_html(school.dashboard(), 501), "device"));
}

TEST_CASE("a video that is added to an unlocked lesson waits for its code, and the others keep playing")
{
    grouped_course school;
    school.sign_in();
    REQUIRE(school.switch_subscription("SINGLE").status == 303);
    school.gateway.sql(
        "update fixture.v_grants set subscription_code = 'SINGLE', videos = '{AAAAAAAA}', has_group_code = false"
        " where lesson_id = 501;"
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 501, 2, 'EEEEEEEE')");
    school.set_boomstream_code("555666777", "SINGLE", "AAAAAAAA");
    const auto page = school.browser.get("/lessons/501?course=5");
    CHECK(page.contains("777</strong>"));
    CHECK_FALSE(page.contains("id=\"part-2\""));
    CHECK(page.contains("player closed"));
    for (const auto* part : {"1", "2"})
        school.browser.post(
            "/lessons/501/watch", {{"csrf", school.browser.csrf()}, {"course", "5"}, {"part", part}});
    CHECK(school.gateway.query_value("select array_agg(part) from accounts.play_links") == "{1}");
}

TEST_CASE("visitors get codes only in a separate subscription of type single")
{
    grouped_course school;
    const auto set_visitor_subscription = [&](const char* code) {
        return school.submit_course_form("lessons/504/free", {{"free", "on"}, {"subscription_code", code}})
            .status;
    };
    const auto page = [&] { return school.author.get("/admin/courses/5/lessons/504/free"); };
    CHECK(set_visitor_subscription("") == 303);
    CHECK(page().contains("Preparing: check again"));
    REQUIRE(school.switch_subscription("SINGLE").status == 303);
    CHECK(set_visitor_subscription("GROUP") == 422);
    CHECK(set_visitor_subscription("SINGLE") == 422);

    CHECK(set_visitor_subscription("VISIT") == 303);
    CHECK(school.gateway.count_rows("catalog.v_free_lesson_requests") == 0);
    school.types["VISIT"] = "group";
    school.sync_types();
    CHECK(page().contains("one code unlocks all videos"));
    CHECK(school.gateway.count_rows("catalog.v_free_lesson_requests") == 0);

    school.types["VISIT"] = "single";
    school.gateway.sql("update catalog.subscriptions set check_at = now()");
    school.sync_types();
    CHECK(school.gateway.query_value("select subscription_code from catalog.v_free_lesson_requests") ==
          "VISIT");
    CHECK(school.switch_subscription("VISIT").status == 422);
    school.gateway.sql(
        "insert into fixture.v_free_video_problems values (5, 504, 'DDDDDDDD', 1, 'device_ban', '')");
    CHECK(page().contains("blocks viewing on multiple devices"));
    CHECK(school.author.get("/admin/courses/5").contains("/lessons/504/free\">Fix<"));
    CHECK(school.gateway.call("GET", "/v1/courses/5/free-lessons").at("/problems/0/problem") == "device_ban");
}

TEST_CASE("opening a bought lesson that waits in line asks once for it to go first")
{
    classroom school;
    school.sign_in();
    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, since, source, cause) values ('billing', '" +
        school.anna + "', 5, now() - interval '1 minute', 'order 1', '')");
    school.set_grant(504, "pending");
    school.browser.get("/lessons/501?course=5");
    CHECK(school.gateway.count_events("device_reset_requested") == 0);
    for (int times = 0; times < 2; ++times)
        CHECK(school.browser.get("/lessons/504?course=5").contains("Your videos unlock one at a time"));
    CHECK(school.gateway.count_events("device_reset_requested") == 1);
    CHECK(school.gateway.last_event("device_reset_requested").at("/data/lesson_id") == "504");
}

TEST_CASE("a lesson plays for anonymous visitors only while it is selected and has its visitors")
{
    grouped_course school;
    test_browser anonymous(school.gateway);
    CHECK(school.submit_course_form("lessons/504/free", {{"free", "on"}, {"subscription_code", "SINGLE"}})
              .status == 303);
    school.sync_types();
    CHECK(school.author.get("/admin/courses/5/lessons/504/free").contains("Preparing: check again"));
    CHECK(anonymous.get("/free/5/504").status == 404);

    school.gateway.sql(R"(
    insert into fixture.v_free_lessons values (5, 504);
    insert into fixture.v_free_videos values (5, 504, 1, 'DDDDDDDD', '987654321');
    insert into fixture.v_posters values (gen_random_uuid(), 5, 'DDDDDDDD', 'jpeg');
    insert into fixture.v_media select 5, boom_media, 60, poster_id from fixture.v_posters)");
    const auto page = anonymous.get("/free/5/504");
    CHECK(page.status == 200);
    CHECK(page.contains("987654321"));
    CHECK(anonymous.get("/free/5/504/poster").text == "jpeg");
    for (const auto* other : {"/free/5/501", "/free/6/504", "/free/x/504", "/free/5/501/poster"})
        CHECK(anonymous.get(other).status == 404);
    school.sign_in();
    CHECK(school.browser.get("/lessons/504?course=5").contains("Watch this free lesson"));
    school.gateway.sql("update fixture.v_structure set is_removed = true where lesson_id = 503;"
                       "delete from catalog.lesson_media where lesson_id = 503;"
                       "update catalog.lesson_media set former_lesson_ids = '{503}' where lesson_id = 504");
    CHECK(anonymous.get("/free/5/503").contains("987654321")); // the link of a deleted lesson

    CHECK(school.gateway.call("PUT", "/v1/courses/5/free-lessons", R"({"lessons": [{"lesson_id": 9}]})")
              .status == 404);
    CHECK(anonymous.get("/free/5/504").status == 200);
    CHECK(school.gateway.call("PUT", "/v1/courses/5/free-lessons", R"({"lessons": []})").status == 200);
    CHECK(anonymous.get("/free/5/504").status == 404); // before boomstream-grant has heard of it
    CHECK(anonymous.get("/free/5/504/poster").status == 404);
}
