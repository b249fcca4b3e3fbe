#include "clients/id_token.hpp"

#include "clients/json_member.hpp"

#include <nlohmann/json.hpp>

#include <charconv>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_token_length = 16 * 1024;
constexpr std::size_t max_keys = 100;

class category final : public std::error_category
{
    const char* name() const noexcept override { return "oidc"; }
    std::string message(int code) const override
    {
        switch (static_cast<oidc_errc>(code)) {
        case oidc_errc::unreachable:
            return "could not connect to the provider";
        case oidc_errc::bad_response:
            return "invalid response from the provider";
        case oidc_errc::refused:
            return "the provider rejected the authorization code";
        case oidc_errc::unknown_key:
            return "the token is signed with an unknown key";
        case oidc_errc::bad_signature:
            return "the token was not issued by the provider";
        case oidc_errc::wrong_claims:
            return "the token does not match this sign-in attempt";
        }
        return "unknown";
    }
};

std::optional<std::int64_t> integer_member(const nlohmann::json& object, const char* name)
{
    const auto it = object.find(name);
    if (it == object.end() || !it->is_number_integer())
        return std::nullopt;
    return it->get<std::int64_t>();
}

std::optional<std::string> optional_string_member(const nlohmann::json& object, const char* name)
{
    const auto it = object.find(name);
    return it != object.end() && it->is_string() ? std::optional(it->get<std::string>()) : std::nullopt;
}

// Telegram's example shows a number, but other clients report that a string of digits arrives.
std::optional<std::int64_t> telegram_id_of(const nlohmann::json& object)
{
    const auto digits = optional_string_member(object, "id");
    if (!digits)
        return integer_member(object, "id");
    std::int64_t id = 0;
    const auto* end = digits->data() + digits->size();
    const auto parsed = std::from_chars(digits->data(), end, id);
    return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(id) : std::nullopt;
}

id_token_claims parse_claims(const nlohmann::json& object)
{
    id_token_claims out;
    out.issuer = string_or_empty(object, "iss");
    out.subject = string_or_empty(object, "sub");
    if (const auto aud = object.find("aud"); aud != object.end()) {
        if (aud->is_string())
            out.audience.push_back(aud->get<std::string>());
        if (aud->is_array())
            for (const auto& audience : *aud)
                out.audience.push_back(audience.is_string() ? audience.get<std::string>() : std::string());
    }
    out.authorized_party = optional_string_member(object, "azp");
    out.nonce = optional_string_member(object, "nonce");
    out.expires = integer_member(object, "exp");
    out.issued = integer_member(object, "iat");
    out.email = string_or_empty(object, "email");
    const auto checked = object.find("email_verified");
    out.email_verified = checked != object.end() && checked->is_boolean() && checked->get<bool>();
    out.given_name = string_or_empty(object, "given_name");
    out.family_name = string_or_empty(object, "family_name");
    if (out.given_name.empty() && out.family_name.empty())
        out.given_name = string_or_empty(object, "name");
    out.username = string_or_empty(object, "preferred_username");
    out.telegram_id = telegram_id_of(object);
    return out;
}

} // namespace

const std::error_category& oidc_category() noexcept
{
    static const category instance;
    return instance;
}

std::error_code make_error_code(oidc_errc code) noexcept
{
    return {static_cast<int>(code), oidc_category()};
}

base::result<key_set> key_set::parse(std::string_view json)
{
    const auto document = nlohmann::json::parse(json, nullptr, false);
    if (!document.is_object() || !document.contains("keys") || !document["keys"].is_array() ||
        document["keys"].size() > max_keys)
        return base::fail(oidc_errc::bad_response, "invalid JSON Web Key Set");
    key_set out;
    for (const auto& jwk : document["keys"])
        if (const auto key = jose::key::from_jwk(jwk))
            out.keys_.insert_or_assign(string_or_empty(jwk, "kid"), *key);
    return out;
}

base::result<id_token_claims> key_set::verify_token(std::string_view token) const
{
    const auto parts = token.size() <= max_token_length ? jose::split_jws(token) : std::nullopt;
    if (!parts)
        return base::fail(oidc_errc::bad_response, "the id_token must have three base64url parts");
    const auto head = nlohmann::json::parse(parts->header, nullptr, false);
    const auto body = nlohmann::json::parse(parts->payload, nullptr, false);
    if (!head.is_object() || !body.is_object())
        return base::fail(oidc_errc::bad_response, "the id_token is not valid JSON");
    if (!is_supported_algorithm(string_or_empty(head, "alg")) || head.contains("crit"))
        return base::fail(oidc_errc::bad_signature, "the id_token has no supported signature");
    const auto key = keys_.find(string_or_empty(head, "kid"));
    if (key == keys_.end())
        return base::fail(oidc_errc::unknown_key, "the id_token is signed with an unknown key");
    if (!key->second.verify(token))
        return base::fail(oidc_errc::bad_signature, "the id_token has an invalid signature");
    return parse_claims(body);
}

} // namespace coursegate::web_gateway
