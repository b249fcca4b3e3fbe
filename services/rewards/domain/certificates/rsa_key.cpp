#include "domain/certificates/rsa_key.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>

#include <stdexcept>

namespace coursegate::rewards {
namespace {

using pem_buffer = std::unique_ptr<BIO, decltype(&BIO_free)>;

void require_openssl_success(bool has_succeeded, const char* operation)
{
    if (!has_succeeded)
        throw std::runtime_error(std::string("OpenSSL could not ") + operation);
}

pem_buffer pem_reader(std::string_view pem)
{
    return {BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
}

std::string pem_buffer_text(const pem_buffer& buffer)
{
    char* data = nullptr;
    const auto size = BIO_ctrl(buffer.get(), BIO_CTRL_INFO, 0, &data);
    return {data, static_cast<std::size_t>(size)};
}

std::shared_ptr<EVP_PKEY> adopt_key(EVP_PKEY* rsa)
{
    require_openssl_success(rsa != nullptr, "generate or read an RSA key");
    return {rsa, EVP_PKEY_free};
}

} // namespace

rsa_key::rsa_key(std::shared_ptr<evp_pkey_st> rsa) : jose::key(from_rsa(*rsa)), key_(std::move(rsa)) {}

rsa_key rsa_key::generate()
{
    return rsa_key(adopt_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048})));
}

rsa_key rsa_key::from_private_pem(const base::secret& pem)
{
    return rsa_key(
        adopt_key(PEM_read_bio_PrivateKey(pem_reader(pem.expose()).get(), nullptr, nullptr, nullptr)));
}

rsa_key rsa_key::from_public_pem(std::string_view pem)
{
    return rsa_key(adopt_key(PEM_read_bio_PUBKEY(pem_reader(pem).get(), nullptr, nullptr, nullptr)));
}

base::secret rsa_key::private_pem() const
{
    const pem_buffer out(BIO_new(BIO_s_secmem()), BIO_free);
    require_openssl_success(
        PEM_write_bio_PrivateKey(out.get(), key_.get(), nullptr, nullptr, 0, nullptr, nullptr) == 1,
        "write a private key");
    return base::secret(pem_buffer_text(out));
}

std::string rsa_key::public_pem() const
{
    const pem_buffer out(BIO_new(BIO_s_mem()), BIO_free);
    require_openssl_success(PEM_write_bio_PUBKEY(out.get(), key_.get()) == 1, "write a public key");
    return pem_buffer_text(out);
}

} // namespace coursegate::rewards
