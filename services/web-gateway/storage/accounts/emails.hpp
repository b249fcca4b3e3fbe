// Whose an account's e-mail is. An address that staff wrote is a note. It is proved when the owner shows that
// letters arrive there, and closed when the owner comes another way (owner_proofs.hpp). accounts.email_links
// holds the addresses that wait to be confirmed from inside.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes email_link_lasts{60};

void remember_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& email, const std::string& token_hash);

// The e-mail that a link confirms; nothing for another person's link. Does not consume the link, because mail
// programs open links by themselves.
std::optional<std::string> email_of_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Consumes the link and deletes the person's other links.
std::optional<std::string> take_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

int purge_email_links(db::transaction& tx, int most);

// The account that a letter to an address is about.
struct addressee
{
    std::optional<base::uuid> user_id{}; // nothing: no account has the address
    bool is_proved = false;
    bool opens = false; // a letter alone may let in

    // The account that the letter's link or code is for; the nil id if there is none.
    base::uuid opened() const { return opens ? *user_id : base::uuid{}; }
};
// Runs the same statements whether or not an account has the address. `only`: look at this account alone.
addressee addressee_of(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& only = {});

// Whether an owner who proves the address may have it: no account holds it, or only by an author's word.
bool is_email_available(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& to = {});
// If so, makes room for that owner and returns true. The account that held the address goes on showing it.
bool release_email(db::transaction& tx, const std::string& email, const std::optional<base::uuid>& to = {});

// These two are steps of accept_proof. close_email returns false if there was nothing to close.
void prove_email(db::transaction& tx, const base::uuid& user_id);
bool close_email(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway
