// The audit log: every write by a person stores who, what, when, why, before and after, in the transaction of
// the change itself. Secrets are never stored: callers pass "changed" in place of a secret's value.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/events/audit_entry_created.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// The name events carry as their source.
inline constexpr std::string_view service_name = "web-gateway";

// The name of a person in the log, as actor or as target: "user/<id>".
std::string audit_user_name(const base::uuid& user_id);

void write_audit(db::transaction& tx, const actor& by, std::string_view action, const std::string& target,
    const nlohmann::json& before, const nlohmann::json& after);

// last_audit_id returns the newest row's id. audit_rows_since returns the rows that one request wrote after that
// id: a list of {action, target, before, after}.
std::int64_t last_audit_id(db::transaction& tx);
nlohmann::json audit_rows_since(db::transaction& tx, std::int64_t last, const std::string& request_id);

// Logs a bulk download: a table as a file, the log itself, or all of a person's data. Call it before sending
// the first byte. A repeat within ten minutes adds no row, so that reads can't flood the log.
void audit_download(db::transaction& tx, const actor& by, std::string_view action, const std::string& target,
    const nlohmann::json& after);

// Logs a change that a person made in another daemon, with the time of the change, capped at the current time. `daemon`
// is the sender as the broker has authenticated it. Idempotent per `message_id`.
void write_remote_audit(db::transaction& tx, const std::string& message_id,
    const events::audit_entry_created& event, const std::string& daemon);

} // namespace coursegate::web_gateway
