#include "domain/connection_budget.hpp"

#include "coursegate/slices/slices.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::ctl;

namespace {

std::vector<database_client> core()
{
    std::vector<database_client> out;
    for (const auto& s : slices::all())
        if (!s.is_module)
            out.push_back({s.service, [&s](int size) { return s.extra_connections_beside(size); }});
    return out;
}

} // namespace

TEST_CASE("the core fits into 22 connections, also twice during a redeploy")
{
    CHECK(database_connections_needed({}, core(), /*instances=*/1) == 21);
    CHECK(largest_fitting_pool({}, core(), /*instances=*/1, /*limit=*/22) == 4);
    CHECK(largest_fitting_pool({}, core(), /*instances=*/2, /*limit=*/22) == 2);
    CHECK(largest_fitting_pool({}, core(), /*instances=*/2, /*limit=*/21) == 1);
    CHECK_FALSE(largest_fitting_pool({}, core(), /*instances=*/2, /*limit=*/13).has_value());
}

TEST_CASE("pools never grow, and a daemon keeps its own size")
{
    CHECK(largest_fitting_pool({{"DATABASE_CONNECTIONS", "2"}}, core(), /*instances=*/1, /*limit=*/100) == 2);
    CHECK(largest_fitting_pool(
              {{"DATABASE_CONNECTIONS_WEB_GATEWAY", "12"}}, core(), /*instances=*/1, /*limit=*/22) == 2);
    CHECK_THROWS_WITH(database_connections_needed({{"DATABASE_CONNECTIONS", "2x"}}, core(), /*instances=*/1),
        "DATABASE_CONNECTIONS must be a number from 1 to 64");
}

TEST_CASE("each added instance needs its own pool")
{
    CHECK(largest_fitting_pool({{"INSTANCES_STEPIK_SYNC", "2"}}, core(), /*instances=*/1, /*limit=*/22) == 3);
    CHECK_THROWS_WITH(database_connections_needed({{"INSTANCES_STEPIK_SYNC", "0"}}, core(), /*instances=*/1),
        "INSTANCES_STEPIK_SYNC must be a number from 1 to 32");
}
