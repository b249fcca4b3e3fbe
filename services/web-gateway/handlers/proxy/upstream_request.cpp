#include "handlers/proxy/upstream_request.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {
namespace {

// The headers forwarded for people and tools. All others were meant for this gateway: cookies, keys, and
// conditions that it answers itself.
constexpr std::array<std::string_view, 6> allowed_request_headers{
    "accept", "accept-language", "content-type", "idempotency-key", "if-match", "last-event-id"};

// The headers dropped for providers; the rest pass, because a signature may be in a header of any name. The HTTP
// client writes the framing headers again.
constexpr std::array<std::string_view, 8> blocked_headers{
    "cookie", "expect", "keep-alive", "proxy-authorization", "proxy-connection", "te", "trailer", "upgrade"};

// Each proxy adds its own line of these headers, and no daemon behind this gateway reads them.
bool is_proxy_header(std::string_view name)
{
    return name == "via" || name == "forwarded" || name.starts_with("x-forwarded-");
}

template <std::size_t N>
bool contains_header(const std::array<std::string_view, N>& names, std::string_view name)
{
    return std::find(names.begin(), names.end(), name) != names.end();
}

// Some software treats "Coursegate_Caller" and "Coursegate-Caller" as the same name.
bool is_internal_header(std::string name)
{
    std::replace(name.begin(), name.end(), '_', '-');
    return name.starts_with("coursegate-") || name == "x-actor";
}

bool should_forward_header(const std::string& name, bool is_provider)
{
    if (!is_provider)
        return contains_header(allowed_request_headers, name);
    return !contains_header(blocked_headers, name) && !is_proxy_header(name) && !is_internal_header(name);
}

http::headers build_upstream_headers(const http::request& request, bool is_provider)
{
    http::headers out;
    std::vector<std::string> seen_names;
    for (const auto& [name, value] : request.headers.all()) {
        auto lower_name = base::to_lower(name);
        if (is_proxy_header(lower_name))
            continue;
        if (std::find(seen_names.begin(), seen_names.end(), lower_name) != seen_names.end())
            throw invalid(name, "This header must not be repeated.");
        if (lower_name == "content-length" && value.find_first_not_of("0123456789") != value.npos)
            throw invalid(name, "Invalid content length.");
        if (should_forward_header(lower_name, is_provider))
            out.add(name, value);
        seen_names.push_back(std::move(lower_name));
    }
    // For a daemon that counts visits. Nobody sees the response to a HEAD or a prefetch.
    const bool is_page_view =
        request.method == "GET" && !request.headers.get("Sec-Purpose") && !request.headers.get("Purpose");
    if (const auto agent = truncate_user_agent(request.headers.get("User-Agent").value_or(""));
        is_page_view && !agent.empty())
        out.set("Coursegate-Browser", agent);
    out.set("X-Request-Id", request.request_id);
    out.set("traceparent", request.traceparent);
    return out;
}

// Checks one path segment. With these characters, a second round of unescaping, or a reader that takes '\'
// for '/', would find another path.
const std::string& validate_path_segment(const std::string& name, const std::string& value)
{
    const auto is_control_char = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
    if (value == "." || value == ".." || value.find_first_of("/\\%") != value.npos ||
        std::any_of(value.begin(), value.end(), is_control_char))
        throw invalid(name, "Ambiguous path segment.");
    return value;
}

std::string build_upstream_target(const http::request& request, std::string_view pattern)
{
    std::string out;
    out.reserve(request.target.size());
    while (!pattern.empty()) {
        const auto open = std::min(pattern.find('{'), pattern.size());
        out += pattern.substr(0, open);
        pattern.remove_prefix(open);
        if (pattern.empty())
            break;
        const auto close = pattern.find('}');
        const std::string name(pattern.substr(1, close - 1));
        out += base::percent_encode(validate_path_segment(name, request.path_parameters.at(name)));
        pattern.remove_prefix(close + 1);
    }
    char before = '?';
    for (const auto& [name, value] : request.query.all()) {
        out += before;
        out += base::percent_encode(name);
        out += '=';
        out += base::percent_encode(value);
        before = '&';
    }
    return out;
}

} // namespace

http::client_request build_upstream_request(http::request& request, const slices::route& route)
{
    if (route.method == "GET" && !request.body.empty())
        throw invalid({}, "A read-only request must not have a body.");
    http::client_request out;
    out.method = route.method; // a HEAD is forwarded as its route's GET
    out.url = build_upstream_target(request, route.path);
    out.headers = build_upstream_headers(request, route.open_to == slices::audience::providers);
    out.body = std::move(request.body);
    return out;
}

} // namespace coursegate::web_gateway
