// Accounts without a Stepik ID are found among the students of courses by their email.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {
constexpr const char* author = "00000000-0000-0000-0000-00000000000a";
} // namespace

struct roster_world : world
{
    roster_world()
    {
        stub.add_student(ann).email = "ann@example.org";
        stub.add_student(ann + 1).email = "ben.a@example.org";
        stub.add_student(ann + 2).email = "cat.ben.a@example.org";
        stub.add_student(ann + 9).email = "ben.a@example.org";
        initial_sync();
        run_lookups();
        take_events();
    }
    void add_account(const std::string& email, const std::string& created_by = "admin-token")
    {
        sql("insert into accounts.users (id, email, created_by) values (gen_random_uuid(), '" + email +
            "', '" + created_by + "')");
    }
    void enqueue_and_look_up()
    {
        run_on_loop([&]() { return first_instance->emails.enqueue_new_accounts(); });
        run_lookups();
    }
    int count_member_searches() { return stub.calls["/api/members"]; }
    std::string lookup_outcomes()
    {
        return query_value(
            "select string_agg(u.email || ' ' || l.outcome, ', ' order by u.email) from v_email_lookups l "
            "join accounts.users u on u.id = l.user_id");
    }
};

TEST_CASE_METHOD(roster_world, "email lookups publish matches and remember misses")
{
    add_account("ann@example.org");
    add_account("ben.a@example.org");
    add_account("dan@example.org");
    enqueue_and_look_up();
    CHECK(lookup_outcomes() == "ann@example.org found, ben.a@example.org several, dan@example.org not_found");
    const auto found = take_events({"stepik_account_found"});
    REQUIRE(found.size() == 1);
    CHECK(found[0].data["stepik_user_id"] == ann);
    CHECK(found[0].data["course_id"] == stub_stepik::course_id);
    CHECK(query_value("select string_agg(stepik_user_id::text, ',') from v_email_lookups") ==
          std::to_string(ann));
    CHECK(count_member_searches() == 6); // three of them verify the one match
    enqueue_and_look_up();
    sweep_and_look_up();
    CHECK(count_member_searches() == 6);

    // Dan joins the course and is found after the backoff, or at once when the account gets another email.
    stub.add_student(ann + 3).email = "dan@example.org";
    sql("update email_lookups set due_at = now() where outcome = 'not_found'");
    run_lookups();
    CHECK(take_events({"stepik_account_found"}).size() == 1);
    sql("update accounts.users set email = 'cat.ben.a@example.org', updated_at = clock_timestamp()"
        " where email = 'ben.a@example.org'");
    enqueue_and_look_up();
    CHECK(take_events({"stepik_account_found"}).size() == 1);

    sql("update accounts.users set stepik_user_id = 1 where email like 'ann%'");
    sql("update email_lookups set due_at = now()");
    const int before = count_member_searches();
    run_lookups();
    CHECK(count_member_searches() == before + 8); // linked accounts are not looked up
    run_on_loop([&]() { return first_instance->emails.purge_obsolete_lookups(); });
    CHECK(query_value("select count(*) from email_lookups") == "2");
}

TEST_CASE_METHOD(
    roster_world, "an author's students are looked up only in that author's courses, and staff nowhere")
{
    add_account("author@example.org");
    sql(std::string("update accounts.users set id = '") + author +
        "' where email like 'author%';"
        "insert into accounts.user_roles (user_id, role, course_id) values ('" +
        author + "', 'author', 5)");
    add_account("ann@example.org", std::string("user/") + author);
    enqueue_and_look_up();
    CHECK(count_member_searches() == 0);
    sql("update accounts.user_roles set course_id = 247644");
    sweep_and_look_up();
    CHECK(count_member_searches() == 4);
    CHECK(lookup_outcomes() == "ann@example.org found");
}

