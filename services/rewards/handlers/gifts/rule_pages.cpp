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

using texts::say;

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
    return {rule.bot, rule.occasion, format_optional_number(rule.course_id),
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

rule parse_rule_form(const rule_form_values& entered, const bot& app)
{
    rule parsed{.occasion = entered.occasion, .text = entered.text};
    if (!entered.course_id.empty())
        parsed.course_id = site::validate_stepik_id(entered.course_id, "course_id");
    parsed.min_price_stars = parse_optional_number(entered.min_price_stars, "min_price_stars");
    parsed.max_price_stars = parse_optional_number(entered.max_price_stars, "max_price_stars");
    parsed.min_supply = parse_optional_number(entered.min_supply, "min_supply");
    parsed.max_supply = parse_optional_number(entered.max_supply, "max_supply");
    if (const auto cut = entered.gift_id.rfind('_'); !entered.gift_id.empty()) {
        if (parsed.min_price_stars || parsed.max_price_stars || parsed.min_supply || parsed.max_supply)
            throw site::invalid("gift_id",
                input::error_message{
                    std::string(say("Select a specific gift or set price and supply filters, not both."))});
        parsed.gift_id = entered.gift_id.substr(0, cut);
        parsed.min_price_stars = parsed.max_price_stars =
            parse_optional_number(entered.gift_id.substr(cut + 1), "gift_id");
    }
    if (!entered.channel.empty())
        parsed.channel = entered.channel;
    parsed.max_stars_per_day = parse_optional_number(entered.max_stars_per_day, "max_stars_per_day");
    parsed.max_gifts_per_person = parse_optional_number(entered.max_gifts_per_person, "max_gifts_per_person");
    parsed.max_total_stars = parse_optional_number(entered.max_total_stars, "max_total_stars");
    return validate_rule(std::move(parsed), app);
}

// The cheapest gift, for ten students a day and a hundred in all.
rule suggested_rule(const site::page_translator& tr, const bot& app, const bot_snapshot& snapshot)
{
    rule suggested{.bot = app.name,
        .text = tr.text(say("Congratulations on completing the course!")),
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
    rule shown;
    std::optional<backtest> past; // of `shown`; nullopt if the form has a validation error
    std::vector<site::course_title> courses;
    site::contact_links links;
};

rule_view load_rule_view(
    db::transaction& tx, const context& ctx, const visitor& who, const rule_request& asked)
{
    rule_view out;
    out.for_bot = asked.bot_name ? load_own_bot(tx, site::rights_of(who), asked.bot_name)
                                 : load_own_rule(tx, site::rights_of(who), asked.rule_id).first;
    out.planning = load_planner_input(tx, out.for_bot, ctx.gift_stars_a_day);
    out.links = {tx, who, out.planning.occasions, &occasion::user_id};
    out.courses = site::course_titles(tx, out.for_bot.courses);
    for (const auto& r : out.planning.rules)
        if (r.rule_id == asked.rule_id)
            out.saved = r;
    out.shown = out.saved.value_or(suggested_rule({ctx.pages, who}, out.for_bot, out.planning.snapshot));
    if (asked.sent && !asked.error.empty())
        return out;
    if (asked.sent)
        out.shown = parse_rule_form(*asked.sent, out.for_bot);
    out.past = backtest_rule(tx, out.for_bot, out.planning, out.shown);
    return out;
}

nlohmann::json backtest_result_data(const site::page_translator& tr, const rule& rule, const backtest& past)
{
    const texts::values arguments{{"stars", tr.number(past.stars)}};
    nlohmann::json out;
    out["cost"] =
        rule.occasion == on_new_gift
            ? tr.plural(say("{n} new gift in the last 30 days: {stars} ⭐."),
                  say("{n} new gifts in the last 30 days: {stars} ⭐."), past.occasions, arguments)
            : tr.plural(say("{n} course completion in the last 30 days: {stars} ⭐."),
                  say("{n} course completions in the last 30 days: {stars} ⭐."), past.occasions, arguments);
    for (const auto& [why, occasions] : past.not_sent_gifts)
        out["not_sent_gifts"].push_back(
            {{"count", tr.number(occasions)}, {"sentence", translate(tr, describe_skip_reason(why))}});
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
        {"can_ask", rule.stop_reason || !rule.requires_approval},
        {"spent", tr.number(planning.spent.stars_spent_by_rule(rule.rule_id, base::time_point::min()))}};
}

page_response render_rule_page(const context& ctx, const visitor& who, rule_request asked)
{
    const auto view =
        co_await ctx.db.snapshot([&](db::transaction& tx) { return load_rule_view(tx, ctx, who, asked); });
    const site::page_translator tr(ctx.pages, who);
    const auto entered = asked.sent.value_or(rule_to_form_values(view.shown));
    nlohmann::json data{{"typed", site::json_of(entered)}, {"fault", asked.error},
        {"bot_path", admin_page_path(view.for_bot)},
        {"action", admin_page_path(rule{.rule_id = asked.rule_id})}, {"heading", tr.text(say("New rule"))},
        {"is_for_new_gift", entered.occasion == on_new_gift},
        {"balance", format_star_balance(tr, view.planning.snapshot)},
        {"has_more", entered.gift_id.empty() || !entered.channel.empty()},
        {"is_tried", asked.sent.has_value()}};
    for (const auto& c : view.courses)
        data["courses"].push_back({{"id", c.course_id}, {"course_title", c.title},
            {"is_chosen", entered.course_id == std::to_string(c.course_id)}});
    // The rule's own gift stays a choice when its price has changed or Telegram has removed it.
    auto choices = view.planning.snapshot.catalog;
    const auto value_of = [](const gift& gift) { return gift.gift_id + "_" + std::to_string(gift.stars); };
    if (view.saved && view.saved->gift_id && !cheapest_matching_gift(*view.saved, choices))
        choices.push_back({*view.saved->gift_id, "🎁", view.saved->max_price_stars.value_or(0)});
    for (const auto& g : choices)
        data["choices"].push_back({{"value", value_of(g)}, {"label", format_gift_label(tr, g)},
            {"is_chosen", entered.gift_id == value_of(g)}});
    data["by_ranges"] = entered.gift_id.empty();
    if (view.past)
        data["past"] = backtest_result_data(tr, view.shown, *view.past);
    if (view.saved)
        add_saved_rule_data(data, tr, view.planning, *view.saved, view.links);
    co_return render_admin_page(ctx, who, "gift_rule", std::move(data));
}

page_response new_rule_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) { return load_own_bot(tx, site::rights_of(who), name).name; };
    rule_request asked{base::new_uuid()};
    asked.bot_name = co_await ctx.db.read_once(body);
    co_return co_await render_rule_page(ctx, who, asked);
}

