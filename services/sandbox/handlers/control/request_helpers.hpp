// Shared parts of the control API: JSON responses, and errors that name the field.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/control/json_field_reader.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

constexpr auto any_id = std::numeric_limits<std::int64_t>::max();

http::response control_response(const nlohmann::ordered_json& body, int status = 200);
nlohmann::ordered_json time_or_null(std::optional<base::time_point> time);
std::optional<std::int64_t> query_number(const http::request& request, const std::string& name);
std::optional<base::time_point> read_timestamp(fields& body, const std::string& name);

// The call names something that does not exist: 404.
class not_found_error : public bad_field
{
public:
    using bad_field::bad_field;
};

// The call conflicts with the current state: 409.
class conflict_error : public bad_field
{
public:
    using bad_field::bad_field;
};

// Returns the response of `call`, or turns the exceptions above into {"error","message","field"}.
http::response with_error_handling(const std::function<http::response()>& call);

struct control_route
{
    const char* method;
    const char* path; // below /control/
    http::response (*call)(world&, const http::request&);
};
std::vector<http::route> control_routes(world& state, const std::vector<control_route>& all);

// The course that a call names; 247644 by default. Throws not_found_error.
classroom& require_classroom(world& state, std::optional<std::int64_t> course);
classroom& require_classroom(world& state, fields& body);
classroom& require_classroom(world& state, const http::request& request);
project& project_of(const world& state, const classroom& classroom);

// Throws the exception that corresponds to an error of the world.
[[noreturn]] void throw_field_error(const std::string& field, const base::error& error);

nlohmann::ordered_json json_of(const pass_record& pass);

} // namespace coursegate::sandbox
