#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

constexpr db::statement select_numbers{"test.kept_numbers", R"(
    select count(*) from generate_series(1, 10) n where ($1 or n % 2 = 0) and ($2::int is null or n > 10 / $2))",
    db::keep_plan({1})};

struct planning_session
{
    explicit planning_session(std::chrono::milliseconds slow = std::chrono::hours(1))
        : session(
              {.url = base::secret(empty.url()), .application_name = "test", .search_path = "", .slow = slow})
    {}

    template <class... P>
    std::string value_of(const db::statement& statement, const P&... params)
    {
        return session.transact(
            [&](db::transaction& tx) { return std::string(tx.exec(statement, params...)[0][0].c_str()); });
    }

    // "<kept plans> <executions that were planned again for their arguments>". Without kept plans it is "0 ".
    std::string plans()
    {
        return value_of({"test.plans",
            "select concat(count(*), ' ', sum(custom_plans)) from pg_prepared_statements where name ~ '^kept_'"});
    }

    std::string plan_cache_mode()
    {
        return value_of({"test.mode", "select current_setting('plan_cache_mode')"});
    }

    testkit::database empty{/*migrated=*/false};
    db::session session;
};

} // namespace

TEST_CASE_METHOD(planning_session, "a plan is kept for each combination of constants and nulls", "[plans]")
{
    CHECK(value_of(select_numbers, true, 2) == "5");
    CHECK(value_of(select_numbers, true, 5) == "8");
    CHECK(plans() == "1 0");
    CHECK(value_of(select_numbers, false, 5) == "4");
    CHECK(value_of(select_numbers, false, nullptr) == "5");
    CHECK(value_of(select_numbers, true, 10) == "9");
    CHECK(plans() == "3 0");
    CHECK(plan_cache_mode() == "auto");
}

TEST_CASE_METHOD(
    planning_session, "a constant keeps its text and its type, and literals stay as they are", "[plans]")
{
    constexpr db::statement echo{"test.kept_echo", R"(
        select $1::text || '''$1' -- isn't $2
          || ($2::int[])[1] || cardinality($2) || $3::char(3) as "$3" -- $4)",
        db::keep_custom_plan};
    for (const std::string text : {"", "null", "'); drop table x; --", "\\'$2\n", "Ёж"})
        CHECK(value_of(echo, text, "{7,8}", "RUB") == text + "'$172RUB");
}

TEST_CASE_METHOD(planning_session, "kept plans are bounded in number and size", "[plans]")
{
    constexpr db::statement length{"test.kept_length", "select length($1)", db::keep_custom_plan};
    CHECK(value_of(length, std::string(20'000, 'x')) == "20000");
    CHECK(plans() == "0 ");
    for (std::size_t i = 0; i < 100; ++i)
        REQUIRE(value_of(length, std::string(i % 50, 'x')) == std::to_string(i % 50));
    CHECK(plans() == "24 0");
}

TEST_CASE_METHOD(planning_session, "a kept plan works after an error and after a lost connection", "[plans]")
{
    CHECK_THROWS(value_of(select_numbers, true, 0));
    CHECK_THROWS(value_of(select_numbers, "maybe", 2));
    CHECK(plan_cache_mode() == "auto");
    CHECK(value_of(select_numbers, true, 2) == "5");
    empty.sql(
        "select pg_terminate_backend(" + value_of({"test.pid", "select pg_backend_pid()"}) + ", 30000)");
    CHECK(value_of(select_numbers, true, 2) == "5");
}

TEST_CASE("a kept plan that has become slow is dropped", "[plans]")
{
    planning_session all_is_slow(std::chrono::milliseconds(0));
    all_is_slow.value_of(select_numbers, true, 2);
    CHECK(all_is_slow.plans() == "1 0");
    all_is_slow.value_of(select_numbers, true, 2);
    CHECK(all_is_slow.plans() == "0 ");
}
