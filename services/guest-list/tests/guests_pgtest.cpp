#include "handlers/guest_pages.hpp"
#include "handlers/guests_api.hpp"
#include "handlers/invitation_pages.hpp"
#include "handlers/link_routes.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <nlohmann/json.hpp>

#include <future>

using namespace coursegate;
using namespace coursegate::guest_list;

namespace {

// Course 5 of the author Clara, and course 6 of somebody else.
class guest_list_fixture : public testkit::database
{
public:
    guest_list_fixture()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " select n, 'Course ' || n, 'admin', 'x', 'x' from unnest('{5,6}'::int[]) n");
        clara.user_id = base::new_uuid();
        clara.language = "en";
        clara.time_zone = "UTC";
        clara.roles = {"author"};
        clara.authors_of = {5};
        sql("insert into accounts.users (id, email) values ('" + base::to_string(clara.user_id) +
            "', 'clara@example.net');"
            "insert into accounts.user_roles (user_id, role, course_id) values ('" +
            base::to_string(clara.user_id) + "', 'author', 5)");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~guest_list_fixture()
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
            "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)"
            " values (5, 900, now(), now(), true, gen_random_uuid())");
        return id;
    }
    void verify_email(const std::string& user_id)
    {
        sql("update accounts.users set email_verified_at = now() where id = '" + user_id + "'");
    }
    void run_matching_timer()
    {
        testkit::run(
            loop, [&]() -> async::task<void> { co_await pool.transact(match_invitations_to_accounts); });
    }
    auto invite(const std::string& email, const std::string& until = "", const std::string& course = "5")
    {
        return gateway.post(clara, "/admin/guests", {{"course", course}, {"email", email}, {"until", until}});
    }

    site::visitor new_visitor(const std::string& email)
    {
        auto out = anonymous_visitor();
        out.user_id = base::parse_uuid(add_user(email)).value();
        return out;
    }
    static site::visitor anonymous_visitor()
    {
        site::visitor out;
        out.language = "en";
        out.time_zone = "UTC";
        return out;
    }
    // Returns the path of the link that the author's page shows.
    std::string extract_invite_path(const std::string& page)
    {
        const auto text = gateway.get(clara, page).text;
        const std::string before = "value=\"https://school.example.org";
        REQUIRE(text.find(before) != text.npos);
        const auto from = text.find(before) + before.size();
        return text.substr(from, text.find('"', from) - from);
    }
    // Returns the author's page of the link.
    std::string create_link(const std::string& usage_limit)
    {
        const auto response = gateway.post(clara, "/admin/guests/new-link",
            {{"course", "5"}, {"usage_limit", usage_limit}, {"name", "Reviewers"},
                {"nonce", base::to_string(base::new_uuid())}});
        REQUIRE(response.status == 303);
        return std::string(response.headers.get("Location").value());
    }
    bool try_accept(const site::visitor& viewer, const std::string& path)
    {
        return gateway.post(viewer, path, {}).headers.get("Location").value_or("") == "/dashboard";
    }
    bool page_contains(const site::visitor& viewer, const std::string& path, const std::string& text)
    {
        return gateway.get(viewer, path).text.contains(text);
    }

    // Simulates web-gateway's event about an account change.
    void report_account_change(const std::string& user_id, const std::string& merged_into = "")
    {
        const runtime::account_hooks hooks{.merge = transfer_invitations,
            .erase = delete_user_invitations,
            .changed = match_user_invitations};
        const auto to =
            merged_into.empty() ? std::nullopt : std::optional(base::parse_uuid(merged_into).value());
        auto body = [&](db::transaction& tx) {
            runtime::apply_hooks(tx, hooks, base::parse_uuid(user_id).value(), to);
        };
        testkit::run(loop, [&]() -> async::task<void> { co_await pool.transact(body); });
    }

    std::string count_events(const std::string& type)
    {
        return query_value("select count(*) from guests.outbox where type = '" + type + "'");
    }

    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("guest-list")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    site::pages pages;
    link_context linking{pool, pages, {keys, "https://school.example.org"}};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("guest-list"), gateway.settings(), pages, routes()};
    site::visitor clara;

