// A site whose Stepik and Boomstream are simulated by one small server.
#pragma once

#include "classroom_fixture.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway::tests {

class stub_providers
{
public:
    explicit stub_providers(running_gateway& gateway_under_test)
        : gateway_(gateway_under_test), server_(gateway_under_test.executor(), settings(), route_table())
    {
        gateway_.run([this]() -> async::task<void> { co_await server_.start(); });
        url = "http://127.0.0.1:" + std::to_string(server_.port());
    }
    ~stub_providers()
    {
        gateway_.run([this]() -> async::task<void> { co_await server_.stop(); });
    }

    std::string url;
    bool sees_grades = true;
    bool sees_learners = true;
    bool manages = false; // the application is that of an admin of the course
    bool is_free = false; // the course is described as in a recorded response to a free course's owner
    bool is_down = false;
    std::vector<std::string> videos{"AAAAAAAA", "BBBBBBBB", "ZZZZZZZZ"}; // of the subscription GROUP1
    std::map<std::string, std::string> titles; // by video code; the default is "Video <code>"

private:
    static http::server_settings settings()
    {
        http::server_settings out;
        out.access_log = false;
        return out;
    }

    std::vector<http::route> route_table()
    {
        const auto by = [this](http::response (stub_providers::*serve)(http::request&)) -> http::handler {
            return [this, serve](http::request& request) -> async::task<http::response> {
                co_return is_down ? http::response::text(500, "") : (this->*serve)(request);
            };
        };
        return {{"POST", "/oauth2/token/", by(&stub_providers::serve_token)},
            {"GET", "/api/courses/{id}", by(&stub_providers::serve_course)},
            {"GET", "/api/course-grades", by(&stub_providers::serve_grades)},
            {"GET", "/api/members", by(&stub_providers::serve_members)},
            {"GET", "/api/users", by(&stub_providers::serve_users)},
            {"POST", "/api/ppv/{method}", by(&stub_providers::serve_boomstream)}};
    }

    http::response serve_token(http::request& request)
    {
        if (request.headers.get("Authorization") != "Basic " + base::to_base64("right-id:right-secret"))
            return http::response::json(401, {{"error", "invalid_client"}});
        return http::response::json(200, {{"access_token", "of-stepik"}});
    }
    http::response serve_course(http::request& request)
    {
        if (request.headers.get("Authorization") != "Bearer of-stepik" ||
            request.path_parameters.at("id") == "9")
            return http::response::json(404, {{"detail", "not found"}});
        nlohmann::json course;
        course["id"] = std::stoi(request.path_parameters.at("id"));
        course["title"] = "Of <Stepik>";
        course["actions"]["view_grade_book"]["enabled"] = sees_grades;
        course["actions"]["manage_permissions"]["enabled"] = manages;
        if (is_free)
            course["actions"] = nlohmann::json::parse(R"({"view_grade_book_page": {"enabled": true},
                "view_grade_book": {"enabled": false, "needs_plan": "enterprise"},
                "manage_permissions": {"enabled": false, "needs_plan": "enterprise"},
                "can_publish": {"enabled": true, "needs_plan": null}, "assist_course": "#", "admin_course": "#"})");
        course["learners_group"] = sees_learners ? nlohmann::json(77) : nlohmann::json();
        nlohmann::json out;
        out["courses"] = nlohmann::json::array({course});
        return http::response::json(200, out);
    }
    http::response serve_grades(http::request&)
    {
        return sees_grades ? http::response::json(200, {{"course-grades", nlohmann::json::array()}})
                           : http::response::json(403, {{"detail", "no permission"}});
    }
    http::response serve_members(http::request& request)
    {
        auto list = nlohmann::json::array();
        if (request.query.get("group") == "77" && request.query.get("search") == "boris+b@example.net")
            list.push_back(
                {{"id", 71000001}, {"group", 77}, {"user", 901}, {"date_joined", "2025-07-01T09:00:00Z"}});
        return http::response::json(200, {{"members", list}});
    }
    http::response serve_users(http::request& request)
    {
        REQUIRE(request.query.get("ids[]") == "901");
        return http::response::json(200, {{"users", {{{"id", 901}, {"full_name", "Boris <B>"}}}}});
    }
    http::response serve_boomstream(http::request& request)
    {
        if (request.headers.get("Authorization") != "Bearer right-key")
            return http::response::json(200, {{"Status", "Failed"}, {"Message", "Wrong api key"}});
        const auto body = nlohmann::json::parse(request.body);
        if (body.contains("code") && body["code"] != "GROUP1")
            return http::response::json(200, {{"Status", "Failed"}, {"Message", "Subscription not found"}});
        nlohmann::json out{{"Status", "Success"}};
        if (request.path_parameters.at("method") == "listmedia")
            for (const auto& code : videos)
                out["Medias"].push_back(
                    {{"Code", code}, {"Title", titles.contains(code) ? titles[code] : "Video " + code}});
        else
            out["Items"] = {{{"Code", "GROUP1"}, {"Type", "group"}}};
        return http::response::json(200, out);
    }

    running_gateway& gateway_;
    http::server server_;
};

// A site that calls these stubs. `staff_browser` is Anna's, with the role that a test gives her in sign_in_as().
struct course_pages_fixture : classroom
{
    stub_providers stubs{gateway};
    http::client web{gateway.executor()};
    course_checks checks{web, stubs.url, stubs.url};
    second_gateway site{gateway, gateway_stubs{nullptr, {}, &checks}};
    test_browser staff_browser{gateway, site.port()};
    std::string csrf;

    void sign_in_as(const std::string& role)
    {
        REQUIRE(gateway.call("PUT", "/v1/users/" + anna + "/roles", role).status == 200);
        staff_browser.cookies.clear();
        REQUIRE(staff_browser.sign_in("anna@example.org", "123456789").status == 303);
        csrf = staff_browser.csrf();
    }

    page_response submit_connect_form(const std::string& course, const std::string& id,
        const std::string& secret, const std::string& key, const std::string& subscription,
        bool is_confirmed = false)
    {
        fields form{{"csrf", csrf}, {"course", course}, {"client_id", id}, {"client_secret", secret},
            {"api_key", key}, {"subscription", subscription}};
        if (is_confirmed)
            form.emplace_back("save_anyway", "on");
        return staff_browser.post("/admin/courses/connect", form);
    }
    // Calls the API with the admin token.
    json_document call_api(const std::string& method, const std::string& target, const std::string& body = {})
    {
        test_browser tool(gateway, site.port());
        json_document out;
        out.text = tool.send(method, target, body, {{"Authorization", std::string("Bearer ") + token}}).text;
        return out;
    }
    page_response submit_media_form(
        const std::string& step, const std::string& table, const std::string& mark = "")
    {
        return staff_browser.post(
            "/admin/courses/5/media", {{"csrf", csrf}, {"step", step}, {"table", table}, {"mark", mark}});
    }
    page_response submit_rule_form(const std::string& step, const std::string& scope, const std::string& rule,
        const std::string& days = "", const std::string& reason = "")
    {
        return staff_browser.post(
            "/admin/courses/5/rules", {{"csrf", csrf}, {"step", step}, {"place", scope}, {"rule", rule},
                                          {"days", days}, {"reason", reason}});
    }
};

} // namespace coursegate::web_gateway::tests
