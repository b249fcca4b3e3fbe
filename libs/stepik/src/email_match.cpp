#include "coursegate/stepik/email_match.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::stepik {

std::vector<std::string> partial_match_probes(const std::string& email)
{
    // Half of a UTF-8 character would match nothing, and any search would then seem exact.
    const auto starts_character = [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; };
    std::vector<std::size_t> starts;
    for (std::size_t i = 0; i < email.size(); ++i)
        if (starts_character(email[i]))
            starts.push_back(i);
    if (starts.size() < 2)
        return {email};
    return {email.substr(starts[1]), email.substr(0, starts.back()), email.substr(email.rfind('@') + 1)};
}

bool shows_partial_matching(const std::vector<std::int64_t>& found, std::int64_t learner)
{
    return found.size() > 1 || std::ranges::count(found, learner) > 0;
}

std::optional<bool> has_email_in_name(const std::string& body)
{
    const auto j = nlohmann::json::parse(body, nullptr, false);
    const nlohmann::json::json_pointer user("/users/0");
    if (!j.is_object() || !j.contains(user) || !j[user].is_object())
        return std::nullopt;
    for (const auto* field : {"first_name", "last_name", "full_name", "alias"})
        if (j[user].value(field, nlohmann::json()).dump().contains('@'))
            return true;
    return false;
}

} // namespace coursegate::stepik
