// The FAQ editor for staff.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// `list` as in storage/help/faq.hpp.
std::string path_of_faq(const std::string& list);

// GET /admin/faq?list=&open=<entry id>
async::task<http::response> faq_page(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/faq: adds an entry or, with the field "entry", changes, moves ("position") or removes ("remove") it.
async::task<http::response> faq_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
