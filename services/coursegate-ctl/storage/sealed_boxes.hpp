// Which keys encrypted the secrets in the database (base/keyring.hpp).
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>

namespace coursegate::ctl {

struct sealed_boxes
{
    std::int64_t all = 0;
    std::int64_t by_old = 0; // by a key of the list other than the first
    std::int64_t shut = 0;   // by no key of the list
};

// `keys` is a value of SECRET_KEY. Throws base::bad_configuration if that value is invalid, and
// db::unavailable.
sealed_boxes count_boxes(db::session& owner, const std::string& keys);

} // namespace coursegate::ctl
