// An error of the Bot API. The domain throws it and one place turns it into a response. A rejected call changes
// nothing.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace coursegate::sandbox::telegram {

class api_error : public std::runtime_error
{
public:
    api_error(int code, const std::string& description) : std::runtime_error(description), code(code) {}

    int code; // HTTP status and error_code
    int retry_after = 0;
    std::int64_t migrate_to = 0; // the supergroup that a group has become
};

inline api_error bad_request(const std::string& description)
{
    return {400, "Bad Request: " + description};
}

inline api_error forbidden(const std::string& description)
{
    return {403, "Forbidden: " + description};
}

inline api_error too_many_requests(int seconds)
{
    api_error out(429, "Too Many Requests: retry after " + std::to_string(seconds));
    out.retry_after = seconds;
    return out;
}

} // namespace coursegate::sandbox::telegram
