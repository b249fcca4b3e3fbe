// The parameters of a call to Boomstream's API: from the query (GET) or a JSON body (POST).
#pragma once

#include "coursegate/http/server.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

// Thrown to reject an API call. The response is HTTP 200 with the Status "Failed" and this message.
struct boomstream_error
{
    std::string message;
};

struct parameters
{
    std::map<std::string, std::vector<std::string>> values;
    bool is_post = false;
    bool wants_json = false;
    std::string version = "1.0";
    std::string request_uri;
    std::string base_url; // the sandbox's own URL, for poster and upload links

    std::string text(const std::string& name) const; // the first value; empty: none
    std::optional<std::string> optional(const std::string& name) const;
    std::vector<std::string> list(const std::string& name) const;
    // required() and integer() throw boomstream_error for an invalid parameter.
    std::string required(const std::string& name) const;
    std::optional<int> integer(const std::string& name) const;
};

// nullopt: the body of a POST is not a JSON object.
std::optional<parameters> read_parameters(const http::request& request);

} // namespace coursegate::sandbox
