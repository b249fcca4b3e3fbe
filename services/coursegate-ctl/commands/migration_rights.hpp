// Lets a dry run fail where `migrate` would.
#pragma once

#include "coursegate/runtime/environment.hpp"

namespace coursegate::ctl {

// Throws std::runtime_error unless both servers are reachable, and let these logins create our schemas, roles and
// queues. It leaves both as they were.
void require_migration_rights(runtime::environment& env);

} // namespace coursegate::ctl
