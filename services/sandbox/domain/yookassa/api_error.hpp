// An error of YooKassa's API. A rejected call changes nothing.
#pragma once

#include <stdexcept>
#include <string>

namespace coursegate::sandbox::yookassa {

class api_error : public std::runtime_error
{
public:
    api_error(int http_status, std::string error_code, const std::string& description,
        std::string parameter_name = {})
        : std::runtime_error(description), status(http_status), code(std::move(error_code)),
          parameter(std::move(parameter_name))
    {}

    int status;
    std::string code, parameter;
};

inline api_error invalid_parameter(const std::string& parameter, const std::string& description)
{
    return {400, "invalid_request", description, parameter};
}

} // namespace coursegate::sandbox::yookassa
