// The profile page: personal details, notification settings, data export and account deletion.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/profile.hpp"

namespace coursegate::web_gateway {

// Validate a change from a page or from the API. Both throw `request_error` naming the field. The current time zone
// may stay even if the system no longer knows it.
user_profile validate_settings(user_profile params, const std::string& current_time_zone);
notification_settings validate_settings(notification_settings params);

// GET /profile
async::task<http::response> profile_page(gateway& app, http::request& request, const visitor& viewer);
// POST /profile: name, language, time zone.
async::task<http::response> profile_form(gateway& app, http::request& request, const visitor& viewer);
// POST /profile/notifications
async::task<http::response> notification_settings_form(
    gateway& app, http::request& request, const visitor& viewer);
// GET /app/parts/profile, POST /app/profile/notifications: the same in the Mini App. The form responds with 204 with the
// Location of the view to show, or 422 with the view.
async::task<http::response> mini_app_profile_fragment(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> app_notifications_form(
    gateway& app, http::request& request, const visitor& viewer);
// GET /profile/export, GET /v1/me/data: everything about the person as one file.
async::task<http::response> export_my_data_route(gateway& app, http::request& request, const visitor& viewer);
// POST /profile/delete: deletes the account; the person confirms by typing their email.
async::task<http::response> delete_account_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
