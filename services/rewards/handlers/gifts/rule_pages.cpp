// The gift rule page: its form, its cost estimate, and why it skips recipients.
#include "handlers/gifts/page_helpers.hpp"
#include "handlers/gifts/routes.hpp"
#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::rewards::gifts {
namespace {

using texts::msg;

// `gift_id` is "<id>_<price>", or empty for ranges.
struct rule_form_values
{
    std::string bot, occasion, course_id, gift_id, min_price_stars, max_price_stars, min_supply, max_supply,
        channel, text;
    std::string max_stars_per_day, max_gifts_per_person, max_total_stars;
};
BOOST_DESCRIBE_STRUCT(rule_form_values, (),
    (bot, occasion, course_id, gift_id, min_price_stars, max_price_stars, min_supply, max_supply, channel,
        text, max_stars_per_day, max_gifts_per_person, max_total_stars))

std::string format_optional_number(const std::optional<std::int64_t>& number)
{
    return number ? std::to_string(*number) : "";
}

rule_form_values rule_to_form_values(const rule& rule)
{
    return {rule.bot, std::string(base::name_of(rule.occasion)), format_optional_number(rule.course_id),
        rule.gift_id ? *rule.gift_id + "_" + format_optional_number(rule.max_price_stars) : "",
        rule.gift_id ? "" : format_optional_number(rule.min_price_stars),
        rule.gift_id ? "" : format_optional_number(rule.max_price_stars),
        format_optional_number(rule.min_supply), format_optional_number(rule.max_supply),
        rule.channel.value_or(""), rule.text, format_optional_number(rule.max_stars_per_day),
        format_optional_number(rule.max_gifts_per_person), format_optional_number(rule.max_total_stars)};
}

std::optional<std::int64_t> parse_optional_number(const std::string& text, const char* field)
{
    return text.empty() ? std::nullopt : std::optional(site::validate_number(text, field, 1, max_stars));
}

rule parse_rule_form(const rule_form_values& values, const bot& app)
{
    rule parsed{
        .occasion = site::validate_choice<occasion_kind>(values.occasion, "occasion"), .text = values.text};
    if (!values.course_id.empty())
        parsed.course_id = site::validate_stepik_id(values.course_id, "course_id");
    parsed.min_price_stars = parse_optional_number(values.min_price_stars, "min_price_stars");
    parsed.max_price_stars = parse_optional_number(values.max_price_stars, "max_price_stars");
    parsed.min_supply = parse_optional_number(values.min_supply, "min_supply");
    parsed.max_supply = parse_optional_number(values.max_supply, "max_supply");
    if (const auto cut = values.gift_id.rfind('_'); !values.gift_id.empty()) {
        if (parsed.min_price_stars || parsed.max_price_stars || parsed.min_supply || parsed.max_supply)
            throw site::invalid("gift_id",
                input::error_message{
                    std::string(msg("Select a specific gift or set price and supply filters, not both."))});
        parsed.gift_id = values.gift_id.substr(0, cut);
        parsed.min_price_stars = parsed.max_price_stars =
            parse_optional_number(values.gift_id.substr(cut + 1), "gift_id");
    }
    if (!values.channel.empty())
        parsed.channel = values.channel;
    parsed.max_stars_per_day = parse_optional_number(values.max_stars_per_day, "max_stars_per_day");
    parsed.max_gifts_per_person = parse_optional_number(values.max_gifts_per_person, "max_gifts_per_person");
    parsed.max_total_stars = parse_optional_number(values.max_total_stars, "max_total_stars");
    return validate_rule(std::move(parsed), app);
}

// The cheapest gift, for ten students a day and a hundred in all.
rule suggested_rule(const site::page_translator& tr, const bot& app, const bot_snapshot& snapshot)
{
    rule suggested{.bot = app.name,
        .text = tr.text(msg("Congratulations on completing the course!")),
        .max_gifts_per_person = 1};
    if (const auto cheapest = cheapest_matching_gift({}, snapshot.catalog)) {
        suggested.gift_id = cheapest->gift_id;
        suggested.min_price_stars = suggested.max_price_stars = cheapest->stars;
        suggested.max_stars_per_day = 10 * cheapest->stars;
        suggested.max_total_stars = 100 * cheapest->stars;
    }
    return suggested;
}

struct rule_request
{
    base::uuid rule_id{};
    std::optional<std::string> bot_name{}; // for a rule that is not saved yet
    std::optional<rule_form_values> sent{};
    std::string error{};
};

struct rule_view
{
    bot for_bot;
    planner_input planning;
    std::optional<rule> saved;
    rule displayed;
    std::optional<backtest> backtest_result; // of `displayed`; nullopt if the form has a validation error
    std::vector<site::course_title> courses;
    site::contact_links links;
};

rule_view load_rule_view(
    db::transaction& tx, const context& ctx, const visitor& viewer, const rule_request& request)
{
    rule_view out;
    out.for_bot = request.bot_name ? load_own_bot(tx, site::rights_of(viewer), request.bot_name)
                                   : load_own_rule(tx, site::rights_of(viewer), request.rule_id).first;
    out.planning = load_planner_input(tx, out.for_bot, ctx.gift_stars_a_day);
    out.links = {tx, viewer, out.planning.occasions, &occasion::user_id};
    out.courses = site::course_titles(tx, out.for_bot.courses);
    for (const auto& gift_rule : out.planning.rules)
        if (gift_rule.rule_id == request.rule_id)
            out.saved = gift_rule;
    out.displayed =
        out.saved.value_or(suggested_rule({ctx.pages, viewer}, out.for_bot, out.planning.snapshot));
    if (request.sent && !request.error.empty())
        return out;
    if (request.sent)
        out.displayed = parse_rule_form(*request.sent, out.for_bot);
    out.backtest_result = backtest_rule(tx, out.for_bot, out.planning, out.displayed);
    return out;
}

nlohmann::json backtest_result_data(const site::page_translator& tr, const rule& rule, const backtest& result)
{
    const texts::values arguments{{"stars", tr.number(result.stars)}};
    nlohmann::json out;
    out["cost"] =
        rule.occasion == occasion_kind::new_gift
            ? tr.plural(msg("{n} new gift in the last 30 days: {stars} ⭐."),
                  msg("{n} new gifts in the last 30 days: {stars} ⭐."), result.occasions, arguments)
            : tr.plural(msg("{n} course completion in the last 30 days: {stars} ⭐."),
                  msg("{n} course completions in the last 30 days: {stars} ⭐."), result.occasions,
                  arguments);
    for (const auto& [reason, occasions] : result.not_sent_gifts)
        out["not_sent_gifts"].push_back(
            {{"count", tr.number(occasions)}, {"sentence", translate(tr, describe_skip_reason(reason))}});
    return out;
}

void add_saved_rule_data(nlohmann::json& data, const site::page_translator& tr, const planner_input& planning,
    const rule& rule, const site::contact_links& links)
{
    const dry_run run(planning);
    const auto ordinal = std::ranges::find(run.rules, rule.rule_id, &rule::rule_id) - run.rules.begin();
    data["reasons"] = skip_reasons_data(tr, planning, run, static_cast<std::size_t>(ordinal), links);
    data["has_reasons"] = !data["reasons"].empty();
    data["heading"] = format_gift_label(tr, rule, planning.snapshot.catalog);
    data["saved"] = {{"state", rule_status_text(tr, rule)}, {"version", rule.version},
        {"is_stopped", rule.stop_reason.has_value()},
        {"can_be_automatic", rule.stop_reason || rule.requires_approval},
        {"can_require_approval", rule.stop_reason || !rule.requires_approval},
        {"spent", tr.number(planning.spent.stars_spent_by_rule(rule.rule_id, base::time_point::min()))}};
}

page_response render_rule_page(const context& ctx, const visitor& viewer, rule_request request)
{
    const auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_rule_view(tx, ctx, viewer, request); });
    const site::page_translator tr(ctx.pages, viewer);
    const auto values = request.sent.value_or(rule_to_form_values(view.displayed));
    nlohmann::json data{{"typed", site::json_of(values)}, {"error", request.error},
        {"bot_path", admin_page_path(view.for_bot)},
        {"action", admin_page_path(rule{.rule_id = request.rule_id})}, {"heading", tr.text(msg("New rule"))},
        {"is_for_new_gift", base::find_enum<occasion_kind>(values.occasion) == occasion_kind::new_gift},
        {"balance", format_star_balance(tr, view.planning.snapshot)},
        {"has_more", values.gift_id.empty() || !values.channel.empty()},
        {"is_trial_run", request.sent.has_value()}};
    for (const auto& c : view.courses)
        data["courses"].push_back({{"id", c.course_id}, {"course_title", c.title},
            {"is_chosen", values.course_id == std::to_string(c.course_id)}});
    // The rule's own gift stays a choice when its price has changed or Telegram has removed it.
    auto choices = view.planning.snapshot.catalog;
    const auto value_of = [](const gift& gift) { return gift.gift_id + "_" + std::to_string(gift.stars); };
    if (view.saved && view.saved->gift_id && !cheapest_matching_gift(*view.saved, choices))
        choices.push_back({*view.saved->gift_id, "🎁", view.saved->max_price_stars.value_or(0)});
    for (const auto& g : choices)
        data["choices"].push_back({{"value", value_of(g)}, {"label", format_gift_label(tr, g)},
            {"is_chosen", values.gift_id == value_of(g)}});
    data["by_ranges"] = values.gift_id.empty();
    if (view.backtest_result)
        data["backtest"] = backtest_result_data(tr, view.displayed, *view.backtest_result);
    if (view.saved)
        add_saved_rule_data(data, tr, view.planning, *view.saved, view.links);
    co_return render_admin_page(ctx, viewer, "gift_rule", std::move(data));
}

