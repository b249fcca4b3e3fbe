#include "coursegate/jose/jws.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"

#include <cjose/cjose.h>
#include <nlohmann/json.hpp>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <algorithm>
#include <bit>
#include <list>
#include <stdexcept>

namespace coursegate::jose {
namespace {

constexpr std::size_t min_rsa_bits = 2048;
constexpr std::size_t max_rsa_bits = 8192;
constexpr std::size_t max_exponent_bytes = 8;
constexpr std::size_t p256_bytes = 32; // of a coordinate, and of each half of a signature
constexpr std::size_t max_header_bytes = 16 * 1024;

using jws_handle = std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)>;

std::optional<std::string> from_canonical_base64url(std::string_view text)
{
    auto bytes = base::from_base64(text);
    if (!bytes.has_value() || base::to_base64url(*bytes) != text)
        return std::nullopt;
    return std::move(*bytes);
}

// Returns "" if the member is missing or not a string.
std::string text_member(const nlohmann::json& jwk, const char* name)
{
    const auto found = jwk.find(name);
    return found != jwk.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::string bytes_member(const nlohmann::json& jwk, const char* name)
{
    return from_canonical_base64url(text_member(jwk, name)).value_or("");
}

std::size_t bit_length(std::string_view big_endian)
{
    const auto first = big_endian.find_first_not_of('\0');
    if (first == big_endian.npos)
        return 0;
    return 8 * (big_endian.size() - first) - std::countl_zero(static_cast<unsigned char>(big_endian[first]));
}

// The members that cjose may see, or null if we do not accept the key.
nlohmann::json checked_public_members(const nlohmann::json& jwk)
{
    const auto type = text_member(jwk, "kty");
    if (type == "RSA") {
        const auto bits = bit_length(bytes_member(jwk, "n"));
        const auto exponent = bytes_member(jwk, "e");
        if (bits < min_rsa_bits || bits > max_rsa_bits || exponent.empty() ||
            exponent.size() > max_exponent_bytes)
            return nullptr;
        return {{"kty", type}, {"n", jwk.at("n")}, {"e", jwk.at("e")}};
    }
    if (type != "EC" || text_member(jwk, "crv") != "P-256" || bytes_member(jwk, "x").size() != p256_bytes ||
        bytes_member(jwk, "y").size() != p256_bytes)
        return nullptr;
    return {{"kty", type}, {"crv", "P-256"}, {"x", jwk.at("x")}, {"y", jwk.at("y")}};
}

// Big-endian; empty if the key lacks this number.
base::secret read_rsa_parameter(const EVP_PKEY& rsa, const char* name)
{
    BIGNUM* found = nullptr;
    if (EVP_PKEY_get_bn_param(&rsa, name, &found) != 1)
        return {};
    const std::unique_ptr<BIGNUM, decltype(&BN_clear_free)> number(found, BN_clear_free);
    std::string bytes(static_cast<std::size_t>(BN_num_bytes(found)), '\0');
    BN_bn2bin(found, reinterpret_cast<unsigned char*>(bytes.data()));
    return base::secret(std::move(bytes));
}

void require_cjose(bool has_worked, const char* operation)
{
    if (!has_worked)
        throw std::runtime_error(std::string("cjose could not ") + operation);
}

} // namespace

std::optional<jws_parts> split_jws(std::string_view jws)
{
    if (std::ranges::count(jws, '.') != 2)
        return std::nullopt;
    jws_parts out;
    for (auto* const part : {&out.header, &out.payload, &out.signature}) {
        const auto text = jws.substr(0, jws.find('.'));
        auto bytes = from_canonical_base64url(text);
        if (!bytes)
            return std::nullopt;
        *part = std::move(*bytes);
        jws.remove_prefix(std::min(jws.size(), text.size() + 1));
    }
    return out;
}

struct key::impl
{
    explicit impl(cjose_jwk_t* owned) : jwk(owned, cjose_jwk_release) {}

    bool is_rsa() const { return cjose_jwk_get_kty(jwk.get(), nullptr) == CJOSE_JWK_KTY_RSA; }
    std::string algorithm() const { return is_rsa() ? "RS256" : "ES256"; }

