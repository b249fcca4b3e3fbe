// Names for accounts that were created without one, such as by signing in with an email address.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <string>

namespace coursegate::web_gateway {

// The first word becomes the first name. Changes nothing if the account has a name or is deleted.
void set_missing_name(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& full_name);

} // namespace coursegate::web_gateway
