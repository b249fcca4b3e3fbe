// Saves and deletes designs for the staff. A design needs permission in all of its courses.
//
// Each change locks the design, writes the audit log, and changes nothing when it is repeated.
#pragma once

#include "domain/certificates/design.hpp"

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

inline constexpr std::size_t max_courses_per_design = 10;

// The design as the API and the audit log show it.
nlohmann::json design_json(const design& d);

// The designs whose courses `permissions` sees all, the oldest first.
std::vector<design> list_visible_designs(db::transaction& tx, const site::staff_rights& rights);

// Nullopt if there is no such design. Throws site::request_error: not_found if `permissions` does not see all of its
// courses, forbidden if `permissions` only sees them.
std::optional<design> find_own_design(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id);
// The same, but a missing design is not_found, too. Keeps the design locked.
design lock_own_design(db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id);

// What an empty title and an empty text stand for: the courses' titles, and "has successfully completed".
std::string default_certificate_title(db::transaction& tx, const design& d);
std::string default_certificate_text(const texts::catalogue& translations, const design& d);

// Returns `pending` cleaned, with defaults for an empty title and text. Throws site::request_error naming the member:
// for a course that `permissions` can't change, for an exam of another course, and for a bad text.
design validate_design(db::transaction& tx, const texts::catalogue& translations,
    const site::staff_rights& rights, design wanted);

// True if saving `pending` over `saved` may give certificates to people who have none: `pending` is enabled, and `saved`
// is missing, is disabled, or requires something else.
bool may_issue_new_certificates(const std::optional<design>& saved, const design& wanted);

// Creates or changes the design, and enables or disables it as `is_enabled` says. `pending` comes from validate_design();
// its `signature` and `since` are ignored, and `notifies_past_graduates` counts only where may_issue_new_certificates(). Returns
// what is stored. Throws site::request_error: as find_own_design(), limit_reached, and conflict naming "courses" if
// somebody who is not the author of all of them changes the courses of a design that is in use.
design save_template(
    db::transaction& tx, const site::actor& by, const site::visitor& who, const design& wanted);

// An empty `png` removes the signature. Issued documents keep theirs.
void save_signature_image(
    db::transaction& tx, const site::actor& by, const design& locked, const std::string& png);

// True if nobody has got or bought the certificate.
bool is_unused_design(db::transaction& tx, const base::uuid& template_id);
// Throws site::request_error (conflict) unless the design is disabled and unused.
void delete_template(db::transaction& tx, const site::actor& by, const design& locked);

} // namespace coursegate::rewards
