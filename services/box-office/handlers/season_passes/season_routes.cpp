#include "handlers/season_passes/routes.hpp"

#include "storage/shows/sales_and_setup_status.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::box_office {
namespace {

constexpr const char* seasons_path = "/admin/events/season-passes";

struct season_form_values
{
    std::string season_id, course_id, title, term, covers, currency, amount, is_enabled;
};
BOOST_DESCRIBE_STRUCT(
    season_form_values, (), (season_id, course_id, title, term, covers, currency, amount, is_enabled))

base::currency parse_season_currency(const std::string& code)
{
    if (code != "XTR") // a pass in Stars is rejected later, with the reason
        site::validate_one_of(code, "currency", {"RUB", "UAH", "USD", "EUR", "USDT", "TON"});
    return base::parse_currency(code).value();
}

// `season` is a season_pass or a season_offer.
base::money price_of_season(const auto& season)
{
    return {season.amount, parse_season_currency(season.currency)};
}

// The API writes an amount as a decimal.
nlohmann::json season_json(const auto& season)
{
    auto out = site::json_of(season);
    out["amount"] = base::to_decimal_string(price_of_season(season));
    return out;
}

// `error` names the invalid field if this is the form that was sent.
nlohmann::json season_form_data(
    const season_form_values& stored, const season_form_values& submitted, const site::form_error& error)
{
    const bool is_submitted = stored.season_id == submitted.season_id;
    const auto& values = is_submitted ? submitted : stored;
    auto out = site::json_of(values);
    out.update({{"is_enabled", values.is_enabled == "on"}, {"is_year", values.term == "year"},
        {"is_of_seller", values.covers == "seller"},
        {"form_error", is_submitted ? error.sentence : std::string()}});
    for (const auto* c : {"RUB", "UAH", "USD", "EUR", "USDT", "TON"})
        out["currencies"].push_back({{"value", c}, {"label", c}, {"is_chosen", values.currency == c}});
    return out;
}

async::task<http::response> render_seasons(
    const context& ctx, const visitor& viewer, season_form_values submitted, site::form_error error)
{
    const auto rights = site::rights_of(viewer);
    std::vector<site::course_title> courses;
    std::string usual_currency;
    const auto all = co_await ctx.db.snapshot([&](db::transaction& tx) {
        courses = site::course_titles(tx, rights.viewable_courses());
        const auto first = std::ranges::find_if(
            courses, [&](const site::course_title& course) { return rights.can_edit(course.course_id); });
        if (first != courses.end())
            usual_currency = find_usual_currency(tx, first->course_id, viewer.language);
        return list_season_passes(tx, rights.viewable_courses());
    });
    nlohmann::json data{{"none", all.empty()}};
    bool is_new_submission = !error.empty();
    for (const auto& season : all) {
        const season_form_values stored{base::to_string(season.season_id), std::to_string(season.course_id),
            season.title, std::string(base::name_of(season.term)), std::string(base::name_of(season.covers)),
            season.currency, base::to_decimal_string(price_of_season(season)), season.is_enabled ? "on" : ""};
        is_new_submission = is_new_submission && stored.season_id != submitted.season_id;
        data["season_passes"].push_back(season_form_data(stored, submitted, error));
        data["season_passes"].back().update({{"saved_title", season.title}, {"is_on_sale", season.is_enabled},
            {"holders", std::to_string(season.holder_count)},
            {"price", base::format_money(price_of_season(season), viewer.language)},
            {"course_title", site::find_course_title(courses, season.course_id)},
            {"may_change", rights.can_edit(season.course_id)},
            {"lacks_" + season.missing, season.is_enabled}});
    }
    season_form_values new_season{is_new_submission ? submitted.season_id : base::to_string(base::new_uuid()),
        "", "", "month", "course", usual_currency, "", "on"};
    std::erase_if(courses, [&](const site::course_title& c) { return !rights.can_edit(c.course_id); });
    if (!courses.empty())
        data["new_season"] = season_form_data(new_season, submitted, error);
    for (const auto& c : courses)
        data["new_season"]["courses"].push_back({{"value", std::to_string(c.course_id)}, {"label", c.title},
            {"is_chosen", std::to_string(c.course_id) == submitted.course_id}});
    auto part = ctx.pages.render_content("admin_seasons", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> seasons_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const season_form_values empty_form;
    const site::form_error none;
    co_return co_await render_seasons(ctx, viewer, empty_form, none);
}

// The form has the season pass's id, so a form that is sent twice creates one season pass.
async::task<http::response> handle_save_season(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto form_values = site::read_fields<season_form_values>(form, {"is_enabled"});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto price = site::parse_money_input(
                form_values.amount, parse_season_currency(form_values.currency), "amount");
            save_season_pass(tx, viewer, by,
                {site::validate_uuid(form_values.season_id, "season_id"),
                    site::validate_stepik_id(form_values.course_id, "course_id"), form_values.title,
                    site::validate_choice<season_term>(form_values.term, "term"),
                    site::validate_choice<season_scope>(form_values.covers, "covers"), form_values.currency,
                    price.amount.parts, form_values.is_enabled == "on"});
        }));
    if (!error.empty())
        co_return co_await render_seasons(ctx, viewer, form_values, error);
    co_return http::response::redirect(seasons_path);
}

