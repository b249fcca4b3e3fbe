// A certificate template: the requirements for a certificate, and its text besides the holder's
// name.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// A row of rewards.certificate_templates, which explains the members.
struct certificate_template
{
    base::uuid template_id{};
    std::vector<std::int64_t> courses;
    std::optional<base::uuid> exam_id{};
    std::string language;
    std::string title;
    std::string text;
    std::string signer;
    std::string signer_role;
    std::optional<std::string> signature{};
    bool is_sold = false;
    bool is_enabled = false;
    std::optional<base::time_point> since{};
    bool notifies_past_graduates = false;
};

} // namespace coursegate::rewards