page_response new_rule_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) { return load_own_bot(tx, site::rights_of(viewer), name).name; };
    rule_request page_request{base::new_uuid()};
    page_request.bot_name = co_await ctx.db.read_once(body);
    co_return co_await render_rule_page(ctx, viewer, page_request);
}

page_response edit_rule_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    return render_rule_page(ctx, viewer, {site::path_uuid(request, "id")});
}

// With intent=try nothing is saved: the form comes back with its backtest. A resent form saves the same values.
page_response handle_save_rule(const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto values = site::read_fields<rule_form_values>(
        form, {"course_id", "gift_id", "min_price_stars", "max_price_stars", "min_supply", "max_supply",
                  "channel", "text", "max_stars_per_day", "max_gifts_per_person", "max_total_stars"});
    const bool is_trial_run = form.text_or("intent", "save") == "try";
    form.reject_unread_fields();
    rule_request page_request{site::path_uuid(request, "id"), values.bot, values};
    const auto by = viewer.as_actor(request);
    page_request.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto app = load_own_bot(tx, site::rights_of(viewer), values.bot);
            auto rule = parse_rule_form(values, app);
            rule.rule_id = page_request.rule_id;
            rule.author_id = viewer.user_id;
            if (!is_trial_run)
                save_rule(tx, by, app, rule);
        }));
    if (is_trial_run || !page_request.error.empty())
        co_return co_await render_rule_page(ctx, viewer, page_request);
    co_return http::response::redirect(request.path);
}

