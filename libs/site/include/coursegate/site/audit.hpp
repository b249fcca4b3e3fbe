// The audit log, for a daemon that does not keep it: what a person changes here is noted there.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/principal.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::site {

// In the transaction of the change: `service` ("webhook-sender") publishes audit_noted, and web-gateway writes the row, with
// the time of now. Crash before COMMIT: neither the change nor the row. After it: the event waits in the outbox until it has
// arrived, and one that comes twice is one row. `what` is "webhook.create"; a `target` that begins with "course/<id>" is
// shown to that course's authors. `before` and `after` hold no secrets; null: it was not there, it is gone.
//
// The daemon's slice.json publishes "audit_noted.v1".
void write_audit(db::transaction& tx, std::string_view service, const actor& by, std::string_view what,
    const std::string& target, const nlohmann::json& before, const nlohmann::json& after);

// The request as the cause of the events it leads to.
events::cause cause_of(const actor& by);

} // namespace coursegate::site
