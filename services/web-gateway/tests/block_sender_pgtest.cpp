#include "fake_identity_providers.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("the link in a notification blocks its sender by a button, without a sign-in")
{
    site_with_providers fixture;
    const std::string token = "7d444840-9dc0-41d1-b245-5ffdce74fad2";
    fixture.gateway.sql(
        "with u as (insert into accounts.users (id, email) values (gen_random_uuid(), 'v@example.org') returning id)"
        " insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted, token)"
        " select id, 'guest/course/5', 5, '{user/bob,course/5}', true, true, '" +
        token + "' from u");
    auto browser = fixture.new_browser();
    CHECK(browser.get("/block-sender?token=" + token).hidden_field("token") == token);
    for (const std::string wrong : {"x", "00000000-9dc0-41d1-b245-5ffdce74fad2"}) {
        CHECK(browser.get("/block-sender?token=" + wrong).status == 404);
        CHECK(browser.post("/block-sender", {{"token", wrong}}).status == 404);
    }
    CHECK(fixture.gateway.count_rows("accounts.v_blocked_senders") == 0);
    for (int i = 0; i < 2; ++i)
        CHECK(browser.post("/block-sender", {{"token", token}}).status == 200);
    CHECK(fixture.gateway.count_rows("accounts.v_blocked_senders") == 2);
}
