// Limits on request size and concurrency, enforced before expensive work.
#include "classroom_fixture.hpp"
#include "sse_client.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"
#include "routes.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/http/client.hpp"

#include <set>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

// Clara is the author of course 5.
struct limits_fixture : classroom
{
    std::string clara;
    test_browser author{gateway};

    limits_fixture()
    {
        const auto created = gateway.call("POST", "/v1/users",
            R"({"email": "clara@example.net", "boom_code": "333333333", "locale": "en"})");
        REQUIRE(created.status == 201);
        clara = created.at("/id");
        REQUIRE(gateway.call("PUT", "/v1/users/" + clara + "/roles", R"({"role": "author", "course_id": 5})")
                    .status == 200);
        REQUIRE(author.sign_in("clara@example.net", "333333333").status == 303);
    }
};

std::string fill_path_params(std::string pattern)
{
    for (auto at = pattern.find('{'); at != pattern.npos; at = pattern.find('{'))
        pattern.replace(at, pattern.find('}') - at + 1, "5");
    return pattern;
}

} // namespace

TEST_CASE("every route has a body limit, enforced before authentication", "[with-all]")
{
    running_gateway gateway;
    test_browser anonymous(gateway);
    // Routes that accept tables or lists. When adding one, explain here why 16 KB are not enough.
    const std::set<std::string> large{"POST /v1/users/{id}/lessons", "POST /v1/imports",
        "PUT /v1/courses/{course_id}/lessons/{lesson_id}/media", "PUT /v1/courses/{course_id}/media",
        "POST /v1/courses/{course_id}/media", "POST /v1/courses/{course_id}/former-students",
        "POST /admin/students/import", "POST /admin/students/{id}/lessons",
        "POST /admin/courses/{course_id}/former-students", "POST /admin/courses/{course_id}/media",
        "POST /admin/courses/{course_id}/media/select", "POST /admin/courses/{course_id}/media/lesson"};
    const std::set<std::string> with_image{"PUT /v1/school", "POST /admin/school"};
    // These texts may have 2,000 characters. An escaped character takes up to 12 bytes, so a valid
    // text can need 24,000 bytes, and 16 KB would refuse it.
    const std::set<std::string> long_texts{"POST /help/ask", "POST /help/questions/{id}",
        "POST /app/help/ask", "POST /app/help/questions/{id}", "POST /admin/questions/{id}",
        "POST /admin/faq", "POST /v1/faq", "PATCH /v1/faq/{id}", "POST /v1/questions/{id}/answers",
        "POST /v1/me/questions", "POST /v1/chat-questions",
        "POST /admin/courses/{course_id}/lessons/{lesson_id}/description",
        "PUT /v1/courses/{course_id}/lessons/{lesson_id}/description"};
    std::size_t seen = 0;
    for (const auto& route : routes(gateway.wiring())) {
        const auto name = route.method + " " + route.pattern;
        INFO(name);
        const bool is_large = large.contains(name);
        const bool is_long_text = long_texts.contains(name);
        seen += is_large || is_long_text;
        CHECK(route.body_limit > 0);
        CHECK(route.body_limit <= (with_image.contains(name) ? 32u * 1024u
                                      : is_large             ? 1024u
                                      : is_long_text         ? 32u
                                                             : 16u) *
                                      1024u);
        // The server does not drain 32 MB from a stranger, and this client reads no response before it has sent all.
        const auto bytes = std::min<std::size_t>(route.body_limit, 1 << 20) + 1;
        const auto page =
            anonymous.send(route.method, fill_path_params(route.pattern), std::string(bytes, 'a'));
        CHECK(page.status == 413);
    }
    CHECK(seen == large.size() + long_texts.size());
    // Anonymous forms are small.
    for (const auto* form : {"/language", "/login", "/login/password", "/login/link"}) {
        INFO(form);
        const auto page = anonymous.send("POST", form, std::string(5000, 'a'));
        CHECK(page.status == 413);
        CHECK(page.contains("File or text too large"));
    }
}

