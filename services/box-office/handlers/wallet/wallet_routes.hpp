// Routes for ticket holders: the ticket list, a ticket by its code, the PDF and the calendar.
#pragma once

#include "domain/shows/show.hpp"
#include "domain/tickets/ticket.hpp"
#include "handlers/context.hpp"

#include "coursegate/site/icalendar.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <vector>

namespace coursegate::box_office {

std::vector<site::inner_route> own_ticket_routes(const context& ctx);
std::vector<site::inner_route> public_ticket_routes(const context& ctx);
std::vector<site::inner_route> calendar_feed_routes(const context& ctx);

// Redirects the user of an author-issued session to set up a sign-in method, and then to `next`.
http::response redirect_to_sign_in_setup(const std::string& next);

// The data of ticket_event_details.part.html. The date is never "today", because the page is kept for days offline.
nlohmann::json ticket_show_data(const context& ctx, const show& show, const visitor& viewer);
// The data of ticket_qr.part.html.
nlohmann::json ticket_qr_data(const context& ctx, const std::string& code);

// Loads what the ticket's PDF shows. Call the result on `ctx.pdf_threads`.
std::function<std::string()> ticket_pdf_renderer(
    const context& ctx, db::transaction& tx, const ticket& ticket, const std::string& language);

// Sends the next queued delivery (storage/tickets/deliveries.hpp). Returns the delay until the next call.
async::task<std::chrono::microseconds> deliver_next_tickets(const context& ctx);

// Calendars are stored on third-party servers, so the event has neither a code nor the link of an online show.
site::calendar_event calendar_event_of(const context& ctx, const show& show, const texts::localizer& tr);

} // namespace coursegate::box_office
