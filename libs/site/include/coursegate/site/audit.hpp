// Lets a daemon that does not own the audit log record there what a person changes.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/actor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::site {

// Call in the transaction of the change. `service` ("webhook-sender") publishes audit_entry_created, and web-gateway
// writes the row with the time of this call. A crash before COMMIT leaves neither the change nor the row.
// After COMMIT the event waits in the outbox until it is delivered, and a duplicate event still gives one
// row. `action` is "webhook.create"; a `target` that begins with "course/<id>" is shown to that course's
// authors. `before` and `after` hold no secrets; a null `before` means created, a null `after` means deleted.
//
// The daemon's slice.json must list "audit_entry_created.v1" under `publishes`, and the subject of `action` ("webhook")
// under `audits`. web-gateway refuses other subjects, so this function throws std::logic_error for them.
void write_audit(db::transaction& tx, std::string_view service, const actor& by, std::string_view action,
    const std::string& target, const nlohmann::json& before, const nlohmann::json& after);

// The request as the cause of the events it leads to.
events::cause cause_of(const actor& by);

} // namespace coursegate::site
