// School branding: the name, logo and color shown on pages, in emails and in the Mini App. An admin sets them, or
// an author who has the site to themselves.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET and POST /admin/school
async::task<http::response> branding_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> branding_form(gateway& app, http::request& request, const visitor& viewer);
// The upload check of that form.
async::task<http::response> check_may_brand(gateway& app, http::request& request, const visitor& viewer);

// GET and PUT /v1/school
async::task<http::response> branding_route(gateway& app, api_call& call);
async::task<http::response> put_branding_route(gateway& app, api_call& call);

// GET /school/{file}: the logo by its id, "….png", and the stylesheet of a color, "1a56c4.css". Neither ever changes
// under its name.
async::task<http::response> branding_asset_route(gateway& app, http::request& request);

// Applies the current settings to the pages of this process. Called every two seconds, because another
// gateway may have changed them.
async::task<void> refresh_branding(gateway& app);

} // namespace coursegate::web_gateway
