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

using texts::msg;

constexpr int recent_purchases_limit = 10;
constexpr int history_page_size = 100;

struct gifts_request
{
    std::optional<std::string> bot_name{}, gift_id{};
    std::optional<std::int64_t> requested_count{}; // gifts that the last form has asked for
    std::string error{};
    std::optional<std::string> entered_text{};
};

struct gifts_view
{
    bool has_any_bot = false;
    std::vector<bot> bots;
    std::optional<bot> selected_bot;
    planner_input planning;
    std::map<std::string, sticker_names> stickers;
    std::vector<purchase> latest;
    site::contact_links links;
    bool is_watching = false;
};

gifts_view load_gifts_view(
    db::transaction& tx, const context& ctx, const visitor& viewer, const gifts_request& request)
{
    const auto rights = site::rights_of(viewer);
    gifts_view out;
    out.bots = list_own_bots(tx, rights);
    if (out.bots.empty() && !request.bot_name) {
        out.has_any_bot = !list_bots(tx).empty();
        return out;
    }
    const auto& app = out.selected_bot.emplace(load_own_bot(tx, rights, request.bot_name));
    out.planning = load_planner_input(tx, app, ctx.gift_stars_a_day);
    out.stickers = stickers_by_gift(tx);
    out.latest = list_purchases(tx, rights, app, std::nullopt, recent_purchases_limit);
    std::vector<base::uuid> people;
    for (const auto& p : out.latest)
        people.push_back(p.user_id.value_or(base::uuid()));
    for (const auto& o : out.planning.occasions)
        people.push_back(o.user_id.value_or(base::uuid()));
    out.links = {tx, viewer, people};
    out.is_watching = std::ranges::count(list_catalog_watchers(tx, app), viewer.user_id) > 0;
    return out;
}

std::string_view purchase_status_label(const purchase& purchase)
{
    switch (purchase.state) {
    case purchase_state::requested:
        return msg("Sending gift");
    case purchase_state::unknown:
        return msg("Verifying payment");
    case purchase_state::done:
        return msg("Gift sent");
    case purchase_state::skipped:
        return msg("Gift skipped");
    case purchase_state::refused:
    case purchase_state::not_completed:
        break;
    }
    return msg("Gift not sent");
}

nlohmann::json purchase_rows(
    const site::page_translator& tr, const std::vector<purchase>& purchases, const site::contact_links& links)
{
    auto out = nlohmann::json::array();
    for (const auto& purchase : purchases) {
        const auto receiver = purchase.channel.value_or(purchase.name);
        out.push_back(
            {{"label", purchase.stars > 0
                           ? format_gift_label(tr, gift{purchase.gift_id, purchase.emoji, purchase.stars})
                           : ""},
                {"state", tr.text(purchase_status_label(purchase))},
                {"when", tr.format_time(purchase.requested_at)},
                {"is_sent", purchase.state == purchase_state::done},
                {"is_unknown", purchase.state == purchase_state::unknown},
                {"is_by_rule", purchase.rule_id.has_value()},
                {"sentence", purchase.reason ? translate(tr, describe_skip_reason({*purchase.reason})) : ""},
                {"detail", purchase.reason == reason_code::refused_by_telegram ? purchase.detail : ""}});
        links.add_to(out.back(), purchase.channel ? std::nullopt : purchase.user_id,
            receiver.empty() ? tr.text(msg("someone")) : receiver);
    }
    return out;
}

