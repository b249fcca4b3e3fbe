// Shows whether a person has a password, and sets or removes it. With a mail server it is set by an emailed link.
// Without one it is set on the page itself, with the current password or right after signing in.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// For signed-in users: /profile/password.
async::task<http::response> change_password_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> change_password_form(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> email_password_link_form(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> remove_password_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
