// accounts.api_keys: a person's keys to the JSON API. The database stores the SHA-256 of a key, never the
// key. Creating and revoking a key each write an audit row, in the caller's transaction.
#pragma once

#include "domain/middleware/api_scope.hpp"
#include "domain/site_namespace.hpp"
#include "storage/accounts/authenticated_user.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct new_api_key
{
    base::uuid key_id{};
    base::uuid user_id{};
    std::string name;
    std::string hint;
    std::string key_hash;                      // 32 raw bytes
    std::set<std::string, std::less<>> scopes; // domain/middleware/api_scope.hpp
    std::optional<int> days{};                 // lifetime; nullopt: until it is revoked
};
// Throws `request_error` (conflict, naming "name") when the person has max_api_keys already.
void create_api_key(db::transaction& tx, const actor& by, const new_api_key& key);

struct listed_api_key
{
    base::uuid key_id{};
    std::string name;
    std::string hint;
    std::set<std::string, std::less<>> scopes;
    base::time_point created_at{};
    std::optional<base::time_point> expires_at{};
    std::optional<base::time_point> last_used_at{};
    bool expired = false;
};
std::vector<listed_api_key> list_api_keys(db::transaction& tx, const base::uuid& user_id); // newest first

// False when the user has no such key.
bool revoke_api_key(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& key_id);

// Deletes all of the user's keys, when the access that they gave ends.
void delete_user_api_keys(db::transaction& tx, const base::uuid& user_id);

// The owner of a key.
struct api_key_owner
{
    base::uuid key_id{};
    std::set<std::string, std::less<>> scopes;
    bool should_record_use = false;
    authenticated_user user;
};
// One statement. Nothing for a key that is unknown, revoked or expired.
std::optional<api_key_owner> find_api_key(db::transaction& tx, const std::string& key_hash);

// Of several concurrent calls only one writes.
void record_api_key_used(db::transaction& tx, const base::uuid& key_id);

// Notifies the owners of keys that are in use and expire within a week, once per key. Returns how many keys
// are still in use although they expire within three days.
int notify_expiring_api_keys(db::transaction& tx);

} // namespace coursegate::web_gateway
