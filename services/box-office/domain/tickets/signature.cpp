#include "domain/tickets/signature.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <memory>
#include <stdexcept>

namespace coursegate::box_office {
namespace {

using ed25519_key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using signing_context = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

const unsigned char* as_unsigned_bytes(std::string_view bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

ed25519_key load_private_key(const base::secret& private_key)
{
    const auto& raw = private_key.expose();
    ed25519_key out(
        EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, as_unsigned_bytes(raw), raw.size()),
        EVP_PKEY_free);
    if (!out)
        throw std::runtime_error("OpenSSL could not read an Ed25519 key");
    return out;
}

} // namespace

std::string derive_public_key(const base::secret& private_key)
{
    std::string out(32, '\0');
    auto size = out.size();
    if (EVP_PKEY_get_raw_public_key(
            load_private_key(private_key).get(), reinterpret_cast<unsigned char*>(out.data()), &size) != 1)
        throw std::runtime_error("OpenSSL could not derive an Ed25519 public key");
    return out;
}

std::string sign_ticket_code(const code_payload& payload, const base::secret& private_key)
{
    auto bytes = encode_unsigned_code(payload);
    const auto key = load_private_key(private_key);
    const signing_context signing(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    auto size = signature_size;
    if (!signing || EVP_DigestSignInit(signing.get(), nullptr, nullptr, nullptr, key.get()) != 1 ||
        EVP_DigestSign(signing.get(), reinterpret_cast<unsigned char*>(&bytes[payload_size]), &size,
            as_unsigned_bytes(bytes), payload_size) != 1)
        throw std::runtime_error("OpenSSL could not sign a ticket");
    return to_crockford(bytes);
}

bool is_signed_by(std::string_view code, std::string_view public_key)
{
    const auto bytes = decode_code_bytes(code);
    const ed25519_key key(EVP_PKEY_new_raw_public_key(
                              EVP_PKEY_ED25519, nullptr, as_unsigned_bytes(public_key), public_key.size()),
        EVP_PKEY_free);
    const signing_context context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    const bool is_valid = !bytes.empty() && key && context &&
                          EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
                          EVP_DigestVerify(context.get(), as_unsigned_bytes(bytes) + payload_size,
                              signature_size, as_unsigned_bytes(bytes), payload_size) == 1;
    ERR_clear_error(); // else the next TLS call of this thread finds the error
    return is_valid;
}

} // namespace coursegate::box_office