TEST_CASE("a form of half a million fields, deep JSON and endless numbers are rejected and change nothing")
{
    classroom school;
    const auto key = school.create_api_key(school.anna, {"me"});
    const auto before = school.gateway.database_snapshot();
    const auto refusal = [&](const std::string& body) {
        return school.call_with_key(key, "PATCH", "/v1/me", body).error_summary();
    };
    CHECK(refusal(std::string(10'000, '[')) == "400 invalid_json ");
    CHECK(refusal(R"({"first_name": )" + std::string(40, '[') + std::string(40, ']') + "}") ==
          "400 invalid_json ");
    CHECK(refusal(R"({"first_name": 1e999999})") == "400 invalid_json ");
    CHECK(refusal(R"({"first_name": ")" + std::string(40, '[') + R"(\"[", "no": 1})") ==
          "400 unknown_field no");
    std::string fields;
    while (fields.size() < 4000)
        fields += "a" + std::to_string(fields.size()) + "&";
    CHECK(school.browser
              .send("POST", "/language", fields, {{"Content-Type", "application/x-www-form-urlencoded"}})
              .status == 404);
    std::string query;
    for (int i = 0; i < 200; ++i)
        query += "&a=1";
    http::server_settings production_settings;
    production_settings.query_fields = 100;
    second_gateway strict(school.gateway, {}, production_settings);
    test_browser browser(school.gateway, strict.port());
    CHECK(browser.get("/login?a=1" + query).status == 400);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("a table with too many columns is rejected, and reported columns and stored tables are limited")
{
    limits_fixture school;
    const auto key = school.create_api_key(school.clara, {"people", "read"});
    const auto upload = [&](const std::string& table) {
        return school.call_with_key(key, "POST", "/v1/imports", R"({"table": ")" + table + "\"}");
    };
    CHECK(upload(std::string(990'000, ',') + "email").error_summary() == "400 invalid_value table");
    std::string columns = "email";
    for (int i = 0; i < 50; ++i)
        columns += ",x" + std::to_string(i) + std::string(200, 'x');
    const auto created = upload(columns + "\\nboris@example.org");
    REQUIRE(created.status == 201);
    CHECK(created.size("/unused_columns") == 20);
    CHECK(created.at("/unused_columns/0").size() == 100);
    const auto list = school.call_with_key(key, "GET", "/v1/imports");
    CHECK(list.size("/imports") == 1);
    CHECK_FALSE(list.has("/imports/0/unused_columns"));
    for (int i = 0; i < 6; ++i)
        CHECK(upload("boris@example.org").status == 201);
    CHECK(school.gateway.count_rows("accounts.imports") < 7);
}

TEST_CASE("a staff member's eleventh stream closes the oldest")
{
    limits_fixture school;
    const auto cookie = "Cookie: __Host-session=" + school.author.token() + "\r\n";
    auto watch = [&]() -> async::task<void> {
        std::vector<std::unique_ptr<sse_client>> all;
        for (int i = 0; i < 11; ++i) {
            all.push_back(std::make_unique<sse_client>(school.gateway.executor(), school.gateway.port()));
            co_await all.back()->open("/admin/grants/stream", cookie);
        }
        for (bool more = true; more;) {
            const auto e = co_await all.front()->next_event(20s);
            more = e.has_value();
        }
        CHECK(all.front()->ended());
        co_await all[1]->next_event(100ms);
        CHECK_FALSE(all[1]->ended());
        for (const auto& item : all)
            item->close();
    };
    school.gateway.run(watch);
}

TEST_CASE("wrong passwords from one network do not delay other networks for long")
{
    classroom school;
    school.gateway.set_up_passwords();
    http::server_settings trusting;
    trusting.trusted_proxies = {"127.0.0.1"};
    second_gateway site(school.gateway, {}, trusting);
    test_browser browser(school.gateway, site.port());
    const auto csrf = browser.get("/login/password").hidden_field("csrf");
    std::string cookie;
    for (const auto& [name, value] : browser.cookies)
        cookie += (cookie.empty() ? "" : "; ") + name + "=" + value;
    int answered = 0;
    int others_before = -1;
    auto all = [&]() -> async::task<void> {
        http::client_settings many;
        many.connections_per_host = 64;
        many.circuit_after = 1000;
        http::client client(school.gateway.executor(), many);
        async::task_group gate(school.gateway.executor());
        const auto attempt = [&](std::string from, bool is_other) {
            gate.spawn("try", [&, from, is_other]() -> async::task<void> {
                http::client_request request;
                request.method = "POST";
                request.url = "http://127.0.0.1:" + std::to_string(site.port()) + "/login/password";
                request.deadline = 60s;
                request.headers.set("Content-Type", "application/x-www-form-urlencoded");
                request.headers.set("Cookie", cookie);
                request.headers.set("X-Forwarded-For", from);
                request.body =
                    "csrf=" + csrf + "&email=" + base::to_hex(from) + "%40example.org&password=wrong";
                const auto done = co_await client.send(request);
                CHECK((done.has_value() && done->status == 422)); // and never "come back later"
                if (is_other)
                    others_before = answered;
                ++answered;
            });
        };
        for (int i = 0; i < 10; ++i)
            attempt("2001:db8:0:" + std::to_string(i) + "::1", /*is_other=*/false);
        const auto begun = co_await testkit::eventually_async(20s, [&] { return answered > 0; });
        CHECK(begun);
        attempt("203.0.113.7", /*is_other=*/true);
        co_await gate.close(/*cancel=*/false);
    };
    school.gateway.run(all);
    CHECK(answered == 11);
    CHECK(others_before < 8);
}
