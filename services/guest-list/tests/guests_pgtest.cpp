#include "handlers/guest_pages.hpp"
#include "handlers/guests_api.hpp"
#include "handlers/invitation_pages.hpp"
#include "storage/guests.hpp"

#include "coursegate/runtime/accounts.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/openapi.hpp"
#include "coursegate/testkit/played_gateway.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::guest_list;

namespace {

// Course 5 of the author Clara, and course 6 of somebody else.
class course_office : public testkit::database
{
public:
    course_office()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_box)"
            " select n, 'Course ' || n, 'admin', 'x', 'x' from unnest('{5,6}'::int[]) n");
        clara.user_id = base::new_uuid();
        clara.language = "en";
        clara.time_zone = "UTC";
        clara.roles = {"author"};
        clara.authors_of = {5};
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.leads_to(server);
    }
    ~course_office()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await pool.stop();
        });
    }

    std::string add_user(const std::string& email, const std::string& made_by = "sign-in/google")
    {
        const auto id = base::to_string(base::new_uuid());
        sql("insert into accounts.users (id, email, created_by) values ('" + id + "', '" + email + "', '" +
            made_by + "')");
        return id;
    }
    // Somebody whom Clara sees: Stepik lists them in her course.
    std::string add_student(const std::string& email)
    {
        const auto id = add_user(email);
        sql("update accounts.users set stepik_user_id = 900 where id = '" + id +
            "';"
            "insert into accounts.users (id, email) values ('" +
            base::to_string(clara.user_id) +
            "', 'clara@example.net');"
            "insert into accounts.user_roles (user_id, role, course_id) values ('" +
            base::to_string(clara.user_id) +
            "', 'author', 5);"
            "insert into learning.enrolments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, found_by)"
            " values (5, 900, now(), now(), true, gen_random_uuid())");
        return id;
    }
    void proves_address(const std::string& user_id)
    {
        sql("update accounts.users set email_proved_at = now() where id = '" + user_id + "'");
    }
    void a_minute_passes()
    {
        testkit::run(loop, [&]() -> async::task<void> { co_await pool.transact(recognise_all); });
    }
    auto invite(const std::string& email, const std::string& until = "", const std::string& course = "5")
    {
        return gateway.post(clara, "/admin/guests", {{"course", course}, {"email", email}, {"until", until}});
    }

    // web-gateway tells of somebody's account.
    void changes(const std::string& user_id, const std::string& joined_to = "")
    {
        const runtime::account_hooks hooks{
            .join = follow_account, .forget = forget_guest, .changed = recognise};
        const auto to = joined_to.empty() ? std::nullopt : std::optional(base::parse_uuid(joined_to).value());
        auto body = [&](db::transaction& tx) {
            runtime::apply_hooks(tx, hooks, base::parse_uuid(user_id).value(), to);
        };
        testkit::run(loop, [&]() -> async::task<void> { co_await pool.transact(body); });
    }

    std::string events(const std::string& type)
    {
        return one("select count(*) from guests.outbox where type = '" + type + "'");
    }

    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("guest-list")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    site::pages pages;
    testkit::played_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("guest-list"), gateway.settings(), pages, routes()};
    site::visitor clara;

private:
    std::vector<site::inner_route> routes()
    {
        auto out = guest_pages(pool, pages);
        for (auto& route : invitation_pages(pool, pages))
            out.push_back(std::move(route));
        for (auto& route : guests_api(pool, keys))
            out.push_back(std::move(route));
        return out;
    }
};

} // namespace

