#include "running_gateway.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("a user is created with a generated code that is returned once and never again")
{
    const testkit::captured_log log(log::level::trace);
    running_gateway gateway;
    const auto created = gateway.call("POST", "/v1/users",
        R"({"email": " Anna@Example.org ", "first_name": "Anna", "last_name": "Petrova", "stepik_user_id": 900, "locale": "uk"})");
    REQUIRE(created.status == 201);
    const auto id = created.at("/id");
    const auto code = created.at("/boom_code");
    CHECK(code.size() == 9);
    CHECK(created.at("/email") == "Anna@Example.org");
    CHECK(created.at("/locale") == "uk");
    CHECK(created.at("/role") == "student");
    CHECK(created.at("/boom_code_version") == "1");

    const auto found = gateway.call("GET", "/v1/users/" + id);
    CHECK(found.status == 200);
    CHECK_FALSE(found.has("/boom_code"));
    CHECK(found.at("/has_boom_code") == "true");
    CHECK(found.at("/stepik_user_id") == "900");

    // At rest it is an HMAC for this row.
    CHECK(gateway.query_value("select encode(initial_code_hmac, 'hex') from accounts.users") ==
          base::to_hex(gateway.keys().hmac("first_code", id + "/" + code)));
    CHECK(!gateway.database_snapshot().contains(code));
    CHECK_FALSE(log.has(code));

    const auto event = gateway.last_event("account_linked");
    CHECK(event.at("/subject") == "user/" + id);
    CHECK(event.at("/data") == R"({"stepik_user_id":900,"user_id":")" + id + "\"}");
    const auto audit = gateway.last_audit();
    CHECK(audit.at("/action") == "user.create");
    CHECK(audit.at("/target") == "user/" + id);
    CHECK(audit.at("/before") == "null");
    CHECK(audit.at("/after/email") == "Anna@Example.org");
}

TEST_CASE("a code that was given is kept and not returned")
{
    running_gateway gateway;
    const auto created =
        gateway.call("POST", "/v1/users", R"({"email": "a@example.org", "boom_code": "123-456-789"})");
    REQUIRE(created.status == 201);
    CHECK_FALSE(created.has("/boom_code"));
    CHECK(
        gateway.call("POST", "/v1/users", R"({"email": "b@example.org", "boom_code": "123456789"})").status ==
        201);
    CHECK_FALSE(gateway.last_event("account_linked").has("/data/stepik_user_id"));
}