private:
    std::vector<site::inner_route> routes()
    {
        auto out = guest_pages(pool, pages);
        for (const auto& group : {invitation_pages(pool, pages), guests_api(pool, linking.urls),
                 invite_page_routes(linking), link_pages(linking), links_api(linking)})
            out.insert(out.end(), group.begin(), group.end());
        return out;
    }
};

} // namespace

TEST_CASE("a guest has access until the author removes them, and is notified once")
{
    guest_list_fixture school;
    const auto anna = school.add_student("Anna@example.org");
    const std::string entitled =
        "select user_id::text from access.v_entitlements where course_id = 5 and slice = 'guest-list'";
    CHECK(school.invite("anna@example.org").status == 303);
    CHECK(school.query_value(entitled) == anna);
    CHECK(school.invite("anna@example.org", "2090-01-31").status == 303); // again, with an end
    CHECK(school.query_value("select until::text from guests.guests") == "2090-02-01 00:00:00+00");
    CHECK(school.count_events("notification_requested") == "1");
    CHECK(school.count_events("entitlement_changed") == "2");
    CHECK(school.count_events("audit_entry_created") == "2"); // the audit log outlives deleted accounts
    CHECK(
        school.query_value(
            "select count(*) from guests.outbox where type = 'audit_entry_created' and body ilike '%anna@%'") ==
        "0");

    CHECK(school.page_contains(school.clara, "/admin/guests", "will not lose any"));
    // Anna has passed lesson 502, and keeps its video.
    school.sql(
        "insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,"
        " cause, priority, playable_scopes, entitled_by) select gen_random_uuid(), user_id, 5, lesson, 'x', 'x',"
        " 'confirmed', 'entitled', 'fresh', videos::text[], slice from guests.guests,"
        " (values (501, '{a,b}', 'guest-list'), (502, '{c}', null)) g (lesson, videos, slice)");
    CHECK(school.page_contains(school.clara, "/admin/guests", "this guest will lose: 2."));

    const auto page = school.gateway.get(school.clara, "/admin/guests");
    CHECK(page.text.find("anna@example.org") != page.text.npos);
    const auto id = school.query_value("select guest_id from guests.guests");
    CHECK(school.gateway.post(school.clara, "/admin/guests/" + id + "/remove", {}).status == 303);
    CHECK(school.query_value(entitled) == "(none)");
    CHECK(school.count_events("entitlement_changed") == "3");
    CHECK(school.gateway.post(school.clara, "/admin/guests/" + id + "/remove", {}).status == 404);
    // The same deduplication key, so telegram-bot notifies once.
    CHECK(school.invite("anna@example.org").status == 303);
    CHECK(
        school.query_value(
            "select string_agg(distinct concat(body::json->'data'->>'deduplication_key', ' by ', body::json->'data'->>'sender_course_id'), ', ')"
            " from guests.outbox where type = 'notification_requested'") == "guest/course/5 by 5");
}

TEST_CASE("a guest invited before signing up gets access once the account exists")
{
    guest_list_fixture school;
    CHECK(school.invite("boris@example.org").status == 303);
    CHECK(school.count_events("entitlement_changed") == "0");
    const auto boris = school.add_user("boris@example.org");
    school.verify_email(boris);
    school.report_account_change(boris);
    school.report_account_change(boris); // the event comes twice
    CHECK(school.count_events("entitlement_changed") == "1");
    CHECK(school.count_events("notification_requested") == "1");
}