TEST_CASE("a guest has the course until the author removes them, and hears of it once")
{
    course_office o;
    const auto anna = o.add_student("Anna@example.org");
    const std::string entitled =
        "select user_id::text from access.v_entitlements where course_id = 5 and slice = 'guest-list'";
    CHECK(o.invite("anna@example.org").status == 303);
    CHECK(o.one(entitled) == anna);
    CHECK(o.invite("anna@example.org", "2090-01-31").status == 303); // again, with an end
    CHECK(o.one("select until::text from guests.guests") == "2090-02-01 00:00:00+00");
    CHECK(o.events("notice_wanted") == "1");
    CHECK(o.events("entitlement_changed") == "2");
    CHECK(o.events("audit_noted") == "2"); // which outlives people who leave
    CHECK(o.one("select count(*) from guests.outbox where type = 'audit_noted' and body ilike '%anna@%'") ==
          "0");

    const auto page = o.gateway.get(o.clara, "/admin/guests");
    CHECK(page.text.find("anna@example.org") != page.text.npos);
    const auto id = o.one("select guest_id from guests.guests");
    CHECK(o.gateway.post(o.clara, "/admin/guests/" + id + "/end", {}).status == 303);
    CHECK(o.one(entitled) == "(none)");
    CHECK(o.events("entitlement_changed") == "3");
    CHECK(o.gateway.post(o.clara, "/admin/guests/" + id + "/end", {}).status == 404);
    CHECK(o.invite("anna@example.org").status == 303); // the same fact again, which telegram-bot tells once
    CHECK(
        o.one(
            "select string_agg(distinct concat(body::json->'data'->>'fact', ' by ', body::json->'data'->>'sender_course_id'), ', ')"
            " from guests.outbox where type = 'notice_wanted'") == "guest/course/5 by 5");
}

TEST_CASE("who is invited before they have an account is let in when there is one")
{
    course_office o;
    CHECK(o.invite("boris@example.org").status == 303);
    CHECK(o.events("entitlement_changed") == "0");
    const auto boris = o.add_user("boris@example.org");
    o.proves_address(boris);
    o.changes(boris);
    o.changes(boris); // the event comes twice
    CHECK(o.events("entitlement_changed") == "1");
    CHECK(o.events("notice_wanted") == "1");
}

TEST_CASE("an invitation does not tell who is here: it waits until its owner accepts or proves the address")
{
    course_office o;
    site::visitor anna;
    const auto id = o.add_user("anna@example.org");
    anna.user_id = base::parse_uuid(id).value();
    anna.language = "en";
    anna.time_zone = "UTC";
    o.proves_address(id); // long before
    for (const std::string email : {"anna@example.org", "nobody@example.org"}) {
        const auto made =
            o.gateway.call(o.clara, "POST", "/v1/guests", R"({"course_id": 5, "email": ")" + email + "\"}");
        CHECK(nlohmann::json::parse(made.text).at("has_account") == false);
    }
    CHECK(o.one("select string_agg(type, ' ') from guests.outbox") == "audit_noted audit_noted");
    CHECK(o.one("select count(*) from guests.outbox where body like '%" + id + "%'") == "0");
    o.a_minute_passes();
    o.a_minute_passes();
    CHECK(o.events("notice_wanted") == "1");
    CHECK(o.one("select count(*) from guests.v_entitlements") == "0");
    CHECK(o.gateway.call(o.clara, "GET", "/v1/guests").text.find("true") == std::string::npos);

    const auto path =
        "/invitations/" + o.one("select guest_id from guests.guests where email like 'anna%'") + "/accept";
    CHECK(o.gateway.get(anna, "/invitations").text.find(path) != std::string::npos);
    CHECK(o.gateway.post(o.clara, path, {}).status == 404);
    if (GENERATE(true, false))
        for (int i = 0; i < 2; ++i) // pressed twice
            CHECK(o.gateway.post(anna, path, {}).status == 303);
    else {
        o.proves_address(id);
        o.changes(id);
    }
    CHECK(o.one("select user_id from guests.v_entitlements") == id);
    CHECK(o.events("entitlement_changed") == "1");
}

TEST_CASE("a course has so many guests")
{
    course_office o;
    o.sql("insert into guests.guests (guest_id, course_id, email)"
          " select gen_random_uuid(), 5, n || '@example.org' from generate_series(1, 10000) n");
    const auto more =
        o.gateway.call(o.clara, "POST", "/v1/guests", R"({"course_id": 5, "email": "new@example.org"})");
    CHECK(more.status == 409);
    CHECK(more.text.find("may have 10000 guests") != std::string::npos);
    CHECK(o.invite("7@example.org", "2090-01-31").status == 303);
}

