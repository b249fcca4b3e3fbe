// Handles user requests: grant, revoke, undo, audit and buyer management. Each request is stored once, as a row under
// its request id. The workers carry it out, and web-gateway shows its outcome (access.v_requests, v_audits,
// v_buyer_requests).
//
// Crash before the commit: the message is redelivered. Crash after the commit: the row exists, and the redelivery
// changes nothing (inbox row and request id).
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::boomstream_grant {

void subscribe_requests(events::subscriptions& subscriptions, db::pool& db, const base::keyring& keys);

} // namespace coursegate::boomstream_grant