TEST_CASE("an invitation does not reveal accounts: it is pending until accepted or the address is verified")
{
    guest_list_fixture school;
    site::visitor anna;
    const auto id = school.add_user("anna@example.org");
    anna.user_id = base::parse_uuid(id).value();
    anna.language = "en";
    anna.time_zone = "UTC";
    school.verify_email(id); // long before
    for (const std::string email : {"anna@example.org", "nobody@example.org"}) {
        const auto response = school.gateway.call(
            school.clara, "POST", "/v1/guests", R"({"course_id": 5, "email": ")" + email + "\"}");
        CHECK(nlohmann::json::parse(response.text).at("has_account") == false);
    }
    CHECK(school.query_value("select string_agg(type, ' ') from guests.outbox") ==
          "audit_entry_created audit_entry_created");
    CHECK(school.query_value("select count(*) from guests.outbox where body like '%" + id + "%'") == "0");
    school.run_matching_timer();
    school.run_matching_timer();
    CHECK(school.count_events("notification_requested") == "1");
    CHECK(school.query_value("select count(*) from guests.v_entitlements") == "0");
    CHECK(school.gateway.call(school.clara, "GET", "/v1/guests").text.find("true") == std::string::npos);

    const auto path = "/invitations/" +
                      school.query_value("select guest_id from guests.guests where email like 'anna%'") +
                      "/accept";
    CHECK(school.gateway.get(anna, "/invitations").text.contains(path));
    CHECK(school.gateway.post(school.clara, path, {}).status == 404);
    if (GENERATE(true, false))
        for (int i = 0; i < 2; ++i) // pressed twice
            CHECK(school.gateway.post(anna, path, {}).status == 303);
    else {
        school.verify_email(id);
        school.report_account_change(id);
    }
    CHECK(school.query_value("select user_id from guests.v_entitlements") == id);
    CHECK(school.count_events("entitlement_changed") == "1");
}

TEST_CASE("the number of guests per course is limited")
{
    guest_list_fixture school;
    school.sql("insert into guests.guests (guest_id, course_id, email)"
               " select gen_random_uuid(), 5, n || '@example.org' from generate_series(1, 10000) n");
    const auto more = school.gateway.call(
        school.clara, "POST", "/v1/guests", R"({"course_id": 5, "email": "new@example.org"})");
    CHECK(more.status == 409);
    CHECK(more.text.contains("can have up to 10000 guests"));
    CHECK(school.invite("7@example.org", "2090-01-31").status == 303);
}

TEST_CASE("invitations appear in a guest's data export and are erased with the account")
{
    guest_list_fixture school;
    const auto anna = school.add_student("anna@example.org");
    CHECK(school.invite("anna@example.org").status == 303);
    school.report_account_change(anna);
    CHECK(
        school.query_value(
            "select data->>'course_id' from accounts.v_personal_data where slice = 'guest-list' and user_id = '" +
            anna + "'") == "5");
    const auto other = school.add_user("anna@example.com");
    school.sql("update accounts.users set deleted_at = now() where id = '" + anna + "'");
    school.report_account_change(anna, other); // both were hers
    CHECK(school.query_value("select user_id from guests.guests") == other);
    school.sql("update accounts.users set deleted_at = now()");
    school.report_account_change(other);
    CHECK(school.query_value("select count(*) from guests.guests") == "0");
}

TEST_CASE("a guest sees the end date and can decline only their own invitation")
{
    guest_list_fixture school;
    site::visitor anna;
    anna.user_id = base::parse_uuid(school.add_student("anna@example.org")).value();
    anna.language = "en";
    anna.time_zone = "UTC";
    CHECK(school.invite("anna@example.org", "2090-01-31").status == 303);
    const auto page = school.gateway.get(anna, "/invitations").text;
    CHECK(page.find("Course 5") != page.npos);
    CHECK(page.find("31 January 2090") != page.npos);
    school.sql("insert into accounts.course_closures select user_id, course_id from guests.guests");
    CHECK_THAT(school.gateway.get(school.clara, "/admin/guests").text, Catch::Contains("course closed"));
    const auto path = "/invitations/" + school.query_value("select guest_id from guests.guests") + "/decline";
    CHECK(school.gateway.post(school.clara, path, {}).status == 404);
    CHECK(school.gateway.post(anna, path, {}).status == 303);
    CHECK(school.query_value("select count(*) from guests.guests") == "0");
    CHECK(school.count_events("entitlement_changed") == "2");
}

