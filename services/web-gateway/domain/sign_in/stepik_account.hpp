// A Stepik user, as Stepik has just described them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct stepik_account
{
    std::int64_t id = 0;
    std::string first_name; // validated like any other input, or empty
    std::string last_name;
    std::vector<std::string> emails{};   // verified by Stepik, the primary first
    std::vector<std::int64_t> courses{}; // connected courses that the person is enrolled in

    // Name and id, so that the person recognises the account.
    std::string shown() const
    {
        const auto name = first_name + (first_name.empty() || last_name.empty() ? "" : " ") + last_name;
        return name + (name.empty() ? "" : ", ") + std::to_string(id);
    }
};

} // namespace coursegate::web_gateway
