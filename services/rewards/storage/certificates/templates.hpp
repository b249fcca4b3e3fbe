// Loads, enables and disables certificate templates. The callers check permissions.
#pragma once

#include "domain/certificates/certificate_template.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <vector>

namespace coursegate::rewards {

std::optional<certificate_template> find_template(db::transaction& tx, const base::uuid& template_id);
std::vector<certificate_template> list_templates(db::transaction& tx); // the oldest first

// Enqueues the students who have finished already, behind those who finish from now on. `notifies_past_graduates`: the
// earlier students get a notification, too. Writes the audit log. Changes nothing if the template is enabled.
void enable_template(
    db::transaction& tx, const site::actor& by, const base::uuid& template_id, bool notifies_past_graduates);
// Issued certificates stay, and so do the claims of students who have paid. Writes the audit log.
void disable_template(db::transaction& tx, const site::actor& by, const base::uuid& template_id);

} // namespace coursegate::rewards
