// The public view of a ticket, looked up by its code: the page that the QR code leads to, the PDF and the calendar
// file. An image can be copied, so none of them has a name, a price or the link of an online show.
#include "domain/shows/admission_text.hpp"
#include "domain/tickets/ticket_code.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/wallet/user_tickets_and_calendar.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/images/qr_code.hpp"
#include "coursegate/pdf/page.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string_view>

namespace coursegate::box_office {
namespace {

using texts::msg;

struct public_ticket_view
{
    ticket details;
    show for_show;
    std::string code; // as it was signed; the URL may spell it otherwise
    std::string school;
    std::string organizer{};
    // Set: the code admits nobody, and the other members are empty.
    std::optional<http::response> error_response{};
};

public_ticket_view rejected_code_view(
    const context& ctx, const visitor& viewer, int status, std::string_view heading, std::string_view reason)
{
    const site::page_translator tr(ctx.pages, viewer);
    auto part = ctx.pages.message_page(
        tr.text(heading), tr.text(reason), site::home_path(tr.page_reader), tr.page_reader);
    part.is_unlisted = true;
    public_ticket_view out;
    out.error_response = site::to_response(part, status);
    return out;
}

public_ticket_view load_ticket_view(const context& ctx, db::transaction& tx, const ticket& ticket)
{
    return {ticket, find_show(tx, ticket.show_id).value(), current_ticket_code(tx, ctx.keys, ticket),
        school_name(tx), load_organizer(tx, ticket.show_id)};
}

async::task<public_ticket_view> load_ticket_by_code(
    const context& ctx, const http::request& request, const visitor& viewer)
{
    co_return co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto match = find_ticket_by_code(tx, request.path_parameters.at("secret_code"));
        if (!match)
            return rejected_code_view(ctx, viewer, 404, msg("Invalid ticket"),
                msg("This code was not issued by us or has been replaced. If you have a ticket, you can find "
                    "its code under “Tickets”."));
        if (!match->is_current)
            return rejected_code_view(ctx, viewer, 410, msg("This code is no longer valid"),
                msg("The ticket was transferred, and its new holder has a new code."));
        const auto& ticket = match->found;
        if (ticket.state != ticket_state::valid)
            return rejected_code_view(ctx, viewer, 410, msg("This ticket was returned"),
                ticket.is_cancelled ? msg("This event has been cancelled.")
                                    : msg("Its code is no longer valid for entry."));
        return load_ticket_view(ctx, tx, ticket);
    });
}

async::task<http::response> public_ticket_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto view = co_await load_ticket_by_code(ctx, request, viewer);
    if (view.error_response)
        co_return std::move(*view.error_response);
    const site::page_translator tr(ctx.pages, viewer);
    const bool is_over = view.for_show.is_over(tr.now());
    auto data = ticket_show_data(ctx, view.for_show, viewer);
    data.update({{"ticket_number", view.details.number},
        {"ticket_type_title", view.details.ticket_type_title}, {"is_used", view.details.is_used()},
        {"admission_text", view.for_show.is_live ? describe_admission(tr, view.details.has_entrance,
                                                       view.details.recording_days)
                                                 : ""},
        {"watch_path", view.details.may_watch ? view.for_show.live_path() : ""},
        {"is_over", is_over && !view.for_show.is_cancelled()},
        {"is_own", view.details.holder_id == viewer.user_id},
        {"as_of", tr.with_full_dates().format_event_time(tr.now())}});
    if (!is_over && !view.for_show.is_cancelled()) {
        data["admits"] = {{"first_code", view.code},
            {"google", site::google_calendar_url(calendar_event_of(ctx, view.for_show, tr))}};
        if (view.details.has_entrance)
            data["qr"] = ticket_qr_data(ctx, view.code);
    }
    auto part = ctx.pages.render_content("ticket", data, tr.page_reader);
    part.is_unlisted = true;
    part.scripts = {ctx.pages.asset_path("offline.js")};
    co_return site::to_response(part);
}

async::task<http::response> redirect_to_canonical_url(const context&, http::request& request, const visitor&)
{
    co_return http::response::redirect(
        "/T/" + base::percent_encode(request.path_parameters.at("secret_code")));
}

