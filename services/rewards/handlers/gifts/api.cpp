// The JSON API of gifts (openapi.yaml). An API key may send pending gifts, at prices that it names. Only a person with
// a fresh sign-in makes a rule automatic, so no route here does.
#include "handlers/gifts/routes.hpp"
#include "storage/gifts/catalog_tracking.hpp"
#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/purchases.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>

namespace coursegate::rewards::gifts {
namespace {

using api_response = async::task<http::response>;
using bot_operation = std::function<nlohmann::json(db::transaction&, const bot&)>;

// Responds with the result of `work` for the named bot.
api_response run_bot_query(
    const context& ctx, const visitor& viewer, std::optional<std::string> name, bot_operation work)
{
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return work(tx, load_own_bot(tx, site::rights_of(viewer), name)); });
    co_return http::response::json(200, found);
}

api_response run_bot_mutation(const context& ctx, http::request& request, const visitor& viewer,
    std::optional<std::string> name, bot_operation work)
{
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(200, work(tx, load_own_bot(tx, site::rights_of(viewer), name)));
    });
}

nlohmann::json skip_reason_json(const std::optional<reason>& reason)
{
    if (!reason)
        return nullptr;
    return {{"code", site::json_of(reason->code)}, {"needed", site::json_of(reason->needed)},
        {"allowed", site::json_of(reason->allowed)},
        {"message", texts::in_english(describe_skip_reason(*reason))}};
}

nlohmann::json rule_json(const rule& rule)
{
    auto out = site::json_of(rule);
    out["stop_reason"] = rule.stop_reason ? skip_reason_json(reason{*rule.stop_reason}) : nullptr;
    return out;
}

nlohmann::json purchase_json(const purchase& purchase)
{
    auto out = site::json_of(purchase);
    out["reason"] = purchase.reason ? skip_reason_json(reason{*purchase.reason}) : nullptr;
    return out;
}

rule parse_rule_body(site::body_reader& body)
{
    const auto number = [&body](const char* name) -> std::optional<std::int64_t> {
        return body.optional_integer(name, 1, max_stars);
    };
    rule parsed;
    parsed.occasion = body.choice<occasion_kind>("occasion");
    parsed.course_id = body.optional_integer("course_id");
    parsed.gift_id = body.optional_text("gift_id");
    parsed.min_price_stars = number("min_price_stars");
    parsed.max_price_stars = number("max_price_stars");
    parsed.min_supply = number("min_supply");
    parsed.max_supply = number("max_supply");
    parsed.channel = body.optional_text("channel");
    parsed.text = body.optional_text("text").value_or("");
    parsed.max_stars_per_day = number("max_stars_per_day");
    parsed.max_gifts_per_person = number("max_gifts_per_person");
    parsed.max_total_stars = number("max_total_stars");
    return parsed;
}

api_response list_bots_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"bots", nlohmann::json::array()}};
        for (const auto& app : list_own_bots(tx, site::rights_of(viewer))) {
            const auto planning = load_planner_input(tx, app, ctx.gift_stars_a_day);
            auto rules = nlohmann::json::array();
            for (const auto& gift_rule : planning.rules)
                rules.push_back(rule_json(gift_rule));
            out["bots"].push_back({{"bot", app.name}, {"username", app.username}, {"courses", app.courses},
                {"balance", site::json_of(planning.snapshot.balance)},
                {"refund_reserve_stars", planning.snapshot.reserve},
                {"spent_in_24_hours", planning.spent.stars_spent_by_bot(planning.snapshot.now - one_day)},
                {"max_stars_per_day", planning.snapshot.max_stars_per_day},
                {"notifies_of_new_gifts",
                    std::ranges::count(list_catalog_watchers(tx, app), viewer.user_id) > 0},
                {"catalogue", site::json_of(planning.snapshot.catalog)}, {"rules", rules}});
        }
        return out;
    });
    co_return http::response::json(200, found);
}

api_response preview_gift_plan_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto name = query.text("bot"), gift_id = query.text("gift_id");
    query.reject_unread_fields();
    return run_bot_query(ctx, viewer, name, [&ctx, gift_id](db::transaction& tx, const bot& app) {
        const auto planning = load_planner_input(tx, app, ctx.gift_stars_a_day);
        const dry_run run(planning, gift_id);
        nlohmann::json out{{"decisions", nlohmann::json::array()}};
        for (const auto& decision : run.decisions) {
            const auto& occasion = planning.occasions[decision.occasion];
            out["decisions"].push_back({{"rule_id", site::json_or_null(run.rules[decision.rule].rule_id)},
                {"occasion", site::json_of(occasion.kind())}, {"occasion_id", occasion.id},
                {"user_id", site::json_of(occasion.user_id)}, {"name", occasion.name},
                {"gift", site::json_of(decision.chosen_gift)},
                {"skip_reason", skip_reason_json(decision.skip_reason)}});
        }
        return out;
    });
}

