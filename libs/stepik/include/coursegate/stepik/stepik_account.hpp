// A Stepik user, as Stepik has just described them.
#pragma once

#include "coursegate/base/secret.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::stepik {

// What Stepik issues when a person gives consent.
struct stepik_tokens
{
    base::secret access;
    base::secret refresh;             // empty: Stepik sent none
    std::chrono::seconds lifetime{0}; // of `access`
};

struct stepik_account
{
    std::int64_t id = 0;
    std::string first_name; // validated like any other input, or empty
    std::string last_name;
    std::vector<std::string> emails{};             // verified by Stepik, the primary first
    std::vector<std::int64_t> courses{};           // connected courses that the person is enrolled in
    std::vector<std::int64_t> unchecked_courses{}; // those about which Stepik has failed to answer

    // Name and id, so that the person recognises the account.
    std::string display_name() const
    {
        const auto name = first_name + (first_name.empty() || last_name.empty() ? "" : " ") + last_name;
        return name + (name.empty() ? "" : ", ") + std::to_string(id);
    }
};

} // namespace coursegate::stepik
