// The rules of signing in through OpenID Connect (authorization code with PKCE): what a browser takes to the provider,
// and what an id_token must say. Network, keys and JSON are in clients/.
#pragma once

#include "coursegate/base/clock.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// ---- Authorization request (RFC 7636, RFC 6749 §10.12) ----

// S256.
std::string code_challenge_of(std::string_view verifier);

// ---- ID token validation ----

// Accepts only the asymmetric algorithms that we can verify. Never "none", and never HS*, where the "key"
// would be a public value.
bool is_supported_algorithm(std::string_view alg);

struct id_token_claims
{
    std::string issuer;
    std::string subject;
    std::vector<std::string> audience;
    std::optional<std::string> authorized_party{}; // azp
    std::optional<std::string> nonce{};
    std::optional<std::int64_t> expires{}; // seconds since 1970, like `issued`
    std::optional<std::int64_t> issued{};
    // Claims about the person
    std::string email;
    bool email_verified = false;
    std::string given_name; // `name`, if the token does not split it
    std::string family_name;
    std::string username;                      // preferred_username
    std::optional<std::int64_t> telegram_id{}; // `id`, which only Telegram gives
};

struct id_token_expectations
{
    std::string issuer;
    std::string client_id;
    std::string nonce;
    bool may_omit_nonce = false; // A nonce that is there must still match.
};

// Checks the claims of a token whose signature is good. Returns why the token is not valid for us now, or
// empty if it is valid. The sentence is for the log and repeats nothing from the token.
std::string validate_claims(
    const id_token_claims& claims, const id_token_expectations& expected, base::time_point now);

} // namespace coursegate::web_gateway
