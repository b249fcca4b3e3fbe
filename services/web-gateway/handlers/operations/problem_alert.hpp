// A problem as the alert that Today and Health show.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/operations/problems.hpp"

#include "coursegate/site/alert.hpp"
#include "coursegate/site/contact_links.hpp"

namespace coursegate::web_gateway {

// It offers only the pages and actions that `viewer` may use.
site::alert problem_alert(const texts::localizer& tr, const staff_problem& problem, const visitor& viewer,
    const site::contact_links& contacts);

} // namespace coursegate::web_gateway