TEST_CASE("guests see in their own data whose guests they are, and who leaves is forgotten")
{
    course_office o;
    const auto anna = o.add_student("anna@example.org");
    CHECK(o.invite("anna@example.org").status == 303);
    o.changes(anna);
    CHECK(
        o.one(
            "select data->>'course_id' from accounts.v_personal_data where part = 'guests' and user_id = '" +
            anna + "'") == "5");
    const auto other = o.add_user("anna@example.com");
    o.sql("update accounts.users set deleted_at = now() where id = '" + anna + "'");
    o.changes(anna, other); // both were hers
    CHECK(o.one("select user_id from guests.guests") == other);
    o.sql("update accounts.users set deleted_at = now()");
    o.changes(other);
    CHECK(o.one("select count(*) from guests.guests") == "0");
}

TEST_CASE("a guest sees until when they are invited, and may decline; nobody declines for another")
{
    course_office o;
    site::visitor anna;
    anna.user_id = base::parse_uuid(o.add_student("anna@example.org")).value();
    anna.language = "en";
    anna.time_zone = "UTC";
    CHECK(o.invite("anna@example.org", "2090-01-31").status == 303);
    const auto page = o.gateway.get(anna, "/invitations").text;
    CHECK(page.find("Course 5") != page.npos);
    CHECK(page.find("31 January 2090") != page.npos);
    const auto path = "/invitations/" + o.one("select guest_id from guests.guests") + "/decline";
    CHECK(o.gateway.post(o.clara, path, {}).status == 404);
    CHECK(o.gateway.post(anna, path, {}).status == 303);
    CHECK(o.one("select count(*) from guests.guests") == "0");
    CHECK(o.events("entitlement_changed") == "2");
}

TEST_CASE("an e-mail that another author wrote to an account makes no guest of it")
{
    course_office o;
    const auto vera = o.add_user("vera@example.org", "user/" + base::to_string(base::new_uuid()));
    CHECK(o.invite("vera@example.org").status == 303);
    o.a_minute_passes();
    CHECK(o.events("entitlement_changed") == "0");
    CHECK(o.events("notice_wanted") == "0");
    o.sql("update accounts.users set email = 'deleted', deleted_at = now() where id = '" + vera + "'");
    o.changes(vera);
    CHECK(o.one("select count(*) from guests.guests") == "0"); // the invitation leaves with the address
    o.add_user("egor@example.org", "user/" + base::to_string(o.clara.user_id)); // by the one who invites
    CHECK(o.invite("egor@example.org").status == 303);
    CHECK(o.events("entitlement_changed") == "1");
}

TEST_CASE("what is wrong with an invitation is said beside the form, and changes nothing")
{
    course_office o;
    const auto wrong = o.invite("nobody");
    CHECK(wrong.status == 422);
    CHECK(wrong.text.find("value=\"nobody\"") != wrong.text.npos);
    CHECK(o.invite("anna@example.org", "2001-01-31").status == 422);
    CHECK(o.invite("anna@example.org", "", "6").status == 404); // somebody else's course
    CHECK(o.one("select count(*) from guests.guests") == "0");
}

TEST_CASE("openapi.yaml describes the API as it answers")
{
    course_office o;
    const testkit::openapi api("services/guest-list/openapi.yaml");
    std::set<std::string> declared;
    for (const auto& r : slices::find("guest-list").routes)
        if (r.open_to == slices::audience::tools)
            declared.insert(r.method + " " + r.path);
    CHECK(api.operations() == declared);

    const std::string wish =
        api.root()["paths"]["/v1/guests"]["post"]["requestBody"]["content"]["application/json"]["example"]
            .dump();
    CHECK(o.gateway.call(testkit::admin_token(), "POST", "/v1/guests", wish).status ==
          404); // no such course here
    const auto made = o.gateway.call(
        testkit::admin_token(), "POST", "/v1/guests", R"({"course_id": 5, "email": "reviewer@example.org"})");
    CHECK(made.status == 201);
    CHECK(api.fault_of("POST", "/v1/guests", made.status, nlohmann::json::parse(made.text)) == "");
    const auto all = o.gateway.call(o.clara, "GET", "/v1/guests");
    CHECK(api.fault_of("GET", "/v1/guests", all.status, nlohmann::json::parse(all.text)) == "");
    const auto id = nlohmann::json::parse(made.text)["guest_id"].get<std::string>();
    CHECK(o.gateway.call(o.clara, "DELETE", "/v1/guests/" + id).status == 204);
}
