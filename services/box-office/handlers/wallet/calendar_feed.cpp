// The private calendar feed of a user's shows.
#include "domain/link_secret.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/wallet/user_tickets_and_calendar.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

using texts::msg;

// Returns the new URL. If the response is lost, nobody knows that URL, and the next request makes another.
std::string renew_calendar_link(
    const context& ctx, db::transaction& tx, const site::actor& by, const visitor& viewer)
{
    const auto token = generate_link_secret();
    set_calendar_link(tx, by, viewer.user_id, token);
    return ctx.site_url + "/ticket-calendar/" + token + "/events.ics";
}

async::task<http::response> handle_calendar_link_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto action = form.text("intent");
    form.reject_unread_fields();
    const bool renews = site::validate_one_of(action, "intent", {"renew", "off"}) == "renew";
    const bool is_delegated_session = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return renews && is_author_issued_session(tx, viewer.session_id); });
    // The URL would outlive an author-issued session, and could reveal other authors' shows to that author.
    if (is_delegated_session)
        co_return redirect_to_sign_in_setup("/tickets");
    const auto by = viewer.as_actor(request);
    const auto address = co_await ctx.db.transact([&](db::transaction& tx) {
        if (renews)
            return renew_calendar_link(ctx, tx, by, viewer);
        set_calendar_link(tx, by, viewer.user_id, /*token=*/"");
        return std::string();
    });
    if (address.empty())
        co_return http::response::redirect("/tickets");
    const auto webcal = "webcal" + address.substr(base::split_url(address).scheme.size());
    const nlohmann::json data{{"address", address}, {"webcal", webcal}, {"in_app", viewer.is_in_mini_app()},
        {"google", "https://calendar.google.com/calendar/render?cid=" + base::percent_encode(webcal)}};
    co_return site::to_response(ctx.pages.render_content("ticket_calendar", data, site::reader_of(viewer)));
}

async::task<http::response> update_calendar_link_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        if (request.method == "POST")
            return site::json_response(200, {{"address", renew_calendar_link(ctx, tx, by, viewer)}});
        set_calendar_link(tx, by, viewer.user_id, /*token=*/"");
        return site::stored_response{204, {}};
    });
}

async::task<http::response> serve_calendar_feed(const context& ctx, http::request& request, const visitor&)
{
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return find_calendar_by_token(tx, request.path_parameters.at("secret_token"));
    });
    if (!found)
        throw site::not_found("Calendar not found.");
    const texts::localizer tr(ctx.pages.translations(), found->reader);
    std::vector<site::calendar_event> events;
    for (const auto& s : found->shows)
        events.push_back(calendar_event_of(ctx, s, tr));
    auto out = site::icalendar_response(tr.text(msg("My events")), events, tr.now());
    out.headers.set("X-Robots-Tag", "noindex");
    co_return out;
}

} // namespace

http::response redirect_to_sign_in_setup(const std::string& next)
{
    return http::response::redirect("/profile/sign-in-methods?needed=1&next=" + base::percent_encode(next));
}

site::calendar_event calendar_event_of(const context& ctx, const show& show, const texts::localizer& tr)
{
    site::calendar_event out;
    out.uid = base::to_string(show.show_id) + "@coursegate";
    out.starts_at = show.starts_at;
    out.ends_at = show.ends_at;
    out.sequence = show.sequence;
    out.is_cancelled = show.is_cancelled();
    out.summary = show.title;
    out.location = show.is_online ? tr.text(msg("Online")) : show.venue;
    out.url = ctx.site_url + (show.is_live && show.is_online ? show.live_path() : show.path());
    out.description = out.url;
    if (show.has_venue_and_stream())
        out.description += "\n" + tr.text(msg("Live stream")) + ": " + ctx.site_url + show.live_path();
    if (!show.is_for_course())
        out.description += "\n" + tr.text(msg("My tickets")) + ": " + ctx.site_url + "/tickets";
    return out;
}

std::vector<site::inner_route> calendar_feed_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"POST", "/ticket-calendar", by(handle_calendar_link_form)},
        {"GET", "/ticket-calendar/{secret_token}/events.ics", by(serve_calendar_feed)},
        {"POST", "/v1/me/ticket-calendar", by(update_calendar_link_route)},
        {"DELETE", "/v1/me/ticket-calendar", by(update_calendar_link_route)},
    };
}

} // namespace coursegate::box_office
