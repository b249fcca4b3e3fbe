// User enumeration. An author does the same things in two schools. In one, the people that the author names are
// another author's students; in the other, nobody has heard of them. Every response must be the same, and so must
// every page and list that the author can open afterwards.
#include "classroom_fixture.hpp"

#include "routes.hpp"
#include "storage/people/imports.hpp"

#include "coursegate/testkit/openapi.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct enumeration_probe
{
    std::string route; // as the route table has it
    std::string query{};
    std::string body{};
};

// Person n has hn@example.org, the phone 7916000000n, the Stepik ID 91n and the Telegram ID 7n.
const std::vector<enumeration_probe> probes{
    {"GET /v1/users", "?email=h1%40example.org"},
    {"GET /v1/users", "?stepik_user_id=911"},
    {"GET /v1/users", "?q=h1"},
    {"GET /admin/search", "?q=h1%40example.org"},
    {"GET /admin/search", "?q=911"},
    {"GET /admin/search", "?q=gehaim"},
    {"GET /v1/grants", "?user=h1%40example.org"},
    {"GET /v1/audit-log", "?target=h1%40example.org"},
    {"GET /v1/access-explanation", "?user=h1%40example.org&course=6&lesson=501"},
    {"GET /v1/access-explanation", "?stepik_user=911&course=6&lesson=501"},
    {"POST /v1/grants", "", R"({"user": "h1@example.org", "course": 6, "lesson": 501, "reason": "x"})"},
    {"POST /v1/revocations", "", R"({"user": "h1@example.org", "course": 6, "lesson": 501, "reason": "x"})"},
    {"POST /v1/device-resets", "", R"({"user": "h1@example.org", "course": 6})"},
    {"POST /v1/syncs", "", R"({"user": "h1@example.org", "course": 6})"},
    {"POST /v1/syncs", "", R"({"stepik_user_id": 911, "course": 6, "dry_run": true})"},
    {"GET /admin/students/{id}/merge", "?from=h1%40example.org"},
    {"GET /admin/students/{id}/merge", "?from=911"},
    {"PATCH /v1/users/{id}", "", R"({"telegram_id": 71})"},
    {"PATCH /v1/users/{id}", "", R"({"email": "h2@example.org", "dry_run": true})"},
    {"PATCH /v1/users/{id}", "",
        R"({"email": "h2@example.org", "phone": "79160000002", "stepik_user_id": 912})"},
    {"POST /v1/users", "",
        R"({"email": "h1@example.org", "phone": "79160000001", "stepik_user_id": 911, "dry_run": true})"},
    {"POST /v1/users", "",
        R"({"email": "h1@example.org", "phone": "79160000001", "stepik_user_id": 911, "boom_code": "777777777"})"},
    {"POST /v1/users", "", R"({"email": "H1@example.org"})"}, // now the author's own
    {"GET /v1/users", "?email=h1%40example.org"},
    {"GET /v1/users", "?stepik_user_id=911"},
    {"GET /v1/audit-log", "?target=h1%40example.org"},
    {"GET /v1/access-explanation", "?user=h1%40example.org&course=6&lesson=501"},
    {"GET /admin/students", "?q=h1"},
    {"GET /v1/students/csv", "?q=h1"},
    {"POST /v1/imports", "",
        R"({"table": "email,phone,stepik_user_id\nh3@example.org,+79160000003,913\nh4@example.org,+79160000004,914\n"})"},
    {"POST /v1/imports/{id}/start", "", "{}"},
    {"POST /v1/imports/{id}/codes", "", "{}"},
};

// IDs, times and codes differ between any two runs.
std::string mask_volatile_values(const std::string& text)
{
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
        const auto end = std::min(text.find_first_not_of("0123456789abcdef-:.TZ", at), text.size());
        const auto run = text.substr(at, std::max<std::size_t>(end - at, 1));
        out += run.size() >= 9 && run.find_first_of("0123456789") != run.npos ? "#" : run;
        at += run.size();
    }
    return out;
}