async::task<http::response> list_seasons_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"season_passes", nlohmann::json::array()}};
        for (const auto& s : list_season_passes(tx, site::rights_of(viewer).viewable_courses()))
            out["season_passes"].push_back(season_json(s));
        return out;
    }));
}

async::task<http::response> put_season_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    season_pass desired;
    desired.season_id = site::path_uuid(request, "season_id");
    desired.course_id = site::validate_id(body.integer("course_id"), "course_id");
    desired.title = body.text("title");
    desired.term = body.choice<season_term>("term");
    desired.covers = body.optional_choice<season_scope>("covers").value_or(season_scope::course);
    desired.currency = body.text("currency");
    const auto price = base::parse_money(body.text("amount"), parse_season_currency(desired.currency));
    if (!price)
        throw site::invalid("amount", "Enter an amount such as 1500 or 1500.50.");
    desired.amount = price->parts;
    desired.is_enabled = body.optional_flag("is_enabled").value_or(true);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(200, season_json(save_season_pass(tx, viewer, by, desired)));
    });
}

async::task<http::response> own_seasons_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"season_passes", nlohmann::json::array()}};
        for (const auto& s : list_season_offers(tx, viewer.user_id))
            out["season_passes"].push_back(season_json(s));
        return out;
    }));
}

} // namespace

void add_season_offers_data(
    nlohmann::json& data, const site::page_translator& tr, const std::vector<season_offer>& offers)
{
    data["any_seasons"] = !offers.empty();
    data["has_season"] =
        std::ranges::any_of(offers, [](const season_offer& s) { return s.held_until.has_value(); });
    for (const auto& offer : offers)
        data["season_passes"].push_back(
            {{"season_id", base::to_string(offer.season_id)}, {"season_title", offer.title},
                {"can_renew", offer.can_renew}, {"season_description", offer.description},
                {"is_year", offer.term == season_term::year}, {"is_on_sale", offer.is_on_sale},
                {"season_price", base::format_money(price_of_season(offer), tr.language())},
                {"held_until", offer.held_until ? tr.format_last_day(*offer.held_until) : std::string()}});
}

std::vector<site::inner_route> season_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", seasons_path, by(seasons_page)}, {"POST", seasons_path, by(handle_save_season)},
        {"GET", "/v1/season-passes", by(list_seasons_route)},
        {"PUT", "/v1/season-passes/{season_id}", by(put_season_route)},
        {"GET", "/v1/me/season-passes", by(own_seasons_route)}};
}

} // namespace coursegate::box_office
