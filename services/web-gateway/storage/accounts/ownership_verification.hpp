// Account ownership verification. A proof grants only what it proves (decision 58). All verification methods end here:
// Stepik, Google, Telegram, a phone number shared with the bot, and email.
//
// An author and a student must never share an account. An author knows the access code, can create sign-in links, and
// may have entered their own address. So a proof revokes what staff entered or issued. If an author has had access, it
// also revokes the sign-in methods added before.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// `password` proves no identity, but setting one in a delegated session revokes everybody else's access.
BOOST_DEFINE_ENUM_CLASS(proof_method, email_code, password, google, telegram, stepik)

struct ownership_proof
{
    proof_method method{};
    std::vector<std::string> emails{}; // the addresses that it proves
    bool changes_email = false;        // the account gets the first of `emails`
    bool is_repeated = false;          // the account has had this very identity before

    // Where the proof was given. If none is set: on the sign-in page, or in the bot without a link.
    std::optional<base::uuid> session_id{}; // in this session, which goes on as the owner's own
    std::optional<std::string> issued_by{}; // by a link to the bot that this actor of the staff made
    bool is_by_own_link = false;            // by a link to the bot from the owner's own session
};

// Call it in the transaction of the proof, before the new sign-in method is stored or starts a session.
// * The access code and staff-issued links are revoked, with the sessions that they started.
// * An address that the proof does not name is disabled for sign-in until the owner verifies it.
// * An address that the proof names is verified, and its invitations take effect (unclaimed_accounts.hpp).
// * If an author has had access, earlier identities, the password, keys and sessions are revoked.
// An account with a role loses only its code: no author has access to it (roles.hpp). Throws `request_error`
// (duplicate, naming "email") if `changes_email` and another account holds the address.
void apply_ownership_proof(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const ownership_proof& proof);

// The proof of a link that was emailed to the account's address.
void apply_email_proof(db::transaction& tx, const actor& by, const base::uuid& user_id);

// The author whose code or link began the session, as the audit log names actors. Nullopt: the session is the owner's
// own, or an admin's or support's link began it.
std::optional<std::string> find_session_issuer(db::transaction& tx, const base::uuid& session_id);

} // namespace coursegate::web_gateway
