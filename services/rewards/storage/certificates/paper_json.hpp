// A paper as rewards.issues keeps it. Old rows stay for ever, so a new member needs a default.
#pragma once

#include "domain/certificates/paper.hpp"

#include <string>
#include <string_view>

namespace coursegate::rewards {

std::string stored_paper(const paper& p);
paper read_stored_paper(std::string_view json); // throws if stored_paper() did not write it

} // namespace coursegate::rewards
