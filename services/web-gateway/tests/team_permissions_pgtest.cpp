// Each team permission allows what tests/team_permissions.txt says and nothing else: every route of the admin area and of
// the API, of all daemons, as each kind of member.
#include "all_routes_fixture.hpp"

#include "storage/accounts/api_key_scopes.hpp"

#include <fstream>
#include <regex>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct route_permission
{
    std::string method;
    std::string pattern;
    std::string needs; // by the table
};

// The routes for the staff, each with the permission of its line in the table.
std::vector<route_permission> routes_with_permissions(all_routes_fixture& school)
{
    std::map<std::string, std::string> table;
    std::ifstream file("services/web-gateway/tests/team_permissions.txt");
    std::string needs;
    for (std::string line; std::getline(file, line);) {
        std::istringstream words(line.substr(0, line.find('#')));
        std::string first, path;
        if (words >> first && !(words >> path))
            needs = first.substr(0, first.size() - 1);
        std::istringstream methods(path.empty() ? "" : first);
        for (std::string method; std::getline(methods, method, ',');)
            table[method + " " + path] = needs;
    }
    std::vector<route_permission> out;
    for (const auto& [method, pattern] : school.every_route()) {
        if (!pattern.starts_with("/admin") && !pattern.starts_with("/v1/") && !pattern.starts_with("/api/"))
            continue;
        const auto line = table.extract(method + " " + pattern);
        if (line.empty())
            FAIL_CHECK("team_permissions.txt lacks " << method << " " << pattern);
        else if (line.mapped() != "everybody")
            out.push_back({method, pattern, line.mapped()});
    }
    for (const auto& line : table)
        FAIL_CHECK("there is no route " << line.first);
    return out;
}

// Olga is the member. Anna is enrolled in course 5.
struct team_member_fixture : all_routes_fixture
{
    std::string olga = add_member("olga@example.net", "444444444");
    test_browser staff_browser{gateway, site.port()};
    std::vector<route_permission> all = routes_with_permissions(*this);
    std::string key, csrf;
    std::int64_t course = 5;
    std::set<std::string> holds;

    team_member_fixture()
    {
        gateway.add_course(6);
        std::vector<std::string> scopes;
        for (const auto& s : all_api_scopes())
            scopes.push_back(s.name);
        key = create_api_key(olga, scopes);
        REQUIRE(staff_browser.sign_in_by_link(olga).status == 303);
        csrf = staff_browser.csrf();
    }

    void set_permissions(std::int64_t course_id, const std::set<std::string>& rights)
    {
        course = course_id;
        holds = rights;
        holds.insert("member");
        std::string list;
        for (const auto& r : rights)
            list += (list.empty() ? "" : ",") + r;
        gateway.sql("delete from accounts.team_members; insert into accounts.team_members values (" +
                    std::to_string(course) + ", '" + olga + "', '{" + list + "}')");
    }

    // No route takes this body or a stream's query, so nothing is changed and every response ends.
    page_response request_route(const route_permission& route)
    {
        static const std::regex person(R"((/users|/students|/members)/\{id\})"), number(R"(\{\w+\})");
        auto target =
            std::regex_replace(std::regex_replace(route.pattern, person, "$1/" + anna), number, "5");
        if (target.ends_with("/stream") || target.ends_with("/updates"))
            target += "?no_such_field=1";
        upstream.received.clear();
        const bool reads = route.method == "GET";
        if (target.starts_with("/admin"))
            return reads ? staff_browser.get(target)
                         : staff_browser.post(target, {{"csrf", csrf}, {"no_such_field", "1"}});
        test_browser program(gateway, site.port());
        return program.send(route.method, target, reads ? "" : R"({"no_such_field": 1})",
            {{"Authorization", "Bearer " + key}, {"Content-Type", "application/json"}});
    }

    void check_links(const page_response& page)
    {
        static const std::regex link_pattern(R"~((href|method="post" action)="(/admin[^"?#]*))~");
        for (std::sregex_iterator i(page.text.begin(), page.text.end(), link_pattern), end; i != end; ++i) {
            const std::string method = (*i)[1] == "href" ? "GET" : "POST", path = (*i)[2];
            const route_permission* led_to = nullptr;
            for (const auto& route : all)
                if (route.method == method && slices::patterns_overlap(route.pattern, path) &&
                    (!led_to || route.pattern == path))
                    led_to = &route;
            if (led_to && !holds.contains(led_to->needs))
                FAIL_CHECK("the page offers " << method << " " << path);
        }
    }

    void check_route(const route_permission& route)
    {
        INFO(route.method << " " << route.pattern << " needs " << route.needs);
        const auto response = request_route(route);
        if (!holds.contains(route.needs)) {
            CHECK(response.status == 403);
            CHECK(upstream.received.empty());
            return;
        }
        CHECK(response.status != 403);
        CHECK(response.status != 500);
        if (!upstream.received.empty())
            CHECK(rights_of(upstream.received.front().verified_caller().value().viewer).own_courses ==
                  std::set{course});
        else if (course != 5 && (has(route.pattern, "{course_id}") || has(route.pattern, "s/{id}")))
            CHECK(response.status >= 400);
        if (course != 5 || !(holds.contains("students") || holds.contains("exports")))
            CHECK_FALSE((response.contains("anna@") || response.contains("Anna")));
        if (response.status == 200)
            check_links(response);
    }
};

} // namespace

TEST_CASE("each kind of member gets exactly the routes that the table gives", "[team][with-all][slow]")
{
    team_member_fixture school;
    std::set<std::string> every_right;
    std::vector<std::pair<std::int64_t, std::set<std::string>>> kinds{{5, {}}};
    for (const auto r : slices::grantable_rights) {
        kinds.push_back({5, {std::string(slices::to_string(r))}});
        every_right.emplace(slices::to_string(r));
    }
    kinds.emplace_back(5, every_right);
    kinds.emplace_back(6, every_right);
    for (const auto& [course, rights] : kinds) {
        CAPTURE(course, rights);
        school.set_permissions(course, rights);
        const auto before = school.gateway.database_snapshot();
        for (const auto& r : school.all)
            if (!school.holds.contains(r.needs))
                school.check_route(r);
        CHECK(school.gateway.database_snapshot() == before);
        for (const auto& r : school.all)
            if (school.holds.contains(r.needs))
                school.check_route(r);
    }
}
