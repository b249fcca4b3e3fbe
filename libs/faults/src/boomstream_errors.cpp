#include "coursegate/faults/boomstream_errors.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>

namespace coursegate::faults {
namespace {

using texts::msg;

enum class remedy
{
    retry,  // the next call may succeed
    wait,   // until Boomstream is back
    author, // no call succeeds until the author has changed something
};

struct known_error
{
    std::array<std::string_view, 8> fragments; // in lowercase; any of them identifies the error
    std::string_view sentence;
    faults::remedy remedy = remedy::retry;
};

// Boomstream has no error codes. The first match wins.
constexpr auto known_errors = std::to_array<known_error>({
    // These two are written by the view catalog.missing_videos.
    {{"no boomstream subscription"},
        msg("A video has no Boomstream subscription. Select one in the course settings."), remedy::author},
    {{"type of a boomstream subscription"},
        msg("The type of a Boomstream subscription is not known. Select it in the course settings."),
        remedy::author},
    // The views access.unconfirmed_calls and catalog.missing_videos have the same fragments.
    {{"buyer limit", "quota", "tariff"}, msg("The limit of the Boomstream plan has been reached."),
        remedy::author},
    {{"api key", "apikey", "unauthorized", "application not found", "access denied", "http 401", "http 403"},
        msg("Boomstream does not accept the API key of the course."), remedy::author},
    {{"media not found", "video not found"}, msg("Boomstream cannot find the video in the subscription."),
        remedy::author},
    {{"subscription not found"}, msg("Boomstream cannot find the subscription."), remedy::author},
    {{"buyer not found", "not in boomstream's list"},
        msg("Boomstream cannot find the student’s access code.")},
    {{"value: email"}, msg("Boomstream does not accept the student’s email address.")},
    {{"parameter", "method not found"}, msg("Boomstream did not understand our request."), remedy::author},
    {{"too many requests", "rate limit"}, msg("There are too many requests to Boomstream at the moment."),
        remedy::wait},
    {{"http 5", "http 408", "temporar", "internal"}, msg("Boomstream is having a temporary problem."),
        remedy::wait},
    {{"different code"}, msg("Boomstream returned a different access code from the one sent.")},
    {{"boomstream returned", "boomstream response", "too large"},
        msg("Boomstream sent a response that we cannot read.")},
    {{"looked for in the list"}, msg("We are checking that Boomstream has saved the access code.")},
    {{"no reason given"}, msg("Boomstream rejected the request without giving a reason.")},
    {{"timed out", "timeout", "failed unexpectedly", "too many recent failures"},
        msg("Boomstream is not responding."), remedy::wait},
});

const known_error* find_known_error(std::string_view message)
{
    if (message.starts_with("POST ") || message.starts_with("GET ")) // as every error of http::client does
        return &known_errors.back();
    const auto text = base::to_lower(message);
    const auto found = std::ranges::find_if(known_errors, [&](const known_error& error) {
        return std::ranges::any_of(error.fragments,
            [&](std::string_view fragment) { return !fragment.empty() && text.find(fragment) != text.npos; });
    });
    return found == known_errors.end() ? nullptr : &*found;
}

} // namespace

texts::phrase describe_boomstream_error(std::string_view message)
{
    if (message.empty())
        return {msg("Boomstream rejected the request without giving a reason.")};
    if (message.ends_with('.') && texts::catalogue().has(message))
        return {message};
    if (const auto* known = find_known_error(message))
        return {known->sentence, {{"response", std::string(message)}}};
    return {
        msg("Boomstream reported an unfamiliar error: “{message}”."), {{"message", std::string(message)}}};
}

bool needs_author(std::string_view boomstream_message)
{
    const auto* known = find_known_error(boomstream_message);
    return known != nullptr && known->remedy == remedy::author;
}

bool is_temporary(std::string_view boomstream_message)
{
    const auto* known = find_known_error(boomstream_message);
    return known != nullptr && known->remedy != remedy::author;
}

bool is_outage(std::string_view boomstream_message)
{
    const auto* known = find_known_error(boomstream_message);
    return known != nullptr && known->remedy == remedy::wait;
}

} // namespace coursegate::faults
