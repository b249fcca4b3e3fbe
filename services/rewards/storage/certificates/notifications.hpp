// Notifications to a certificate's holder, and events for the authors' webhooks. Call each function in the transaction
// of the change.
#pragma once

#include "domain/certificates/certificate.hpp"
#include "domain/certificates/certificate_template.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"

namespace coursegate::rewards {

// certificate_issued or certificate_revoked, by the state of `certificate`, which has been signed.
void publish_certificate_event(
    db::transaction& tx, const certificate& certificate, const events::cause& cause = {});

// Notifies the holder of the state of `certificate`: "ready" once, each missing thing once, and each revocation.
// `is_unsolicited`: an act of the staff causes the notification, so its reader can block such notifications.
void notify_certificate_state(db::transaction& tx, const certificate_template& definition,
    const certificate& certificate, bool is_unsolicited);

// Notifies the holder that a revocation has been undone.
void notify_certificate_restored(
    db::transaction& tx, const certificate_template& definition, const certificate& certificate);

} // namespace coursegate::rewards
