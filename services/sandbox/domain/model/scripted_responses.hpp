// Scripted responses of the simulated language model, and the requests it received.
#pragma once

#include "coursegate/base/enums.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

namespace coursegate::sandbox::model {

inline constexpr const char* known_key = "sandbox-model-key-known-to-everyone";

BOOST_DEFINE_ENUM_CLASS(early_ending, cut, refusal)
BOOST_DEFINE_ENUM_CLASS(api_error, rate_limit, overloaded, no_quota, bad_request)

// Used once, by the first request whose body holds `trigger`.
struct scripted_response
{
    std::string trigger;
    std::optional<std::string> text; // nullopt: the usual post; for an image: its bytes in base64
    std::optional<early_ending> ending;
    std::optional<api_error> error;
    std::int64_t retry_after = 1; // seconds, with `rate_limit`
};

struct recorded_request
{
    std::string path;
    std::string body;
};

struct script
{
    std::deque<scripted_response> responses;
    std::deque<recorded_request> requests; // the latest 2,000, the oldest first
};

} // namespace coursegate::sandbox::model
