// Lists as stepik.org gives them: page by page, or by ids.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation_settings.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

struct requested_page
{
    int page = 1;
    int size = 20;
};
// Nullopt: "Invalid page.".
std::optional<requested_page> parse_page_params(const http::request& request, const settings& options);

// The beginning of a list; the caller ends it with "]}".
std::string list_json_prefix(const std::string& name, int page, bool has_next, bool has_previous);

using object_printer = std::function<std::optional<nlohmann::ordered_json>(std::int64_t id)>;

// One page of `all`. With ids[] in the request everything is one page.
http::response paginated_response(const http::request& request, const settings& options,
    const std::string& name, const std::vector<std::int64_t>& all, const object_printer& print,
    const std::string& side_loaded = {});
// /{id} or ids[]: one object or a list of those that exist. nullopt: the request names no ids.
std::optional<http::response> respond_by_ids(const http::request& request, const settings& options,
    const std::string& name, const object_printer& print, const std::string& side_loaded = {});

std::vector<std::string> requested_ids(const http::request& request);
std::optional<std::int64_t> query_integer(const http::request& request, const char* name); // of the query

} // namespace coursegate::sandbox