TEST_CASE("a bad field of a new user is rejected with its field name and changes nothing")
{
    running_gateway gateway;
    REQUIRE(gateway
                .call("POST", "/v1/users",
                    R"({"email": "anna@example.org", "stepik_user_id": 900, "boom_code": "123456789"})")
                .status == 201);
    const auto before = gateway.database_snapshot();
    struct row
    {
        const char* field;
        std::string value;
        const char* refusal;
    };
    const std::vector<row> rows{
        {"email", R"("boris")", "400 invalid_value email"},
        {"email", R"(null)", "400 missing_field email"},
        {"email", R"("ANNA@EXAMPLE.ORG")", "409 duplicate email"},
        {"last_name", R"([])", "400 wrong_type last_name"},
        {"stepik_user_id", R"(0)", "400 invalid_value stepik_user_id"},
        {"stepik_user_id", R"("900")", "400 wrong_type stepik_user_id"},
        {"stepik_user_id", R"(900)", "409 duplicate stepik_user_id"},
        {"boom_code", R"("12345678")", "400 invalid_value boom_code"},
        {"boom_code", R"(123456780)", "400 wrong_type boom_code"},
        {"locale", R"("de")", "400 invalid_value locale"},
        {"role", R"("author")", "400 unknown_field role"},
        {"first_name", "\"" + std::string(101, 'x') + "\"", "400 invalid_value first_name"},
    };
    for (const auto& row : rows) {
        INFO(row.field << " " << row.value);
        const auto body = with_member(R"({"email": "boris@example.org"})", row.field, row.value);
        CHECK(gateway.call("POST", "/v1/users", body).error_summary() == row.refusal);
    }
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("concurrent creations with the same email create one user")
{
    running_gateway gateway;
    const std::vector<std::string> four(4, "POST /v1/users");
    int created = 0;
    for (const auto& response : gateway.call_concurrently(four, R"({"email": "anna@example.org"})")) {
        created += response.status == 201 ? 1 : 0;
        if (response.status != 201)
            CHECK(response.error_summary() == "409 duplicate email");
    }
    CHECK(created == 1);
    CHECK(gateway.count_rows("accounts.users") == 1);
    CHECK(gateway.count_events("account_linked") == 1);
}

TEST_CASE("a user is changed field by field")
{
    running_gateway gateway;
    const auto id = gateway.add_user("anna@example.org");
    const auto path = "/v1/users/" + id;
    auto reply =
        gateway.call("PATCH", path, R"({"email": "anna.p@example.org", "last_name": "P", "locale": "en"})");
    CHECK(reply.status == 200);
    CHECK(reply.at("/email") == "anna.p@example.org");
    CHECK(reply.at("/locale") == "en");
    CHECK(gateway.count_events("account_linked") == 2); // from the creation, and for the email
    CHECK(gateway.call("PATCH", path, R"({"last_name": "Petrova"})").status == 200);
    CHECK(gateway.count_events("account_linked") == 2);

    SECTION("linking and unlinking Stepik publishes an event")
    {
        CHECK(gateway.call("PATCH", path, R"({"stepik_user_id": 900})").at("/stepik_user_id") == "900");
        CHECK(gateway.count_events("account_linked") == 3);
        CHECK(gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
        CHECK(gateway.call("PATCH", path, R"({"stepik_user_id": null})").at("/stepik_user_id") == "null");
        CHECK(gateway.count_events("account_linked") == 4);
    }
    SECTION("the Telegram ID can be set and cleared, and must be unique")
    {
        CHECK(gateway.call("PATCH", path, R"({"telegram_id": 77})").at("/telegram_id") == "77");
        const auto other = "/v1/users/" + gateway.add_user("boris@example.org");
        CHECK(gateway.call("PATCH", other, R"({"telegram_id": 77})").error_summary() ==
              "409 duplicate telegram_id");
        CHECK(gateway.call("PATCH", path, R"({"telegram_id": null})").at("/telegram_id") == "null");
    }
    SECTION("the same again leaves no trace")
    {
        const auto before = gateway.database_snapshot();
        CHECK(
            gateway.call("PATCH", path, R"({"email": "anna.p@example.org", "locale": "en"})").status == 200);
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("one's own email in another case is no duplicate")
    {
        CHECK(gateway.call("PATCH", path, R"({"email": "Anna.P@example.org"})").at("/email") ==
              "Anna.P@example.org");
    }
}

TEST_CASE("a bad change of a user is rejected with its field name and changes nothing")
{
    running_gateway gateway;
    gateway.add_user("boris@example.org", 901);
    const auto path = "/v1/users/" + gateway.add_user("anna@example.org");
    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("PATCH", path, R"({"email": "BORIS@example.org"})").error_summary() ==
          "409 duplicate email");
    CHECK(gateway.call("PATCH", path, R"({"stepik_user_id": 901})").error_summary() ==
          "409 duplicate stepik_user_id");
    CHECK(gateway.call("PATCH", path, R"({"stepik_user_id": -1})").error_summary() ==
          "400 invalid_value stepik_user_id");
    CHECK(gateway.call("PATCH", path, R"({"first_name": 1})").error_summary() == "400 wrong_type first_name");
    CHECK(gateway.call("PATCH", path, R"({"locale": "xx"})").error_summary() == "400 invalid_value locale");
    CHECK(gateway.call("PATCH", path, R"({"reason": "", "locale": "en"})").error_summary() ==
          "400 invalid_value reason");
    CHECK(gateway.call("PATCH", path, R"({"boom_code": "123456789"})").error_summary() ==
          "400 unknown_field boom_code");
    CHECK(gateway.call("PATCH", path, "{}").error_summary() == "400 missing_field email");
    CHECK(gateway.call("PATCH", "/v1/users/5", R"({"locale": "en"})").error_summary() ==
          "400 invalid_value id");
    const auto nobody = "/v1/users/" + base::to_string(base::new_uuid());
    CHECK(gateway.call("PATCH", nobody, R"({"locale": "en"})").error_summary() == "404 user_not_found id");
    CHECK(gateway.call("GET", nobody).error_summary() == "404 user_not_found id");
    CHECK(gateway.call("POST", nobody + "/rotate-code").error_summary() == "404 user_not_found id");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("a rotated code is returned once, and announced")
{
    running_gateway gateway;
    const auto created = gateway.call("POST", "/v1/users", R"({"email": "anna@example.org"})");
    const auto id = created.at("/id");
    const auto rotated =
        gateway.call("POST", "/v1/users/" + id + "/rotate-code", R"({"reason": "seen in a chat"})");
    REQUIRE(rotated.status == 200);
    const auto code = rotated.at("/boom_code");
    CHECK(code != created.at("/boom_code"));
    CHECK(rotated.at("/boom_code_version") == "2");
    CHECK(gateway.query_value("select boom_code_version from accounts.v_users") == "2");
    CHECK(gateway.last_event("boom_code_rotated").at("/data") == R"({"user_id":")" + id + "\"}");
    CHECK(gateway.last_audit().at("/action") == "user.rotate_code");
    CHECK(gateway.last_audit().at("/reason") == "seen in a chat");
    CHECK(!gateway.database_snapshot().contains(code));
    CHECK(gateway.call("POST", "/v1/users/" + id + "/rotate-code").status == 200); // a body is not needed
}

TEST_CASE("users are found by email, Stepik ID and search text")
{
    running_gateway gateway;
    const auto anna = gateway.add_user("Anna@example.org", 900);
    const auto boris = gateway.add_user("boris_x@example.org", 901);
    gateway.call("PATCH", "/v1/users/" + boris, R"({"first_name": "Борис", "last_name": "100%"})");
    const auto ids = [&](const std::string& query) {
        const auto reply = gateway.call("GET", "/v1/users" + query);
        REQUIRE(reply.status == 200);
        return reply.pluck("/users", "id");
    };
    CHECK(ids("") == std::vector<std::string>{boris, anna}); // the newest first
    CHECK(ids("?email=ANNA@example.org") == std::vector<std::string>{anna});
    CHECK(ids("?stepik_user_id=901") == std::vector<std::string>{boris});
    CHECK(ids("?q=example") == std::vector<std::string>{boris, anna});
    CHECK(ids("?q=901") == std::vector<std::string>{boris});
    CHECK(ids("?q=%D0%B1%D0%BE%D1%80%D0%B8%D1%81") == std::vector<std::string>{boris}); // борис
    CHECK(ids("?q=100%25") == std::vector<std::string>{boris});
    CHECK(ids("?q=s_x") == std::vector<std::string>{boris});
    CHECK(ids("?q=%25").size() == 1); // a percent sign is a percent sign
    CHECK(ids("?q=nobody").empty());
}

TEST_CASE("the user list is paginated")
{
    running_gateway gateway;
    std::vector<std::string> all;
    for (int i = 0; i < 5; ++i) {
        const auto id = base::to_string(base::new_uuid());
        all.push_back(id);
        gateway.sql("insert into accounts.users (id, email) values ('" + id + "', 'u" + std::to_string(i) +
                    "@example.org')");
    }
    std::sort(all.rbegin(), all.rend());
    std::vector<std::string> seen;
    std::string cursor;
    for (int pages = 1;; ++pages) {
        const auto reply =
            gateway.call("GET", "/v1/users?limit=2" + (cursor.empty() ? "" : "&cursor=" + cursor));
        for (const auto& id : reply.pluck("/users", "id"))
            seen.push_back(id);
        if (reply.at("/next_cursor") == "null") {
            CHECK(pages == 3);
            break;
        }
        cursor = reply.at("/next_cursor");
    }
    CHECK(seen == all);
    CHECK(gateway.call("GET", "/v1/users?limit=0").error_summary() == "400 invalid_value limit");
    CHECK(gateway.call("GET", "/v1/users?limit=501").error_summary() == "400 invalid_value limit");
    CHECK(gateway.call("GET", "/v1/users?limit=two").error_summary() == "400 invalid_value limit");
    CHECK(gateway.call("GET", "/v1/users?cursor=xyz").error_summary() == "400 invalid_value cursor");
    CHECK(gateway.call("GET", "/v1/users?email=x").error_summary() == "400 invalid_value email");
    CHECK(gateway.call("GET", "/v1/users?stepik_user_id=x").error_summary() ==
          "400 invalid_value stepik_user_id");
}
