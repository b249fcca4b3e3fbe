// accounts.password_hashes and accounts.password_links: own passwords and the links that set them. Every
// write is one change with its audit row, in the caller's transaction.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes password_link_lasts{60};

// Nothing: there is no password.
std::optional<std::string> password_hash_of(db::transaction& tx, const base::uuid& user_id);

// True while this is the user's hash. Until the end of the transaction nobody changes it.
bool still_has_password(db::transaction& tx, const base::uuid& user_id, const std::string& hash);

// The same password with today's costs.
void renew_password_hash(
    db::transaction& tx, const base::uuid& user_id, const std::string& before, const std::string& after);

void remember_password_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Looks, and takes nothing: mail programs open links by themselves. Whose it is.
std::optional<base::uuid> owner_of_password_link(db::transaction& tx, const std::string& token_hash);
// Once; the others of the same person go with it.
std::optional<base::uuid> take_password_link(db::transaction& tx, const std::string& token_hash);
// They were mailed to an address that is not theirs any more.
void forget_password_links(db::transaction& tx, const base::uuid& user_id);

// Every session of the person ends, this one included: whoever knew the old one is out.
void set_password(db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hash);

enum class removing
{
    removed,
    not_there,
    last_way_in, // nothing else would let the user in: nothing changed
};
// `others` says whether there is another way in; asked with the user's row held.
removing remove_password(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::function<bool()>& others);

// For whom nothing is asked: they leave, or get other ways in.
void drop_password(db::transaction& tx, const base::uuid& user_id);

int purge_password_links(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
