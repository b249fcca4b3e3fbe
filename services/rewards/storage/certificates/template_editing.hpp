// Saves and deletes templates for the staff. A template needs permission in all of its courses.
//
// Each change locks the template, writes the audit log, and changes nothing when it is repeated.
//
// A team member could otherwise move a template, with its holders, to a course of their own. So once it is in use,
// only the author of all its courses can change them.
#pragma once

#include "domain/certificates/certificate_template.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

inline constexpr std::size_t max_courses_per_template = 10;

// The template as the API and the audit log show it.
nlohmann::json template_json(const certificate_template& definition);

// The templates all of whose courses `rights` allow viewing, the oldest first.
std::vector<certificate_template> list_visible_templates(
    db::transaction& tx, const site::staff_rights& rights);

// Nullopt if there is no such template. Throws site::request_error: not_found unless `rights` allow viewing all of its
// courses, forbidden unless they allow editing them.
std::optional<certificate_template> find_own_template(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id);
// The same, but a missing template is not_found, too. Keeps the template locked.
certificate_template lock_own_template(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id);

// What an empty title and an empty text stand for: the courses' titles, and "has successfully completed".
std::string default_certificate_title(db::transaction& tx, const certificate_template& definition);
std::string default_certificate_text(
    const texts::catalogue& translations, const certificate_template& definition);

// Returns `desired` cleaned, with defaults for an empty title and text. Throws site::request_error naming the member:
// for a course that `rights` do not allow editing, for an exam of another course, and for a bad text.
certificate_template validate_template(db::transaction& tx, const texts::catalogue& translations,
    const site::staff_rights& rights, certificate_template desired);

// True if saving `desired` over `saved` may give certificates to people who have none: `desired` is enabled, and
// `saved` is missing, is disabled, or requires something else.
bool may_issue_new_certificates(
    const std::optional<certificate_template>& saved, const certificate_template& desired);

// Creates or changes the template, and enables or disables it as `is_enabled` says. `desired` comes from
// validate_template(); its `signature` and `since` are ignored, and `notifies_past_graduates` counts only where
// may_issue_new_certificates(). Returns what is stored. Throws site::request_error: as find_own_template(),
// limit_reached, and conflict naming "courses" if somebody who is not the author of all of them changes the courses of
// a template that is in use.
certificate_template save_template(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const certificate_template& desired);

// An empty `png` removes the signature. Issued documents keep theirs.
void save_signature_image(
    db::transaction& tx, const site::actor& by, const certificate_template& locked, const std::string& png);

// True if nobody has got or bought the certificate.
bool is_unused_template(db::transaction& tx, const base::uuid& template_id);
// Throws site::request_error (conflict) unless the template is disabled and unused.
void delete_template(db::transaction& tx, const site::actor& by, const certificate_template& locked);

} // namespace coursegate::rewards
