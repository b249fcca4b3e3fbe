// `coursegate-ctl discard-secrets` leaves the buyers whose codes it discards as gone, with an empty ciphertext. Their
// codes still play at Boomstream, and would survive a revoke. An audit finds them by email address, and deletes them.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/buyer_audit.hpp"

namespace coursegate::boomstream_grant {

// Requests an audit with enough repairs, if the course has such buyers. If it fails, the daily audits do its work.
void request_lost_code_audit(db::transaction& tx, std::int64_t course_id);

// Matches the external buyers in `findings` to those rows by email address, and stores their codes there. Returns true
// if any matched; the caller must then compare the list again.
bool recover_lost_codes(db::transaction& tx, const base::keyring& keys, const std::string& subscription,
    const std::vector<finding>& findings);

} // namespace coursegate::boomstream_grant
