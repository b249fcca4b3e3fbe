// An error of YooKassa's API. A refused call changes nothing.
#pragma once

#include <stdexcept>
#include <string>

namespace coursegate::sandbox::yookassa {

class refusal : public std::runtime_error
{
public:
    refusal(int s, std::string c, const std::string& description, std::string p = {})
        : std::runtime_error(description), status(s), code(std::move(c)), parameter(std::move(p))
    {}

    int status;
    std::string code, parameter;
};

inline refusal invalid(const std::string& parameter, const std::string& why)
{
    return {400, "invalid_request", why, parameter};
}

} // namespace coursegate::sandbox::yookassa
