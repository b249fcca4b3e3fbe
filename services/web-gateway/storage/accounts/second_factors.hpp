// accounts.second_factors and accounts.recovery_codes: the second factor, a code from the person's own device
// that is required in addition to any sign-in method. Every write stores its audit row in the caller's
// transaction.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct second_factor
{
    base::secret secret;
    std::optional<base::time_point> since{}; // nullopt: offered, but not yet confirmed with a code
    std::optional<base::time_point> bot_unlocked_until{};
    int recovery_codes = 0; // unused ones
};
// Locks the row until the transaction ends.
std::optional<second_factor> load_second_factor(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id);

// The secret shown during setup. It stays the same for an hour, because a person who reloads the page may have scanned
// it already.
base::secret pending_totp_secret(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id, const base::secret& fallback);

void enable_second_factor(db::transaction& tx, const actor& by, const base::uuid& user_id, std::int64_t step);
// Replaces the earlier codes.
void set_recovery_codes(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::vector<std::string>& hmacs);

// A TOTP time step and a recovery code can each be used once. False: it was used before.
bool consume_totp_step(db::transaction& tx, const base::uuid& user_id, std::int64_t step);
bool consume_recovery_code(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hmac);

// False if the user had no second factor. `action`: "second_factor.disable" by the person, "second_factor.reset" by
// an operator.
bool remove_second_factor(
    db::transaction& tx, const actor& by, const base::uuid& user_id, std::string_view action);

// Records that the second factor was given in this session.
void record_second_factor_passed(db::transaction& tx, const base::uuid& session_id);
// Whether the factor was given within the last minute, which means that the form was sent twice.
bool just_passed_second_factor(db::transaction& tx, const base::uuid& session_id);

// Unlocks the commands for second_factor_ttl (domain/sign_in/step_up_policy.hpp).
void unlock_bot_staff_commands(db::transaction& tx, const actor& by, const base::uuid& user_id);

} // namespace coursegate::web_gateway
