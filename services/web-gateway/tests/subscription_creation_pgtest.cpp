// The subscriptions that Coursegate creates, and the files that it offers for them.
#include "classroom_fixture.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/subscription_creation.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

enum class creation
{
    works,
    is_refused,
    loses_response,
    loses_request,
    makes_group,
};

// A course without videos, whose author has only uploaded files to a scripted Boomstream.
struct uploaded_course : classroom
{
    creation behaviour = creation::works;
    int create_calls = 0;
    nlohmann::json subscriptions = nlohmann::json::array();
    std::map<std::string, std::set<std::string>> videos; // by subscription
    http::server boomstream{gateway.executor(), http::server_settings(), boomstream_routes()};
    std::string url = start_boomstream();
    http::client web{gateway.executor()};
    course_checks checks{web, url, url};
    second_gateway front{gateway, gateway_stubs{nullptr, {}, &checks}};
    test_browser author{gateway, front.port()};

    uploaded_course()
    {
        add_member("boris@example.net", "222222222", R"({"role": "author", "course_id": 5})");
        REQUIRE(author.sign_in("boris@example.net", "222222222").status == 303);
        gateway.sql("delete from catalog.lesson_media; delete from catalog.subscriptions;"
                    "update catalog.courses set default_subscription = null");
    }
    ~uploaded_course()
    {
        gateway.run([this]() -> async::task<void> { co_await boomstream.stop(); });
    }

    std::vector<http::route> boomstream_routes()
    {
        return {{"POST", "/api/{object}/{method}",
            [this](http::request& request) -> async::task<http::response> { co_return respond(request); }}};
    }
    std::string start_boomstream()
    {
        gateway.run([this]() -> async::task<void> { co_await boomstream.start(); });
        return "http://127.0.0.1:" + std::to_string(boomstream.port());
    }

    static nlohmann::json file(const std::string& code)
    {
        return {{"Code", code}, {"Title", "File " + code}, {"MediaStatus", "Done"}};
    }

    http::response create(const std::string& name)
    {
        ++create_calls;
        if (behaviour == creation::is_refused)
            return http::response::json(200, {{"Status", "Failed"}, {"Message", "Fill in the contacts"}});
        if (behaviour != creation::loses_request)
            subscriptions.push_back({{"Code", "OURS" + std::to_string(create_calls)}, {"Name", name},
                {"Type", behaviour == creation::makes_group ? "group" : "single"}});
        if (behaviour == creation::loses_request || behaviour == creation::loses_response)
            return http::response::text(502, "Bad Gateway");
        return http::response::json(200, {{"Status", "Success"}, {"Code", "FOREIGN"}});
    }

    // The top folder has one file, and its folder has 101.
    http::response respond(const http::request& request)
    {
        const auto& method = request.path_parameters.at("method");
        const auto body = nlohmann::json::parse(request.body);
        nlohmann::json out{{"Status", "Success"}, {"Medias", nlohmann::json::array()}};
        if (method == "create")
            return create(body.at("name"));
        if (method == "list")
            out["Items"] = subscriptions;
        if (method == "addmedia")
            videos[body.at("code")].insert(body.at("media").get<std::string>());
        if (method == "listmedia")
            for (const auto& code : videos[body.at("code")])
                out["Medias"].push_back(file(code));
        if (method == "bulkinfo")
            for (const auto& code : body.at("code"))
                out["Medias"].push_back(file(code));
        if (method == "folder" && !body.contains("code"))
            out.update({{"Medias", {file("AAAAAAAA")}}, {"Folders", {{{"code", "WEEK1"}}}}});
        if (method == "folder" && body.contains("code"))
            for (int i = body.at("offset"); i < std::min(101, body.at("offset").get<int>() + 100); ++i)
                out["Medias"].push_back(file("FILE" + std::to_string(1000 + i)));
        return http::response::json(200, out);
    }

    page_response submit(const std::string& page, fields entered)
    {
        entered.emplace_back("csrf", author.csrf());
        return author.post("/admin/courses/5/" + page, entered);
    }
    void attach(int lesson, const std::string& code)
    {
        REQUIRE(
            submit("media/lesson", {{"lesson", std::to_string(lesson)}, {"video-0", code}}).status == 303);
    }
    // As the timer would, with any lease or delay over.
    void run_attempts()
    {
        for (int attempt = 0; attempt < 6; ++attempt) {
            gateway.sql("update catalog.subscription_requests set due_at = now() where due_at > now()");
            gateway.run([this] { return create_requested_subscription(front.wiring()); });
        }
    }
    std::string default_subscription()
    {
        return gateway.query_value("select coalesce(default_subscription, '') from catalog.courses");
    }
    bool asks_for_code() { return author.get("/admin/courses/5/settings").contains("New subscription code"); }
};

} // namespace

