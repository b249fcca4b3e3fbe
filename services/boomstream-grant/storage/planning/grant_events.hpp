// Publishes grant_issued, grant_failed and grant_revoked.
#pragma once

#include "coursegate/db/pool.hpp"
#include "domain/plan/diff_grants.hpp"

namespace coursegate::boomstream_grant {

inline constexpr std::string_view service_name = "boomstream-grant";

// Adds them to the outbox, except those of canary grants (access.v_trials). Confirmations are counted in the metrics
// after the commit.
void publish_grant_events(db::transaction& tx, const std::vector<grant_event>& changes);

} // namespace coursegate::boomstream_grant
