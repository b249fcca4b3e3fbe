// Accounts are linked to the students whom stepik-sync has found by their email, and nothing that is linked changes.
#include "storage/people/stepik_matches.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

constexpr const char* ann = "00000000-0000-0000-0000-00000000000a";
constexpr const char* author = "00000000-0000-0000-0000-0000000000aa";

struct roster : testkit::database
{
    roster()
    {
        sql("insert into accounts.users (id, email) values ('" + std::string(ann) + "', 'ann@example.org')");
    }

    stepik_match_outcome simulate_email_match(
        std::int64_t stepik_user_id, base::time_point as_of = base::now() + std::chrono::seconds(1))
    {
        sql("insert into learning.email_lookups (user_id, course_id, account_updated_at, looked_up_at, outcome,"
            " stepik_user_id) values ('" +
            std::string(ann) + "', 5, now(), now(), 'found', " + std::to_string(stepik_user_id) +
            ") on conflict (user_id, course_id) do update set stepik_user_id = excluded.stepik_user_id");
        return deliver_match(stepik_user_id, as_of);
    }
    stepik_match_outcome deliver_match(std::int64_t stepik_user_id, base::time_point as_of)
    {
        events::stepik_account_found event;
        event.user_id = base::parse_uuid(ann).value();
        event.course_id = 5;
        event.stepik_user_id = stepik_user_id;
        event.account_updated_at = as_of;
        return owner().transact([&](db::transaction& tx) {
            tx.exec_script("set local search_path = accounts, catalog");
            return apply_stepik_match(tx, event);
        });
    }
    std::string linked_stepik_id()
    {
        return query_value("select stepik_user_id from accounts.users where email = 'ann@example.org'");
    }
};

} // namespace

TEST_CASE_METHOD(roster, "a Stepik user matched by email is linked once, and an event is published")
{
    CHECK(simulate_email_match(900) == stepik_match_outcome::linked);
    CHECK(linked_stepik_id() == "900");
    CHECK(query_value("select actor || ' ' || reason from accounts.audit_log") ==
          "stepik-sync matched by email among the students of course 5");
    CHECK(query_value("select count(*) from accounts.outbox where type = 'account_linked'") == "1");
    CHECK(simulate_email_match(900) == stepik_match_outcome::obsolete); // the message again
    // A later match of the same email with another Stepik user changes nothing.
    CHECK(simulate_email_match(901) == stepik_match_outcome::obsolete);
    CHECK(linked_stepik_id() == "900");
    CHECK(
        query_value("select outcome || ' ' || stepik_user_id from accounts.stepik_matches") == "linked 900");
}

TEST_CASE_METHOD(roster, "an event links an account only if stepik-sync has recorded the match")
{
    const auto soon = base::now() + std::chrono::seconds(1);
    CHECK(deliver_match(900, soon) == stepik_match_outcome::unwritten);
    CHECK(simulate_email_match(901) == stepik_match_outcome::linked);
    sql("update accounts.users set stepik_user_id = null");
    CHECK(deliver_match(900, soon + std::chrono::hours(1)) == stepik_match_outcome::unwritten);
    CHECK(linked_stepik_id() == "(none)");
}

TEST_CASE_METHOD(
    roster, "a match links nothing if the Stepik ID is taken, or the account is changed, ambiguous or staff")
{
    SECTION("the Stepik account belongs to somebody else here")
    {
        sql("insert into accounts.users (id, email, stepik_user_id) values (gen_random_uuid(), 'b@example.org', 900)");
        CHECK(simulate_email_match(900) == stepik_match_outcome::linked_to_other_user);
        CHECK(query_value("select outcome from accounts.stepik_matches") == "linked_to_other_user");
    }
    SECTION("the account has changed since its email was read")
    {
        CHECK(
            simulate_email_match(900, base::now() - std::chrono::hours(1)) == stepik_match_outcome::obsolete);
    }
    SECTION("the account's email is a suffix of another account's")
    {
        sql("insert into accounts.users (id, email) values (gen_random_uuid(), 'JoAnn@example.org')");
        CHECK(simulate_email_match(900) == stepik_match_outcome::unclear);
    }
    SECTION("a staff account")
    {
        sql(std::string("insert into accounts.user_roles (user_id, role) values ('") + ann + "', 'support')");
        CHECK(simulate_email_match(900) == stepik_match_outcome::obsolete);
    }
    CHECK(linked_stepik_id() == "(none)");
}

TEST_CASE_METHOD(roster, "an account that an author created is linked for that author's courses only")
{
    // The author of course 5 created Ann's account. Stepik user 900 also studies in course 6, which is not theirs.
    sql(std::string("insert into accounts.users (id, email) values ('") + author +
        "', 'author@example.com');"
        "insert into accounts.user_roles (user_id, role, course_id) values ('" +
        author +
        "', 'author', 5);"
        "update accounts.users set created_by = 'user/" +
        author +
        "' where email = 'ann@example.org';"
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep,"
        " discovery_source) values (6, 900, now(), now(), true, gen_random_uuid())");
    // The outcome does not reveal course 6, and the ID unlocks nothing there.
    CHECK(simulate_email_match(900) == stepik_match_outcome::linked);
    CHECK(query_value("select courses from accounts.v_unverified_stepik_ids") == "{5}");
}
