#include "../src/slice_json.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using nlohmann::json;

namespace {

const json shop = json::parse(R"({
  "service": "shop",
  "kind": "module",
  "summary": "Sells.",
  "requires": [],
  "schemas": ["billing"],
  "publishes": ["order_paid.v1", "refund_due.v1"],
  "work_items": ["refund_due.v1"],
  "queues": [{"name": "shop.refunds", "bindings": ["refund_due.v1"]}],
  "routes": [
    {"method": "GET", "path": "/shop", "for": "students", "app": true},
    {"method": "GET", "path": "/shop/orders/{id}", "for": "students"},
    {"method": "POST", "path": "/shop/orders", "for": "students", "body_limit": 2048},
    {"method": "GET", "path": "/v1/orders", "for": "tools", "scope": "orders"},
    {"method": "POST", "path": "/hooks/payments/{shop}", "for": "providers"}
  ],
  "calls": [{"method": "POST", "path": "/v1/telegram-links", "as": "itself"}],
  "navigation": [{"path": "/shop", "title": "Shop", "for": "students"}],
  "scopes": [{"name": "orders", "title": "See orders", "for": "staff"}],
  "problem_kinds": [{"kind": "sold_out", "for": ["author"], "says": ["Sold out."], "advice": "Add more.", "page": "/shop", "link": "Shop"}],
  "today_lines": [{"kind": "sold", "for": "authors", "says": ["{n} sale", "{n} sales"], "link": "Orders"}],
  "extension_points": [{"view": "billing.v_goods", "summary": "An item.", "columns": ["weight double precision"]}],
  "extends": {"access.v_entitlements": "billing.v_entitlements"}
})");

slices::slice read(const json& text, const std::string& folder = "shop")
{
    return slices::read_slice("slice.json", folder, text.dump());
}

// `shop` with one member changed, as a JSON pointer names it.
json shop_with(const char* pointer, const json& value)
{
    auto out = shop;
    out[json::json_pointer(pointer)] = value;
    return out;
}

json minimal_slice(const char* service, const char* schema)
{
    return {{"service", service}, {"kind", "core"}, {"summary", "Another."}, {"schemas", {schema}}};
}

std::string error_of_all(const std::vector<json>& texts)
{
    std::vector<slices::slice> all;
    for (const auto& text : texts)
        all.push_back(read(text, text["service"]));
    try {
        slices::link_slices(all);
    }
    catch (const std::logic_error& e) {
        return e.what();
    }
    return "";
}

} // namespace

TEST_CASE("a slice says what it serves behind web-gateway, and who may call it")
{
    const auto slice = read(shop);
    REQUIRE(slice.routes.size() == 5);
    CHECK(slice.routes[0].open_to == slices::audience::students);
    CHECK(slice.routes[0].app);
    CHECK_FALSE(slice.routes[1].app);
    CHECK(slice.routes[2].method == "POST");
    CHECK(slice.routes[2].body_limit == 2048);
    CHECK(slice.routes[3].scope == "orders");
    CHECK(slice.routes[4].path == "/hooks/payments/{shop}");
    CHECK(to_string(slice.routes[4].open_to) == "providers");
    REQUIRE(slice.navigation.size() == 1);
    CHECK(slice.navigation[0].title == "Shop");
    REQUIRE(slice.scopes.size() == 1);
    CHECK(slice.scopes[0].open_to == slices::audience::staff);
    CHECK(slice.extends("access.v_entitlements"));
    CHECK_FALSE(slice.extends("access.v_reserved_courses"));
    CHECK(slice.extension_points.at(0).columns.at(0).type == "double precision");
    CHECK(slice.work_items == std::vector<std::string>{"refund_due.v1"});
}

