#include "domain/tickets/code.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>
#include <stdexcept>

namespace coursegate::box_office {
namespace {

using ed25519_key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using signing_context = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

constexpr std::string_view crockford_digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
constexpr char code_format = 1;
constexpr std::size_t facts_size = 15;
constexpr std::size_t signature_size = 64;
constexpr std::size_t code_size = ((facts_size + signature_size) * 8 + 4) / 5;

const unsigned char* unsigned_bytes(std::string_view bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

char ascii_capital(char c)
{
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

std::string to_crockford(std::string_view bytes)
{
    std::string out;
    unsigned pending = 0;
    unsigned bits = 0;
    for (const char byte : bytes) {
        pending = pending << 8U | static_cast<unsigned char>(byte);
        for (bits += 8; bits >= 5; bits -= 5)
            out += crockford_digits[pending >> (bits - 5) & 31U];
    }
    if (bits > 0)
        out += crockford_digits[pending << (5 - bits) & 31U];
    return out;
}

// Facts and signature; empty unless `code` is a whole code whose bits after the last byte are zero.
std::string bytes_of_code(std::string_view code)
{
    if (code.size() != code_size)
        return {};
    std::string out;
    unsigned pending = 0;
    unsigned bits = 0;
    for (const char typed : code) {
        const char c = ascii_capital(typed);
        const auto digit = crockford_digits.find(c == 'O' ? '0' : c == 'I' || c == 'L' ? '1' : c);
        if (digit == std::string_view::npos)
            return {};
        pending = pending << 5U | static_cast<unsigned>(digit);
        bits += 5;
        if (bits >= 8) {
            bits -= 8;
            out += static_cast<char>(pending >> bits & 255U);
        }
    }
    return (pending & ((1U << bits) - 1)) == 0 && out[0] == code_format ? out : std::string();
}

ed25519_key opened_key(const base::secret& private_key)
{
    const auto& raw = private_key.expose();
    ed25519_key out(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, unsigned_bytes(raw), raw.size()),
        EVP_PKEY_free);
    if (!out)
        throw std::runtime_error("OpenSSL can't read an Ed25519 key");
    return out;
}

} // namespace

std::string public_key_of(const base::secret& private_key)
{
    std::string out(32, '\0');
    auto size = out.size();
    if (EVP_PKEY_get_raw_public_key(
            opened_key(private_key).get(), reinterpret_cast<unsigned char*>(out.data()), &size) != 1)
        throw std::runtime_error("OpenSSL can't derive an Ed25519 public key");
    return out;
}

std::string signed_code(const code_facts& facts, const base::secret& private_key)
{
    std::string bytes{code_format, static_cast<char>(facts.key)};
    for (const auto number : {facts.show, facts.ticket})
        for (const unsigned shift : {24U, 16U, 8U, 0U})
            bytes += static_cast<char>(number >> shift & 255U);
    bytes += {static_cast<char>(facts.kind), static_cast<char>(facts.issue)};
    bytes.resize(facts_size + signature_size);

    const auto key = opened_key(private_key);
    const signing_context signing(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    auto size = signature_size;
    if (!signing || EVP_DigestSignInit(signing.get(), nullptr, nullptr, nullptr, key.get()) != 1 ||
        EVP_DigestSign(signing.get(), reinterpret_cast<unsigned char*>(&bytes[facts_size]), &size,
            unsigned_bytes(bytes), facts_size) != 1)
        throw std::runtime_error("OpenSSL can't sign a ticket");
    return to_crockford(bytes);
}

std::optional<code_facts> read_code(std::string_view code)
{
    const auto bytes = bytes_of_code(code);
    if (bytes.empty())
        return std::nullopt;
    const auto* b = unsigned_bytes(bytes);
    const auto number_at = [b](std::size_t first) {
        std::uint32_t out = 0;
        for (auto i = first; i < first + 4; ++i)
            out = out << 8U | b[i];
        return out;
    };
    return code_facts{b[1], number_at(2), number_at(6), b[10], b[11]};
}

bool is_signed_by(std::string_view code, std::string_view public_key)
{
    const auto bytes = bytes_of_code(code);
    const ed25519_key key(
        EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, unsigned_bytes(public_key), public_key.size()),
        EVP_PKEY_free);
    const signing_context checking(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    const bool is_good = !bytes.empty() && key && checking &&
                         EVP_DigestVerifyInit(checking.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
                         EVP_DigestVerify(checking.get(), unsigned_bytes(bytes) + facts_size, signature_size,
                             unsigned_bytes(bytes), facts_size) == 1;
    ERR_clear_error(); // else the next TLS call of this thread finds the error
    return is_good;
}

std::string code_address(std::string site_url, std::string_view code)
{
    const auto path = std::min(site_url.find('/', site_url.find("//") + 2), site_url.size());
    for (std::size_t i = 0; i < path; ++i)
        site_url[i] = ascii_capital(site_url[i]);
    return site_url + "/T/" + std::string(code);
}

} // namespace coursegate::box_office
