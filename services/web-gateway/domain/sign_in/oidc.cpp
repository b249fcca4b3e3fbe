#include "domain/sign_in/oidc.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::int64_t clock_skew = 300; // seconds; what Google's own library allows
constexpr std::int64_t max_token_lifetime = 24 * 3600;

bool issuer_matches(const std::string& text, const std::string& expected)
{
    // Google's own tokens may leave the scheme out.
    return text == expected || (expected == "https://accounts.google.com" && text == "accounts.google.com");
}

} // namespace

std::string code_challenge_of(std::string_view verifier)
{
    return base::to_base64url(base::sha256(verifier));
}

bool is_supported_algorithm(std::string_view alg)
{
    return alg == "RS256" || alg == "ES256";
}

std::string validate_claims(
    const id_token_claims& claims, const id_token_expectations& expected, base::time_point now)
{
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
    if (!issuer_matches(claims.issuer, expected.issuer))
        return "the id_token has the wrong issuer";
    if (std::find(claims.audience.begin(), claims.audience.end(), expected.client_id) ==
        claims.audience.end())
        return "the id_token has the wrong audience";
    if (claims.audience.size() > 1 && !claims.authorized_party)
        return "the id_token has multiple audiences but no authorized party";
    if (claims.authorized_party && *claims.authorized_party != expected.client_id)
        return "the id_token was issued to another client";
    if (!claims.expires || *claims.expires <= seconds - clock_skew)
        return "the id_token has expired";
    if (*claims.expires > seconds + max_token_lifetime)
        return "the id_token lifetime exceeds one day";
    if (!claims.issued || *claims.issued > seconds + clock_skew ||
        *claims.issued < seconds - max_token_lifetime)
        return "the id_token issue time is out of range";
    if (claims.nonce ? !base::equal_in_constant_time(*claims.nonce, expected.nonce)
                     : !expected.may_omit_nonce)
        return "the id_token nonce does not match";
    if (claims.subject.empty() || claims.subject.size() > 255)
        return "the id_token has no valid subject";
    return {};
}

} // namespace coursegate::web_gateway
