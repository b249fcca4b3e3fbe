// Verification of identity assertions: OpenID Connect and the Telegram widget.
#include "clients/id_token.hpp"
#include "clients/oidc.hpp"
#include "domain/errors.hpp"
#include "domain/sign_in/oidc.hpp"
#include "domain/sign_in/telegram_widget.hpp"
#include "token_signer.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/testkit/noon.hpp"

#include <catch2/catch.hpp>

using coursegate::testkit::noon;

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

const token_signer& rsa_signer()
{
    static const token_signer signer("rsa-1", /*is_rsa=*/true);
    return signer;
}

const token_signer& ec_signer()
{
    static const token_signer signer("ec-1", /*is_rsa=*/false);
    return signer;
}

key_set make_key_set(const std::vector<nlohmann::json>& keys)
{
    const auto out = key_set::parse(nlohmann::json{{"keys", keys}}.dump());
    REQUIRE(out.has_value());
    return *out;
}

// "(accepted)", or what the token is rejected for.
std::string verification_result(const key_set& keys, const std::string& token)
{
    const auto out = keys.verify_token(token);
    return out.has_value() ? "(accepted)" : out.error().code.message();
}

const std::string not_genuine = make_error_code(oidc_errc::bad_signature).message();
const std::string unknown_key = make_error_code(oidc_errc::unknown_key).message();
const std::string bad_response = make_error_code(oidc_errc::bad_response).message();

id_token_claims good_claims()
{
    id_token_claims out;
    out.issuer = "https://id.example.org";
    out.subject = "anna";
    out.audience = {"client"};
    out.nonce = "nonce";
    out.expires = 1767355200 + 3600;
    out.issued = 1767355200;
    return out;
}

id_token_expectations expected_claims()
{
    id_token_expectations out;
    out.issuer = "https://id.example.org";
    out.client_id = "client";
    out.nonce = "nonce";
    return out;
}

using widget_fields = std::vector<std::pair<std::string, std::string>>;

std::string widget_error(const widget_fields& fields, base::time_point now = noon)
{
    try {
        verify_widget_login(fields, base::secret("123456:test-token"), now);
    }
    catch (const request_error& error) {
        return error.message();
    }
    return "(accepted)";
}

widget_fields signed_fields(widget_fields fields)
{
    std::string text;
    for (const auto& [name, value] : fields)
        text += (text.empty() ? "" : "\n") + name + "=" + value;
    fields.emplace_back("hash", base::to_hex(base::hmac_sha256(base::sha256("123456:test-token"), text)));
    return fields;
}

} // namespace

