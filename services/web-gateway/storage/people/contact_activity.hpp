// Reads what the slices add to a contact's page.
#pragma once

#include "domain/people/contact_activity.hpp"

#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// The sections that `viewer` may read, each with its newest row first. It does not check that the person is a contact.
std::vector<activity_section> load_contact_activity(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& user_id);

} // namespace coursegate::web_gateway
