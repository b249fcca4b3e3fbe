// A course's subscription at Boomstream, and the change to a code for each video: the author's forms and the API.
#pragma once

#include "domain/course.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/catalog/subscriptions.hpp"

#include "coursegate/site/page_translator.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/subscription
async::task<http::response> subscription_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/subscription/type
async::task<http::response> subscription_type_form(
    gateway& app, http::request& request, const visitor& viewer);
// GET, PUT /v1/courses/{course_id}/subscription
async::task<http::response> subscription_route(gateway& app, api_call& call);
async::task<http::response> change_subscription_route(gateway& app, api_call& call);

// What the Settings tab shows about the subscription.
nlohmann::json subscription_card_json(db::transaction& tx, const page_translator& tr, const course& course);

// "Subscription: one code unlocks 51 videos"
std::string subscription_summary(const page_translator& tr, const subscription_status& status);

// Asks Boomstream which videos of a connected course would be missing if `keys.subscription` became its default.
// Returns a sentence about each; none if Boomstream gives no readable list.
async::task<std::vector<std::string>> videos_missing_from(
    gateway& app, const page_translator& tr, const course_credentials& keys);

} // namespace coursegate::web_gateway
