// /events: the upcoming shows, and the page that sells a show. It includes billing's purchase box.
#include "domain/shows/admission_text.hpp"
#include "domain/shows/time_and_place.hpp"
#include "handlers/season_passes/routes.hpp"
#include "handlers/shows/routes.hpp"
#include "storage/reports/clicks.hpp"
#include "storage/shows/public_listing.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/click_tracking.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <optional>

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr std::chrono::minutes join_lead_time{30}; // before the show; from then on "Join" is the main button

struct public_show_view
{
    show details;
    std::vector<ticket_offer> offers;
    admission visitor_admission{};
    std::vector<season_offer> seasons{};
    std::string channels{}; // as load_channel_titles() gives them
    std::string organizer{};
};

// Order parameters from the URL. Unusable ones are ignored, because other sites append parameters to links.
struct order_params
{
    std::string ticket_type_id, quantity, from, code; // `from` is a tracking tag, and `code` a promo code
};

base::money price_of_offer(const ticket_offer& offer)
{
    return {offer.amount, base::parse_currency(offer.currency).value()};
}

std::string format_price(const site::page_translator& tr, const ticket_offer& offer)
{
    return offer.amount == 0 ? tr.text(msg("Free"))
                             : base::format_money(price_of_offer(offer), tr.language());
}

bool is_sold_out(const ticket_offer& offer)
{
    return offer.seats_left && *offer.seats_left <= 0 && !offer.reserved_until;
}

std::string tracking_query(const std::string& from, char separator)
{
    return from.empty() ? std::string() : separator + ("from=" + base::percent_encode(from));
}

order_params parse_order_params(const http::request& request)
{
    order_params out{request.query.get("ticket_type").value_or(""),
        request.query.get("quantity").value_or(""), request.query.get("from").value_or(""),
        request.query.get("code").value_or("")};
    if (out.quantity != "10" && (out.quantity.size() != 1 || out.quantity < "1" || out.quantity > "9"))
        out.quantity = "1";
    if (out.from.size() > 64)
        out.from.clear();
    return out;
}

// What a card in the list and the top of the page share.
nlohmann::json show_summary_data(const site::page_translator& tr, const public_show_view& view)
{
    const auto& show = view.details;
    nlohmann::json out{{"title", show.title}, {"path", show.path()}, {"poster", show.poster_path()},
        {"when", tr.format_event_time(show.starts_at, show.zone())}, {"venue", show.venue},
        {"is_online", show.is_online}, {"is_live", show.is_live}, {"has_ended", show.is_over(tr.now())},
        {"has_ticket", view.visitor_admission.tickets > 0}, {"price", tr.text(msg("For course students"))}};
    if (const auto cheapest = std::ranges::min_element(view.offers, {}, &ticket_offer::amount);
        !show.is_for_course() && cheapest != view.offers.end())
    {
        const auto price = format_price(tr, *cheapest);
        out["price"] = std::ranges::all_of(view.offers, is_sold_out) ? tr.text(msg("Sold out"))
                       : view.offers.size() == 1 || cheapest->amount == 0
                           ? price
                           : tr.text(msg("from {price}"), {{"price", price}});
    }
    for (const auto& offer : view.offers)
        if (offer.reserved_until)
            out["reservation"] = {{"by", tr.format_event_time(*offer.reserved_until)}};
        else if (offer.waitlist_position)
            out["on_waitlist"] = {{"waitlist_position", tr.number(*offer.waitlist_position)}};
    return out;
}

nlohmann::json offer_data(
    const site::page_translator& tr, const show& show, const ticket_offer& offer, const order_params& params)
{
    const auto id = base::to_string(offer.ticket_type_id);
    const auto query_suffix = tracking_query(params.from, '&') +
                              (params.code.empty() ? "" : "&code=" + base::percent_encode(params.code));
    nlohmann::json out{{"ticket_type_id", id}, {"ticket_type_title", offer.title},
        {"price", format_price(tr, offer)}, {"currency", offer.currency},
        {"decimal_price", base::to_decimal_string(price_of_offer(offer))},
        {"is_sold_out", is_sold_out(offer)},
        {"choice_path", show.path() + "?ticket_type=" + id + query_suffix}};
    out["admission_text"] =
        show.is_live
            ? describe_admission(tr, !show.is_online && takes_seat(offer.admits_to), offer.recording_days)
            : "";
    if (offer.seats_left > 0)
        out["seats_left"] = tr.plural(msg("{n} seat left"), msg("{n} seats left"), *offer.seats_left);
    if (offer.open_order_id)
        out["order_path"] = "/purchases/" + base::to_string(*offer.open_order_id);
    else if (offer.waitlist_position)
        out["waitlist_position"] = tr.number(*offer.waitlist_position);
    else if (!offer.can_be_ordered)
        out["is_closed"] = true;
    else
        out["product_path"] = "/shop/" + id + "?quantity=" + params.quantity + query_suffix;
    return out;
}