// The form for the gifts that the rule number `ordinal` would buy; null if there are none. Each checkbox names its
// occasion, the gift and the price, so that the author agrees to exactly what the page shows.
nlohmann::json approval_form_data(const site::page_translator& tr, const planner_input& planning,
    const dry_run& run, std::size_t ordinal, const site::contact_links& links)
{
    const auto& rule = run.rules[ordinal];
    nlohmann::json out;
    std::set<std::string> labels;
    std::int64_t selected_count = 0, stars = 0;
    for (const auto& decision : run.decisions) {
        if (decision.rule != ordinal || decision.skip_reason || !decision.chosen_gift ||
            selected_count == max_selections)
            continue;
        const auto& occasion = planning.occasions[decision.occasion];
        ++selected_count;
        stars += decision.chosen_gift->stars;
        labels.insert(format_gift_label(tr, *decision.chosen_gift));
        out["recipients"].push_back({{"label", format_gift_label(tr, *decision.chosen_gift)},
            {"input", "for-" + occasion.id + "_" + decision.chosen_gift->gift_id + "_" +
                          std::to_string(decision.chosen_gift->stars)}});
        links.add_to(out["recipients"].back(), occasion.user_id, occasion_label(tr, occasion));
    }
    if (selected_count == 0)
        return out;
    const auto total_stars = tr.number(stars);
    out["heading"] = rule.occasion == occasion_kind::new_gift
                         ? tr.plural(msg("{n} new gift"), msg("{n} new gifts"), selected_count)
                         : tr.plural(msg("{n} student completed a course"),
                               msg("{n} students completed a course"), selected_count);
    out["send_label"] =
        labels.size() > 1 || rule.channel ? tr.text(msg("Send for {stars} ⭐"), {{"stars", total_stars}})
        : selected_count == 1             ? tr.text(msg("Send {gift}"), {{"gift", *labels.begin()}})
                                          : tr.text(msg("Send {gift} to each"), {{"gift", *labels.begin()}});
    out["in_all"] = total_stars;
    out["is_long"] = selected_count > 5;
    out["is_mixed"] = labels.size() > 1;
    out["rule_id"] = rule.rule_id.is_nil() ? "" : base::to_string(rule.rule_id);
    out["rule_label"] = format_gift_label(tr, rule, planning.snapshot.catalog);
    return out;
}

nlohmann::json catalog_rows(const site::page_translator& tr, const gifts_view& view, const rule& manual_rule)
{
    auto out = nlohmann::json::array();
    for (const auto& gift : view.planning.snapshot.catalog) {
        const auto names =
            view.stickers.contains(gift.gift_id) ? view.stickers.at(gift.gift_id) : sticker_names{};
        out.push_back({{"emoji", gift.emoji}, {"price", tr.number(gift.stars)},
            {"thumbnail", names.thumbnail}, {"animation", names.animation},
            {"is_chosen", manual_rule.gift_id == gift.gift_id},
            {"choose", admin_page_path(*view.selected_bot) + "&gift=" + base::percent_encode(gift.gift_id)},
            {"left", gift.total ? tr.text(msg("{left} of {total} left"),
                                      {{"left", tr.number(gift.remaining.value_or(0))},
                                          {"total", tr.number(*gift.total)}})
                                : ""}});
    }
    return out;
}

void add_gift_plan_data(
    nlohmann::json& data, const site::page_translator& tr, const gifts_view& view, const dry_run& run)
{
    const auto& planning = view.planning;
    data["bot"] = view.selected_bot->name;
    data["username"] = view.selected_bot->username;
    data["balance"] = format_star_balance(tr, planning.snapshot);
    data["spent"] = tr.number(planning.spent.stars_spent_by_bot(planning.snapshot.now - one_day));
    data["limit"] = tr.number(planning.snapshot.max_stars_per_day);
    data["reserve"] = planning.snapshot.reserve > 0 ? tr.number(planning.snapshot.reserve) : "";
    for (std::size_t ordinal = 0; ordinal < run.rules.size(); ++ordinal)
        if (auto offer = approval_form_data(tr, planning, run, ordinal, view.links);
            run.rules[ordinal].requires_approval && !offer.is_null())
        {
            offer["is_first"] = !data.contains("offers");
            offer["ordinal"] = ordinal;
            data["offers"].push_back(std::move(offer));
        }
    data["reasons"] = skip_reasons_data(tr, planning, run, run.rules.size() - 1, view.links);
    data["has_reasons"] = !data["reasons"].empty();
    data["has_students_without_bot"] = std::ranges::any_of(run.decisions,
        [](const decision& d) { return d.skip_reason == reason{reason_code::no_chat_with_bot}; });
    data["has_no_pending_gifts"] = !data.contains("offers") && data["reasons"].empty();
    data["purchases"] = purchase_rows(tr, view.latest, view.links);
    data["has_purchases"] = !view.latest.empty();
    data["catalogue"] = catalog_rows(tr, view, run.rules.back());
    data["has_catalogue"] = !planning.snapshot.catalog.empty();
    data["is_watching"] = view.is_watching;
    for (const auto& rule : planning.rules)
        data["rules"].push_back({{"rule_path", admin_page_path(rule)},
            {"label", format_gift_label(tr, rule, planning.snapshot.catalog)},
            {"state", rule_status_text(tr, rule)}, {"is_stopped", rule.stop_reason.has_value()}});
    data["has_rules"] = !planning.rules.empty();
}

