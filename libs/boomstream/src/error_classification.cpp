#include "coursegate/boomstream/error_classification.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>

namespace coursegate::boomstream {

namespace {

template <std::size_t N>
bool contains_any(std::string_view message, const std::array<std::string_view, N>& phrases)
{
    const auto text = base::to_lower(message);
    return std::any_of(phrases.begin(), phrases.end(), [&](auto p) { return text.contains(p); });
}

} // namespace

bool is_api_key_error(std::string_view provider_message)
{
    // Phrases seen in Boomstream's responses to a wrong key. They include "Application not found", so check for a
    // wrong key before checking for "not found".
    static constexpr std::array<std::string_view, 5> phrases{
        "api key", "apikey", "unauthorized", "application not found", "access denied"};
    return contains_any(provider_message, phrases);
}

bool needs_manual_fix(std::string_view provider_message)
{
    static constexpr std::array<std::string_view, 1> phrases{"not found"};
    static constexpr std::array<std::string_view, 1> not_theirs{
        "method not found"}; // about the API, not our subscription or media
    return !is_api_key_error(provider_message) && !contains_any(provider_message, not_theirs) &&
           contains_any(provider_message, phrases);
}

bool is_video_not_found(std::string_view provider_message)
{
    static constexpr std::array<std::string_view, 2> phrases{"media", "video"};
    return needs_manual_fix(provider_message) && contains_any(provider_message, phrases);
}

bool is_parameter_error(std::string_view provider_message)
{
    static constexpr std::array<std::string_view, 3> phrases{"parameter", "code", "not exist"};
    return needs_manual_fix(provider_message) ||
           (!is_api_key_error(provider_message) && contains_any(provider_message, phrases));
}

} // namespace coursegate::boomstream
