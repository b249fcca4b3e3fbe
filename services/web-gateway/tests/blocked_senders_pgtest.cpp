#include "classroom_fixture.hpp"

using namespace coursegate::web_gateway::tests;

TEST_CASE("a person sees the blocked senders, also in their data, and unblocks one at a time")
{
    classroom c;
    for (const std::string senders : {"course/5,user/bob", "course/6,user/eve"})
        c.g.sql("insert into accounts.blocked_senders select '" + c.anna + "', unnest('{" + senders +
                "}'::text[])");
    REQUIRE(c.b.sign_in("anna@example.org", "123456789").status == 303);
    CHECK(c.b.get("/profile/blocked-senders").contains("Unblock"));
    CHECK(c.b.get("/profile/export").contains("blocked_at"));
    CHECK(c.b.post("/profile/blocked-senders", {{"csrf", c.b.csrf()}, {"sender", "course/5"}}).status == 303);
    CHECK(c.g.query_value("select string_agg(sender, ' ' order by sender) from accounts.blocked_senders") ==
          "course/6 user/eve");
}
