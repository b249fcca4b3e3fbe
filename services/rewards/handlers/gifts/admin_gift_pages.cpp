// /admin/gifts: pending recipients, the gift catalog and the history.
#include "handlers/gifts/page_helpers.hpp"
#include "handlers/gifts/routes.hpp"
#include "storage/gifts/catalog_tracking.hpp"
#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/purchases.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>

namespace coursegate::rewards::gifts {
namespace {

using texts::say;

constexpr int recent_purchases_limit = 10;
constexpr int history_page_size = 100;

struct gifts_request
{
    std::optional<std::string> bot_name{}, gift_id{};
    std::optional<std::int64_t> given{}; // gifts that the last form has asked for
    std::string error{};
    std::optional<std::string> entered_text{};
};

struct gifts_view
{
    bool has_any_bot = false;
    std::vector<bot> bots;
    std::optional<bot> chosen;
    planner_input planning;
    std::map<std::string, sticker_names> stickers;
    std::vector<purchase> latest;
    site::contact_links links;
    bool is_watching = false;
};

gifts_view load_gifts_view(
    db::transaction& tx, const context& ctx, const visitor& who, const gifts_request& asked)
{
    const auto rights = site::rights_of(who);
    gifts_view out;
    out.bots = list_own_bots(tx, rights);
    if (out.bots.empty() && !asked.bot_name) {
        out.has_any_bot = !list_bots(tx).empty();
        return out;
    }
    const auto& b = out.chosen.emplace(load_own_bot(tx, rights, asked.bot_name));
    out.planning = load_planner_input(tx, b, ctx.gift_stars_a_day);
    out.stickers = stickers_by_gift(tx);
    out.latest = list_purchases(tx, rights, b, std::nullopt, recent_purchases_limit);
    std::vector<base::uuid> people;
    for (const auto& p : out.latest)
        people.push_back(p.user_id.value_or(base::uuid()));
    for (const auto& o : out.planning.occasions)
        people.push_back(o.user_id.value_or(base::uuid()));
    out.links = {tx, who, people};
    out.is_watching = std::ranges::count(list_catalog_watchers(tx, b), who.user_id) > 0;
    return out;
}

std::string_view purchase_status_label(const purchase& p)
{
    switch (p.state) {
    case purchase_state::requested:
        return say("Sending gift");
    case purchase_state::unknown:
        return say("Verifying payment");
    case purchase_state::done:
        return say("Gift sent");
    case purchase_state::skipped:
        return say("Gift skipped");
    case purchase_state::refused:
    case purchase_state::not_completed:
        break;
    }
    return say("Gift not sent");
}

nlohmann::json purchase_rows(
    const site::page_translator& tr, const std::vector<purchase>& purchases, const site::contact_links& links)
{
    auto out = nlohmann::json::array();
    for (const auto& p : purchases) {
        const auto receiver = p.channel.value_or(p.name);
        out.push_back({{"label", p.stars > 0 ? format_gift_label(tr, gift{p.gift_id, p.emoji, p.stars}) : ""},
            {"state", tr.text(purchase_status_label(p))}, {"when", tr.format_time(p.requested_at)},
            {"is_sent", p.state == purchase_state::done}, {"is_unknown", p.state == purchase_state::unknown},
            {"is_by_rule", p.rule_id.has_value()},
            {"sentence", p.reason ? translate(tr, describe_skip_reason({*p.reason})) : ""},
            {"detail", p.reason == "refused_by_telegram" ? p.detail : ""}});
        links.add_to(out.back(), p.channel ? std::nullopt : p.user_id,
            receiver.empty() ? tr.text(say("someone")) : receiver);
    }
    return out;
}

// The form for the gifts that the rule number `ordinal` would buy; null if there are none. Each checkbox names its
// occasion, the gift and the price, so that the author agrees to exactly what the page shows.
nlohmann::json approval_form_data(const site::page_translator& tr, const planner_input& s, const dry_run& run,
    std::size_t ordinal, const site::contact_links& links)
{
    const auto& r = run.rules[ordinal];
    nlohmann::json out;
    std::set<std::string> labels;
    std::int64_t n = 0, stars = 0;
    for (const auto& d : run.decisions) {
        if (d.rule != ordinal || d.skip_reason || !d.chosen_gift || n == max_selections)
            continue;
        const auto& o = s.occasions[d.occasion];
        ++n;
        stars += d.chosen_gift->stars;
        labels.insert(format_gift_label(tr, *d.chosen_gift));
        out["ticks"].push_back({{"label", format_gift_label(tr, *d.chosen_gift)},
            {"input",
                "for-" + o.id + "_" + d.chosen_gift->gift_id + "_" + std::to_string(d.chosen_gift->stars)}});
        links.add_to(out["ticks"].back(), o.user_id, occasion_label(tr, o));
    }
    if (n == 0)
        return out;
    const auto in_all = tr.number(stars);
    out["heading"] = r.occasion == on_new_gift ? tr.plural(say("{n} new gift"), say("{n} new gifts"), n)
                                               : tr.plural(say("{n} student completed a course"),
                                                     say("{n} students completed a course"), n);
    out["send_label"] = labels.size() > 1 || r.channel
                            ? tr.text(say("Send for {stars} ⭐"), {{"stars", in_all}})
                        : n == 1 ? tr.text(say("Send {gift}"), {{"gift", *labels.begin()}})
                                 : tr.text(say("Send {gift} to each"), {{"gift", *labels.begin()}});
    out["in_all"] = in_all;
    out["is_long"] = n > 5;
    out["is_mixed"] = labels.size() > 1;
    out["rule_id"] = r.rule_id.is_nil() ? "" : base::to_string(r.rule_id);
    out["rule_label"] = format_gift_label(tr, r, s.snapshot.catalog);
    return out;
}

nlohmann::json catalog_rows(const site::page_translator& tr, const gifts_view& v, const rule& hand)
{
    auto out = nlohmann::json::array();
    for (const auto& g : v.planning.snapshot.catalog) {
        const auto names = v.stickers.contains(g.gift_id) ? v.stickers.at(g.gift_id) : sticker_names{};
        out.push_back({{"emoji", g.emoji}, {"price", tr.number(g.stars)}, {"thumbnail", names.thumbnail},
            {"animation", names.animation}, {"is_chosen", hand.gift_id == g.gift_id},
            {"choose", admin_page_path(*v.chosen) + "&gift=" + base::percent_encode(g.gift_id)},
            {"left", g.total
                         ? tr.text(say("{left} of {total} left"),
                               {{"left", tr.number(g.remaining.value_or(0))}, {"total", tr.number(*g.total)}})
                         : ""}});
    }
    return out;
}

void add_gift_plan_data(
    nlohmann::json& data, const site::page_translator& tr, const gifts_view& v, const dry_run& run)
{
    const auto& s = v.planning;
    data["bot"] = v.chosen->name;
    data["username"] = v.chosen->username;
    data["balance"] = format_star_balance(tr, s.snapshot);
    data["spent"] = tr.number(s.spent.stars_spent_by_bot(s.snapshot.now - one_day));
    data["limit"] = tr.number(s.snapshot.max_stars_per_day);
    data["reserve"] = s.snapshot.reserve > 0 ? tr.number(s.snapshot.reserve) : "";
    for (std::size_t ordinal = 0; ordinal < run.rules.size(); ++ordinal)
        if (auto offer = approval_form_data(tr, s, run, ordinal, v.links);
            run.rules[ordinal].requires_approval && !offer.is_null())
        {
            offer["is_first"] = !data.contains("offers");
            offer["ordinal"] = ordinal;
            data["offers"].push_back(std::move(offer));
        }
    data["reasons"] = skip_reasons_data(tr, s, run, run.rules.size() - 1, v.links);
    data["has_reasons"] = !data["reasons"].empty();
    data["has_strangers"] = std::ranges::any_of(
        run.decisions, [](const decision& d) { return d.skip_reason == reason{"no_chat_with_bot"}; });
    data["nobody_waits"] = !data.contains("offers") && data["reasons"].empty();
    data["purchases"] = purchase_rows(tr, v.latest, v.links);
    data["has_purchases"] = !v.latest.empty();
    data["catalogue"] = catalog_rows(tr, v, run.rules.back());
    data["has_catalogue"] = !s.snapshot.catalog.empty();
    data["is_watching"] = v.is_watching;
    for (const auto& r : s.rules)
        data["rules"].push_back(
            {{"rule_path", admin_page_path(r)}, {"label", format_gift_label(tr, r, s.snapshot.catalog)},
                {"state", rule_status_text(tr, r)}, {"is_stopped", r.stop_reason.has_value()}});
    data["has_rules"] = !s.rules.empty();
}

page_response render_gifts_page(const context& ctx, const visitor& who, gifts_request asked)
{
    const auto v =
        co_await ctx.db.snapshot([&](db::transaction& tx) { return load_gifts_view(tx, ctx, who, asked); });
    const site::page_translator tr(ctx.pages, who);
    nlohmann::json data{{"fault", asked.error}, {"has_any_bot", v.has_any_bot},
        {"has_bots", v.bots.size() > 1},
        {"typed_text",
            asked.entered_text.value_or(tr.text(say("Congratulations on completing the course!")))}};
    if (asked.given)
        data["given"] = tr.plural(say("Sending {n} gift."), say("Sending {n} gifts."), *asked.given);
    if (v.chosen) {
        for (const auto& b : v.bots)
            data["bots"].push_back({{"bot_path", admin_page_path(b)}, {"username", b.username},
                {"is_chosen", b.name == v.chosen->name}});
        add_gift_plan_data(data, tr, v, dry_run(v.planning, asked.gift_id));
    }
    co_return render_admin_page(ctx, who, "gifts", std::move(data));
}

page_response gifts_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    gifts_request asked{query.text("bot"), query.text("gift"), query.number("given")};
    query.reject_unread_fields();
    return render_gifts_page(ctx, who, std::move(asked));
}

// `checkbox` is "<occasion>_<gift>_<price>".
gift_selection parse_gift_selection(const std::string& checkbox)
{
    const auto first = checkbox.find('_'), last = checkbox.rfind('_');
    if (first == last)
        throw site::invalid("gifts", "Each selection must include an occasion, a gift and a price.");
    return {checkbox.substr(0, first), checkbox.substr(first + 1, last - first - 1),
        site::validate_number(checkbox.substr(last + 1), "gifts", 1, std::numeric_limits<int>::max())};
}

page_response handle_send_gifts(const context& ctx, http::request& request, const visitor& who)
{
    auto f = site::submitted_form(request, site::form::signed_in_limits);
    gifts_request again{f.text("bot")};
    approval a;
    if (const auto id = f.text_if_sent("rule_id"))
        a.rule_id = site::validate_uuid(*id, "rule_id");
    again.entered_text = f.text_if_sent("text");
    a.text = again.entered_text.value_or("");
    for (const auto& checkbox : f.checked_boxes("for-"))
        a.selections.push_back(parse_gift_selection(checkbox));
    const bool skips = f.text_or("intent", "give") == "skip";
    f.reject_unread_fields();
    const auto by = who.as_actor(request);
    std::string next;
    again.error =
        co_await site::catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            const auto b = load_own_bot(tx, site::rights_of(who), again.bot_name);
            next = admin_page_path(b);
            if (skips)
                skip_gifts(tx, by, b, a);
            else if (const auto asked = send_gifts(tx, by, b, ctx.gift_stars_a_day, a); !asked.empty())
                next += "&given=" + std::to_string(asked.size());
        }));
    if (again.error.empty())
        co_return http::response::redirect(next);
    if (!a.rule_id && !a.selections.empty())
        again.gift_id = a.selections[0].gift_id;
    co_return co_await render_gifts_page(ctx, who, again);
}

