// Certificate state changes and signing. Both the worker and user requests go through here.
#pragma once

#include "domain/certificates/certificate.hpp"
#include "domain/certificates/certificate_template.hpp"
#include "storage/certificates/signing_context.hpp"
#include "storage/certificates/signing_keys.hpp"

#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// Locks these people's certificates of the template, reads the facts, and applies the next action of each
// (domain/certificates/issuance_decision.hpp). `is_bulk`: no act of these people has caused the call, so earlier
// graduates are notified only if the template says so.
//
// Two transactions must not make the same certificate: the caller holds the people's rows in `issuance_queue`, or the
// lock of a certificate that exists.
void reconcile_certificates(db::transaction& tx, const signing_context& signing,
    const certificate_template& definition, const std::vector<base::uuid>& user_ids, bool is_bulk);

// Signs `document` as the next version of `certificate`, which the caller has locked.
void sign_next_version(db::transaction& tx, const signing_context& signing, const signing_key& key,
    const certificate& certificate, certificate_document document);

// These two change the state of a locked certificate, publish the event, and notify the holder. A revocation without
// `staff_id` is a refund's. `by` is null for the worker.
certificate mark_revoked(db::transaction& tx, const certificate_template& definition,
    const base::uuid& certificate_id, const site::actor* by, const std::optional<base::uuid>& staff_id = {},
    const std::optional<std::string>& reason = {});
certificate mark_restored(db::transaction& tx, const certificate_template& definition,
    const base::uuid& certificate_id, const site::actor* by);

} // namespace coursegate::rewards
