#include "running_gateway.hpp"

#include "purge.hpp"

#include "coursegate/testkit/openapi.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("/v1 requires the token, and the health check does not", "[with-all]")
{
    running_gateway gateway;
    for (const auto& operation : testkit::openapi::instance().operations()) {
        const auto space = operation.find(' ');
        auto target = operation.substr(space + 1);
        for (auto at = target.find('{'); at != target.npos; at = target.find('{'))
            target.replace(at, target.find('}') - at + 1, "1");
        if (target == "/healthz")
            continue;
        INFO(operation);
        const auto none = gateway.call(operation.substr(0, space), target, "", {}, /*with_token=*/false);
        CHECK(none.error_summary() == "401 unauthorized ");
        const bool is_me_route = target.starts_with("/v1/me/") || target == "/v1/me";
        const bool by_session = is_me_route && operation.starts_with("GET ");
        CHECK(none.headers.get("WWW-Authenticate") ==
              (by_session ? "Cookie realm=\"coursegate\"" : "Bearer realm=\"coursegate\""));
        if (is_me_route)
            CHECK(gateway.call(operation.substr(0, space), target).error_summary() == "401 unauthorized ");
    }
    for (const auto* header : {"Bearer wrong", "Bearer ", "Bearer test-admin-token-012",
             "test-admin-token-0123", "Basic test-admin-token-0123", "Bearer test-admin-token-01234"})
        CHECK(
            gateway.call("GET", "/v1/users", "", {{"Authorization", header}}, /*with_token=*/false).status ==
            401);
    CHECK(gateway
              .call("GET", "/v1/users", "", {{"Authorization", std::string("Bearer ") + token}},
                  /*with_token=*/false)
              .status == 200);
}

TEST_CASE("bodies are read strictly")
{
    running_gateway gateway;
    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("POST", "/v1/users", "{\"email\": ").error_summary() == "400 invalid_json ");
    CHECK(gateway.call("POST", "/v1/users", "[]").error_summary() == "400 invalid_json ");
    CHECK(gateway.call("POST", "/v1/users", "\"a@b.org\"").error_summary() == "400 invalid_json ");
    CHECK(gateway.call("POST", "/v1/users", "{\"email\": \"\xFF@b.org\"}").error_summary() ==
          "400 invalid_json ");
    CHECK(gateway.call("POST", "/v1/users", "").error_summary() == "400 missing_field email");
    CHECK(gateway.call("POST", "/v1/users", R"({"email": 5})").error_summary() == "400 wrong_type email");
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "a@b.org", "emial": "x"})").error_summary() ==
          "400 unknown_field emial");
    CHECK(gateway.call("POST", "/v1/users", "{\"email\":\"a@b.org\",\"stepik_user_id\":18446744073709551615}")
              .error_summary() == "400 invalid_value stepik_user_id");
    CHECK(
        gateway.call("POST", "/v1/users", "{\"email\":\"a@b.org\",\"stepik_user_id\":1.5}").error_summary() ==
        "400 wrong_type stepik_user_id");
    CHECK(gateway.call("GET", "/v1/users?emial=a@b.org").error_summary() == "400 unknown_field emial");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("a broken body's content is not repeated in the response")
{
    running_gateway gateway;
    const auto reply = gateway.call("PUT", "/v1/courses/5", "{\"stepik_client_secret\": hush-hush}");
    CHECK(reply.error_summary() == "400 invalid_json ");
    CHECK(!reply.text.contains("hush"));
}

TEST_CASE("a write with an idempotency key happens once and both callers get the same response")
{
    running_gateway gateway;
    const std::string body = R"({"email": "anna@example.org"})";
    const auto first = gateway.call("POST", "/v1/users", body, {{"Idempotency-Key", "one"}});
    REQUIRE(first.status == 201);
    CHECK_FALSE(first.headers.get("Idempotent-Replayed"));
    const auto second = gateway.call("POST", "/v1/users", body, {{"Idempotency-Key", "one"}});
    CHECK(second.status == 201);
    CHECK(second.text == first.text); // the generated code too
    CHECK(second.headers.get("Idempotent-Replayed") == "true");
    CHECK(gateway.count_rows("accounts.users") == 1);
    CHECK(gateway.count_rows("accounts.audit_log") == 1);
    CHECK(gateway.count_events("account_linked") == 1);
    // The stored response holds a code: it is encrypted.
    CHECK(gateway.query_value("select position(convert_to('" + first.at("/boom_code") +
                              "', 'UTF8') in response_ciphertext) from accounts.idempotency_keys") == "0");

    SECTION("another body or route under the same key is rejected")
    {
        const auto before = gateway.database_snapshot();
        CHECK(gateway.call("POST", "/v1/users", R"({"email": "b@example.org"})", {{"Idempotency-Key", "one"}})
                  .error_summary() == "409 idempotency_key_reused Idempotency-Key");
        CHECK(gateway.call("POST", "/v1/syncs", body, {{"Idempotency-Key", "one"}}).status >= 400);
        CHECK(gateway.database_snapshot() == before);
    }
    SECTION("another key is another request")
    {
        CHECK(gateway.call("POST", "/v1/users", body, {{"Idempotency-Key", "two"}}).error_summary() ==
              "409 duplicate email");
    }
    SECTION("after a day the key is free again")
    {
        gateway.sql("update accounts.idempotency_keys set created_at = now() - interval '25 hours'");
        CHECK(gateway.call("POST", "/v1/users", R"({"email": "b@example.org"})", {{"Idempotency-Key", "one"}})
                  .status == 201);
    }
}