TEST_CASE("a code challenge is that of RFC 7636")
{
    CHECK(code_challenge_of("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk") ==
          "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
}

TEST_CASE("a token signed by its provider is accepted with either key type")
{
    const auto keys = make_key_set({rsa_signer().jwk(), ec_signer().jwk()});
    const nlohmann::json claims{{"iss", "https://id.example.org"}, {"sub", "anna"}, {"aud", "client"},
        {"exp", 1767358800}, {"iat", 1767355200}, {"nonce", "n"}, {"email", "anna@example.org"},
        {"email_verified", true}, {"given_name", "Anna"}, {"id", 424242}};
    for (const auto* signer : {&rsa_signer(), &ec_signer()}) {
        const auto out = keys.verify_token(signer->sign_token(claims));
        REQUIRE(out.has_value());
        CHECK(out->issuer == "https://id.example.org");
        CHECK(out->subject == "anna");
        CHECK(out->audience == std::vector<std::string>{"client"});
        CHECK(out->expires == 1767358800);
        CHECK(out->nonce == "n");
        CHECK(out->email_verified);
        CHECK(out->telegram_id == 424242);
    }
    auto reported = claims;
    reported["email_verified"] = "true"; // a string is not a boolean
    reported["aud"] = {"client", "other"};
    CHECK_FALSE(keys.verify_token(rsa_signer().sign_token(reported))->email_verified);
    CHECK(keys.verify_token(rsa_signer().sign_token(reported))->audience.size() == 2);
}

TEST_CASE("a token's whole name stands in for a missing first and last name")
{
    const auto keys = make_key_set({ec_signer().jwk()});
    nlohmann::json claims{{"sub", "1"}, {"name", "Анна Орлова"}};
    CHECK(keys.verify_token(ec_signer().sign_token(claims))->given_name == "Анна Орлова");
    claims["family_name"] = "Орлова";
    CHECK(keys.verify_token(ec_signer().sign_token(claims))->given_name.empty());
}

TEST_CASE("a token that proves nothing is rejected")
{
    const auto keys = make_key_set({rsa_signer().jwk(), ec_signer().jwk()});
    const nlohmann::json claims{{"sub", "anna"}};
    const auto good = rsa_signer().sign_token(claims);
    REQUIRE(verification_result(keys, good) == "(accepted)");
    const auto body = good.substr(good.find('.') + 1, good.rfind('.') - good.find('.') - 1);
    const auto signature = good.substr(good.rfind('.') + 1);

    CHECK(verification_result(keys, rsa_signer().sign_token(claims, {{"alg", "none"}})) == not_genuine);
    const auto unsigned_head = base::to_base64url(R"({"alg":"none","kid":"rsa-1"})");
    CHECK(verification_result(keys, unsigned_head + "." + body + ".") == not_genuine);
    // An HMAC with the public key, which everybody has.
    const auto hs_text = base::to_base64url(R"({"alg":"HS256","kid":"rsa-1"})") + "." + body;
    const auto modulus = *base::from_base64(rsa_signer().jwk()["n"].get<std::string>());
    CHECK(verification_result(
              keys, hs_text + "." + base::to_base64url(base::hmac_sha256(modulus, hs_text))) == not_genuine);
    CHECK(verification_result(keys, rsa_signer().sign_token(claims, {{"alg", "RS512"}})) == not_genuine);
    // Each key makes one kind of signature.
    CHECK(verification_result(keys, rsa_signer().sign_token(claims, {{"alg", "ES256"}})) == not_genuine);
    CHECK(verification_result(keys, ec_signer().sign_token(claims, {{"alg", "RS256"}})) == not_genuine);
    CHECK(verification_result(keys, ec_signer().sign_token(claims, {{"kid", "rsa-1"}, {"alg", "RS256"}})) ==
          not_genuine);
    CHECK(verification_result(keys, rsa_signer().sign_token(claims, {{"crit", {"exp"}}})) == not_genuine);
    CHECK(verification_result(keys, rsa_signer().sign_token(claims, {{"kid", "rsa-2"}})) == unknown_key);
    const token_signer unknown_signer("rsa-1", /*is_rsa=*/true);
    CHECK(verification_result(keys, unknown_signer.sign_token(claims)) == not_genuine);

    const auto head = good.substr(0, good.find('.'));
    CHECK(verification_result(
              keys, head + "." + base::to_base64url(R"({"sub":"boris"})") + "." + signature) == not_genuine);
    CHECK(verification_result(keys, head + "." + body + "." + signature.substr(4)) == not_genuine);
    for (const auto& broken : {std::string(), std::string("a"), head + "." + body, good + ".x",
             head + ".." + signature, head + ".!." + signature,
             base::to_base64url("[]") + "." + body + "." + signature, good + std::string(20'000, 'a')})
    {
        CHECK(verification_result(keys, broken) != "(accepted)");
    }
}

TEST_CASE("an RSA key has 2,048 to 8,192 bits", "[jose]")
{
    const auto is_accepted = [](const std::string& modulus) {
        auto jwk = rsa_signer().jwk();
        jwk["n"] = base::to_base64url(modulus);
        return make_key_set({jwk, ec_signer().jwk()}).size() == 2;
    };
    const auto ones = [](std::size_t bytes) { return std::string(bytes, '\xFF'); };
    CHECK(is_accepted(ones(256)));
    CHECK(is_accepted(ones(1024)));
    CHECK_FALSE(is_accepted(ones(128)));
    CHECK_FALSE(is_accepted(std::string(128, '\0') + ones(128)));
    CHECK_FALSE(is_accepted("\x7F" + ones(255)));
    CHECK_FALSE(is_accepted(ones(1025)));
}

TEST_CASE("a signature with an appended byte or with padding is rejected", "[jose]")
{
    const auto keys = make_key_set({rsa_signer().jwk(), ec_signer().jwk()});
    for (const auto* signer : {&rsa_signer(), &ec_signer()}) {
        const auto good = signer->sign_token({{"sub", "anna"}});
        REQUIRE(verification_result(keys, good) == "(accepted)");
        const auto longer = base::to_base64url(jose::split_jws(good)->signature + "x");
        CHECK(verification_result(keys, good.substr(0, good.rfind('.') + 1) + longer) == not_genuine);
        CHECK(verification_result(keys, good + "==") != "(accepted)");
    }
}

TEST_CASE("keys that are not understood are skipped, and the others hold")
{
    auto other_use = ec_signer().jwk();
    other_use["use"] = "enc";
    other_use["kid"] = "enc";
    auto other_curve = ec_signer().jwk();
    other_curve["crv"] = "secp256k1";
    other_curve["alg"] = "ES256K";
    other_curve["kid"] = "oidc-es256k-1";
    auto other_alg = rsa_signer().jwk();
    other_alg["alg"] = "PS256";
    other_alg["kid"] = "ps";
    auto no_point = ec_signer().jwk();
    no_point["x"] = base::to_base64url(std::string(32, '\1'));
    no_point["kid"] = "no-point";
    auto no_number = rsa_signer().jwk();
    no_number["n"] = "!";
    no_number["kid"] = "no-number";
    const auto keys = make_key_set({other_use, other_curve, other_alg, no_point, no_number,
        nlohmann::json{{"kty", "OKP"}, {"crv", "Ed25519"}, {"x", "AAAA"}, {"kid", "ed"}},
        nlohmann::json{{"kty", "oct"}, {"k", "AAAA"}, {"kid", "oct"}}, nlohmann::json::array(),
        rsa_signer().jwk()});
    CHECK(keys.size() == 1);
    CHECK(verification_result(keys, rsa_signer().sign_token({{"sub", "anna"}})) == "(accepted)");
    CHECK_FALSE(key_set::parse("{}").has_value());
    CHECK_FALSE(key_set::parse("no").has_value());
}

TEST_CASE("a signed token is valid only for this client, this sign-in and the current time")
{
    CHECK(validate_claims(good_claims(), expected_claims(), noon).empty());
    const auto error = [](auto change) {
        auto claims = good_claims();
        change(claims);
        return validate_claims(claims, expected_claims(), noon);
    };
    CHECK(error([](id_token_claims& claims) {
        claims.issuer = "https://evil.example.org";
    }).contains("issuer"));
    CHECK(error([](id_token_claims& claims) { claims.issuer = "id.example.org"; }).contains("issuer"));
    CHECK(error([](id_token_claims& claims) { claims.audience = {"other"}; }).contains("wrong audience"));
    CHECK(error([](id_token_claims& claims) { claims.audience.clear(); }).contains("wrong audience"));
    CHECK(error([](id_token_claims& claims) { claims.audience = {"client", "other"}; }).contains("multiple"));
    CHECK(error([](id_token_claims& claims) { claims.authorized_party = "other"; }).contains("issued to"));
    CHECK(error([](id_token_claims& claims) {
        claims.audience = {"client", "other"};
        claims.authorized_party = "client";
    }).empty());
    CHECK(error([](id_token_claims& claims) { claims.expires = 1767355200 - 300; }).contains("expired"));
    CHECK(error([](id_token_claims& claims) { claims.expires = 1767355200 - 299; }).empty());
    CHECK(error([](id_token_claims& claims) { claims.expires.reset(); }).contains("expired"));
    CHECK(error([](id_token_claims& claims) { claims.expires = 1767355200 + 90'000; }).contains("one day"));
    CHECK(error([](id_token_claims& claims) { claims.issued = 1767355200 + 301; }).contains("issue time"));
    CHECK(error([](id_token_claims& claims) { claims.issued.reset(); }).contains("issue time"));
    CHECK(error([](id_token_claims& claims) { claims.nonce = "other"; }).contains("nonce"));
    CHECK(error([](id_token_claims& claims) { claims.nonce.reset(); }).contains("nonce"));
    CHECK(error([](id_token_claims& claims) { claims.subject.clear(); }).contains("subject"));

    // Google leaves the scheme out in some tokens; nobody else may.
    auto google = expected_claims();
    google.issuer = "https://accounts.google.com";
    auto claims = good_claims();
    claims.issuer = "accounts.google.com";
    CHECK(validate_claims(claims, google, noon).empty());
}

TEST_CASE("keys are cached as long as their provider says, from a minute to a day")
{
    const auto kept = [](const char* reported) {
        http::headers h;
        h.set("Cache-Control", reported);
        return cache_lifetime(h);
    };
    CHECK(kept("public, max-age=21600, must-revalidate") == 6h);
    CHECK(kept("no-cache") == 1h);
    CHECK(kept("max-age=0") == 1min);
    CHECK(kept("max-age=99999999") == 24h);
    CHECK(kept("max-age=x") == 1min);
}

TEST_CASE("Telegram's claim id may be a number or a string of digits")
{
    const auto keys = make_key_set({ec_signer().jwk()});
    const auto id_in = [&](const nlohmann::json& id) {
        const auto claims = keys.verify_token(ec_signer().sign_token(nlohmann::json{{"id", id}}));
        REQUIRE(claims.has_value());
        return claims->telegram_id;
    };
    CHECK(id_in(8'000'000'001) == 8'000'000'001);
    CHECK(id_in("8000000001") == 8'000'000'001);
    for (const auto* bad : {"", "7x", " 7", "7.5", "99999999999999999999"})
        CHECK_FALSE(id_in(bad).has_value());
}

TEST_CASE("widget data is accepted if Telegram signed it within the hour")
{
    // The signature was made by other software.
    const widget_fields widget_data{{"id", "424242"}, {"first_name", "Анна"}, {"username", "anna"},
        {"auth_date", "1767355200"},
        {"hash", "cb41d72e1014e261a3cfb078d7f778412e05cd8b54a888690a65b57b7ba5da80"}};
    const auto login = verify_widget_login(widget_data, base::secret("123456:test-token"), noon);
    CHECK(login.telegram_id == 424242);
    CHECK(login.username == "anna");
    CHECK(widget_error(widget_data, noon + 1h) == "(accepted)");
    CHECK(widget_error(widget_data, noon + 1h + 1s).contains("expired"));
    CHECK(widget_error(widget_data, noon - 60s) == "(accepted)"); // clocks differ a little
    CHECK(widget_error(widget_data, noon - 61s).contains("future"));

    for (std::size_t i = 0; i < widget_data.size(); ++i) {
        auto changed = widget_data;
        changed[i].second += '1';
        CHECK(widget_error(changed).contains("invalid signature"));
        auto twice = widget_data;
        twice.push_back(widget_data[i]);
        CHECK(widget_error(twice).contains("duplicate"));
        auto less = widget_data;
        less.erase(less.begin() + static_cast<std::ptrdiff_t>(i));
        CHECK(widget_error(less).contains("invalid signature"));
    }
    auto more = widget_data;
    more.emplace_back("next", "/");
    CHECK(widget_error(more).contains("invalid signature"));
    CHECK(widget_error({}) != "(accepted)");
    CHECK(widget_error(signed_fields({{"auth_date", "1767355200"}, {"id", "7"}})) == "(accepted)");
    for (const auto* id : {"0", "-7", "7x", "", "99999999999999999999"})
        CHECK(widget_error(signed_fields({{"auth_date", "1767355200"}, {"id", id}})).contains("numeric"));
    CHECK(widget_error(signed_fields({{"auth_date", "soon"}, {"id", "7"}})).contains("numeric"));
}

TEST_CASE("what Telegram signed as one field is not read as two")
{
    // Signed for somebody whose first name has line breaks in it: the same text, cut elsewhere, names another id.
    const auto honest =
        signed_fields({{"auth_date", "1767355200"}, {"first_name", "x\nid=7\nusername=anna"}, {"id", "8"}});
    CHECK(widget_error(honest).contains("control characters"));
    const auto cut = signed_fields({{"auth_date", "1767355200"}, {"id", "7\nlast_name=x"}});
    CHECK(widget_error(cut).contains("control characters"));
}
