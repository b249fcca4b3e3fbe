// An error of the Bot API. The domain throws it and one place turns it into a response. A refused call
// changes nothing.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace coursegate::sandbox::telegram {

class refusal : public std::runtime_error
{
public:
    refusal(int code, const std::string& description) : std::runtime_error(description), code(code) {}

    int code; // HTTP status and error_code
    int retry_after = 0;
    std::int64_t migrate_to = 0; // the supergroup that a group has become
};

inline refusal bad_request(const std::string& why)
{
    return {400, "Bad Request: " + why};
}

inline refusal forbidden(const std::string& why)
{
    return {403, "Forbidden: " + why};
}

inline refusal too_many_requests(int seconds)
{
    refusal out(429, "Too Many Requests: retry after " + std::to_string(seconds));
    out.retry_after = seconds;
    return out;
}

} // namespace coursegate::sandbox::telegram
