// The master secret and everything derived from it: encryption at rest, HMACs for lookups.
//
// SECRET_KEY is a comma-separated list of base64 keys of at least 32 bytes. The first key encrypts; every key
// decrypts. Key rotation: docs/reference/security.md. Each purpose gets its own key by HKDF-SHA256, so that encryption
// and HMACs never share a key.
#pragma once

#include "coursegate/base/result.hpp"
#include "coursegate/base/secret.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace coursegate::base {

// The table, column and row of an encrypted value. They are authenticated, not stored: a ciphertext copied to another
// row does not decrypt.
struct encryption_context
{
    std::string_view table;  // "accounts.users"
    std::string_view column; // "secret_ciphertext"
    std::string_view row;    // the row's id as text
};

// Immutable once it is in use; may be shared between threads then.
class keyring
{
public:
    // Throws bad_configuration naming SECRET_KEY and the error (empty, not base64, shorter than 32 bytes).
    explicit keyring(const secret& setting);
    ~keyring();
    keyring(keyring&&) noexcept;
    keyring& operator=(keyring&&) noexcept;

    // AES-256-GCM. Layout: 1 byte version, 4 bytes key id, 12 bytes nonce, ciphertext, 16 bytes tag.
    std::string encrypt(const encryption_context& owner, const secret& plain) const;

    // errc::malformed (not a ciphertext), errc::unknown_key, errc::not_authentic.
    result<secret> decrypt(const encryption_context& owner, std::string_view ciphertext) const;

    // HMAC-SHA256 (32 raw bytes) under the lookup key, for values that are stored encrypted or only as this HMAC.
    // `purpose` separates uses ("boom_code").
    std::string hmac(std::string_view purpose, std::string_view value) const;

    // Sets the lookup key. A value stored only as its HMAC can't be rehashed, so this key outlives the keys of the
    // list. Each slice has a lookup key (coursegate/slices/key_rotation.hpp) and sets it before the keyring is used.
    // The default is the last key of the list.
    void set_lookup_key(secret key);

    // The prefix of every ciphertext made with the first key, and of no other.
    std::string current_key_prefix() const;
    bool has_older_keys() const;

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::base
