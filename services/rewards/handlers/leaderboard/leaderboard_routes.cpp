// Each change here is idempotent and one transaction: after a crash the same request may be sent again.
#include "handlers/leaderboard/leaderboard.hpp"
#include "handlers/staff_tabs.hpp"
#include "storage/leaderboard/leaderboard.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace coursegate::rewards {
namespace {

using texts::msg;

// The answer of a form whose only field, `name`, is "yes" or "no".
bool parse_yes_no_form(http::request& request, const char* name)
{
    auto form = site::submitted_form(request);
    const auto text = site::validate_one_of(form.text(name), name, {"yes", "no"});
    form.reject_unread_fields();
    return text == "yes";
}

bool parse_flag_body(const http::request& request, const char* name)
{
    site::body_reader body(request);
    const bool out = body.flag(name);
    body.reject_unread_fields();
    return out;
}

async::task<std::vector<student_rank>> load_own_ranks(const context& ctx, const visitor& viewer)
{
    co_return co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_student_ranks(tx, viewer.user_id); });
}

async::task<std::vector<leaderboard_setting>> load_leaderboard_settings(
    const context& ctx, const visitor& viewer)
{
    co_return co_await ctx.db.snapshot([&](db::transaction& tx) {
        return list_leaderboard_settings(tx, rights_of(viewer).editable_courses());
    });
}

async::task<http::response> leaderboard_page(const context& ctx, http::request&, const visitor& viewer)
{
    const auto ranks = co_await load_own_ranks(ctx, viewer);
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"none", ranks.empty()}};
    for (const auto& rank : ranks) {
        auto item = site::json_of(rank);
        item["has_rank"] = rank.rank.has_value();
        item["has_medals"] = !rank.medals.empty();
        item["all_points"] = tr.number(rank.points);
        data["courses"].push_back(std::move(item));
    }
    co_return to_response(ctx.pages.render_content("leaderboard", data, reader_of(viewer)));
}

async::task<http::response> handle_leaderboard_opt_out(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto course_id = site::path_id(request, "course_id");
    const bool is_hidden = parse_yes_no_form(request, "hidden");
    co_await ctx.db.transact(
        [&](db::transaction& tx) { set_leaderboard_opt_out(tx, viewer.user_id, course_id, is_hidden); });
    co_return http::response::redirect("/leaderboard");
}

async::task<http::response> leaderboard_settings_page(
    const context& ctx, http::request&, const visitor& viewer)
{
    const auto leaderboards = co_await load_leaderboard_settings(ctx, viewer);
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"tab", staff_tabs_data(viewer, "leaderboards")}, {"none", leaderboards.empty()}};
    for (const auto& leaderboard : leaderboards) {
        auto item = site::json_of(leaderboard);
        if (leaderboard.ranked_student_count > 0)
            item["ranked_count_text"] = tr.plural(msg("{n} student ranked this month"),
                msg("{n} students ranked this month"), leaderboard.ranked_student_count);
        data["courses"].push_back(std::move(item));
    }
    auto part = ctx.pages.render_content("leaderboard_settings", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> handle_toggle_leaderboard(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto course_id = site::path_id(request, "course_id");
    const bool is_enabled = parse_yes_no_form(request, "on");
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        set_leaderboard_enabled(tx, by, rights_of(viewer), course_id, is_enabled);
    });
    co_return http::response::redirect("/admin/rewards/leaderboards");
}

async::task<http::response> own_ranks_route(const context& ctx, http::request&, const visitor& viewer)
{
    const auto ranks = co_await load_own_ranks(ctx, viewer);
    co_return http::response::json(200, {{"leaderboards", site::json_of(ranks)}});
}

async::task<http::response> leaderboard_opt_out_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto course_id = site::path_id(request, "course_id");
    const bool is_hidden = parse_flag_body(request, "is_hidden");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(
            200, site::json_of(set_leaderboard_opt_out(tx, viewer.user_id, course_id, is_hidden)));
    });
}

async::task<http::response> leaderboard_settings_route(
    const context& ctx, http::request&, const visitor& viewer)
{
    const auto leaderboards = co_await load_leaderboard_settings(ctx, viewer);
    co_return http::response::json(200, {{"courses", site::json_of(leaderboards)}});
}

async::task<http::response> toggle_leaderboard_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto course_id = site::path_id(request, "course_id");
    const bool is_enabled = parse_flag_body(request, "is_enabled");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(
            200, site::json_of(set_leaderboard_enabled(tx, by, rights_of(viewer), course_id, is_enabled)));
    });
}

} // namespace

std::vector<site::inner_route> leaderboard_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/leaderboard", by(leaderboard_page)},
        {"POST", "/leaderboard/{course_id}", by(handle_leaderboard_opt_out)},
        {"GET", "/admin/rewards/leaderboards", by(leaderboard_settings_page)},
        {"POST", "/admin/rewards/leaderboards/{course_id}", by(handle_toggle_leaderboard)},
        {"GET", "/v1/me/leaderboards", by(own_ranks_route)},
        {"PUT", "/v1/me/leaderboards/{course_id}", by(leaderboard_opt_out_route)},
        {"GET", "/v1/leaderboards", by(leaderboard_settings_route)},
        {"PUT", "/v1/leaderboards/{course_id}/settings", by(toggle_leaderboard_route)},
    };
}

} // namespace coursegate::rewards