TEST_CASE("a refused write does not use up its idempotency key")
{
    running_gateway gateway;
    gateway.add_user("anna@example.org");
    const std::vector<std::pair<std::string, std::string>> key{{"Idempotency-Key", "one"}};
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "anna@example.org"})", key).status == 409);
    CHECK(gateway.count_rows("accounts.idempotency_keys") == 0);
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "boris@example.org"})", key).status == 201);
}

TEST_CASE("several requests under one key at the same moment do the work once")
{
    running_gateway gateway;
    const std::vector<std::string> four(4, "POST /v1/users");
    const auto replies =
        gateway.call_concurrently(four, R"({"email": "anna@example.org"})", {{"Idempotency-Key", "one"}});
    for (const auto& r : replies) {
        CHECK(r.status == 201);
        CHECK(r.text == replies[0].text);
    }
    CHECK(gateway.count_rows("accounts.users") == 1);
}

TEST_CASE("the audit row says who, for whom, what, on what, why and in which request")
{
    running_gateway gateway;
    const auto id = gateway.add_user("anna@example.org");
    const auto reply =
        gateway.call("PATCH", "/v1/users/" + id, R"({"first_name": "Анна", "reason": "she asked for it"})",
            {{"X-Actor", "olga@example.org"}, {"X-Request-Id", "req-42"},
                {"traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}});
    REQUIRE(reply.status == 200);
    const auto row = gateway.last_audit();
    CHECK(row.at("/actor") == "admin-token");
    CHECK(row.at("/on_behalf_of") == "olga@example.org");
    CHECK(row.at("/action") == "user.change");
    CHECK(row.at("/target") == "user/" + id);
    CHECK(row.at("/reason") == "she asked for it");
    CHECK(row.at("/request_id") == "req-42");
    CHECK(row.at("/before/first_name") == "");
    CHECK(row.at("/after/first_name") == "Анна");

    const auto linked = gateway.call("PATCH", "/v1/users/" + id, R"({"stepik_user_id": 900})",
        {{"X-Request-Id", "req-43"},
            {"traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}});
    REQUIRE(linked.status == 200);
    const auto event = gateway.last_event("account_linked");
    CHECK(event.at("/correlationid") == "req-43");
    CHECK(event.at("/traceparent") == "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    CHECK(event.at("/source") == "/web-gateway");
}

TEST_CASE("an actor that is no line of text is rejected")
{
    running_gateway gateway;
    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "a@b.org"})", {{"X-Actor", std::string(101, 'x')}})
              .error_summary() == "400 invalid_value X-Actor");
    CHECK(
        gateway.call("POST", "/v1/users", R"({"email": "a@b.org"})", {{"X-Actor", "\xFF"}}).error_summary() ==
        "400 invalid_value X-Actor");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("while the database is down the response is 503 with a sentence, and it recovers by itself")
{
    running_gateway gateway;
    gateway.add_user("anna@example.org");
    gateway.cut_connections(/*shut_out=*/true);
    const auto away = gateway.call("GET", "/v1/users");
    CHECK(away.error_summary() == "503 database_unavailable ");
    CHECK(away.headers.get("Retry-After"));
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "boris@example.org"})").status == 503);
    gateway.allow_connections();
    CHECK(testkit::eventually(
        std::chrono::seconds(5), [&] { return gateway.call("GET", "/v1/users").status == 200; }));
    CHECK(gateway.count_rows("accounts.users") == 1);
}

TEST_CASE("the purge removes only expired rows")
{
    running_gateway gateway;
    gateway.sql(R"(
    insert into accounts.event_log (event_id, event, type, recorded_at) values
      (gen_random_uuid(), '{}', 'old', now() - interval '31 days'),
      (gen_random_uuid(), '{}', 'young', now() - interval '29 days');
    insert into accounts.requests (request_id, kind, course_id, actor, requested_at) values
      (gen_random_uuid(), 'sync', 1, 'old', now() - interval '31 days'),
      (gen_random_uuid(), 'sync', 1, 'young', now());
    insert into accounts.idempotency_keys (caller, key, route, body_hash, created_at) values
      ('a', 'old', 'r', '', now() - interval '25 hours'), ('a', 'young', 'r', '', now());)");
    gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(gateway.db()); });
    CHECK(gateway.query_value("select string_agg(type, ',') from accounts.event_log") == "young");
    CHECK(gateway.query_value("select string_agg(actor, ',') from accounts.requests") == "young");
    CHECK(gateway.query_value("select string_agg(key, ',') from accounts.idempotency_keys") == "young");
}
