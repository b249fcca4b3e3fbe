// Somebody at Stepik, as Stepik itself has just told us.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct stepik_account
{
    std::int64_t id = 0;
    std::string first_name; // lines that we would take from anybody, or empty
    std::string last_name;
    std::vector<std::string> emails{};   // that Stepik has verified, the first one first
    std::vector<std::int64_t> courses{}; // connected here, where they learn

    // For the person to know it by.
    std::string shown() const
    {
        const auto name = first_name + (first_name.empty() || last_name.empty() ? "" : " ") + last_name;
        return name + (name.empty() ? "" : ", ") + std::to_string(id);
    }
};

} // namespace coursegate::web_gateway