    std::unique_ptr<cjose_jwk_t, decltype(&cjose_jwk_release)> jwk;
};

std::optional<key> key::from_jwk(const nlohmann::json& jwk)
{
    const auto members = checked_public_members(jwk);
    if (members.is_null())
        return std::nullopt;
    const auto text = members.dump();
    auto state = std::make_shared<const impl>(cjose_jwk_import(text.c_str(), text.size(), nullptr));
    ERR_clear_error(); // else this thread's next TLS call would report a bad key
    const auto algorithm = text_member(jwk, "alg");
    const auto use = text_member(jwk, "use");
    if (!state->jwk || (!algorithm.empty() && algorithm != state->algorithm()) ||
        (!use.empty() && use != "sig"))
        return std::nullopt;
    return key(std::move(state));
}

key key::from_rsa(const evp_pkey_st& rsa)
{
    std::list<base::secret> numbers; // `spec` points into them; cjose only reads them
    const auto read = [&](const char* name, std::uint8_t*& data, std::size_t& size) {
        const auto& bytes = numbers.emplace_back(read_rsa_parameter(rsa, name)).expose();
        data = reinterpret_cast<std::uint8_t*>(const_cast<char*>(bytes.data()));
        size = bytes.size();
    };
    cjose_jwk_rsa_keyspec spec{};
    read(OSSL_PKEY_PARAM_RSA_N, spec.n, spec.nlen);
    read(OSSL_PKEY_PARAM_RSA_E, spec.e, spec.elen);
    read(OSSL_PKEY_PARAM_RSA_D, spec.d, spec.dlen);
    read(OSSL_PKEY_PARAM_RSA_FACTOR1, spec.p, spec.plen);
    read(OSSL_PKEY_PARAM_RSA_FACTOR2, spec.q, spec.qlen);
    read(OSSL_PKEY_PARAM_RSA_EXPONENT1, spec.dp, spec.dplen);
    read(OSSL_PKEY_PARAM_RSA_EXPONENT2, spec.dq, spec.dqlen);
    read(OSSL_PKEY_PARAM_RSA_COEFFICIENT1, spec.qi, spec.qilen);
    auto state = std::make_shared<const impl>(cjose_jwk_create_RSA_spec(&spec, nullptr));
    require_cjose(state->jwk != nullptr, "read an RSA key");
    return key(std::move(state));
}

std::string key::public_jwk() const
{
    const std::unique_ptr<char, cjose_dealloc_fn_t> text(
        cjose_jwk_to_json(impl_->jwk.get(), false, nullptr), cjose_get_dealloc());
    require_cjose(text != nullptr, "write a JWK");
    auto out = nlohmann::json::parse(std::string_view(text.get()));
    out["alg"] = impl_->algorithm();
    out["use"] = "sig";
    return out.dump();
}

std::string key::sign(const std::string& kid, std::string_view payload) const
{
    const std::unique_ptr<cjose_header_t, decltype(&cjose_header_release)> header(
        cjose_header_new(nullptr), cjose_header_release);
    const auto set = [&](const char* name, const std::string& value) {
        require_cjose(cjose_header_set(header.get(), name, value.c_str(), nullptr), "write a header");
    };
    set("alg", impl_->algorithm());
    set("kid", kid);
    set("typ", "JWT");
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(payload.data());
    const jws_handle jws(
        cjose_jws_sign(impl_->jwk.get(), header.get(), bytes, payload.size(), nullptr), cjose_jws_release);
    const char* compact = nullptr;
    require_cjose(jws && cjose_jws_export(jws.get(), &compact, nullptr), "sign");
    return compact;
}

bool key::verify(std::string_view jws) const
{
    const auto parts = split_jws(jws);
    if (!parts || parts->header.size() > max_header_bytes)
        return false;
    // cjose cuts an ECDSA signature of any length in half, so it would ignore an appended byte.
    if (!impl_->is_rsa() && parts->signature.size() != 2 * p256_bytes)
        return false;
    const jws_handle parsed(cjose_jws_import(jws.data(), jws.size(), nullptr), cjose_jws_release);
    if (!parsed)
        return false;
    const char* algorithm = cjose_header_get(cjose_jws_get_protected(parsed.get()), "alg", nullptr);
    const bool is_valid = algorithm != nullptr && algorithm == impl_->algorithm() &&
                          cjose_jws_verify(parsed.get(), impl_->jwk.get(), nullptr);
    ERR_clear_error(); // else this thread's next TLS call would report a bad signature
    return is_valid;
}

} // namespace coursegate::jose