// The ticket type whose button the page shows first.
base::uuid preselected_ticket_type(const std::vector<ticket_offer>& offers, const order_params& params)
{
    const auto rank = [&](const ticket_offer& offer) {
        return base::to_string(offer.ticket_type_id) == params.ticket_type_id ? 0
               : offer.open_order_id                                          ? 1
               : offer.waitlist_position                                      ? 2
               : offer.can_be_ordered && !is_sold_out(offer)                  ? 3
                                                                              : 4;
    };
    return std::ranges::min_element(offers, {}, rank)->ticket_type_id;
}

nlohmann::json event_page_data(const context& ctx, const site::page_translator& tr, const visitor& viewer,
    public_show_view view, const order_params& params)
{
    const auto& show = view.details;
    const bool is_open = show.state == show_state::announced && !show.is_over(tr.now());
    auto data = show_summary_data(tr, view);
    data.update({{"show_id", base::to_string(show.show_id)},
        {"description", site::markdown_to_html(show.description, 2)},
        {"starts_at", base::to_iso8601(show.starts_at)}, {"ends_at", base::to_iso8601(show.ends_at)},
        {"stream_when", format_stream_start(tr, show)}, {"map_url", map_url(show)}, {"host", show.host},
        {"organizer", view.organizer}, {"is_draft", show.is_draft()}, {"is_cancelled", show.is_cancelled()},
        {"is_over",
            show.state == show_state::announced && !is_open && !view.visitor_admission.recording_days},
        {"is_open", is_open}, {"is_for_course", show.is_for_course()},
        {"address", ctx.site_url + show.path()}, {"source", tracking_query(params.from, '?')},

        {"may_change", site::rights_of(viewer, site::right::sales).can_edit(show.course_id)}});
    if (is_open)
        data["share_link"] =
            "https://t.me/share/url?url=" + base::percent_encode(ctx.site_url + show.path()) +
            "&text=" + base::percent_encode(show.title);
    const auto minutes = (show.ends_at - show.starts_at) / std::chrono::minutes(1);
    data["length"] = minutes % 60 == 0 ? tr.plural(msg("{n} hour"), msg("{n} hours"), minutes / 60)
                                       : tr.plural(msg("{n} minute"), msg("{n} minutes"), minutes);
    const bool has_link = is_open && view.visitor_admission.is_admitted && !show.join_url.empty();
    const bool starts_soon = tr.now() >= show.starts_at - join_lead_time;
    const bool can_join = view.visitor_admission.recording_days
                              ? starts_soon || view.visitor_admission.is_stream_only
                              : has_link && (show.is_for_course() || starts_soon);
    if (view.visitor_admission.recording_days)
        data["watch"] = {{"live_path", show.live_path()},
            {"admission_text",
                describe_admission(tr, /*has_entrance=*/false, view.visitor_admission.recording_days)}};
    data["join_url"] = has_link ? show.join_url : std::string();
    data["can_join"] = can_join;
    data["channels"] = view.channels;
    data["is_admitted"] = view.visitor_admission.is_admitted;
    add_season_offers_data(data, tr, view.seasons);
    const bool is_in_by_season =
        data["has_season"] == true && view.visitor_admission.is_admitted && show.is_online;
    data["is_in_by_season"] = is_in_by_season && view.visitor_admission.tickets == 0;
    data["has_place"] = can_join || is_in_by_season || view.visitor_admission.tickets > 0;
    if (view.visitor_admission.tickets > 0)
        std::erase_if(view.offers, [](const ticket_offer& offer) { return offer.amount == 0; });
    data["has_offers"] = (is_open || show.is_draft()) && !view.offers.empty();
    data["is_choosing"] = !params.ticket_type_id.empty();
    data["has_choice"] = view.offers.size() > 1;
    for (const auto& offer : view.offers) {
        data["offers"].push_back(offer_data(tr, show, offer, params));
        data["offers"].back()["is_chosen"] =
            offer.ticket_type_id == preselected_ticket_type(view.offers, params);
    }
    return data;
}

