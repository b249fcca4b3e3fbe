// The school's signing keys. Anybody with a key can issue in the school's name, so the private half is encrypted.
//
// A revocation list cannot name what a thief signs, so a stolen key is no longer served. Other old keys stay.
#pragma once

#include "domain/certificates/rsa_key.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

struct signing_key
{
    int number = 0;
    rsa_key key;
};

// The newest key; the first call makes key 1. Throws std::runtime_error if SECRET_KEY cannot decrypt it.
signing_key current_signing_key(db::transaction& tx, const base::keyring& keys);

struct public_key
{
    int number = 0;
    std::string public_pem;
    base::time_point created_at{};
    std::optional<base::time_point> compromised_at{};
};

std::vector<public_key> list_public_keys(db::transaction& tx); // the newest first
// As in the key's URL.
std::optional<public_key> find_public_key(db::transaction& tx, std::string_view number);

// Makes the key that signs from now on, and writes the audit log. `are_others_compromised`: all older keys count as
// stolen, since one secret opens them all, and every certificate becomes due to be re-signed.
public_key rotate_signing_key(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, bool are_others_compromised);

} // namespace coursegate::rewards