TEST_CASE("an email address entered by another author does not make the account a guest")
{
    guest_list_fixture school;
    const auto vera = school.add_user("vera@example.org", "user/" + base::to_string(base::new_uuid()));
    CHECK(school.invite("vera@example.org").status == 303);
    school.run_matching_timer();
    CHECK(school.count_events("entitlement_changed") == "0");
    CHECK(school.count_events("notification_requested") == "0");
    school.sql("update accounts.users set email = 'deleted', deleted_at = now() where id = '" + vera + "'");
    school.report_account_change(vera);
    // Erasing the account deletes the invitation to its address.
    CHECK(school.query_value("select count(*) from guests.guests") == "0");
    // An account that the inviting author created becomes a guest at once.
    school.add_user("egor@example.org", "user/" + base::to_string(school.clara.user_id));
    CHECK(school.invite("egor@example.org").status == 303);
    CHECK(school.count_events("entitlement_changed") == "1");
}

TEST_CASE("an invalid invitation shows an error beside the form and changes nothing")
{
    guest_list_fixture school;
    const auto wrong = school.invite("nobody");
    CHECK(wrong.status == 422);
    CHECK(wrong.text.find("value=\"nobody\"") != wrong.text.npos);
    CHECK(school.invite("anna@example.org", "2001-01-31").status == 422);
    CHECK(school.invite("anna@example.org", "", "6").status == 404); // somebody else's course
    CHECK(school.query_value("select count(*) from guests.guests") == "0");
}

TEST_CASE("a link admits guests up to its usage limit, and the author sees who joined")
{
    guest_list_fixture school;
    school.add_student("student@example.org");
    school.sql(
        "update accounts.users set first_name = 'Clara' where email like 'clara%';"
        "insert into learning.covers (course_id, cover_id, cover, url) values (5, gen_random_uuid(), 'x', 'x')");
    const auto page = school.create_link("2");
    const auto path = school.extract_invite_path(page);
    const auto anna = school.new_visitor("anna@example.org");
    const auto boris = school.new_visitor("boris@example.org");
    const auto vera = school.new_visitor("vera@example.org");
    const std::string entitled = "select count(*) from access.v_entitlements where course_id = 5";

    for (const auto* text : {"Clara invited you to “Course 5”", "/covers/", "%2Finvite%2F"})
        CHECK(school.page_contains(school.anonymous_visitor(), path, text));
    CHECK_FALSE(school.page_contains(anna, path, "Reviewers"));
    CHECK(school.query_value(entitled) == "0"); // viewing consumes no use
    CHECK(school.try_accept(anna, path));
    CHECK(school.try_accept(anna, path)); // pressed twice
    const auto alias = school.new_visitor("anna+2@example.org");
    CHECK_FALSE(school.try_accept(alias, path));
    CHECK(school.page_contains(alias, path, "has already been used"));
    CHECK(school.try_accept(boris, path));
    CHECK_FALSE(school.try_accept(vera, path));
    CHECK(school.page_contains(vera, path, "has already been used"));
    CHECK(school.page_contains(anna, path, "You have guest access"));
    CHECK(school.query_value(entitled) == "2");
    CHECK(school.count_events("entitlement_changed") == "2");
    CHECK(school.count_events("audit_entry_created") == "3");
    CHECK(school.page_contains(school.clara, page, "boris@example.org"));
    CHECK(school.page_contains(school.clara, "/admin/guests", "uses: 2 of 2"));
    CHECK(school.query_value(
              "select count(*) from guests.outbox where strpos(body, '" + path.substr(8) + "') > 0") == "0");

    // A guest who declines may come back, a removed guest may not, and their uses stay consumed.
    const auto id_of = [&](const site::visitor& viewer) {
        return school.query_value("select guest_id from guests.link_guests where user_id = '" +
                                  base::to_string(viewer.user_id) + "'");
    };
    const auto declines = "/invitations/" + id_of(anna) + "/decline";
    CHECK(school.page_contains(anna, "/invitations", declines));
    CHECK(school.gateway.post(boris, declines, {}).status == 404);
    CHECK(school.gateway.post(anna, declines, {}).status == 303);
    CHECK(school.gateway.post(school.clara, page + "/guests/" + id_of(boris) + "/remove", {}).status == 303);
    CHECK(school.query_value(entitled) == "0");
    CHECK(school.count_events("entitlement_changed") == "4");
    CHECK_FALSE(school.try_accept(vera, path));
    CHECK_FALSE(school.try_accept(boris, path));
    CHECK(school.try_accept(anna, path));
}

