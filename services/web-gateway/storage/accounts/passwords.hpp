// accounts.password_hashes and accounts.password_links: passwords, and the links that set them. Every write
// stores its audit row in the caller's transaction.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes password_link_ttl{60};

// Nullopt: there is no password.
std::optional<std::string> password_hash_of(db::transaction& tx, const base::uuid& user_id);

// The passwords of the accounts that have this email: nearly always one at most, never more than three.
struct stored_password
{
    base::uuid user_id{};
    std::string hash;
};
inline constexpr std::size_t max_passwords_per_email = 3; // several accounts may have one address
std::vector<stored_password> find_passwords_by_email(db::transaction& tx, const std::string& email);

// True if this is still the user's hash. Locks the row until the transaction ends.
bool lock_password_if_current(db::transaction& tx, const base::uuid& user_id, const std::string& hash);

// Stores a new hash of the same password, made with the current cost parameters.
void update_password_hash(
    db::transaction& tx, const base::uuid& user_id, const std::string& before, const std::string& after);

void save_password_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Returns the link's owner. Does not consume the link, because email clients open links by themselves.
std::optional<base::uuid> find_password_link_owner(db::transaction& tx, const std::string& token_hash);
// Consumes the link and deletes the person's other links.
std::optional<base::uuid> consume_password_link(db::transaction& tx, const std::string& token_hash);
// For links that were emailed to an address that the user no longer has.
void delete_password_links(db::transaction& tx, const base::uuid& user_id);

// Ends every session of the person, including the current one, so anybody who knew the old password is signed
// out.
void set_password(db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hash);

enum class remove_password_result
{
    removed,
    not_set,
    last_method, // it is the user's only sign-in method: nothing changed
};
// `has_other_method` says whether another sign-in method exists; it is called with the user's row locked.
remove_password_result remove_password(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::function<bool()>& has_other_method);

// Removes the password without any check: for users who leave, or who get other sign-in methods.
void force_remove_password(db::transaction& tx, const base::uuid& user_id);

int purge_password_links(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
