// The external identity providers, and how an account at one of them is named here.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

enum class identity_provider
{
    google,
    telegram,
    stepik,
};
inline constexpr std::array all_identity_providers{
    identity_provider::google, identity_provider::telegram, identity_provider::stepik};

// "google": in URLs and in the audit log.
constexpr std::string_view name_of(identity_provider provider)
{
    return provider == identity_provider::google     ? "google"
           : provider == identity_provider::telegram ? "telegram"
                                                     : "stepik";
}

// "Google": for people, in every language.
constexpr std::string_view title_of(identity_provider provider)
{
    return provider == identity_provider::google     ? "Google"
           : provider == identity_provider::telegram ? "Telegram"
                                                     : "Stepik";
}

constexpr std::optional<identity_provider> parse_provider(std::string_view name)
{
    for (const auto provider : all_identity_providers)
        if (name == name_of(provider))
            return provider;
    return std::nullopt;
}

// An identity that a provider has just verified.
struct identity
{
    identity_provider provider = identity_provider::google;
    std::string subject;      // Google's `sub`; the ID of the Telegram or Stepik account in decimal
    std::string display_name; // Google's email or Telegram's user name, for display; may be empty
    // The person's emails that the provider has verified: one at most at Google, none at Telegram.
    std::vector<std::string> verified_emails{};
    std::string first_name;
    std::string last_name;
    std::vector<std::int64_t> stepik_courses{}; // connected courses in which Stepik has enrolled the person
};

} // namespace coursegate::web_gateway