page_response edit_rule_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader(request).reject_unread_fields();
    return render_rule_page(ctx, who, {site::path_uuid(request, "id")});
}

// With intent=try nothing is saved: the form comes back with its backtest. A resent form saves the same values.
page_response handle_save_rule(const context& ctx, http::request& request, const visitor& who)
{
    auto form = site::submitted_form(request);
    const auto entered = site::read_fields<rule_form_values>(
        form, {"course_id", "gift_id", "min_price_stars", "max_price_stars", "min_supply", "max_supply",
                  "channel", "text", "max_stars_per_day", "max_gifts_per_person", "max_total_stars"});
    const bool only_tries = form.text_or("intent", "save") == "try";
    form.reject_unread_fields();
    rule_request again{site::path_uuid(request, "id"), entered.bot, entered};
    const auto by = who.as_actor(request);
    again.error =
        co_await site::catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            const auto app = load_own_bot(tx, site::rights_of(who), entered.bot);
            auto rule = parse_rule_form(entered, app);
            rule.rule_id = again.rule_id;
            rule.author_id = who.user_id;
            if (!only_tries)
                save_rule(tx, by, app, rule);
        }));
    if (only_tries || !again.error.empty())
        co_return co_await render_rule_page(ctx, who, again);
    co_return http::response::redirect(request.path);
}

// web-gateway asks for a fresh sign-in before it passes on the route that makes a rule automatic.
page_response handle_set_approval_mode(const context& ctx, http::request& request, const visitor& who)
{
    rule_request again{site::path_uuid(request, "id")};
    auto f = site::submitted_form(request);
    const auto version = static_cast<int>(site::validate_number(f.text("version"), "version", 1, max_stars));
    f.reject_unread_fields();
    const auto by = who.as_actor(request);
    again.error =
        co_await site::catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            auto [app, rule] = load_own_rule(tx, site::rights_of(who), again.rule_id);
            rule.version = version;
            rule.author_id = who.user_id;
            set_requires_approval(tx, by, app, rule, !request.path.ends_with("/automatic"));
        }));
    if (!again.error.empty())
        co_return co_await render_rule_page(ctx, who, again);
    co_return http::response::redirect(admin_page_path(rule{.rule_id = again.rule_id}));
}

page_response handle_delete_rule(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    const auto next = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto [b, r] = load_own_rule(tx, site::rights_of(who), id);
        delete_rule(tx, by, b, r);
        return admin_page_path(b);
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
