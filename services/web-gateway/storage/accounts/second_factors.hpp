// accounts.second_factors and accounts.recovery_codes: a code of the person's own device, beside whatever way in they
// took. Every write is one change with its audit row, in the caller's transaction.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct second_factor
{
    base::secret secret;
    std::optional<base::time_point> since{}; // nothing: it was offered, and no code has come back yet
    std::optional<base::time_point> bot_until{};
    int recovery_codes = 0; // that still work
};
// Until the end of the transaction nobody changes it.
std::optional<second_factor> second_factor_of(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id);

// The one that is offered now. For an hour it is the same: whoever loads the page again has scanned it already.
base::secret offered_secret(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id, const base::secret& otherwise);

void turn_on_factor(db::transaction& tx, const actor& by, const base::uuid& user_id, std::int64_t step);
// In the place of the earlier ones.
void set_recovery_codes(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::vector<std::string>& hmacs);

// A code's half minute, and a recovery code, count once. False: it was used.
bool take_step(db::transaction& tx, const base::uuid& user_id, std::int64_t step);
bool take_recovery_code(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hmac);

// False where there was none. `what`: "second_factor.off" by the person, "second_factor.reset" by an operator.
bool drop_factor(db::transaction& tx, const actor& by, const base::uuid& user_id, std::string_view what);

// In this session from now on.
void note_factor_shown(db::transaction& tx, const base::uuid& session_id);
// Whether that was within the minute: the form was sent twice.
bool has_just_shown_factor(db::transaction& tx, const base::uuid& session_id);

// For domain/sign_in/proof's second_factor_lasts.
void open_bots_staff_commands(db::transaction& tx, const actor& by, const base::uuid& user_id);

} // namespace coursegate::web_gateway
