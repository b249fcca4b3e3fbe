#include "coursegate/site/caller.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::site {
namespace {

// No part contains a line break, so the concatenation is unambiguous.
std::string signature_of(const base::secret& token, std::string_view said, const signed_request& r)
{
    std::string all;
    for (const auto part : {said, r.method, r.target})
        (all += part) += '\n';
    all += r.body_hash.empty() ? base::sha256(r.body) : std::string(r.body_hash);
    return base::hmac_sha256(base::hmac_sha256(token.expose(), "coursegate caller"), all);
}

std::int64_t number_of(base::time_point t)
{
    return t.time_since_epoch().count();
}

base::time_point time_of(std::int64_t microseconds)
{
    return base::time_point(base::duration(microseconds));
}

template <class T>
void add(nlohmann::json& to, const char* name, const std::optional<T>& value)
{
    if (value)
        to[name] = *value;
}

template <class T>
std::optional<T> find(const nlohmann::json& in, const char* name)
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

nlohmann::json json_of(const proof& p)
{
    nlohmann::json out;
    out["by"] = p.signed_in_by;
    out["at"] = number_of(p.signed_in_at);
    out["has_factor"] = p.has_factor;
    out["now"] = number_of(p.now);
    if (p.factor_at)
        out["factor_at"] = number_of(*p.factor_at);
    return out;
}

proof proof_in(const nlohmann::json& j)
{
    proof out;
    out.signed_in_by = j.at("by").get<std::string>();
    out.signed_in_at = time_of(j.at("at").get<std::int64_t>());
    out.has_factor = j.at("has_factor").get<bool>();
    out.now = time_of(j.at("now").get<std::int64_t>());
    if (const auto at = find<std::int64_t>(j, "factor_at"))
        out.factor_at = time_of(*at);
    return out;
}

nlohmann::json json_of(const visitor& who)
{
    nlohmann::json out;
    out["user"] = base::to_string(who.user_id);
    out["session"] = base::to_string(who.session_id);
    out["email"] = who.email;
    out["first_name"] = who.first_name;
    out["last_name"] = who.last_name;
    out["language"] = who.language;
    out["time_zone"] = who.time_zone;
    out["csrf"] = who.csrf;
    out["roles"] = who.roles;
    out["courses"] = who.authors_of;
    if (!who.teams.empty()) {
        out["teams"] = names_of(who.teams);
        out["needs"] = slices::to_string(who.route_needs);
    }
    out["scopes"] = who.scopes;
    out["program"] = who.program;
    add(out, "key", text_of(who.api_key_id));
    add(out, "through", who.through);
    add(out, "actor", who.on_behalf_of);
    out["shown"] = json_of(who.shown);
    return out;
}

visitor visitor_in(const nlohmann::json& j)
{
    visitor out;
    out.user_id = id_of(j.at("user").get<std::string>());
    out.session_id = id_of(j.at("session").get<std::string>());
    out.email = j.at("email").get<std::string>();
    out.first_name = j.at("first_name").get<std::string>();
    out.last_name = j.at("last_name").get<std::string>();
    out.language = j.at("language").get<std::string>();
    out.time_zone = j.at("time_zone").get<std::string>();
    out.csrf = j.at("csrf").get<std::string>();
    out.roles = j.at("roles").get<std::set<std::string>>();
    out.authors_of = j.at("courses").get<std::set<std::int64_t>>();
    if (const auto teams = find<std::vector<std::string>>(j, "teams")) {
        out.teams = teams_named(*teams);
        out.route_needs = slices::right_named(j.at("needs").get<std::string>()).value_or(right::owner);
    }
    out.scopes = j.at("scopes").get<std::set<std::string>>();
    out.program = j.at("program").get<std::string>();
    if (const auto key = find<std::string>(j, "key"))
        out.api_key_id = id_of(*key);
    out.through = find<std::string>(j, "through");
    out.on_behalf_of = find<std::string>(j, "actor");
    out.shown = proof_in(j.at("shown"));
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
    const base::secret& token, const signed_request& r, const caller& c, base::time_point now)
{
    nlohmann::json all;
    all["at"] = number_of(now);
    all["who"] = json_of(c.who);
    all["address"] = c.address;
    all["request_id"] = c.request_id;
    // A member and no part of signature_of(), so that the daemons of the previous version accept the signature.
    all["headers"] = base::to_base64url(base::sha256(r.headers));
    const auto said = base::to_base64url(all.dump());
    return said + "." + base::to_base64url(signature_of(token, said, r));
}

std::optional<caller> read_caller(
    const base::secret& token, const signed_request& r, std::string_view header, base::time_point now)
{
    const auto dot = header.find('.');
    if (dot == header.npos || token.empty())
        return std::nullopt;
    const auto said = header.substr(0, dot);
    if (!base::equal_in_constant_time(
            header.substr(dot + 1), base::to_base64url(signature_of(token, said, r))))
        return std::nullopt;
    // The signature proves that the gateway wrote this, but a gateway of another version may omit a field.
    try {
        const auto all = nlohmann::json::parse(base::from_base64(said).value());
        const auto at = time_of(all.at("at").get<std::int64_t>());
        if (now - at > caller_lasts || at - now > caller_lasts)
            return std::nullopt;
        if (all.at("headers").get<std::string>() != base::to_base64url(base::sha256(r.headers)))
            return std::nullopt;
        caller out;
        out.signed_at = at;
        out.who = visitor_in(all.at("who"));
        out.address = all.at("address").get<std::string>();
        out.request_id = all.at("request_id").get<std::string>();
        return out;
    }
    catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

} // namespace coursegate::site
