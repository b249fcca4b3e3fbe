#include "coursegate/site/signed_caller.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::site {
namespace {

// No part contains a line break, so the concatenation is unambiguous.
std::string signature_of(const base::secret& token, std::string_view payload, const signed_request& request)
{
    std::string all;
    for (const auto part : {payload, request.method, request.target})
        (all += part) += '\n';
    all += request.body_hash.empty() ? base::sha256(request.body) : std::string(request.body_hash);
    return base::hmac_sha256(base::hmac_sha256(token.expose(), "coursegate caller"), all);
}

std::int64_t to_microseconds(base::time_point time)
{
    return time.time_since_epoch().count();
}

base::time_point from_microseconds(std::int64_t microseconds)
{
    return base::time_point(base::duration(microseconds));
}

template <class T>
void add_optional(nlohmann::json& object, const char* name, const std::optional<T>& value)
{
    if (value)
        object[name] = *value;
}

template <class T>
std::optional<T> find_optional(const nlohmann::json& in, const char* name)
{
    const auto found = in.find(name);
    return found == in.end() ? std::nullopt : std::optional(found->get<T>());
}

std::optional<std::string> text_of(const std::optional<base::uuid>& id)
{
    return id ? std::optional(base::to_string(*id)) : std::nullopt;
}

base::uuid id_of(const std::string& text)
{
    return base::parse_uuid(text).value();
}

nlohmann::json json_of(const auth_state& state)
{
    nlohmann::json out;
    out["by"] = state.signed_in_by ? base::name_of(*state.signed_in_by) : "";
    out["at"] = to_microseconds(state.signed_in_at);
    out["has_factor"] = state.has_factor;
    out["now"] = to_microseconds(state.now);
    if (state.second_factor_verified_at)
        out["second_factor_verified_at"] = to_microseconds(*state.second_factor_verified_at);
    return out;
}

auth_state parse_auth_state(const nlohmann::json& object)
{
    auth_state out;
    if (const auto word = object.at("by").get<std::string>(); !word.empty())
        out.signed_in_by = base::find_enum_or_fallback<sign_in_kind>(word);
    out.signed_in_at = from_microseconds(object.at("at").get<std::int64_t>());
    out.has_factor = object.at("has_factor").get<bool>();
    out.now = from_microseconds(object.at("now").get<std::int64_t>());
    if (const auto microseconds = find_optional<std::int64_t>(object, "second_factor_verified_at"))
        out.second_factor_verified_at = from_microseconds(*microseconds);
    return out;
}

nlohmann::json json_of(const visitor& viewer)
{
    nlohmann::json out;
    out["user"] = base::to_string(viewer.user_id);
    out["session"] = base::to_string(viewer.session_id);
    out["email"] = viewer.email;
    out["first_name"] = viewer.first_name;
    out["last_name"] = viewer.last_name;
    out["language"] = viewer.language;
    out["time_zone"] = viewer.time_zone;
    out["csrf"] = viewer.csrf;
    out["roles"] = viewer.roles;
    out["courses"] = viewer.authors_of;
    if (!viewer.teams.empty()) {
        out["teams"] = team_right_names(viewer.teams);
        out["needs"] = slices::to_string(viewer.route_needs);
    }
    out["scopes"] = viewer.scopes;
    out["program"] = viewer.program;
    add_optional(out, "key", text_of(viewer.api_key_id));
    add_optional(out, "through", viewer.via_daemon);
    add_optional(out, "actor", viewer.on_behalf_of);
    out["shown"] = json_of(viewer.auth);
    return out;
}

visitor parse_visitor(const nlohmann::json& object)
{
    visitor out;
    out.user_id = id_of(object.at("user").get<std::string>());
    out.session_id = id_of(object.at("session").get<std::string>());
    out.email = object.at("email").get<std::string>();
    out.first_name = object.at("first_name").get<std::string>();
    out.last_name = object.at("last_name").get<std::string>();
    out.language = object.at("language").get<std::string>();
    out.time_zone = object.at("time_zone").get<std::string>();
    out.csrf = object.at("csrf").get<std::string>();
    out.roles = object.at("roles").get<std::set<std::string>>();
    out.authors_of = object.at("courses").get<std::set<std::int64_t>>();
    if (const auto teams = find_optional<std::vector<std::string>>(object, "teams")) {
        out.teams = parse_team_rights(*teams);
        out.route_needs = slices::parse_right(object.at("needs").get<std::string>()).value_or(right::owner);
    }
    out.scopes = object.at("scopes").get<std::set<std::string>>();
    out.program = object.at("program").get<std::string>();
    if (const auto key = find_optional<std::string>(object, "key"))
        out.api_key_id = id_of(*key);
    out.via_daemon = find_optional<std::string>(object, "through");
    out.on_behalf_of = find_optional<std::string>(object, "actor");
    out.auth = parse_auth_state(object.at("shown"));
    return out;
}

} // namespace

std::string signed_headers(const http::headers& all)
{
    std::string out;
    for (const auto* const name : {"Content-Type", "Idempotency-Key", "If-Match"})
        if (const auto value = all.get(name); value && !value->empty())
            out.append(name).append(": ").append(*value).append("\n");
    return out;
}

std::string sign_caller(
    const base::secret& token, const signed_request& request, const caller& sender, base::time_point now)
{
    nlohmann::json all;
    all["at"] = to_microseconds(now);
    all["who"] = json_of(sender.viewer);
    all["address"] = sender.address;
    all["request_id"] = sender.request_id;
    // The hash is in the payload, and not an input of signature_of(), so that daemons of the previous version still
    // accept the signature.
    all["headers"] = base::to_base64url(base::sha256(request.headers));
    const auto payload = base::to_base64url(all.dump());
    return payload + "." + base::to_base64url(signature_of(token, payload, request));
}

std::optional<caller> read_caller(
    const base::secret& token, const signed_request& request, std::string_view header, base::time_point now)
{
    const auto dot = header.find('.');
    if (dot == header.npos || token.empty())
        return std::nullopt;
    const auto payload = header.substr(0, dot);
    if (!base::equal_in_constant_time(
            header.substr(dot + 1), base::to_base64url(signature_of(token, payload, request))))
        return std::nullopt;
    // The signature proves that the gateway wrote this, but a gateway of another version may omit a field.
    try {
        const auto all = nlohmann::json::parse(base::from_base64(payload).value());
        const auto signed_at = from_microseconds(all.at("at").get<std::int64_t>());
        if (now - signed_at > signature_ttl || signed_at - now > signature_ttl)
            return std::nullopt;
        if (all.at("headers").get<std::string>() != base::to_base64url(base::sha256(request.headers)))
            return std::nullopt;
        caller out;
        out.signed_at = signed_at;
        out.viewer = parse_visitor(all.at("who"));
        out.address = all.at("address").get<std::string>();
        out.request_id = all.at("request_id").get<std::string>();
        return out;
    }
    catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

} // namespace coursegate::site