TEST_CASE("a disabled, expired or forged link grants no access, and is hidden from other authors")
{
    guest_list_fixture school;
    const auto page = school.create_link("5");
    const auto path = school.extract_invite_path(page);
    const auto anna = school.new_visitor("anna@example.org");
    CHECK(school.try_accept(anna, path));
    const auto boris = school.new_visitor("boris@example.org");
    auto forged = path;
    forged.back() = forged.back() == 'A' ? 'B' : 'A';
    for (const auto& wrong :
        {forged, path.substr(0, 30), "/invite/" + school.query_value("select link_id from guests.links")})
    {
        CHECK(school.gateway.get(boris, wrong).status == 404);
        CHECK(school.gateway.post(boris, wrong, {}).status == 404);
    }
    auto rival = school.clara;
    rival.authors_of = {6};
    CHECK(school.gateway.get(rival, page).status == 404);
    CHECK(school.gateway.post(rival, page + "/close", {}).status == 404);
    CHECK_FALSE(school.page_contains(rival, "/v1/guest-links", "Reviewers"));
    rival.roles.insert("support"); // read-only access to every course
    for (const auto& visible_path : {page, std::string("/v1/guest-links")}) {
        CHECK(school.page_contains(rival, visible_path, "Reviewers"));
        CHECK_FALSE(school.page_contains(rival, visible_path, path));
    }
    CHECK(school.gateway.post(rival, page + "/close", {}).status == 403);

    const std::string end = GENERATE("", "expires_at", "until");
    if (end.empty())
        CHECK(school.gateway.post(school.clara, page + "/close", {}).status == 303);
    else
        school.sql("update guests.links set " + end + " = now()");
    CHECK_FALSE(school.try_accept(boris, path));
    CHECK(school.page_contains(boris, path, "has expired"));
    CHECK(school.page_contains(anna, path, "You have guest access") == (end != "until"));
}

TEST_CASE("the last use of a link can't be taken twice")
{
    guest_list_fixture school;
    school.create_link("1");
    const auto link_id = base::parse_uuid(school.query_value("select link_id from guests.links")).value();
    const auto first = base::new_uuid();
    const auto second = GENERATE(true, false) ? first : base::new_uuid(); // a second tab, or somebody else
    site::actor by;
    by.principal = "test";
    const auto run_on_new_pool = [&](const std::function<void(db::transaction&)>& body) {
        boost::asio::io_context loop;
        db::pool pool{loop.get_executor(), school.settings_as("guest-list")};
        testkit::run(loop, [&]() -> async::task<void> {
            co_await pool.start();
            co_await pool.transact(body);
            co_await pool.stop();
        });
    };
    std::future<void> other;
    bool has_waited = false;
    run_on_new_pool([&](db::transaction& tx) {
        redeem_link(tx, by, first, link_id);
        other = std::async(std::launch::async, [&] {
            run_on_new_pool([&](db::transaction& later) { redeem_link(later, by, second, link_id); });
        });
        // This transaction commits only when the other one is waiting for its lock.
        has_waited = testkit::eventually(std::chrono::seconds(10), [&] {
            return school.query_number(
                       "select count(*) from pg_locks where not granted and pid in (select pid from pg_locks"
                       " where database = (select oid from pg_database where datname = current_database()))") >
                   0;
        });
    });
    other.get();
    CHECK(has_waited);
    CHECK(school.query_value("select string_agg(user_id::text, ' ') from guests.link_guests") ==
          base::to_string(first));
    CHECK(school.query_value("select use_count from guests.links") == "1");
}

