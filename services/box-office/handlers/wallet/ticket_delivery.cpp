// Sends tickets to their holders with everything that is needed at the entrance.
#include "domain/tickets/ticket_notifications.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/deliveries.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/events/attachment.hpp"

namespace coursegate::box_office {
namespace {

struct delivery_draft
{
    std::optional<events::notice_wanted> notification{};
    std::map<std::string, std::function<std::string()>> files{}; // by name; each function renders its file
};

delivery_draft draft_delivery(const context& ctx, db::transaction& tx, const std::string& fact)
{
    const auto d = find_delivery(tx, fact);
    if (!d)
        return {};
    const texts::localizer tr(ctx.pages.translations(), d->locale);
    const auto s = find_show(tx, d->tickets.front().show_id).value();
    delivery_draft out{delivery_notification(*d, s, tr)};
    auto held = d->tickets;
    std::erase_if(held, [&](const ticket& t) { return !d->admits_recipient(t); });
    out.notification->qr_codes = ticket_qr_codes(tx, ctx.keys, held);
    if (!d->has_email || held.empty())
        return out;
    out.files["event.ics"] = [event = calendar_event_of(ctx, s, tr)] {
        return site::icalendar_response("", {event}, base::now()).body;
    };
    for (const auto& t : held)
        if (t.has_door && out.files.size() < events::max_attachments)
            out.files["ticket-" + std::to_string(t.number) + ".pdf"] =
                ticket_pdf_renderer(ctx, tx, t, d->locale.language);
    return out;
}

} // namespace

async::task<std::chrono::microseconds> deliver_next_tickets(const context& ctx)
{
    const auto fact = co_await ctx.db.transact(take_next_delivery);
    if (!fact)
        co_return std::chrono::seconds(10);
    auto read = [&](db::transaction& tx) { return draft_delivery(ctx, tx, *fact); };
    auto draft = co_await ctx.db.snapshot(read);
    std::size_t bytes = 0;
    for (const auto& [name, render] : draft.files) {
        const auto file = co_await ctx.pdf_threads->run(render);
        bytes += file.size();
        if (bytes <= events::max_attachment_bytes) // the page behind each QR code offers its PDF, too
            draft.notification->attachments[name] = events::encrypt_attachment(ctx.keys, file);
    }
    auto finish = [&](db::transaction& tx) { finish_delivery(tx, *fact, draft.notification); };
    co_await ctx.db.transact(finish);
    co_return std::chrono::seconds(0);
}

} // namespace coursegate::box_office
