// Moves or deletes certificates when accounts are merged or deleted.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::rewards {

// Where both accounts have a certificate of one template, only one stays: one that staff revoked, or else the one that
// was issued first.
void merge_certificates(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// Deletes names, documents and signatures. The codes stay, so that their URLs respond 410, and so do the entries of
// the revocation list.
void delete_user_certificates(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::rewards
