// Finds and discards the secrets that no key decrypts. `keys` is a value of SECRET_KEY.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::ctl {

struct discarded_secrets
{
    std::string name;
    std::string effect;
    std::int64_t count = 0;
};

struct discard_result
{
    std::vector<discarded_secrets> discarded;
    std::vector<std::string> missing; // one line for each secret that somebody has yet to enter again
};

// Throws std::runtime_error if a daemon would refuse to start with these keys.
void require_matching_key(db::session& owner, const std::string& keys);

// Covers every installed slice, whatever MODULES says. Throws std::runtime_error if there is something to discard
// while a daemon is connected.
discard_result discard_lost_secrets(db::session& owner, const std::string& keys, bool should_apply);

} // namespace coursegate::ctl
