// Loads, enables and disables certificate designs. The callers check permissions.
#pragma once

#include "domain/certificates/design.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <vector>

namespace coursegate::rewards {

std::optional<design> find_design(db::transaction& tx, const base::uuid& template_id);
std::vector<design> list_designs(db::transaction& tx); // the oldest first

// Students who have finished get the certificate, after students who finish from now on. `notifies_past_graduates`: the earlier
// students get a notification, too. Writes the audit log. Changes nothing if the design is enabled.
void enable_design(
    db::transaction& tx, const site::actor& by, const base::uuid& template_id, bool notifies_past_graduates);
// Issued certificates stay, and so do the claims of students who have paid. Writes the audit log.
void disable_design(db::transaction& tx, const site::actor& by, const base::uuid& template_id);

} // namespace coursegate::rewards
