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
    browser author{g};

    limits_fixture()
    {
        const auto made = g.call("POST", "/v1/users",
            R"({"email": "clara@example.net", "boom_code": "333333333", "locale": "en"})");
        REQUIRE(made.status == 201);
        clara = made.at("/id");
        REQUIRE(
            g.call("PUT", "/v1/users/" + clara + "/roles", R"({"role": "author", "course_id": 5})").status ==
            200);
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
    running_gateway g;
    browser anonymous(g);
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
    for (const auto& r : routes(g.wiring())) {
        const auto name = r.method + " " + r.pattern;
        INFO(name);
        const bool is_large = large.contains(name);
        const bool is_long_text = long_texts.contains(name);
        seen += is_large || is_long_text;
        CHECK(r.body_limit > 0);
        CHECK(r.body_limit <= (with_image.contains(name) ? 32u * 1024u
                                  : is_large             ? 1024u
                                  : is_long_text         ? 32u
                                                         : 16u) *
                                  1024u);
        // The server does not drain 32 MB from a stranger, and this client reads no response before it has sent all.
        const auto bytes = std::min<std::size_t>(r.body_limit, 1 << 20) + 1;
        const auto page = anonymous.send(r.method, fill_path_params(r.pattern), std::string(bytes, 'a'));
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
    classroom c;
    const auto key = c.create_api_key(c.anna, {"me"});
    const auto before = c.g.database_snapshot();
    const auto refusal = [&](const std::string& body) {
        return c.call_with_key(key, "PATCH", "/v1/me", body).error_summary();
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
    CHECK(c.b.send("POST", "/language", fields, {{"Content-Type", "application/x-www-form-urlencoded"}})
              .status == 404);
    std::string query;
    for (int i = 0; i < 200; ++i)
        query += "&a=1";
    http::server_settings as_in_main;
    as_in_main.query_fields = 100;
    second_gateway strict(c.g, {}, as_in_main);
    browser b(c.g, strict.port());
    CHECK(b.get("/login?a=1" + query).status == 400);
    CHECK(c.g.database_snapshot() == before);
}

TEST_CASE("a table with too many columns is rejected, and reported columns and stored tables are limited")
{
    limits_fixture c;
    const auto key = c.create_api_key(c.clara, {"people", "read"});
    const auto upload = [&](const std::string& table) {
        return c.call_with_key(key, "POST", "/v1/imports", R"({"table": ")" + table + "\"}");
    };
    CHECK(upload(std::string(990'000, ',') + "email").error_summary() == "400 invalid_value table");
    std::string columns = "email";
    for (int i = 0; i < 50; ++i)
        columns += ",x" + std::to_string(i) + std::string(200, 'x');
    const auto made = upload(columns + "\\nboris@example.org");
    REQUIRE(made.status == 201);
    CHECK(made.size("/unused_columns") == 20);
    CHECK(made.at("/unused_columns/0").size() == 100);
    const auto list = c.call_with_key(key, "GET", "/v1/imports");
    CHECK(list.size("/imports") == 1);
    CHECK_FALSE(list.has("/imports/0/unused_columns"));
    for (int i = 0; i < 6; ++i)
        CHECK(upload("boris@example.org").status == 201);
    CHECK(c.g.count_rows("accounts.imports") < 7);
}

TEST_CASE("a staff member's eleventh stream closes the oldest")
{
    limits_fixture c;
    const auto cookie = "Cookie: __Host-session=" + c.author.token() + "\r\n";
    auto watch = [&]() -> async::task<void> {
        std::vector<std::unique_ptr<sse_client>> all;
        for (int i = 0; i < 11; ++i) {
            all.push_back(std::make_unique<sse_client>(c.g.executor(), c.g.port()));
            co_await all.back()->open("/admin/grants/stream", cookie);
        }
        for (bool more = true; more;) {
            const auto e = co_await all.front()->next_event(20s);
            more = e.has_value();
        }
        CHECK(all.front()->ended());
        co_await all[1]->next_event(100ms);
        CHECK_FALSE(all[1]->ended());
        for (const auto& one : all)
            one->close();
    };
    c.g.run(watch);
}

TEST_CASE("wrong passwords from one network do not delay other networks for long")
{
    classroom c;
    c.g.set_up_passwords();
    http::server_settings trusting;
    trusting.trusted_proxies = {"127.0.0.1"};
    second_gateway site(c.g, {}, trusting);
    browser b(c.g, site.port());
    const auto csrf = b.get("/login/password").hidden_field("csrf");
    std::string cookie;
    for (const auto& [name, value] : b.cookies)
        cookie += (cookie.empty() ? "" : "; ") + name + "=" + value;
    int answered = 0;
    int others_before = -1;
    auto all = [&]() -> async::task<void> {
        http::client_settings many;
        many.connections_per_host = 64;
        many.circuit_after = 1000;
        http::client client(c.g.executor(), many);
        async::task_group gate(c.g.executor());
        const auto attempt = [&](std::string from, bool is_other) {
            gate.spawn("try", [&, from, is_other]() -> async::task<void> {
                http::client_request r;
                r.method = "POST";
                r.url = "http://127.0.0.1:" + std::to_string(site.port()) + "/login/password";
                r.deadline = 60s;
                r.headers.set("Content-Type", "application/x-www-form-urlencoded");
                r.headers.set("Cookie", cookie);
                r.headers.set("X-Forwarded-For", from);
                r.body = "csrf=" + csrf + "&email=" + base::to_hex(from) + "%40example.org&password=wrong";
                const auto done = co_await client.send(r);
                CHECK((done.has_value() && done->status == 422)); // and never "come back later"
                if (is_other)
                    others_before = answered;
                ++answered;
            });
        };
        for (int i = 0; i < 10; ++i)
            attempt("2001:db8:0:" + std::to_string(i) + "::1", false);
        const auto begun = co_await testkit::eventually_async(20s, [&] { return answered > 0; });
        CHECK(begun);
        attempt("203.0.113.7", true);
        co_await gate.close(false);
    };
    c.g.run(all);
    CHECK(answered == 11);
    CHECK(others_before < 8);
}