TEST_CASE("the link form reports validation errors, and creates one link when submitted twice")
{
    guest_list_fixture school;
    const auto nonce = base::to_string(base::new_uuid());
    const auto send = [&](const char* course, const char* usage_limit, const char* expires) {
        return school.gateway.post(school.clara, "/admin/guests/new-link",
            {{"course", course}, {"usage_limit", usage_limit}, {"expires", expires}, {"until", "2090-01-31"},
                {"nonce", nonce}});
    };
    CHECK(send("5", "0", "").status == 422);
    CHECK(send("5", "1001", "").text.contains("value=\"1001\""));
    CHECK(send("5", "3", "2001-01-31").text.contains("must be today or later"));
    CHECK(send("6", "3", "").status == 404);
    for (int i = 0; i < 2; ++i)
        CHECK(send("5", "3", "2089-01-31").status == 303);
    CHECK(school.query_value(
              "select string_agg(expires_at::date || ' ' || until::date, ',') from guests.links") ==
          "2089-02-01 2090-02-01");
    school.sql("insert into guests.links (link_id, course_id, name, usage_limit)"
               " select gen_random_uuid(), 5, '', 1 from generate_series(2, 200)");
    CHECK(
        school.gateway.call(school.clara, "POST", "/v1/guest-links", R"({"course_id": 5, "usage_limit": 1})")
            .text.contains("up to 200"));
}

TEST_CASE(
    "an invitation's page is the same whether or not the address has an account, and its link admits one")
{
    guest_list_fixture school;
    const auto anna = school.new_visitor("anna@example.org");
    std::vector<std::string> pages, paths, texts;
    for (const std::string email : {"anna@example.org", "olga@example.org"}) {
        pages.emplace_back(school.invite(email).headers.get("Location").value());
        school.run_matching_timer();
        paths.push_back(school.extract_invite_path(pages.back()));
        auto text = school.gateway.get(school.clara, pages.back()).text;
        for (const auto& own : {email, paths.back()})
            while (text.find(own) != text.npos)
                text.erase(text.find(own), own.size());
        texts.push_back(text);
    }
    CHECK(texts[0] == texts[1]);
    CHECK(texts[0].contains("the invitation yourself"));
    CHECK_FALSE(school.page_contains(school.anonymous_visitor(), paths[1], "olga@"));

    const auto at_home = school.new_visitor("olga@home.example.org");
    CHECK(school.try_accept(at_home, paths[1]));
    CHECK_FALSE(school.try_accept(anna, paths[1]));
    CHECK(school.page_contains(school.clara, pages[1], "olga@home.example.org"));

    school.verify_email(base::to_string(anna.user_id)); // on the way from the link, before the event has come
    CHECK(school.page_contains(anna, paths[0], "You have guest access"));
    CHECK(school.query_value("select count(*) from guests.v_entitlements") == "2");
    school.sql("delete from guests.guests");
    CHECK(school.gateway.get(anna, paths[0]).status == 404);
}

TEST_CASE("guests and link creators are exported, follow account merges, and are erased")
{
    guest_list_fixture school;
    school.add_student("student@example.org");
    const auto both = school.extract_invite_path(school.create_link("2"));
    const auto anna = school.new_visitor("anna@example.org");
    const auto again = school.new_visitor("anna@example.com");
    CHECK(school.try_accept(anna, both));
    CHECK(school.try_accept(again, both));
    CHECK(school.try_accept(anna, school.extract_invite_path(school.create_link("1"))));
    const std::string known = "select count(*) from accounts.v_personal_data where slice = 'guest-list'";
    CHECK(school.query_value(known) == "5");
    const auto source = base::to_string(anna.user_id);
    const auto target = base::to_string(again.user_id);
    school.sql("update accounts.users set deleted_at = now() where id = '" + source + "'");
    school.report_account_change(source, target);
    CHECK(school.query_value("select string_agg(user_id::text, ' ') from guests.v_entitlements") ==
          target + " " + target);
    school.sql("update accounts.users set deleted_at = now()");
    school.report_account_change(target);
    school.report_account_change(base::to_string(school.clara.user_id));
    CHECK(school.query_value(known) == "0");
    CHECK(school.query_value("select sum(use_count) from guests.links") == "3");
}

