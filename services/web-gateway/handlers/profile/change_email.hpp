// /profile/email: changes an account's email. An emailed link proves that the new address works, and only the person
// who asked can use the link. The page never reveals whether another user has an address: only the reader of that
// mailbox learns it.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// 404 where no mail is set up.
async::task<http::response> change_email_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> change_email_form(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> confirm_email_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> confirm_email_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
