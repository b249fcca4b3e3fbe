// Reads certificates, and changes them as their holders and the staff ask. The callers check permissions.
//
// Each change locks the certificate, writes the audit log, and changes nothing when it is repeated. An unknown
// `certificate_id` throws site::request_error (not_found).
#pragma once

#include "domain/certificates/certificate.hpp"
#include "storage/certificates/signing_context.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

std::optional<certificate> find_certificate(db::transaction& tx, const base::uuid& certificate_id);
std::optional<certificate> find_certificate_by_code(db::transaction& tx, std::string_view code);
// The newest first. Without the earned ones of templates that are disabled.
std::vector<certificate> list_user_certificates(db::transaction& tx, const base::uuid& user_id);
// True if the code belonged to a certificate of a deleted account: its URLs respond 410.
bool is_erased_code(db::transaction& tx, std::string_view code);
// For a code that is_erased_code() has accepted.
bool was_revoked_before_erasure(db::transaction& tx, std::string_view code);

// True if `viewer` may read the page and the files: everybody once the certificate is shared, before that the
// holder and the staff who see all courses of the template.
bool may_read_certificate(db::transaction& tx, const certificate& certificate, const site::visitor& viewer);

// Makes the page public or private. Throws site::request_error (conflict) for sharing a certificate that is only
// earned.
certificate set_certificate_public(
    db::transaction& tx, const site::actor& by, const base::uuid& certificate_id, bool is_shared);

enum class name_editor
{
    holder,
    staff
};

// Gives an earned certificate its name, and issues it if nothing else is missing. Corrects the name of an issued one:
// a new version under the same URL replaces the old one. The holder may correct once. Throws site::request_error
// naming "name": invalid for a bad name, conflict for the holder's second correction and for a revoked certificate.
certificate set_holder_name(db::transaction& tx, const signing_context& signing, const site::actor& by,
    name_editor editor, const base::uuid& certificate_id, std::string_view name);

// Notifies the holder, with the reason. `staff_id` is nil for the admin token. Throws site::request_error: invalid
// naming "reason" if it is empty or longer than 300 characters, conflict if the certificate is only earned.
certificate revoke_certificate(db::transaction& tx, const site::actor& by, const base::uuid& staff_id,
    const base::uuid& certificate_id, std::string_view reason);

// Undoes a revocation, and notifies the holder. Throws site::request_error (conflict) while the certificate's price is
// refunded: buying again brings that one back.
certificate restore_certificate(db::transaction& tx, const site::actor& by, const base::uuid& certificate_id);

} // namespace coursegate::rewards
