// Which account here is whose, of those who come by Stepik. Stepik's word proves a number and an e-mail. It
// claims the account that was made for them, as long as nobody ever came in to it and it has no role. Where
// somebody did, they sign in there once the way they know, in the same browser. Else they get a new account, if
// a connected course lists them, or if they need none: who comes to buy, or as a guest.
#pragma once

#include "domain/names.hpp"
#include "domain/sign_in/identity_provider.hpp"
#include "domain/sign_in/stepik_account.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes stepik_proof_lasts{30};

enum class stepik_standing
{
    comes_in,
    has_account, // that somebody came in to before, by another way
    not_listed,  // no course here knows them
};

struct stepik_arrival
{
    stepik_standing how = stepik_standing::not_listed;
    base::uuid user_id{};   // where they come in
    std::string email;      // of the account that they have; empty where Stepik did not say that it is theirs
    bool is_theirs = false; // by that e-mail, or by a number that no author wrote down
};

struct stepik_newcomer
{
    std::string language;
    std::string mail_domain; // for what Boomstream gets in place of an e-mail
    bool starts_anew =
        false; // leaves the account that somebody came in to, and takes only their number from it
    bool needs_no_course = false; // comes to buy, or was invited
};

identity identity_of(const stepik_account& who);

// Whether Stepik has said before whose this number is: nothing more has to be asked there.
bool is_proved_stepik_account(db::transaction& tx, std::int64_t stepik_user_id);

// Claims or creates what has to be. Two at the same moment get the same account.
stepik_arrival arrive_by_stepik(db::transaction& tx, const base::keyring& keys, const actor& by,
    const stepik_account& who, const stepik_newcomer& n);

// The same without changing anything.
stepik_arrival look_at_stepik_arrival(db::transaction& tx, const stepik_account& who);

// ---- Who could not come in yet, for half an hour ----

struct stepik_proof
{
    stepik_account who;
    std::string next; // where they wanted to go
};
// `cookie_hash`: 32 raw bytes, of what only that browser has.
void remember_stepik_proof(db::transaction& tx, const std::string& cookie_hash, const stepik_proof& p);
std::optional<stepik_proof> find_stepik_proof(db::transaction& tx, const std::string& cookie_hash);

// Whether Stepik has said in that browser that `user_id` is theirs: by the account's own e-mail, or by a number that no author wrote
// down.
bool is_proved_owner(db::transaction& tx, const base::uuid& user_id, const std::string& cookie_hash);

// Somebody signs in as `user_id` in that browser. Links the Stepik account where this is the account that was
// asked for; another person at the same computer gets nothing.
void link_proved_stepik(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& cookie_hash);

// Whether a course here lists this number among its students.
bool is_listed(db::transaction& tx, std::int64_t stepik_user_id);

int purge_stepik_proofs(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
