// /admin, the Today dashboard for staff: key figures, alerts, pending work (today_agenda.hpp) and recent unlocks.
//
// Paid orders count at their full price here. Only the sales pages subtract partial refunds.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin
async::task<http::response> today_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/updates?age=<seconds since the page was read>: notifies a page of the admin area that its content
// may have changed (pages/assets/live_updates.js).
async::task<http::response> staff_updates_stream(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