async::task<http::response> events_page(const context& ctx, http::request& request, const visitor& viewer)
{
    std::vector<season_offer> seasons;
    std::map<base::uuid, base::time_point> recordings;
    const auto all = co_await ctx.db.snapshot([&](db::transaction& tx) {
        recordings = list_recording_ends(tx, viewer.user_id);
        seasons = list_season_offers(tx, viewer.user_id);
        std::vector<public_show_view> out;
        for (const auto& s : list_visible_shows(tx, viewer.user_id))
            out.push_back({s, list_ticket_prices(tx, s.show_id, viewer.user_id),
                {count_held_tickets(tx, s.show_id, viewer.user_id)}});
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{
        {"none", all.empty()}, {"source", tracking_query(parse_order_params(request).from, '?')}};
    for (const auto& view : all) {
        data["shows"].push_back(show_summary_data(tr, view));
        if (const auto end = recordings.find(view.details.show_id); end != recordings.end())
            data["shows"].back().update({{"path", view.details.live_path()},
                {"recording", {{"when", tr.format_expiry(end->second, {view.details.time_zone})}}}});
    }
    add_season_offers_data(data, tr, seasons);
    co_return to_response(ctx.pages.render_content("events", data, reader_of(viewer)));
}

// Staff and ticket holders reopen the page often, so their visits are not counted. A database error loses the click,
// but the page is still served.
async::task<void> count_event_click(
    const context& ctx, http::request& request, const visitor& viewer, const public_show_view& view)
{
    const auto& show = view.details;
    const auto mark = site::visitor_mark(ctx.keys, show.path(), request);
    if (!mark || show.is_draft() || view.visitor_admission.tickets > 0 ||
        site::rights_of(viewer, site::right::member).can_view(show.course_id))
        co_return;
    const auto tag = site::normalize_source_tag(parse_order_params(request).from);
    auto count = [&](db::transaction& tx) { record_click(tx, show.show_id, tag, *mark); };
    try {
        co_await ctx.db.autocommit(count);
    }
    catch (const std::exception& error) {
        request.log.warning("could not record click", {{"detail", error.what()}});
    }
}

async::task<http::response> event_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) -> std::optional<public_show_view> {
        const auto show = find_visible_show(tx, viewer, id);
        if (!show)
            return std::nullopt;
        return public_show_view{*show, list_ticket_offers(tx, id, viewer.user_id),
            load_admission(tx, id, viewer.user_id), list_season_offers(tx, viewer.user_id, id),
            load_channel_titles(tx, id), load_organizer(tx, id)};
    });
    // A hidden show and a wrong id get the same response.
    if (!view && viewer.is_authenticated())
        throw site::not_found("Event not found.");
    if (!view) {
        const nlohmann::json data{{"path", request.path}};
        co_return to_response(ctx.pages.render_content("event_hidden", data, reader_of(viewer)), 404);
    }
    co_await count_event_click(ctx, request, viewer, *view);
    const auto& show = view->details;
    const site::page_translator tr(ctx.pages, viewer);
    const auto data = event_page_data(ctx, tr, viewer, *view, parse_order_params(request));
    auto part = ctx.pages.render_content("event", data, reader_of(viewer));
    part.is_unlisted = show.is_draft() || show.is_for_course();
    // Messengers keep a preview for days, so it has the date and never "today".
    part.summary = show.is_cancelled() ? tr.text(msg("This event has been cancelled."))
                                       : tr.with_full_dates().format_event_time(show.starts_at, show.zone()) +
                                             " · " + (show.is_online ? tr.text(msg("Online")) : show.venue);
    part.image = show.poster_id ? ctx.site_url + show.poster_path() : std::string();
    co_return to_response(part);
}

async::task<http::response> serve_poster(const context& ctx, http::request& request, const visitor&)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto poster_id = site::path_uuid(request, "poster");
    auto jpeg =
        co_await ctx.db.read_once([&](db::transaction& tx) { return find_poster(tx, show_id, poster_id); });
    if (!jpeg)
        throw site::not_found("Image not found.");
    auto out = http::response::text(200, std::move(*jpeg), "image/jpeg");
    out.headers.set("Cache-Control", "public, max-age=31536000, immutable");
    co_return out;
}

} // namespace

std::vector<site::inner_route> public_show_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/events", by(events_page)}, {"GET", "/events/{id}", by(event_page)},
        {"GET", "/events/{id}/posters/{poster}", by(serve_poster)}};
}

} // namespace coursegate::box_office
