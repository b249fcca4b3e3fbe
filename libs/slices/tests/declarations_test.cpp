#include "coursegate/slices/event_senders.hpp"
#include "coursegate/slices/slices.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

using namespace coursegate;

TEST_CASE("every slice.json of the tree is read and its names follow from the service's")
{
    REQUIRE_FALSE(slices::all().empty());
    for (const auto& slice : slices::all()) {
        INFO(slice.service);
        CHECK(slice.role().starts_with("coursegate_"));
        CHECK(!slice.role().contains('-'));
        CHECK(slice.url_variable().find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") ==
              std::string::npos);
        CHECK(&slices::find(slice.service) == &slice);
    }
    CHECK_THROWS_AS(slices::find("no-such-service"), std::logic_error);

    slices::slice two;
    two.service = "stepik-sync";
    two.schemas = {"a", "b"};
    CHECK(two.role() == "coursegate_stepik_sync");
    CHECK(two.url_variable() == "STEPIK_SYNC");
    CHECK(two.search_path() == "a, b");
}

TEST_CASE("the built-in migrations come first, in the first schema and only there")
{
    for (const auto& slice : slices::all()) {
        INFO(slice.service);
        REQUIRE_FALSE(slice.migrations.empty());
        CHECK(slice.migrations[0].schema == slice.schemas[0]);
        CHECK(slice.migrations[0].name == "0000_call_budgets.sql");
        CHECK(std::all_of(slice.migrations.begin(), slice.migrations.end(),
            [&](const auto& m) { return !m.name.starts_with("0000") || m.schema == slice.schemas[0]; }));
        for (std::size_t i = 1; i < slice.migrations.size(); ++i)
            if (slice.migrations[i].schema == slice.migrations[i - 1].schema)
                CHECK(slice.migrations[i - 1].name < slice.migrations[i].name);
    }
}

TEST_CASE("migrations reach the program byte for byte")
{
    const auto sql = slices::all().front().migrations.front().sql;
    CHECK(sql.starts_with("-- All instances together"));
    CHECK(sql.contains("create table call_budgets ("));
    CHECK(sql.ends_with(");\n"));
}

TEST_CASE("each queue's binding is published by somebody, each view read belongs to somebody")
{
    // Published by every slice that extends access.v_entitlements, and there may be none.
    std::set<std::string> published{"entitlement_changed.v1"}, owned;
    for (const auto& s : slices::all()) {
        published.insert(s.publishes.begin(), s.publishes.end());
        owned.insert(s.schemas.begin(), s.schemas.end());
    }
    for (const auto& slice : slices::all()) {
        INFO(slice.service);
        for (const auto& q : slice.queues)
            for (const auto& key : q.bindings) {
                INFO(q.name << " <- " << key);
                CHECK(published.contains(key));
            }
        for (const auto& view : slice.reads) {
            INFO("reads " << view);
            CHECK(owned.contains(view.substr(0, view.find('.'))));
        }
    }
}

TEST_CASE("the whole topology is the sum of the services', each queue once")
{
    std::size_t queues = 0;
    for (const auto& s : slices::all())
        queues += slices::topology_of(s).queues.size();
    const auto topology = slices::full_topology();
    CHECK(topology.queues.size() == queues);
    std::set<std::string> names;
    for (const auto& q : topology.queues) {
        CHECK(names.insert(q.name).second);
        CHECK(q.dead_letter_route);
    }
}

TEST_CASE("a daemon's broker login publishes in its own name, and in no other daemon's")
{
    for (const auto& named : slices::all()) {
        const auto source = "/" + named.service;
        for (const auto& sender : slices::all()) {
            INFO(sender.service << " as " << named.service);
            CHECK(slices::validate_sender(sender.role(), source).empty() == (&sender == &named));
            CHECK(slices::owner_of_login("school_" + sender.role()) == &sender);
        }
        CHECK_FALSE(slices::validate_sender("", source).empty());
        CHECK(slices::validate_sender("coursegate_admin", source).empty());
    }
}
