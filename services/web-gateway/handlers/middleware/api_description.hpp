// GET /openapi.yaml describes only the routes that this installation has.
#pragma once

#include "coursegate/site/files.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Removes the lines of disabled modules from a document that proto-schemas/http/merge has written.
std::string enabled_api_description(std::string_view description);

// The built-in files, with the API description of the modules that are enabled at the first call.
site::files served_files();

} // namespace coursegate::web_gateway
