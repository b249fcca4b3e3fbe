#include "coursegate/stepik/stepik_error.hpp"

namespace coursegate::stepik {

namespace {

class category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "coursegate.stepik"; }
    std::string message(int code) const override
    {
        switch (static_cast<stepik_errc>(code)) {
        case stepik_errc::unreachable:
            return "Stepik did not respond";
        case stepik_errc::server_error:
            return "Stepik returned a server error";
        case stepik_errc::rate_limited:
            return "rate limited by Stepik";
        case stepik_errc::busy:
            return "call to Stepik timed out waiting for the rate limiter";
        case stepik_errc::wrong_secret:
            return "Stepik rejected the client ID or secret";
        case stepik_errc::unreadable_key:
            return "could not decrypt the stored client secret";
        case stepik_errc::token_refused:
            return "Stepik rejected a new access token";
        case stepik_errc::forbidden:
            return "Stepik denied access to the application owner";
        case stepik_errc::not_found:
            return "object not found on Stepik";
        case stepik_errc::refused:
            return "Stepik rejected the request";
        case stepik_errc::bad_response:
            return "could not parse the Stepik response";
        case stepik_errc::not_connected:
            return "the student has not connected Stepik";
        }
        return "unknown error";
    }
};

} // namespace

const std::error_category& stepik_category() noexcept
{
    static const category instance;
    return instance;
}

std::error_code make_error_code(stepik_errc code) noexcept
{
    return {static_cast<int>(code), stepik_category()};
}

bool is_object_specific_error(const base::error& error)
{
    return error.code == stepik_errc::not_found || error.code == stepik_errc::refused ||
           error.code == stepik_errc::not_connected;
}

bool is_transient_error(const base::error& error)
{
    return error.code == stepik_errc::unreachable || error.code == stepik_errc::server_error ||
           error.code == stepik_errc::rate_limited || error.code == stepik_errc::busy ||
           error.code == stepik_errc::bad_response;
}

} // namespace coursegate::stepik