page_response render_gifts_page(const context& ctx, const visitor& viewer, gifts_request request)
{
    const auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_gifts_view(tx, ctx, viewer, request); });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"error", request.error}, {"has_any_bot", view.has_any_bot},
        {"has_bots", view.bots.size() > 1},
        {"typed_text",
            request.entered_text.value_or(tr.text(msg("Congratulations on completing the course!")))}};
    if (request.requested_count)
        data["sending_notice"] =
            tr.plural(msg("Sending {n} gift."), msg("Sending {n} gifts."), *request.requested_count);
    if (view.selected_bot) {
        for (const auto& b : view.bots)
            data["bots"].push_back({{"bot_path", admin_page_path(b)}, {"username", b.username},
                {"is_chosen", b.name == view.selected_bot->name}});
        add_gift_plan_data(data, tr, view, dry_run(view.planning, request.gift_id));
    }
    co_return render_admin_page(ctx, viewer, "gifts", std::move(data));
}

page_response gifts_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    gifts_request page_request{query.text("bot"), query.text("gift"), query.number("requested")};
    query.reject_unread_fields();
    return render_gifts_page(ctx, viewer, std::move(page_request));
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

page_response handle_send_gifts(const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    gifts_request page_request{form.text("bot")};
    approval approved;
    if (const auto id = form.text_if_sent("rule_id"))
        approved.rule_id = site::validate_uuid(*id, "rule_id");
    page_request.entered_text = form.text_if_sent("text");
    approved.text = page_request.entered_text.value_or("");
    for (const auto& checkbox : form.checked_boxes("for-"))
        approved.selections.push_back(parse_gift_selection(checkbox));
    const bool skips = form.text_or("intent", "give") == "skip";
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string next;
    page_request.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto app = load_own_bot(tx, site::rights_of(viewer), page_request.bot_name);
            next = admin_page_path(app);
            if (skips)
                skip_gifts(tx, by, app, approved);
            else if (const auto purchases = send_gifts(tx, by, app, ctx.gift_stars_a_day, approved);
                !purchases.empty())
                next += "&requested=" + std::to_string(purchases.size());
        }));
    if (page_request.error.empty())
        co_return http::response::redirect(next);
    if (!approved.rule_id && !approved.selections.empty())
        page_request.gift_id = approved.selections[0].gift_id;
    co_return co_await render_gifts_page(ctx, viewer, page_request);
}

page_response handle_watch_new_gifts(const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto name = form.text("bot");
    const bool is_enabled = form.text("is_enabled") == "on";
    form.reject_unread_fields();
    const auto next = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto b = load_own_bot(tx, site::rights_of(viewer), name);
        set_catalog_watcher(tx, b, viewer.user_id, is_enabled);
        return admin_page_path(b) + "#catalogue";
    });
    co_return http::response::redirect(next);
}

page_response gift_history_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto name = query.text("bot");
    const auto before = query.cursor();
    query.reject_unread_fields();
    std::vector<purchase> purchases;
    std::vector<catalog_change> changes;
    site::contact_links links;
    const auto app = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_own_bot(tx, site::rights_of(viewer), name);
        purchases = list_purchases(tx, site::rights_of(viewer), out, before, history_page_size + 1);
        links = {tx, viewer, purchases, &purchase::user_id};
        changes = list_catalog_changes(tx, out, std::nullopt, history_page_size);
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"bot_path", admin_page_path(app)}, {"has_purchases", !purchases.empty()}};
    if (site::drop_extra_row(purchases, history_page_size))
        data["earlier"] = "/admin/gifts/history?bot=" + base::percent_encode(app.name) +
                          "&cursor=" + site::cursor_after(purchases.back().purchase_id);
    data["purchases"] = purchase_rows(tr, purchases, links);
    for (const auto& change : changes)
        data["catalog_changes"].push_back({{"when", tr.format_time(change.seen_at)},
            {"label", format_gift_label(tr, change)}, {"is_new", change.is_new},
            {"is_listed", change.is_listed}, {"left", change.remaining ? tr.number(*change.remaining) : ""}});
    co_return render_admin_page(ctx, viewer, "gift_history", std::move(data));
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