// web-gateway asks for a fresh sign-in before it passes on the route that makes a rule automatic.
page_response handle_set_approval_mode(const context& ctx, http::request& request, const visitor& viewer)
{
    rule_request page_request{site::path_uuid(request, "id")};
    auto form = site::submitted_form(request);
    const auto version =
        static_cast<int>(site::validate_number(form.text("version"), "version", 1, max_stars));
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    page_request.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            auto [app, rule] = load_own_rule(tx, site::rights_of(viewer), page_request.rule_id);
            rule.version = version;
            rule.author_id = viewer.user_id;
            set_requires_approval(tx, by, app, rule, !request.path.ends_with("/automatic"));
        }));
    if (!page_request.error.empty())
        co_return co_await render_rule_page(ctx, viewer, page_request);
    co_return http::response::redirect(admin_page_path(rule{.rule_id = page_request.rule_id}));
}

page_response handle_delete_rule(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto next = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto [owning_bot, gift_rule] = load_own_rule(tx, site::rights_of(viewer), id);
        delete_rule(tx, by, owning_bot, gift_rule);
        return admin_page_path(owning_bot);
    });
    co_return http::response::redirect(next);
}

} // namespace

std::vector<site::inner_route> rule_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/gifts/new-rule", by(new_rule_page)},
        {"GET", "/admin/gifts/rules/{id}", by(edit_rule_page)},
        {"POST", "/admin/gifts/rules/{id}", by(handle_save_rule)},
        {"POST", "/admin/gifts/rules/{id}/automatic", by(handle_set_approval_mode)},
        {"POST", "/admin/gifts/rules/{id}/ask-first", by(handle_set_approval_mode)},
        {"POST", "/admin/gifts/rules/{id}/delete", by(handle_delete_rule)},
    };
}

} // namespace coursegate::rewards::gifts
