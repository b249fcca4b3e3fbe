// Reading an id_token (a JWT, RFC 7519) and the keys it is signed with (a JWK set, RFC 7517).
#pragma once

#include "domain/sign_in/oidc.hpp"

#include "coursegate/base/result.hpp"
#include "coursegate/jose/jws.hpp"

#include <map>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

enum class oidc_errc
{
    unreachable = 1, // no response; the person may try again
    bad_response,    // the response violates OpenID Connect
    refused,         // the provider rejects the code
    unknown_key,     // the token is signed with a key that is not in the set
    bad_signature,   // the signature is not the provider's, or its algorithm is not accepted
    wrong_claims,    // genuine, but not for us or not valid now
};
const std::error_category& oidc_category() noexcept;
std::error_code make_error_code(oidc_errc code) noexcept;

// A provider's public keys by key ID. Supports RSA and P-256 and skips other keys in a set, so that a new kind of key
// breaks nothing. Copies share the keys.
class key_set
{
public:
    key_set() = default;
    // bad_response: not a JWK set.
    static base::result<key_set> parse(std::string_view json);

    std::size_t size() const { return keys_.size(); }

    // Verifies the token's signature and returns its claims. The key determines the algorithm: a token that names
    // another algorithm is rejected. Errors: bad_response, unknown_key, bad_signature.
    base::result<id_token_claims> verify_token(std::string_view token) const;

private:
    std::map<std::string, jose::key> keys_; // by kid
};

} // namespace coursegate::web_gateway

template <>
struct std::is_error_code_enum<coursegate::web_gateway::oidc_errc> : std::true_type
{};