// The PDF uses the show's time zone. The QR code is in the upper half, so that no fold crosses it.
std::string render_ticket_pdf(const context& ctx, const public_ticket_view& view, const std::string& language)
{
    constexpr double left = 48, width = 270, side = 220;
    constexpr pdf::colour ink = 0x1a2230, soft = 0x4f5b6e;
    const texts::localizer tr(ctx.pages.translations(), {language, view.for_show.time_zone});
    const auto number =
        tr.text(msg("Ticket {ticket_number}"), {{"ticket_number", std::to_string(view.details.number)}});
    pdf::page page(pdf::a4_short, pdf::a4_long, view.for_show.title + " · " + number, language,
        view.for_show.updated_at);
    page.draw_text({left, 48, width, 20}, view.school, {"DejaVu Sans 12px", soft});
    double y = 76;
    y += page.draw_text({left, y, width, 96}, view.for_show.title, {"DejaVu Sans Bold 24px", ink}) + 14;
    y += page.draw_text({left, y, width, 40},
             tr.with_full_dates().format_event_time(view.for_show.starts_at, view.for_show.zone()),
             {"DejaVu Sans Bold 14px", ink}) +
         6;
    y += page.draw_text({left, y, width, 56},
             view.details.has_entrance ? view.for_show.venue : tr.text(msg("Online")),
             {"DejaVu Sans 14px", ink}) +
         14;
    page.draw_text({left, y, width, 40}, view.details.ticket_type_title, {"DejaVu Sans 14px", ink});
    const auto qr = images::make_qr_code(ticket_code_url(ctx.site_url, view.code));
    page.draw_bit_matrix({340, 40, side, side}, qr.is_black, qr.side);
    page.draw_text({340, 44 + side, side, 20}, number,
        {.font = "DejaVu Sans Bold 14px", .ink = ink, .is_centred = true});
    if (!view.organizer.empty())
        page.draw_text({left, 386, pdf::a4_short - 2 * left, 40},
            tr.text(msg("Organizer: {organizer}"), {{"organizer", view.organizer}}),
            {"DejaVu Sans 12px", ink});
    page.draw_line({{left, 352}, {pdf::a4_short - left, 352}}, soft, 0.5);
    page.draw_text({left, 362, pdf::a4_short - 2 * left, 24},
        tr.text(msg("This code admits one person, once. Share it only with the attendee.")),
        {"DejaVu Sans 10px", soft});
    return page.finish();
}

http::response as_ticket_download(
    http::response file, const public_ticket_view& view, const std::string& extension)
{
    file.headers.set("Content-Disposition",
        "attachment; filename=\"ticket-" + std::to_string(view.details.number) + extension + "\"");
    file.headers.set("X-Robots-Tag", "noindex");
    return file;
}

async::task<http::response> download_ticket_pdf(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto view = co_await load_ticket_by_code(ctx, request, viewer);
    if (view.error_response)
        co_return std::move(*view.error_response);
    if (view.for_show.is_cancelled())
        co_return http::response::redirect("/T/" + view.code);
    const auto draw = [&ctx, view, language = viewer.language] {
        return render_ticket_pdf(ctx, view, language);
    };
    auto file = co_await ctx.pdf_threads->run(draw);
    co_return as_ticket_download(http::response::text(200, std::move(file), "application/pdf"), view, ".pdf");
}

async::task<http::response> download_ticket_ics(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto view = co_await load_ticket_by_code(ctx, request, viewer);
    if (view.error_response)
        co_return std::move(*view.error_response);
    const site::page_translator tr(ctx.pages, viewer);
    const std::vector events{calendar_event_of(ctx, view.for_show, tr)};
    co_return as_ticket_download(site::icalendar_response("", events, tr.now()), view, ".ics");
}

} // namespace

std::function<std::string()> ticket_pdf_renderer(
    const context& ctx, db::transaction& tx, const ticket& ticket, const std::string& language)
{
    return [&ctx, view = load_ticket_view(ctx, tx, ticket), language] {
        return render_ticket_pdf(ctx, view, language);
    };
}

std::vector<site::inner_route> public_ticket_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/T/{secret_code}", by(public_ticket_page)},
        {"GET", "/t/{secret_code}", by(redirect_to_canonical_url)},
        {"GET", "/T/{secret_code}/ticket.pdf", by(download_ticket_pdf)},
        {"GET", "/T/{secret_code}/event.ics", by(download_ticket_ics)},
    };
}

} // namespace coursegate::box_office