TEST_CASE("API responses match openapi.yaml")
{
    guest_list_fixture school;
    const testkit::openapi api("services/guest-list/openapi.yaml");
    std::set<std::string> declared;
    for (const auto& r : slices::find("guest-list").routes)
        if (r.open_to == slices::audience::tools)
            declared.insert(r.method + " " + r.path);
    CHECK(api.operations() == declared);

    const std::string params =
        api.root()["paths"]["/v1/guests"]["post"]["requestBody"]["content"]["application/json"]["example"]
            .dump();
    // No such course here.
    CHECK(school.gateway.call(testkit::admin_token_visitor(), "POST", "/v1/guests", params).status == 404);
    const auto created = school.gateway.call(testkit::admin_token_visitor(), "POST", "/v1/guests",
        R"({"course_id": 5, "email": "reviewer@example.org"})");
    CHECK(created.status == 201);
    CHECK(api.validate_response("POST", "/v1/guests", created.status, nlohmann::json::parse(created.text)) ==
          "");
    const auto all = school.gateway.call(school.clara, "GET", "/v1/guests");
    CHECK(api.validate_response("GET", "/v1/guests", all.status, nlohmann::json::parse(all.text)) == "");
    const auto id = nlohmann::json::parse(created.text)["guest_id"].get<std::string>();
    CHECK(school.gateway.call(school.clara, "DELETE", "/v1/guests/" + id).status == 204);

    const auto ask = [&](const std::string& method, const std::string& route, const std::string& target,
                         int status, const std::string& body = "") {
        const auto reply = school.gateway.call(school.clara, method, target, body);
        CHECK(reply.status == status);
        const auto response = nlohmann::json::parse(reply.text);
        CHECK(api.validate_response(method, route, reply.status, response) == "");
        return response;
    };
    const std::string all_links = "/v1/guest-links";
    CHECK(ask("POST", all_links, all_links, 400, R"({"course_id": 5, "usage_limit": 0})").at("field") ==
          "usage_limit");
    const auto link = ask("POST", all_links, all_links, 201, R"({"course_id": 5, "usage_limit": 2})");
    const auto url = link.at("url").get<std::string>();
    CHECK(school.try_accept(
        school.new_visitor("telegram-7@no-mail.invalid"), url.substr(url.find("/invite/"))));
    const auto link_path = all_links + "/" + link.at("link_id").get<std::string>();
    const auto link_guest = ask("GET", all_links + "/{id}", link_path, 200).at("guests").at(0);
    CHECK(link_guest.at("email").is_null());
    CHECK(school.gateway
              .call(school.clara, "DELETE",
                  link_path + "/guests/" + link_guest.at("guest_id").get<std::string>())
              .status == 204);
    CHECK(school.query_value("select count(*) from guests.v_entitlements") == "0");
    CHECK(school.gateway.call(school.clara, "DELETE", link_path).status == 204);
    CHECK(ask("GET", all_links, all_links, 200).at("links").at(0).at("state") == "disabled");
}

TEST_CASE(
    "a team member needs the free access permission to invite guests, and discovers no accounts", "[team]")
{
    guest_list_fixture school;
    school.add_student("anna@example.net");
    const auto invites = [&](const std::vector<std::string>& rights) {
        school.sql("delete from guests.guests");
        const auto member = testkit::team_member(school, 5, rights);
        school.gateway.call(member, "POST", "/v1/guests", R"({"course_id": 5, "email": "anna@example.net"})");
        return school.query_value(
            "select case when user_id is null then 'waits' else 'open' end from guests.guests");
    };
    CHECK(invites({"students", "homework", "course", "sales"}) == "(none)");
    CHECK(invites({"free_access"}) == "waits");
    CHECK(invites({"free_access", "students"}) == "open");
}

TEST_CASE("an admin's invite link closes when the admin gets a role that cannot give access")
{
    const std::string role = GENERATE("support", "ops");
    guest_list_fixture school;
    school.sql(R"(
    update accounts.user_roles set role = 'admin', course_id = null;
    insert into guests.links (link_id, course_id, name, made_by, usage_limit)
      select gen_random_uuid(), 5, '', user_id, 1 from accounts.user_roles)");
    CHECK(school.query_value("select guests.state_of(l) from guests.links l") == "open");
    school.sql("update accounts.user_roles set role = '" + role + "'");
    CHECK(school.query_value("select guests.state_of(l) from guests.links l") == "closed");
}