TEST_CASE_METHOD(roster_world, "an account that changes during its lookup is looked up again")
{
    add_account("dan@example.org");
    run_on_loop([&]() { return first_instance->emails.enqueue_new_accounts(); });
    const auto claim = run_on_loop([&]() { return first_instance->emails.claim_next_lookup(); });
    REQUIRE(claim);
    sql("update accounts.users set email = 'ann@example.org', updated_at = clock_timestamp()");
    run_on_loop([&]() { return first_instance->emails.enqueue_new_accounts(); });
    const email_search nobody;
    run_on_loop([&]() { return first_instance->emails.save_search_result(*claim, nobody); });
    run_lookups();
    CHECK(take_events({"stepik_account_found"}).size() == 1);
}

TEST_CASE_METHOD(roster_world, "lookups back off if Stepik hides the student list")
{
    add_account("ann@example.org");
    add_account("dan@example.org");
    stub.overrides["/api/members"] = {stub_stepik::error_response(403, "no")};
    enqueue_and_look_up();
    run_lookups();
    CHECK(count_member_searches() == 1);
    CHECK(lookup_outcomes() == "(none)");
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(
    roster_world, "a lookup that keeps failing is a problem, and so is an event that is not sent")
{
    const auto problems = [&] {
        return query_value("select coalesce(string_agg(kind, ' '), '') from v_problems");
    };
    add_account("ann@example.org");
    stub.overrides["/api/members"].assign(20, stub_stepik::error_response(500, "no"));
    enqueue_and_look_up();
    CHECK(problem_names().empty());
    CHECK(problems().empty());
    sql("update email_lookups set due_at = now(), failing_since = failing_since - interval '3 minutes'");
    CHECK(problems() == "stepik_incomplete");
    stub.overrides.clear();
    run_lookups();
    CHECK(problems().empty());
    sql("update outbox set created_at = now() - interval '4 minutes'");
    CHECK(problems() == "sweeps_late");
}

TEST_CASE_METHOD(roster_world, "another person is never linked, whatever Stepik's search matches", "[email]")
{
    auto& other = stub.add_student(ann + 3);
    other.email = "jo.eva@example.net";
    SECTION("suffixes")
    {
        stub.matches = [](const auto& s, const auto& search) { return s.email.ends_with(search); };
    }
    SECTION("prefixes")
    {
        other.email = "eva@example.net.ua";
        stub.matches = [](const auto& s, const auto& search) { return s.email.starts_with(search); };
    }
    SECTION("substrings")
    {
        other.email = "reva@example.net.ua";
        stub.matches = [](const auto& s, const auto& search) { return s.email.find(search) != search.npos; };
    }
    SECTION("whole words")
    {
        stub.matches = [](const auto& s, const auto& search) {
            return s.email.ends_with("." + search) || s.email.ends_with("@" + search);
        };
    }
    SECTION("names that equal the part before the @")
    {
        other.name = "eva";
        stub.matches = [](const auto& s, const auto& search) { return search.starts_with(s.name + "@"); };
    }
    SECTION("whole names")
    {
        other.name = "eva@example.net";
        stub.matches = [](const auto& s, const auto& search) {
            return s.email == search || s.name == search;
        };
    }
    add_account("eva@example.net");
    enqueue_and_look_up();
    CHECK(lookup_outcomes() == "eva@example.net unclear");
    CHECK(query_value("select count(stepik_user_id) from v_email_lookups") == "0");
    CHECK(take_events({"stepik_account_found"}).empty());
}

TEST_CASE_METHOD(roster_world, "a match whose check fails is linked only by a later check", "[email]")
{
    add_account("ann@example.org");
    stub.overrides["/api/users"] = {stub_stepik::error_response(400, "no")};
    enqueue_and_look_up();
    CHECK(take_events({"stepik_account_found"}).empty());
    sql("update email_lookups set due_at = now()");
    run_lookups();
    CHECK(take_events({"stepik_account_found"}).size() == 1);
}
