// What the forms for rules and for dates share: their scope, and the preview of who gets access.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "storage/catalog/rule_impact.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

struct rule_place
{
    std::string scope_key; // "course", "module:50", "lesson:501"
    rule_scope scope{};
    std::int64_t scope_id = 0;
};

// Throws `request_error`.
rule_place parse_rule_place(const std::string& key, std::int64_t course_id);

std::string scope_label(
    const page_translator& tr, const media_catalog& media, rule_scope scope, std::int64_t id);

// The row of the lesson, or of the module's first lesson.
std::string path_of_rule_place(
    std::int64_t course_id, const media_catalog& media, const rule_place& place, const std::string& outcome);

// A member of the team who may not see students gets only their number.
std::size_t visible_names_limit(const visitor& viewer, std::int64_t course_id);

// For unlock_preview_total.part.html and unlock_preview_people.part.html.
void add_impact_data(nlohmann::json& data, const page_translator& tr, const media_catalog& media,
    const rule_impact& gains, const site::contact_links& links, bool names_people);

// The same for the API.
nlohmann::json impact_json(const rule_impact& gains, const site::contact_links& links);

// A new rule or date does not lock what is already unlocked, so an author who corrects a mistake gets a checkbox that
// does. These functions show the checkbox, read it, and lock the lessons. The last two throw `request_error` naming
// "lock_unlocked".
void add_lock_offer(nlohmann::json& data, const page_translator& tr, const visitor& viewer,
    std::int64_t course_id, const rule_impact& impact);
bool read_lock_option(site::form& submitted, const visitor& viewer, std::int64_t course_id);
void lock_lessons(db::transaction& tx, const actor& by, std::int64_t course_id, const rule_impact& impact);

} // namespace coursegate::web_gateway
