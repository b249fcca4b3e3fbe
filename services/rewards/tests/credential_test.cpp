#include "domain/certificates/requirements.hpp"
#include "domain/certificates/rsa_key.hpp"
#include "storage/certificates/open_badges_credential.hpp"

#include "coursegate/base/encoding.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace coursegate::rewards {
namespace {

// The public half of the example key of RFC 7515, appendix A.2.
constexpr const char* key_of_rfc_7515 = R"(-----BEGIN PUBLIC KEY-----
MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAofgWCuLjybRlzo0tZWJj
NiuSfb4p4fAkd/wWJcyQoTbji9k0l8W26mPddxHmfHQp+Vaw+4qPCJrcS2mJPMEz
P1Pt0Bm4d4QlL+yRT+SFd2lZS+pCgNMsD1W/YpRPEwOWvG6b32690r2jZ47soMZo
9wGzjb/7OMg0LOL+bSf63kpaSHSXndS5z5rexMdbBYUsLA9e+KXBdQOS+UTo7WTB
EMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6/I5IhlJH7aGhyxX
FvUK+DWNmoudF8NAco9/h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXp
oQIDAQAB
-----END PUBLIC KEY-----
)";

constexpr const char* signature_of_vector =
    "AtWBp13a4gZaOM3q44C81kO6ZwO0ulhviMZDYcGpRhh3IoSVLBUnMpmEdv41al0KN4PHf7sAhgyWCKi1kAAzoshi6D"
    "NRQXrRMOJlFDCQARnK6uR2g396jPt7riWa1oO67ZuuVSar29MKnzLoHjUnbFokf09SO-9aAStiraYiD-V-rMQa88sJ"
    "1xJ55ULIN8usMAWNVYPHYMJdvf4tANrtkk1qbCH2Cq4PDrZc1hUa1jBRbakPXqZfSDVzcMusq340jQ9SbESnS7_psX"
    "tr4IRHgmsWT2l74uMBvvI8MtR6J7PF2z9VHNvr_RPED9khmsoadxLNZMUEtzxJeovpBgNhcw";

} // namespace

// The digest is that of a JWS which jose and openssl have accepted, and whose terms 1EdTech's contexts define.
// A key has exactly one RS256 signature for an input, so the test needs no private key: our input with the
// vector's signature must be the vector, and what verifies that signature must verify ours.
TEST_CASE("a credential is signed to the byte as in the test vector")
{
    const std::string site = "https://school.example", certificates_url = site + "/certificates/";
    const credential sample{certificates_url + "4kX9vQ2mTz7N",
        {certificates_url + "issuers/247644", "Школа Python", site},
        base::parse_iso8601("2026-12-01T09:30:00.999Z").value(), certificates_url + "revocations",
        certificates_url + "4kX9vQ2mTz7N#holder", "Анна Петрова",
        {certificates_url + "courses/247644", "Python с нуля", "49 уроков с задачами.",
            "Решены все задачи 49 уроков."}};
    const auto key = rsa_key::from_private_pem(rsa_key::generate().private_pem());
    const auto own_jws = key.sign(certificates_url + "keys/1", jwt_payload(sample));
    CHECK(key.verify(own_jws));
    const auto jws = own_jws.substr(0, own_jws.rfind('.') + 1) + signature_of_vector;
    CHECK(jws.size() == 2202);
    CHECK(base::to_hex(base::sha256(jws)) ==
          "bef94977a31e33052b72ab8b5c6057b94222963e18ece3ea6220a52248669a2c");

    const auto checker = rsa_key::from_public_pem(key_of_rfc_7515);
    CHECK(checker.verify(jws));
    int accepted = 0;
    for (std::size_t offset = 0; offset < jws.size(); ++offset) {
        auto edited = jws;
        ++edited[offset]; // in the last character this changes only bits that base64 ignores
        accepted += checker.verify(edited) ? 1 : 0;
    }
    CHECK(accepted == 0);
}

TEST_CASE("a holder's name must consist of letters")
{
    for (const auto* name : {"Анна Петрова-Водкина", "Мар’яна", "J. O'Neil", "Nguyễn Thị", "山田・太郎",
             "अनुष्का", "O‘tkir G‘aniyev", "John Smith, Jr.", "Мар`яна", "D´Angelo", "Иванова (Петрова)",
             "Robert “Bob” Lee", "Ravi a/l Muthu", "Henry Ⅷ", "ကျော်", "བསྟན་འཛིན", "ג׳ורג׳", "علی\u200Cرضا",
             "ジャン＝ポール"})
        CHECK(is_valid_holder_name(name));
    for (const auto* name : {"", " - ", "user123", "Anna 🌸", "<b>", "a@b.c", "t.me/shop", "(,)",
             "An\xE2\x80\xAEna", "\xFF", "Z\u0301\u0301\u0301\u0301"})
        CHECK_FALSE(is_valid_holder_name(name));
    CHECK_FALSE(is_valid_holder_name(std::string(101, 'a')));
}

} // namespace coursegate::rewards