page_response handle_watch_new_gifts(const context& ctx, http::request& request, const visitor& who)
{
    auto f = site::submitted_form(request);
    const auto name = f.text("bot");
    const bool is_enabled = f.text("is_enabled") == "on";
    f.reject_unread_fields();
    const auto next = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto b = load_own_bot(tx, site::rights_of(who), name);
        set_catalog_watcher(tx, b, who.user_id, is_enabled);
        return admin_page_path(b) + "#catalogue";
    });
    co_return http::response::redirect(next);
}

page_response gift_history_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    const auto before = query.cursor();
    query.reject_unread_fields();
    std::vector<purchase> purchases;
    std::vector<catalog_change> sightings;
    site::contact_links links;
    const auto b = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_own_bot(tx, site::rights_of(who), name);
        purchases = list_purchases(tx, site::rights_of(who), out, before, history_page_size + 1);
        links = {tx, who, purchases, &purchase::user_id};
        sightings = list_catalog_changes(tx, out, std::nullopt, history_page_size);
        return out;
    });
    const site::page_translator tr(ctx.pages, who);
    nlohmann::json data{{"bot_path", admin_page_path(b)}, {"has_purchases", !purchases.empty()}};
    if (site::drop_extra_row(purchases, history_page_size))
        data["earlier"] = "/admin/gifts/history?bot=" + base::percent_encode(b.name) +
                          "&cursor=" + site::cursor_after(purchases.back().purchase_id);
    data["purchases"] = purchase_rows(tr, purchases, links);
    for (const auto& s : sightings)
        data["catalog_changes"].push_back(
            {{"when", tr.format_time(s.seen_at)}, {"label", format_gift_label(tr, s)}, {"is_new", s.is_new},
                {"is_listed", s.is_listed}, {"left", s.remaining ? tr.number(*s.remaining) : ""}});
    co_return render_admin_page(ctx, who, "gift_history", std::move(data));
}

page_response serve_sticker(const context& ctx, http::request& request, const visitor&)
{
    const auto hash = site::validate_key(request.path_parameters.at("hash"), "hash", 64);
    auto found = co_await ctx.db.read_once([&](db::transaction& tx) { return load_sticker(tx, hash); });
    auto out = http::response::text(200, std::move(found.content), found.content_type);
    out.headers.set("Cache-Control", "private, max-age=31536000, immutable");
    co_return out;
}

} // namespace

std::vector<site::inner_route> gift_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/gifts", by(gifts_page)},
        {"POST", "/admin/gifts", by(handle_send_gifts)},
        {"POST", "/admin/gifts/new-gift-notifications", by(handle_watch_new_gifts)},
        {"GET", "/admin/gifts/history", by(gift_history_page)},
        {"GET", "/admin/gifts/stickers/{hash}", by(serve_sticker)},
    };
}

} // namespace coursegate::rewards::gifts
