#include "storage/certificates/jws.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::rewards {
namespace {

using pem_buffer = std::unique_ptr<BIO, decltype(&BIO_free)>;
using digest_context = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

void require_openssl(bool has_worked, const char* what)
{
    if (!has_worked)
        throw std::runtime_error(std::string("OpenSSL can't ") + what);
}

const unsigned char* openssl_bytes(std::string_view bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string to_base64url(std::string_view bytes)
{
    auto out = base::to_base64(bytes);
    std::erase(out, '=');
    std::ranges::replace(out, '+', '-');
    std::ranges::replace(out, '/', '_');
    return out;
}

pem_buffer pem_reader(std::string_view pem)
{
    return {BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
}

std::string pem_written(const pem_buffer& buffer)
{
    char* data = nullptr;
    const auto size = BIO_ctrl(buffer.get(), BIO_CTRL_INFO, 0, &data);
    return {data, static_cast<std::size_t>(size)};
}

std::string jwk_number(const EVP_PKEY* key, const char* name)
{
    BIGNUM* found = nullptr;
    require_openssl(EVP_PKEY_get_bn_param(key, name, &found) == 1, "read a key's number");
    const std::unique_ptr<BIGNUM, decltype(&BN_free)> number(found, BN_free);
    std::string bytes(static_cast<std::size_t>(BN_num_bytes(found)), '\0');
    BN_bn2bin(found, reinterpret_cast<unsigned char*>(bytes.data()));
    return to_base64url(bytes);
}

} // namespace

rsa_key::rsa_key(evp_pkey_st* owned) : key_(owned, EVP_PKEY_free)
{
    require_openssl(owned != nullptr, "make or read an RSA key");
}

rsa_key rsa_key::generate()
{
    return rsa_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048}));
}

rsa_key rsa_key::from_private_pem(const base::secret& pem)
{
    return rsa_key(PEM_read_bio_PrivateKey(pem_reader(pem.expose()).get(), nullptr, nullptr, nullptr));
}

rsa_key rsa_key::from_public_pem(std::string_view pem)
{
    return rsa_key(PEM_read_bio_PUBKEY(pem_reader(pem).get(), nullptr, nullptr, nullptr));
}

base::secret rsa_key::private_pem() const
{
    const pem_buffer out(BIO_new(BIO_s_secmem()), BIO_free);
    require_openssl(
        PEM_write_bio_PrivateKey(out.get(), key_.get(), nullptr, nullptr, 0, nullptr, nullptr) == 1,
        "write a private key");
    return base::secret(pem_written(out));
}

std::string rsa_key::public_pem() const
{
    const pem_buffer out(BIO_new(BIO_s_mem()), BIO_free);
    require_openssl(PEM_write_bio_PUBKEY(out.get(), key_.get()) == 1, "write a public key");
    return pem_written(out);
}

std::string rsa_key::public_jwk() const
{
    return nlohmann::ordered_json{{"kty", "RSA"}, {"n", jwk_number(key_.get(), OSSL_PKEY_PARAM_RSA_N)},
        {"e", jwk_number(key_.get(), OSSL_PKEY_PARAM_RSA_E)}, {"alg", "RS256"}, {"use", "sig"}}
        .dump();
}

std::string rsa_key::sign(const std::string& kid, std::string_view payload) const
{
    const nlohmann::json header{{"alg", "RS256"}, {"kid", kid}, {"typ", "JWT"}};
    const auto input = to_base64url(header.dump()) + "." + to_base64url(payload);
    const digest_context digest(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    auto size = static_cast<std::size_t>(EVP_PKEY_get_size(key_.get()));
    std::string signature(size, '\0');
    require_openssl(digest &&
                        EVP_DigestSignInit(digest.get(), nullptr, EVP_sha256(), nullptr, key_.get()) == 1 &&
                        EVP_DigestSign(digest.get(), reinterpret_cast<unsigned char*>(signature.data()),
                            &size, openssl_bytes(input), input.size()) == 1,
        "sign");
    return input + "." + to_base64url(signature);
}

bool rsa_key::has_signed(std::string_view jws) const
{
    const auto parts = split_jws(jws);
    if (!parts)
        return false;
    const digest_context digest(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    require_openssl(
        digest && EVP_DigestVerifyInit(digest.get(), nullptr, EVP_sha256(), nullptr, key_.get()) == 1,
        "verify");
    const bool fits = EVP_DigestVerify(digest.get(), openssl_bytes(parts->signature), parts->signature.size(),
                          openssl_bytes(jws), jws.rfind('.')) == 1;
    ERR_clear_error(); // else this thread's next TLS call would report the bad signature
    return fits;
}

std::optional<jws_parts> split_jws(std::string_view jws)
{
    if (std::ranges::count(jws, '.') != 2)
        return std::nullopt;
    jws_parts out;
    for (auto* const part : {&out.header, &out.payload, &out.signature}) {
        const auto text = jws.substr(0, jws.find('.'));
        auto bytes = base::from_base64(text);
        if (!bytes.has_value() || to_base64url(*bytes) != text)
            return std::nullopt;
        *part = std::move(*bytes);
        jws.remove_prefix(std::min(jws.size(), text.size() + 1));
    }
    return out;
}

} // namespace coursegate::rewards
