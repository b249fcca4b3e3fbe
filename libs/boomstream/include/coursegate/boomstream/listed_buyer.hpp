// An entry of ppv/listbuyers.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"

#include <optional>
#include <string>

namespace coursegate::boomstream {

struct listed_buyer
{
    base::secret hash;
    std::string email;
    std::optional<base::time_point> ends_at; // nullopt: never
    std::optional<int> activations_left;     // Boomstream's `Recovery`; nullopt if the field is absent
};

} // namespace coursegate::boomstream
