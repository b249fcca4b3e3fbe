#include "coursegate/slices/enabled_modules.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace coursegate;

TEST_CASE("MODULES names no module, all of them, or a list")
{
    CHECK(slices::parse_modules("").empty());
    CHECK(slices::parse_modules(" all ") == slices::all_modules());
    CHECK(slices::parse_modules("rewards, billing,rewards,") == slices::module_set{"billing", "rewards"});
    CHECK_THROWS_WITH(slices::parse_modules("biling"), Catch::StartsWith("'biling' is not a module"));
    CHECK_THROWS_AS(slices::parse_modules("web-gateway"), std::invalid_argument);
    CHECK_THROWS_WITH(slices::parse_modules("stage"), "stage requires billing and box-office");
}

TEST_CASE("without modules there are four daemons, five schemas, and only their queues and events")
{
    {
        const slices::scoped_modules core_only(slices::module_set{});
        CHECK(slices::enabled_slices().size() == 4);
        CHECK(slices::is_enabled("web-gateway"));
        CHECK_FALSE(slices::is_enabled("billing"));
        CHECK(slices::find("billing").is_module);
        std::set<std::string> schemas;
        for (const auto& m : slices::migrations())
            schemas.insert(m.schema);
        CHECK(schemas == std::set<std::string>{"access", "accounts", "catalog", "learning", "telegram"});
        for (const auto& queue : slices::full_topology().queues) {
            CHECK(slices::is_enabled(queue.name.substr(0, queue.name.find('.'))));
            CHECK(queue.name != "telegram-bot.stars");
            CHECK(std::ranges::count(queue.bindings, "order_paid.v1") == 0);
        }
    }
    CHECK(slices::enabled_modules() == slices::all_modules());
}