TEST_CASE("a wrong slice.json is rejected with the name of the file and the member")
{
    const auto [pointer, value, complaint] = GENERATE(table<const char*, json, std::string>({
        {"/router", json::array(), "router is not a known field"},
        {"/service", "shops", "service 'shops' does not match its directory name"},
        {"/schemas", json::array(), "schemas must list at least one schema"},
        {"/schemas", "billing", "schemas must be a list of strings"},
        {"/publishes/0", "order_paid",
            "publishes 'order_paid' must have the same format as 'lesson_passed.v1'"},
        {"/publishes/1", "order_paid.v1", "publishes names 'order_paid.v1' twice"},
        {"/audits", json::array({"order"}),
            "audits must be set if and only if the slice publishes 'audit_entry_created.v1'"},
        {"/work_items/0", "refund_succeeded.v1",
            "work_items names 'refund_succeeded.v1', which none of its queues subscribes to"},
        {"/reads", json::array({"billing.v_orders"}),
            "reads must list only views of other slices, but 'billing.v_orders' is its own"},
        {"/queues/0/prefetch", 0, "queues[0].prefetch must be a positive integer"},
        {"/queues/0/name", "refunds", "queues[0].name 'refunds' does not begin with 'shop.'"},
        {"/queues/0/bindings/1", "*", "queues[0].bindings must not combine '*' with other bindings"},
        {"/routes/1", "/shop", "routes[1] must be an object"},
        {"/routes/1", {{"method", "GET"}, {"path", "/shop"}}, "routes[1].for is missing"},
        {"/routes/1/for", "student", "routes[1].for 'student' must have the same format as 'students'"},
        {"/routes/1/method", "get", "routes[1].method 'get' must have the same format as 'GET'"},
        {"/routes/1/path", "shop",
            "routes[1].path 'shop' must have the same format as '/admin/courses/{id}'"},
        {"/routes/1/path", "/shop/",
            "routes[1].path '/shop/' must have the same format as '/admin/courses/{id}'"},
        {"/routes/1/path", "/a/../b",
            "routes[1].path '/a/../b' must have the same format as '/admin/courses/{id}'"},
        {"/routes/1/path", "/v1/shop",
            "routes[1].for must be 'tools' if and only if the path is under /v1 or /api"},
        {"/routes/1/path", "/api/shop",
            "routes[1].for must be 'tools' if and only if the path is under /v1 or /api"},
        {"/routes/1/scope", "orders", "routes[1].scope is allowed only on API routes"},
        {"/routes/1/body_limit", 10, "routes[1].body_limit requires a method with a request body"},
        {"/routes/2/body_limit", "2k", "routes[2].body_limit must be a positive integer"},
        {"/routes/3/uses", {"wasm"}, "routes[3].uses is allowed only on pages outside the Mini App"},
        {"/routes/2/waits", true, "routes[2].waits is allowed only on routes for 'tools'"},
        {"/routes/3/app", true,
            "routes[3].app is allowed only on GET and POST routes for 'students' or 'anybody'"},
        {"/routes/0/app", "yes", "routes[0].app must be true or false"},
        {"/routes/3/fresh", true, "routes[3].fresh is allowed only on routes that require sign-in"},
        {"/calls/0/as", "admin", "calls[0].as 'admin' must have the same format as 'student'"},
        {"/calls/0/as", "staff",
            "calls[0].as requires 'acts_for': the users that the daemon may act on behalf of"},
        {"/calls/0/path", "/admin", "calls[0].path must be under /v1"},
        {"/calls/1", shop["calls"][0], "calls[1].path '/v1/telegram-links' is declared twice"},
        {"/acts_for", "anybody", "acts_for 'anybody' must have the same format as 'telegram_users'"},
        {"/navigation/0/path", "/store", "navigation[0].path '/store' is not one of its GET routes"},
        {"/navigation/0/for", "tools", "navigation[0].for must not be 'tools' or 'providers'"},
        {"/navigation/0/location", "top",
            "navigation[0].location 'top' must have the same format as 'sales'"},
        {"/navigation",
            json::array_t(
                2, json{{"path", "/shop"}, {"title", "Shop"}, {"for", "authors"}, {"location", "course"}}),
            "navigation[1].location must not be 'course' again: a module may add only one tab to a course"},
        {"/navigation/0/only_with", "sold",
            "navigation[0].only_with is allowed only on entries whose location is 'health'"},
        {"/today_lines/0/says", {"Sales"}, "today_lines[0].says must be a singular and a plural form"},
        {"/today_lines/0/for", "students", "today_lines[0].for must be 'staff' or 'authors'"},
        {"/row_kinds", {{"accounts.v_today", json::array()}},
            "row_kinds.accounts.v_today is not a point that this slice extends"},
        {"/problem_kinds/0/for", json::array(), "problem_kinds[0].for must list at least one role"},
        {"/problem_kinds/0/says", json::array(),
            "problem_kinds[0].says must be one string, or a singular and a plural form"},
        {"/problem_kinds/0/for/0", "operator",
            "problem_kinds[0].runbook must be set if and only if 'for' includes 'operator'"},
        {"/scopes/0/for", "admins", "scopes[0].for must be 'students' or 'staff': who may have such a key"},
        {"/kind", "tool", "kind 'tool' must have the same format as 'module'"},
        {"/kind", "core", "requires is allowed only in modules: the core must run without them"},
        {"/integrations", json::object(), "integrations is allowed only in core slices"},
        {"/disposable", json::array({"access.grants"}),
            "disposable names 'access.grants', which belongs to another slice"},
        {"/extension_points/0/view", "access.v_goods",
            "extension_points[0].view names 'access.v_goods', which belongs to another slice"},
        {"/extension_points/0/columns/0", "weight",
            "extension_points[0].columns 'weight' must have the same format as 'user_id uuid'"},
        {"/extends", json::array(), "extends must be an object"},
        {"/extends/goods", "billing.v_own",
            "extends 'goods' must have the same format as 'learning.v_structure'"},
        {"/extends/access.v_entitlements", "shop.v_sold",
            "extends.access.v_entitlements names 'shop.v_sold', which belongs to another slice"},
        {"/extends/accounts.v_personal_data", "billing.v_buyers",
            "extends declares personal data, so a queue must subscribe to 'account_linked.v1' to erase it"},
    }));
    INFO(pointer);
    CHECK_THROWS_WITH(read(shop_with(pointer, value)), "slice.json: " + complaint);
}

