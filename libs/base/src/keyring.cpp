#include "coursegate/base/keyring.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/params.h>

#include <cstdint>
#include <vector>

namespace coursegate::base {

namespace {

constexpr char version = 1;
constexpr std::size_t id_size = 4;
constexpr std::size_t nonce_size = 12;
constexpr std::size_t tag_size = 16;
constexpr std::size_t head_size = 1 + id_size;
constexpr std::size_t min_size = head_size + nonce_size + tag_size;

const unsigned char* octets(std::string_view bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* octets(std::string& bytes)
{
    return reinterpret_cast<unsigned char*>(bytes.data());
}

[[noreturn]] void throw_openssl_error(const char* operation)
{
    throw std::runtime_error(std::string("OpenSSL failed: ") + operation);
}

struct kdf_context
{
    EVP_KDF* kdf = EVP_KDF_fetch(nullptr, "HKDF", nullptr);
    EVP_KDF_CTX* ctx = kdf == nullptr ? nullptr : EVP_KDF_CTX_new(kdf);
    kdf_context() = default;
    kdf_context(const kdf_context&) = delete;
    ~kdf_context()
    {
        EVP_KDF_CTX_free(ctx);
        EVP_KDF_free(kdf);
    }
};

// HKDF-SHA256 (RFC 5869) without salt: the master keys are random already.
secret derive_key(const secret& master, std::string_view info, std::size_t length)
{
    kdf_context derivation;
    if (derivation.ctx == nullptr)
        throw_openssl_error("HKDF is not available");
    std::string digest = "SHA256";
    // The parameters are inputs; OSSL_PARAM has no const form.
    const OSSL_PARAM params[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest.data(), 0),
        OSSL_PARAM_construct_octet_string(
            OSSL_KDF_PARAM_KEY, const_cast<char*>(master.expose().data()), master.expose().size()),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_INFO, const_cast<char*>(info.data()), info.size()),
        OSSL_PARAM_construct_end(),
    };
    std::string out(length, '\0');
    if (EVP_KDF_derive(derivation.ctx, octets(out), out.size(), params) != 1)
        throw_openssl_error("HKDF");
    return secret{std::move(out)};
}

struct cipher_context
{
    EVP_CIPHER_CTX* ctx = EVP_CIPHER_CTX_new();
    cipher_context()
    {
        if (ctx == nullptr)
            throw_openssl_error("no cipher context");
    }
    cipher_context(const cipher_context&) = delete;
    ~cipher_context() { EVP_CIPHER_CTX_free(ctx); }
};

// Lengths in front, so that ("ab", "c") and ("a", "bc") never authenticate alike.
std::string build_associated_data(const encryption_context& owner, std::string_view head)
{
    std::string out{head};
    for (const auto part : {owner.table, owner.column, owner.row}) {
        const auto size = static_cast<std::uint32_t>(part.size());
        for (const int shift : {24, 16, 8, 0})
            out += static_cast<char>(size >> shift & 255);
        out += part;
    }
    return out;
}

struct master_key
{
    std::string id; // 4 bytes, derived from the key, so independent of the key's position in the list
    secret raw;
    secret encryption_key;
};

} // namespace

struct keyring::impl
{
    std::vector<master_key> keys;
    secret lookup;

    const master_key* find(std::string_view id) const
    {
        for (const auto& k : keys) {
            if (k.id == id)
                return &k;
        }
        return nullptr;
    }
};

keyring::keyring(const secret& setting) : impl_(std::make_unique<impl>())
{
    std::string_view rest = trimmed(setting.expose());
    if (rest.empty())
        throw bad_configuration("SECRET_KEY is empty: it needs at least 32 random bytes in base64");
    for (bool more = true; more;) {
        const auto comma = rest.find(',');
        more = comma != std::string_view::npos;
        const auto text = trimmed(rest.substr(0, comma));
        if (more)
            rest.remove_prefix(comma + 1);
        const auto which = "SECRET_KEY: key " + std::to_string(impl_->keys.size() + 1) + " in the list ";
        auto raw = from_base64(text);
        if (text.empty())
            throw bad_configuration(which + "is empty");
        if (!raw.has_value())
            throw bad_configuration(which + "is not base64");
        if (raw->size() < 32)
            throw bad_configuration(
                which + "has " + std::to_string(raw->size()) + " bytes, at least 32 are required");
        master_key key;
        key.raw = secret{std::move(*raw)};
        key.id = derive_key(key.raw, "coursegate key id", id_size).expose();
        key.encryption_key = derive_key(key.raw, "coursegate sealed box v1", 32);
        if (impl_->find(key.id) != nullptr)
            throw bad_configuration(which + "is a duplicate");
        impl_->keys.push_back(std::move(key));
    }
    impl_->lookup = impl_->keys.back().raw;
}

