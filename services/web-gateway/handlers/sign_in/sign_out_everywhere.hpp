// The list of sign-in methods on a page (templates/review_sign_in_methods.part.html), each with a checkbox. Methods
// that are not selected are removed.
#pragma once

#include "domain/site_namespace.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/sign_in/sign_in_methods.hpp"

#include "coursegate/site/form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

// Null if there are no methods. Selected by default are methods older than a day, and the method that the person has
// just signed in with.
nlohmann::json sign_in_method_checkboxes(const page_translator& tr,
    const std::vector<sign_in_method>& methods, std::optional<sign_in_kind> signed_in_by);

std::set<std::string> parse_kept_methods(form& submitted);

// /profile/sessions/end-all: signing out everywhere.
async::task<http::response> sign_out_everywhere_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> end_all_sessions_form(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
