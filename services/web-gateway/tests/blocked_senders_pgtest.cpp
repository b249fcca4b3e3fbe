#include "classroom_fixture.hpp"

using namespace coursegate::web_gateway::tests;

TEST_CASE("a person sees the blocked senders, also in their data, and unblocks one at a time")
{
    classroom school;
    for (const std::string senders : {"course/5,user/bob", "course/6,user/eve"})
        school.gateway.sql("insert into accounts.blocked_senders select '" + school.anna + "', unnest('{" +
                           senders + "}'::text[])");
    REQUIRE(school.browser.sign_in("anna@example.org", "123456789").status == 303);
    CHECK(school.browser.get("/profile/blocked-senders").contains("Unblock"));
    CHECK(school.browser.get("/profile/export").contains("blocked_at"));
    CHECK(school.browser
              .post("/profile/blocked-senders", {{"csrf", school.browser.csrf()}, {"sender", "course/5"}})
              .status == 303);
    CHECK(school.gateway.query_value(
              "select string_agg(sender, ' ' order by sender) from accounts.blocked_senders") ==
          "course/6 user/eve");
}

TEST_CASE("a block holds for the whole mailbox, and only its owner lifts it")
{
    classroom school;
    const auto alias = school.gateway.add_user("Anna+1@example.org");
    school.gateway.sql("update accounts.users set created_by = 'user/bob' where id = '" + alias + "'");
    SECTION("set by another account")
    {
        school.gateway.sql("insert into accounts.blocked_senders values ('" + alias + "', 'course/5')");
    }
    SECTION("set from an invitation")
    {
        school.gateway.sql(
            "insert into accounts.invitation_emails (invitee_id, host_id, senders, mailbox_id, is_refused)"
            " values (gen_random_uuid(), gen_random_uuid(), '{course/5}', md5('anna@example.org')::uuid, true)");
    }
    REQUIRE(school.browser.sign_in("anna@example.org", "123456789").status == 303);
    for (const bool is_verified : {false, true}) {
        CHECK(school.browser.get("/profile/blocked-senders").contains("course/5") == is_verified);
        school.browser.post(
            "/profile/blocked-senders", {{"csrf", school.browser.csrf()}, {"sender", "course/5"}});
        CHECK(school.gateway.count_rows("accounts.v_blocked_senders") == (is_verified ? 0 : 2));
        school.gateway.sql(
            "update accounts.users set email_verified_at = now() where id = '" + school.anna + "'");
    }
}