TEST_CASE("the files of all folders are offered, and only a suitable subscription with them")
{
    uploaded_course course;
    course.subscriptions = nlohmann::json::parse(R"([{"Code": "GROUP", "Name": "All", "Type": "group"},
        {"Code": "PUBLIC", "Name": "Coursegate-visitors-6-0a1b2c3d", "Type": "single"}, {"Code": "OWN", "Name": "Mine", "Type": "single"}])");
    course.videos = {{"GROUP", {"AAAAAAAA", "FILE1000"}}, {"PUBLIC", {"FILE1001"}}, {"OWN", {"FILE1002"}}};
    const auto page = course.author.get("/admin/courses/5/media/select");
    for (const std::string value : {"AAAAAAAA", "FILE1000", "FILE1001", "FILE1002 OWN", "FILE1100"})
        CHECK(page.contains("value=\"" + value + "\""));

    const auto preview = course.submit("media/select", {{"lesson-501", "FILE1100"}});
    CHECK(preview.contains("File FILE1100"));
    CHECK(preview.contains("They will then need an access code"));
    course.videos["OWN"].insert("FILE1003");
    const auto shared =
        course.submit("media/select", {{"lesson-501", "FILE1002 OWN"}, {"lesson-502", "FILE1003 OWN"}});
    CHECK(shared.contains("File FILE1003"));
    CHECK_FALSE(shared.contains("will share the subscription"));
    REQUIRE(course.gateway
                .call("POST", "/v1/courses/5/media",
                    R"({"dry_run": true, "rows": [{"lesson_id": 501, "part": 1, "boom_media": "AAAAAAAA"}]})")
                .status == 200);
    course.run_attempts();
    CHECK(course.create_calls == 0);
}

TEST_CASE(
    "a course gets one subscription for its videos and one for visitors, but not while writes are paused")
{
    uploaded_course course;
    course.behaviour = GENERATE(creation::works, creation::loses_response);
    course.gateway.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('test', 'test')");
    course.attach(501, "AAAAAAAA");
    course.attach(502, "BBBBBBBB");
    course.run_attempts();
    CHECK(course.create_calls == 0);
    CHECK_FALSE(course.asks_for_code());
    REQUIRE(course.submit("lessons/501/preview", {}).status == 303);
    CHECK(course.author.get("/admin/courses/5/lessons/501/preview").contains("Preparing the preview"));
    CHECK(course.gateway.count_rows("catalog.v_video_previews") == 0);

    course.gateway.sql("delete from accounts.boomstream_pause");
    course.run_attempts();
    CHECK(course.default_subscription() == "OURS1");
    CHECK(course.gateway.count_rows("catalog.v_video_previews where subscription_code = 'OURS1'") == 1);
    course.attach(503, "CCCCCCCC");
    CHECK(course.videos["OURS1"] == std::set<std::string>{"AAAAAAAA", "BBBBBBBB", "CCCCCCCC"});

    REQUIRE(course.submit("lessons/501/free", {{"free", "on"}}).status == 303);
    REQUIRE(course.submit("lessons/502/free", {{"free", "on"}}).status == 303);
    course.run_attempts();
    CHECK(course.create_calls == 2);
    CHECK(
        course.gateway.query_value(
            "select count(*) from catalog.v_free_lesson_requests where subscription_code = 'OURS2'") == "2");
    for (const std::string page : {"", "/settings", "/lessons/501/free", "/lessons/501/video", "/probe"})
        CHECK_FALSE(course.author.get("/admin/courses/5" + page).contains("“single”"));
    CHECK_FALSE(course.author.get("/admin/courses/5/settings").contains("Edit subscription type"));
}

TEST_CASE("the author is asked for an existing subscription after a refusal, or after a minute without ours")
{
    uploaded_course course;
    course.behaviour = GENERATE(creation::is_refused, creation::loses_request, creation::makes_group);
    course.attach(501, "AAAAAAAA");
    REQUIRE(course.submit("lessons/501/free", {{"free", "on"}}).status == 303);
    course.run_attempts();
    if (course.behaviour == creation::loses_request) {
        CHECK_FALSE(course.asks_for_code());
        course.gateway.sql(
            "update catalog.subscription_requests set started_at = now() - interval '61 seconds'");
        course.run_attempts();
    }
    CHECK(course.create_calls == 2);
    CHECK(course.default_subscription().empty());
    CHECK(course.asks_for_code());
    CHECK(course.author.get("/admin/courses/5/lessons/501/preview").contains("has no subscription"));
    CHECK(course.author.get("/admin/courses/5/lessons/501/free").contains("Subscription code for visitors"));

    if (course.behaviour == creation::makes_group)
        return;
    course.behaviour = creation::works;
    course.attach(502, "BBBBBBBB");
    course.run_attempts();
    CHECK(course.videos[course.default_subscription()] == std::set<std::string>{"AAAAAAAA", "BBBBBBBB"});
}
