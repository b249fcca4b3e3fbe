// An entrance is a place where a show's tickets are scanned.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

inline constexpr int max_entrances = 50; // per show, including revoked ones

struct entrance
{
    base::uuid entrance_id{};
    base::uuid show_id{};
    std::string title;
    bool shows_attendee_names = false;
    base::time_point opens_at{};
    base::time_point closes_at{};
    std::string state; // early, open, over, ended
};

// Returns the cleaned title. Throws request_error if the title is invalid or in use, or if the show's `others` have
// reached max_entrances.
std::string validate_new_entrance(std::string_view title, const std::vector<entrance>& others);

} // namespace coursegate::box_office