api_response list_purchases_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    const auto before = query.cursor();
    const int limit = query.limit(100, 500);
    query.reject_unread_fields();
    return run_bot_query(ctx, viewer, name, [&viewer, before, limit](db::transaction& tx, const bot& app) {
        return site::list_response("purchases",
            list_purchases(tx, site::rights_of(viewer), app, before, limit + 1), limit, purchase_json,
            [](const purchase& purchase) { return site::cursor_after(purchase.purchase_id); });
    });
}

api_response catalog_changes_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    const auto before = query.number("cursor");
    const int limit = query.limit(100, 500);
    query.reject_unread_fields();
    return run_bot_query(ctx, viewer, name, [before, limit](db::transaction& tx, const bot& app) {
        return site::list_response("catalog_changes", list_catalog_changes(tx, app, before, limit + 1), limit,
            &catalog_change::change_id);
    });
}

api_response send_gifts_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("bot");
    approval approved{
        body.optional_text("rule_id", site::validate_uuid), body.optional_text("text").value_or("")};
    for (auto& item : body.objects("gifts", max_selections)) {
        approved.selections.push_back(
            {item.text("occasion_id"), item.text("gift_id"), item.integer("stars")});
        item.reject_unread_fields();
    }
    body.reject_unread_fields();
    return run_bot_mutation(ctx, request, viewer, name,
        [&ctx, approved, by = viewer.as_actor(request)](db::transaction& tx, const bot& app) {
            return nlohmann::json{
                {"purchase_ids", site::json_of(send_gifts(tx, by, app, ctx.gift_stars_a_day, approved))}};
        });
}

api_response skip_gifts_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("bot");
    approval approved{body.optional_text("rule_id", site::validate_uuid)};
    for (auto& item : body.objects("gifts", max_selections)) {
        approved.selections.push_back({item.text("occasion_id"), ""});
        item.reject_unread_fields();
    }
    body.reject_unread_fields();
    return run_bot_mutation(ctx, request, viewer, name,
        [approved, by = viewer.as_actor(request)](db::transaction& tx, const bot& app) {
            return nlohmann::json{{"skipped", skip_gifts(tx, by, app, approved)}};
        });
}

api_response save_rule_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("bot");
    auto rule = parse_rule_body(body);
    body.reject_unread_fields();
    rule.rule_id = site::path_uuid(request, "id");
    if (!viewer.user_id.is_nil())
        rule.author_id = viewer.user_id;
    return run_bot_mutation(ctx, request, viewer, name,
        [rule, by = viewer.as_actor(request)](db::transaction& tx, const bot& app) {
            return rule_json(save_rule(tx, by, app, validate_rule(rule, app)));
        });
}

api_response delete_rule_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto [owning_bot, gift_rule] = load_own_rule(tx, site::rights_of(viewer), id);
        delete_rule(tx, by, owning_bot, gift_rule);
        return site::stored_response{204, ""};
    });
}

api_response backtest_rule_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("bot");
    const auto rule = parse_rule_body(body);
    body.reject_unread_fields();
    return run_bot_mutation(ctx, request, viewer, name, [&ctx, rule](db::transaction& tx, const bot& app) {
        const auto planning = load_planner_input(tx, app, ctx.gift_stars_a_day);
        const auto result = backtest_rule(tx, app, planning, validate_rule(rule, app));
        nlohmann::json out{{"occasions", result.occasions}, {"gifts", result.gifts}, {"stars", result.stars},
            {"balance", site::json_of(planning.snapshot.balance)},
            {"not_sent_gifts", nlohmann::json::array()}};
        for (const auto& [reason, occasions] : result.not_sent_gifts)
            out["not_sent_gifts"].push_back(
                {{"occasions", occasions}, {"skip_reason", skip_reason_json(reason)}});
        return out;
    });
}

api_response watch_new_gifts_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("bot");
    const bool is_enabled = body.flag("is_enabled");
    body.reject_unread_fields();
    return run_bot_mutation(
        ctx, request, viewer, name, [&viewer, is_enabled](db::transaction& tx, const bot& app) {
            if (viewer.user_id.is_nil())
                throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
                    "Only a personal API key can subscribe to notifications.");
            set_catalog_watcher(tx, app, viewer.user_id, is_enabled);
            return nlohmann::json{{"is_enabled", is_enabled}};
        });
}

} // namespace

std::vector<site::inner_route> api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/gifts", by(list_bots_route)},
        {"GET", "/v1/gifts/plan", by(preview_gift_plan_route)},
        {"GET", "/v1/gifts/purchases", by(list_purchases_route)},
        {"POST", "/v1/gifts/purchases", by(send_gifts_route)},
        {"POST", "/v1/gifts/skips", by(skip_gifts_route)},
        {"GET", "/v1/gifts/catalog-changes", by(catalog_changes_route)},
        {"PUT", "/v1/gifts/rules/{id}", by(save_rule_route)},
        {"DELETE", "/v1/gifts/rules/{id}", by(delete_rule_route)},
        {"POST", "/v1/gifts/backtests", by(backtest_rule_route)},
        {"PUT", "/v1/gifts/new-gift-notifications", by(watch_new_gifts_route)},
    };
}

} // namespace coursegate::rewards::gifts
