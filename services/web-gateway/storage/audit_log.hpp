// The audit log: every write by a person leaves who, what, when, why, before and after, in the transaction of
// the change itself. Secrets never come here: callers pass what they changed as "changed".
#pragma once

#include "domain/names.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/events/audit_noted.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/principal.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// The name events carry as their source.
inline constexpr std::string_view service_name = "web-gateway";

// A person, who acts or who is concerned: "user/<id>".
std::string name_in_log(const base::uuid& user_id);

void write_audit(db::transaction& tx, const actor& by, std::string_view what, const std::string& target,
    const nlohmann::json& before, const nlohmann::json& after);

// What one request has written since then: a list of {what, target, before, after}.
std::int64_t last_audited(db::transaction& tx);
nlohmann::json audited_since(db::transaction& tx, std::int64_t last, const std::string& request_id);

// Somebody takes along much at once: a table as a file, the log itself, all that is known of them. Written before the
// first byte leaves. The same again within ten minutes is the same row, so that nobody fills the log by reading.
void write_download(db::transaction& tx, const actor& by, std::string_view what, const std::string& target,
    const nlohmann::json& after);

// What another daemon notes of a person's change there, with the time of the change. A message that comes twice is one row.
void write_noted(db::transaction& tx, const std::string& message_id, const events::audit_noted& e);

} // namespace coursegate::web_gateway
