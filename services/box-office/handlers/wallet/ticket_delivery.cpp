// Sends tickets to their holders with everything that is needed at the entrance.
#include "domain/link_secret.hpp"
#include "domain/tickets/ticket_notifications.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/deliveries.hpp"
#include "storage/tickets/transfers.hpp"

#include "coursegate/events/attachment.hpp"

namespace coursegate::box_office {
namespace {

struct delivery_draft
{
    std::optional<events::notification_requested> notification{};
    std::map<std::string, std::function<std::string()>> files{}; // by name; each function renders its file
    base::uuid claimed_ticket_id{};
    std::string claim_secret{}; // empty: the notification has no claim link
};

delivery_draft draft_delivery(const context& ctx, db::transaction& tx, const std::string& deduplication_key)
{
    const auto delivery = find_delivery(tx, deduplication_key);
    if (!delivery)
        return {};
    const texts::localizer tr(ctx.pages.translations(), delivery->locale);
    const auto show = find_show(tx, delivery->tickets.front().show_id).value();
    delivery_draft out{delivery_notification(*delivery, show, tr)};
    if (delivery->needs_claim_link()) {
        out.claimed_ticket_id = delivery->tickets.front().ticket_id;
        out.claim_secret = generate_link_secret();
        out.notification->set_link(transfer_link_path(out.claim_secret), texts::msg("Accept ticket"));
    }
    auto held = delivery->tickets;
    std::erase_if(held, [&](const ticket& ticket) { return !delivery->admits_recipient(ticket); });
    out.notification->qr_codes = ticket_qr_codes(tx, ctx.keys, held);
    if (!delivery->has_email || held.empty())
        return out;
    out.files["event.ics"] = [event = calendar_event_of(ctx, show, tr)] {
        return site::icalendar_response("", {event}, base::now()).body;
    };
    for (const auto& ticket : held)
        if (ticket.has_entrance && out.files.size() < events::max_attachments)
            out.files["ticket-" + std::to_string(ticket.number) + ".pdf"] =
                ticket_pdf_renderer(ctx, tx, ticket, delivery->locale.language);
    return out;
}

} // namespace

async::task<std::chrono::microseconds> deliver_next_tickets(const context& ctx)
{
    const auto deduplication_key = co_await ctx.db.transact(take_next_delivery);
    if (!deduplication_key)
        co_return std::chrono::seconds(10);
    auto draft = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return draft_delivery(ctx, tx, *deduplication_key); });
    std::size_t bytes = 0;
    for (const auto& [name, render] : draft.files) {
        const auto file = co_await ctx.pdf_threads->run(render);
        bytes += file.size();
        if (bytes <= events::max_attachment_bytes) // a PDF that is left out is still on the ticket's page
            draft.notification->attachments[name] = events::encrypt_attachment(ctx.keys, file);
    }
    co_await ctx.db.transact([&](db::transaction& tx) {
        if (finish_delivery(tx, *deduplication_key, draft.notification) && !draft.claim_secret.empty())
            store_claim_link(tx, draft.claimed_ticket_id, draft.claim_secret);
    });
    co_return std::chrono::seconds(0);
}

} // namespace coursegate::box_office