// Clara is the author of course 6. The hidden people learn in course 5.
struct enumeration_fixture : classroom
{
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 6})");
    std::string key = create_api_key(clara, {"me", "read", "grants", "people"});
    test_browser author = signed_in_browser("clara@example.net", "333333333");
    std::string own = call_with_key(key, "POST", "/v1/users", R"({"email": "own@example.net"})").at("/id");
    std::vector<std::string> seen;

    explicit enumeration_fixture(bool has_hidden_people)
    {
        gateway.add_course(6);
        if (has_hidden_people)
            gateway.sql(R"(
    insert into accounts.users (id, email, first_name, phone, stepik_user_id, stepik_verified_at, telegram_id, telegram_verified_at,
      email_verified_at)
    select gen_random_uuid(), 'h' || n || '@example.org', 'Geheim', '7916000000' || n, 910 + n, now(), 70 + n, now(), now()
    from generate_series(1, 6) n;
    insert into fixture.v_enrollments (course_id, stepik_user_id) select 5, 910 + n from generate_series(1, 6) n;
    insert into accounts.user_roles (user_id, role) select id, 'support' from accounts.users where email = 'h4@example.org')");
    }

    // JSON must be the same word for word. A page says how long ago things were, so its elements are counted.
    void record_response(const std::string& label, const page_response& page)
    {
        INFO(label);
        CHECK_FALSE(page.contains("Geheim"));
        const bool is_json = page.header("Content-Type").starts_with("application/json");
        seen.push_back(
            label + " " + std::to_string(page.status) + " " +
            (is_json ? mask_volatile_values(page.text) : std::to_string(std::ranges::count(page.text, '<'))));
    }

    void run_probe(const enumeration_probe& probe)
    {
        const auto method = probe.route.substr(0, probe.route.find(' '));
        auto target = probe.route.substr(method.size() + 1);
        for (auto at = target.find('{'); at != target.npos; at = target.find('{')) {
            const auto name = target.substr(at, target.find('}') - at + 1);
            target.replace(at, name.size(),
                name == "{course_id}"      ? "6"
                : name == "{lesson_id}"    ? "501"
                : has(target, "/imports/") ? gateway.query_value("select import_id from accounts.imports")
                                           : own);
        }
        header_list headers;
        if (target.starts_with("/v1/"))
            headers = {{"Authorization", "Bearer " + key}, {"Content-Type", "application/json"}};
        record_response(probe.route + probe.query + probe.body,
            author.send(method, target + probe.query, probe.body, headers));
        if (probe.route.ends_with("/start"))
            gateway.run([&]() -> async::task<void> {
                co_await gateway.db().transact(
                    [&](db::transaction& tx) { return process_import_batch(tx, gateway.keys(), 100); });
            });
    }

    void run_all_probes()
    {
        for (const auto& p : probes)
            run_probe(p);
        record_response(
            "the form", author.post("/admin/students",
                            {{"csrf", author.csrf()}, {"nonce", base::to_string(base::new_uuid())},
                                {"email", "h5@example.org"}, {"first_name", ""}, {"last_name", ""},
                                {"stepik_user_id", "915"}, {"boom_code", ""}, {"locale", "en"}}));
        record_response("the account's form",
            author.post("/admin/students/" + own + "/account",
                {{"csrf", author.csrf()}, {"email", "h6@example.org"}, {"stepik_user_id", "916"},
                    {"phone", "+79160000006"}, {"reason", "x"}}));
        test_browser inside(gateway); // the author has the code
        CHECK(inside.sign_in("h1@example.org", "777777777").status == 303);
        for (const auto* path : {"/v1/me", "/dashboard", "/profile", "/profile/identities"})
            record_response(path, inside.get(path));
        for (const auto& route : routes(gateway.wiring())) {
            const auto any_of = [&](std::initializer_list<const char*> parts) {
                return std::ranges::any_of(parts, [&](const char* part) { return has(route.pattern, part); });
            };
            // Streams do not end, and the rest asks Boomstream or the broker.
            if (route.method == "GET" && any_of({"/admin", "/v1/"}) &&
                !any_of({"stream", "updates", "choice", "videos", "dead-letters", "/v1/me"}))
                run_probe({"GET " + route.pattern});
        }
        // Feed and webhooks.
        seen.push_back(gateway.query_value("select string_agg(type, ' ' order by id) from accounts.outbox"));
    }
};

} // namespace

TEST_CASE("every route responds the same for a hidden user and an unknown one", "[with-all]")
{
    const auto responses = [](bool has_hidden_people) {
        enumeration_fixture school(has_hidden_people);
        school.run_all_probes();
        CHECK(school.gateway.count_rows("accounts.users where created_by = 'user/" + school.clara +
                                        "' and email like 'h_@%'") == 5);
        return school.seen;
    };
    const auto of_hidden = responses(/*has_hidden_people=*/true);
    const auto of_newcomers = responses(/*has_hidden_people=*/false);
    REQUIRE(of_hidden.size() == of_newcomers.size());
    for (std::size_t i = 0; i < of_hidden.size(); ++i)
        CHECK(of_hidden[i] == of_newcomers[i]);
}

TEST_CASE("each route that names a person, and each unique field of an account, has its probe", "[with-all]")
{
    const auto names_person = [](const std::string& name) {
        return std::set<std::string>{
            "email", "phone", "stepik_user_id", "stepik_user", "telegram_id", "user", "table", "q"}
            .contains(name);
    };
    for (const auto& path : testkit::openapi::instance().root()["paths"].items())
        for (const auto& entry : path.value().items()) {
            const auto& operation = entry.value();
            if (entry.key() == "parameters" || operation.value("x-scope", "") == "none") // not for authors
                continue;
            bool names = false;
            for (const auto& p : operation.value("parameters", nlohmann::json::array()))
                names = names || names_person(p.value("name", ""));
            const auto members =
                operation.value("/requestBody/content/application~1json/schema/properties"_json_pointer,
                    nlohmann::json::object());
            for (const auto& member : members.items())
                names = names || names_person(member.key());
            auto route = entry.key();
            std::ranges::transform(
                route, route.begin(), [](char c) { return static_cast<char>(std::toupper(c)); });
            route += " " + path.key();
            INFO(route);
            CHECK((!names || std::ranges::find(probes, route, &enumeration_probe::route) != probes.end()));
        }
    // Staff write neither Google's subject nor the HMAC of an older system's code.
    running_gateway gateway;
    CHECK(
        gateway.query_value(
            "select string_agg(indexname, ' ' order by indexname collate \"C\") from pg_indexes where schemaname = 'accounts'"
            " and tablename = 'users' and indexdef like '%UNIQUE%'") ==
        "users_boom_code_key users_email_key users_google_sub_key users_noted_email_key users_pkey "
        "users_stepik_user_id_key users_telegram_id_key");
}
