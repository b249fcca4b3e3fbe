// Daily quotas on what a user can make the gateway store or send.
#include "classroom_fixture.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"
#include "purge.hpp"
#include "storage/daily_limits.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/request_error.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

void add_audit_rows(classroom& school, const std::string& action, const std::string& target, int count)
{
    school.gateway.sql(
        "insert into accounts.audit_log (request_id, actor, action, target) select '', 'user/" + school.anna +
        "', '" + action + "', " + target + " from generate_series(1, " + std::to_string(count) + ") n");
}

// The error's message; empty: there is none.
std::string error_message_of(classroom& school, const std::function<void(db::transaction&)>& body)
{
    std::string out;
    school.gateway.run([&]() -> async::task<void> {
        try {
            co_await school.gateway.db().transact(body);
        }
        catch (const coursegate::site::request_error& error) {
            out = error.message();
        }
    });
    return out;
}

} // namespace

TEST_CASE("a user over the daily write quota cannot make changes, but can read and secure the account")
{
    classroom school;
    REQUIRE(school.browser.sign_in("anna@example.org", "123456789").status == 303);
    const auto csrf = school.browser.csrf();
    const auto key = school.create_api_key(school.anna, {"me"});
    add_audit_rows(school, "user.change", "'user/x'", 300);
    school.gateway.run([&]() -> async::task<void> {
        school.gateway.wiring().user_limits.writes.set_limit(school.gateway.db(), 100'000);
        co_return;
    });
    const auto change = [&] {
        return school.browser.post(
            "/profile/notifications", {{"csrf", csrf}, {"quiet_from", ""}, {"quiet_to", ""}});
    };
    for (int i = 1; i < write_quota::writes_between_checks; ++i)
        REQUIRE(change().status == 303);
    const auto page = change();
    CHECK(page.status == 409);
    CHECK(page.contains("too many changes in the last 24 hours"));

    test_browser program(school.gateway);
    const header_list by_key{{"Authorization", "Bearer " + key}, {"Content-Type", "application/json"}};
    CHECK(program.send("PATCH", "/v1/me", R"({"first_name": "Ann"})", by_key).contains("limit_reached"));
    CHECK(school.browser.get("/dashboard").status == 200);
    const auto key_id = school.gateway.query_value("select key_id from accounts.api_keys");
    CHECK(school.browser.post("/profile/api-keys/revoke", {{"csrf", csrf}, {"key", key_id}}).status < 400);
    CHECK(school.browser.post("/logout", {{"csrf", csrf}}).status == 303);
}

TEST_CASE("stored responses, staff sign-in links and sessions are limited")
{
    classroom school;
    const auto anna = base::parse_uuid(school.anna).value();
    const auto key = school.create_api_key(school.anna, {"me"});
    const auto change = [&](const std::string& idempotency_key) {
        const header_list headers{{"Authorization", "Bearer " + key}, {"Content-Type", "application/json"},
            {"Idempotency-Key", idempotency_key}};
        return test_browser(school.gateway).send("PATCH", "/v1/me", R"({"first_name": "Ann"})", headers);
    };
    CHECK(change("first").status == 200);
    school.gateway.sql(
        "insert into accounts.idempotency_keys (caller, key, route, body_hash, status, response_ciphertext) values ('user/" +
        school.anna + "', 'large', '', '', 200, repeat('a', 20000000)::bytea)");
    CHECK(change("second").contains("limit_reached"));
    CHECK(change("first").header("Idempotent-Replayed") == "true");

    site::actor by;
    by.principal = "user/" + school.anna;
    const auto boris = base::new_uuid();
    const auto link_for_boris = [&](db::transaction& tx) { require_sign_in_link_quota(tx, by, boris); };
    const auto link_for_another = [&](db::transaction& tx) {
        require_sign_in_link_quota(tx, by, base::new_uuid());
    };
    const auto link_for_anna = [&](db::transaction& tx) { require_sign_in_link_quota(tx, by, anna); };
    CHECK(error_message_of(school, link_for_anna).empty());
    school.gateway.sql(
        "insert into accounts.blocked_senders values ('" + school.anna + "', '" + by.principal + "')");
    CHECK_FALSE(error_message_of(school, link_for_anna).empty());
    add_audit_rows(school, "sign_in_link.create", "'user/" + base::to_string(boris) + "'", 10);
    CHECK_FALSE(error_message_of(school, link_for_boris).empty());
    CHECK(error_message_of(school, link_for_another).empty());
    add_audit_rows(school, "sign_in_link.create", "'user/' || n", 90);
    CHECK_FALSE(error_message_of(school, link_for_another).empty());

    REQUIRE(school.browser.sign_in("anna@example.org", "123456789").status == 303);
    school.gateway.sql(R"(
    insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, last_seen_at, expires_at)
    select gen_random_uuid(), sha256(n::text::bytea), user_id, signed_in_by, now() - interval '1 day', expires_at
    from accounts.sessions, generate_series(1, 250) n)");
    school.gateway.run([&] { return purge_expired_rows(school.gateway.db()); });
    CHECK(school.gateway.count_rows("accounts.sessions") == 200);
    CHECK(school.browser.is_signed_in());
}
