// accounts.password_hashes and accounts.password_links: passwords, and the links that set them. Every write
// stores its audit row in the caller's transaction.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes password_link_lasts{60};

// Nothing: there is no password.
std::optional<std::string> password_hash_of(db::transaction& tx, const base::uuid& user_id);

// The passwords of the accounts that have this e-mail: nearly always one at most, never more than three.
struct kept_password
{
    base::uuid user_id{};
    std::string hash;
};
inline constexpr std::size_t most_passwords_of_email = 3; // several accounts may have one address
std::vector<kept_password> passwords_of_email(db::transaction& tx, const std::string& email);

// True if this is still the user's hash. Locks the row until the transaction ends.
bool still_has_password(db::transaction& tx, const base::uuid& user_id, const std::string& hash);

// Stores a new hash of the same password, made with the current cost parameters.
void renew_password_hash(
    db::transaction& tx, const base::uuid& user_id, const std::string& before, const std::string& after);

void remember_password_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Returns the link's owner. Does not consume the link, because mail programs open links by themselves.
std::optional<base::uuid> owner_of_password_link(db::transaction& tx, const std::string& token_hash);
// Consumes the link and deletes the person's other links.
std::optional<base::uuid> take_password_link(db::transaction& tx, const std::string& token_hash);
// For links that were mailed to an address that the user no longer has.
void forget_password_links(db::transaction& tx, const base::uuid& user_id);

// Ends every session of the person, including the current one, so anybody who knew the old password is signed
// out.
void set_password(db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hash);

enum class removing
{
    removed,
    not_there,
    last_way_in, // nothing else would let the user in: nothing changed
};
// `others` says whether another sign-in method exists; it is called with the user's row locked.
removing remove_password(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::function<bool()>& others);

// Removes the password without any check: for users who leave, or who get other sign-in methods.
void drop_password(db::transaction& tx, const base::uuid& user_id);

int purge_password_links(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