keyring::~keyring() = default;
keyring::keyring(keyring&&) noexcept = default;
keyring& keyring::operator=(keyring&&) noexcept = default;

std::string keyring::encrypt(const encryption_context& owner, const secret& plain) const
{
    const auto& key = impl_->keys.front();
    const auto& text = plain.expose();
    auto ciphertext = current_key_prefix();
    ciphertext.reserve(min_size + text.size());
    const auto aad = build_associated_data(owner, ciphertext);
    const auto nonce = random_bytes(nonce_size);
    ciphertext += nonce;
    ciphertext.resize(head_size + nonce_size + text.size() + tag_size);
    auto* const out = octets(ciphertext) + head_size + nonce_size;

    cipher_context cipher;
    int length = 0;
    if (EVP_EncryptInit_ex2(cipher.ctx, EVP_aes_256_gcm(), octets(key.encryption_key.expose()), octets(nonce),
            nullptr) != 1 ||
        EVP_EncryptUpdate(cipher.ctx, nullptr, &length, octets(aad), static_cast<int>(aad.size())) != 1 ||
        EVP_EncryptUpdate(cipher.ctx, out, &length, octets(text), static_cast<int>(text.size())) != 1 ||
        EVP_EncryptFinal_ex(cipher.ctx, out + length, &length) != 1 ||
        EVP_CIPHER_CTX_ctrl(cipher.ctx, EVP_CTRL_GCM_GET_TAG, tag_size, out + text.size()) != 1)
        throw_openssl_error("AES-256-GCM");
    return ciphertext;
}

result<secret> keyring::decrypt(const encryption_context& owner, std::string_view ciphertext) const
{
    if (ciphertext.size() < min_size || ciphertext.front() != version)
        return fail(errc::malformed, "not an encrypted value");
    const auto* const key = impl_->find(ciphertext.substr(1, id_size));
    if (key == nullptr)
        return fail(errc::unknown_key, "encrypted with a key that is not in SECRET_KEY");
    const auto aad = build_associated_data(owner, ciphertext.substr(0, head_size));
    const auto nonce = ciphertext.substr(head_size, nonce_size);
    const auto text = ciphertext.substr(head_size + nonce_size, ciphertext.size() - min_size);
    std::string tag{ciphertext.substr(ciphertext.size() - tag_size)};
    std::string plain(text.size(), '\0');

    cipher_context cipher;
    int length = 0;
    if (EVP_DecryptInit_ex2(cipher.ctx, EVP_aes_256_gcm(), octets(key->encryption_key.expose()),
            octets(nonce), nullptr) != 1 ||
        EVP_DecryptUpdate(cipher.ctx, nullptr, &length, octets(aad), static_cast<int>(aad.size())) != 1 ||
        EVP_DecryptUpdate(cipher.ctx, octets(plain), &length, octets(text), static_cast<int>(text.size())) !=
            1 ||
        EVP_CIPHER_CTX_ctrl(cipher.ctx, EVP_CTRL_GCM_SET_TAG, tag_size, tag.data()) != 1)
        throw_openssl_error("AES-256-GCM");
    secret opened{std::move(plain)};
    unsigned char none[16];
    if (EVP_DecryptFinal_ex(cipher.ctx, none, &length) != 1)
        return fail(errc::not_authentic, "the encrypted value was modified or belongs to another row");
    return opened;
}

std::string keyring::hmac(std::string_view purpose, std::string_view value) const
{
    const auto key = derive_key(impl_->lookup, "coursegate hmac " + std::string(purpose), 32);
    return hmac_sha256(key.expose(), value);
}

void keyring::set_lookup_key(secret key)
{
    impl_->lookup = std::move(key);
}

std::string keyring::current_key_prefix() const
{
    return version + impl_->keys.front().id;
}

bool keyring::has_older_keys() const
{
    return impl_->keys.size() > 1;
}

} // namespace coursegate::base
