// Compact JWS with RS256 (RFC 7515), the one signature that all programs for Open Badges 3.0 accept.
#pragma once

#include "coursegate/base/secret.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct evp_pkey_st;

namespace coursegate::rewards {

// Immutable. Its functions throw std::runtime_error when OpenSSL fails.
class rsa_key
{
public:
    static rsa_key generate(); // 2048 bits; takes about 0.1 s
    static rsa_key from_private_pem(const base::secret& pem);
    static rsa_key from_public_pem(std::string_view pem); // can't sign

    base::secret private_pem() const;
    std::string public_pem() const;
    std::string public_jwk() const; // one bare JWK as JSON

    // The JWS of `payload`, whose header names the key by the address `kid`. The same input gives the same bytes.
    std::string sign(const std::string& kid, std::string_view payload) const;
    // True if the signature at the end of `jws` is this key's RS256, whatever algorithm the header names.
    bool has_signed(std::string_view jws) const;

private:
    explicit rsa_key(evp_pkey_st* owned);

    std::shared_ptr<evp_pkey_st> key_;
};

// What a JWS says, unverified.
struct jws_parts
{
    std::string header;
    std::string payload;
    std::string signature;
};

// nullopt unless `jws` is three parts in canonical base64url.
std::optional<jws_parts> split_jws(std::string_view jws);

} // namespace coursegate::rewards