TEST_CASE("an integration counts only while its module is enabled")
{
    auto bot = minimal_slice("bot", "bot");
    bot["reads"] = {"accounts.v_users"};
    bot["integrations"]["shop"] = json::parse(R"({"reads": ["billing.v_orders"],
        "queues": [{"name": "bot.orders"}], "extends": {"billing.v_goods": "bot.v_goods"}})");
    const bool has_shop = GENERATE(false, true);
    const slices::module_set modules{has_shop ? "shop" : "raffle"};
    const auto slice = slices::read_slice("slice.json", "bot", bot.dump(), &modules);
    CHECK(slice.reads.size() == (has_shop ? 2U : 1U));
    CHECK(slice.queues.size() == (has_shop ? 1U : 0U));
    CHECK(slice.extends("billing.v_goods") == has_shop);
}

TEST_CASE("invalid JSON is rejected")
{
    CHECK_THROWS_WITH(slices::read_slice("slice.json", "shop", "{"), "slice.json: invalid JSON");
}

TEST_CASE("the binding * matches every event of every slice, except work items")
{
    auto log = minimal_slice("log", "log");
    log["publishes"] = {"log_full.v1"};
    log["queues"] = json::array({{{"name", "log.all"}, {"bindings", {"*"}}}});
    std::vector<slices::slice> all{read(log, "log"), read(shop)};
    slices::link_slices(all);
    CHECK(all[0].queues[0].bindings == std::vector<std::string>{"log_full.v1", "order_paid.v1"});
    CHECK(all[1].queues[0].bindings == std::vector<std::string>{"refund_due.v1"});
}

TEST_CASE("a slice cannot claim what belongs to another")
{
    CHECK(error_of_all({shop, minimal_slice("store", "goods")}) == "");
    CHECK(error_of_all({shop, minimal_slice("store", "billing")}) ==
          "services/store/slice.json: schema 'billing' already belongs to shop");

    auto store = minimal_slice("store", "goods");
    store["queues"] = json::array({{{"name", "store.refunds"}, {"bindings", {"refund_due.v1"}}}});
    CHECK(error_of_all({shop, store}) == "services/store/slice.json: queue 'store.refunds' subscribes to "
                                         "'refund_due.v1', which only shop may consume");

    store["queues"] = json::array();
    store["routes"] = json::array({{{"method", "POST"}, {"path", "/shop/orders/new"}, {"for", "students"}}});
    CHECK(
        error_of_all({shop, store}) ==
        "services/store/slice.json: the path '/shop/orders/new' conflicts with '/shop/orders/{id}' of shop");

    store["routes"][0] = {{"method", "GET"}, {"path", "/v1/goods"}, {"for", "tools"}, {"scope", "goods"}};
    CHECK(error_of_all({shop, store}) ==
          "services/store/slice.json: '/v1/goods' requires the scope 'goods', which no slice declares");
}

TEST_CASE("two patterns overlap if one path can match both")
{
    CHECK(slices::patterns_overlap("/a/{id}", "/a/new"));
    CHECK(slices::patterns_overlap("/a/{id}", "/{b}/c"));
    CHECK(slices::patterns_overlap("/a", "/a"));
    CHECK_FALSE(slices::patterns_overlap("/a/{id}", "/a/{id}/b"));
    CHECK_FALSE(slices::patterns_overlap("/a/{id}", "/a"));
    CHECK_FALSE(slices::patterns_overlap("/a/b", "/a/c"));
}
