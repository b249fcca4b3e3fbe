// Email address verification. An address entered by staff is unverified until the owner shows that emails arrive
// there. It is disabled for sign-in when the owner signs in by another method (ownership_verification.hpp).
// accounts.email_links holds the addresses that signed-in users have asked to verify.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes email_link_ttl{60};

void save_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& email, const std::string& token_hash);

// The email that a link confirms; nothing for another person's link. Does not consume the link, because email clients
// open links by themselves.
std::optional<std::string> find_email_to_verify(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Consumes the link and deletes the person's other links.
std::optional<std::string> consume_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

int purge_email_links(db::transaction& tx, int limit);

// The account that an email to an address is about.
struct email_recipient
{
    std::optional<base::uuid> user_id{}; // nullopt: no account has the address
    bool is_verified = false;
    bool can_sign_in = false; // email alone is enough to sign in

    // The account that the email's link or code is for; the nil ID if there is none.
    base::uuid sign_in_user_id() const { return can_sign_in ? *user_id : base::uuid{}; }
};
// Runs the same statements whether or not an account has the address. `only_user_id`: look at this account alone.
email_recipient find_email_recipient(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& only_user_id = {});

// Whether an owner who verifies the address may have it: no account holds it, or only because an author entered it.
bool is_email_available(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& claimant_id = {});
// If so, frees the address for that owner and returns true. The account that held the address goes on showing it.
bool release_email(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& claimant_id = {});

// These two are steps of apply_ownership_proof. disable_email_sign_in returns false if there was nothing to disable.
void mark_email_verified(db::transaction& tx, const base::uuid& user_id);
bool disable_email_sign_in(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway
