#include "coursegate/base/keyring.hpp"

#include "coursegate/base/encoding.hpp"

#include <catch2/catch.hpp>

#include <type_traits>

#include <fmt/format.h>

using namespace coursegate;
using Catch::Matchers::Contains;

namespace {

std::string generate_key()
{
    return base::to_base64(base::random_bytes(32));
}

base::keyring make_keyring(const std::string& setting)
{
    return base::keyring{base::secret{setting}};
}

const base::encryption_context test_context{"accounts.users", "boom_code_ciphertext", "42"};

} // namespace

static_assert(!std::is_convertible_v<base::secret, std::string>);
static_assert(!std::is_convertible_v<base::secret, std::string_view>);
static_assert(!fmt::is_formattable<base::secret>::value);

TEST_CASE("an encrypted value decrypts in its context and is not visible in the ciphertext")
{
    const auto keys = make_keyring(generate_key());
    for (const auto* text : {"", "123456789", "a longer value with spaces and ünïcode"}) {
        const auto ciphertext = keys.encrypt(test_context, base::secret{text});
        CHECK(keys.decrypt(test_context, ciphertext).value().expose() == text);
        CHECK(ciphertext.size() == 1 + 4 + 12 + std::string_view(text).size() + 16);
        if (*text != 0)
            CHECK(!ciphertext.contains(text));
        CHECK(ciphertext.starts_with(keys.current_key_prefix()));
    }
}

TEST_CASE("encrypting the same value twice gives different ciphertexts")
{
    const auto keys = make_keyring(generate_key());
    CHECK(keys.encrypt(test_context, base::secret{"123456789"}) !=
          keys.encrypt(test_context, base::secret{"123456789"}));
}

TEST_CASE("a ciphertext copied to another table, column or row does not decrypt")
{
    const auto keys = make_keyring(generate_key());
    const auto ciphertext = keys.encrypt(test_context, base::secret{"123456789"});
    const base::encryption_context others[] = {{"accounts.user", "sboom_code_ciphertext", "42"},
        {"accounts.users", "boom_code_ciphertext", "43"}, {"accounts.users", "boom_code_box4", "2"},
        {"catalog.courses", "boom_code_ciphertext", "42"}};
    for (const auto& other : others) {
        const auto opened = keys.decrypt(other, ciphertext);
        REQUIRE(opened.has_error());
        CHECK(opened.error().code == base::errc::not_authentic);
    }
}

TEST_CASE("changing any byte of a ciphertext is detected")
{
    const auto keys = make_keyring(generate_key());
    const auto ciphertext = keys.encrypt(test_context, base::secret{"123456789"});
    for (std::size_t i = 0; i < ciphertext.size(); ++i) {
        auto changed = ciphertext;
        changed[i] = static_cast<char>(changed[i] ^ 1);
        REQUIRE(keys.decrypt(test_context, changed).has_error());
    }
    for (std::size_t size = 0; size < ciphertext.size(); ++size)
        REQUIRE(keys.decrypt(test_context, ciphertext.substr(0, size)).has_error());
    CHECK(keys.decrypt(test_context, "").error().code == base::errc::malformed);
}

TEST_CASE("key rotation: the first key encrypts, all decrypt, and a removed key is reported")
{
    const auto old_key = generate_key();
    const auto fresh_key = generate_key();
    const auto ciphertext = make_keyring(old_key).encrypt(test_context, base::secret{"123456789"});
    const auto both = make_keyring(fresh_key + ", " + old_key);
    CHECK(both.decrypt(test_context, ciphertext).value().expose() == "123456789");
    CHECK(both.has_older_keys());
    CHECK_FALSE(ciphertext.starts_with(both.current_key_prefix()));
    const auto reencrypted = both.encrypt(test_context, both.decrypt(test_context, ciphertext).value());
    CHECK(reencrypted.starts_with(both.current_key_prefix()));
    const auto fresh = make_keyring(fresh_key);
    CHECK(fresh.decrypt(test_context, reencrypted).value().expose() == "123456789");
    CHECK(fresh.decrypt(test_context, ciphertext).error().code == base::errc::unknown_key);
}

TEST_CASE("a lookup HMAC stays the same as long as its key does, and differs by purpose")
{
    const auto old_key = generate_key();
    const auto before = make_keyring(old_key).hmac("boom_code", "123456789");
    CHECK(before.size() == 32);
    CHECK(make_keyring(generate_key() + "," + old_key).hmac("boom_code", "123456789") == before);
    CHECK(make_keyring(old_key).hmac("session", "123456789") != before);
    CHECK(make_keyring(old_key).hmac("boom_code", "123456780") != before);
    auto fresh = make_keyring(generate_key());
    CHECK(fresh.hmac("boom_code", "123456789") != before);
    auto other = make_keyring(old_key);
    fresh.set_lookup_key(base::secret{"the slice's key"});
    other.set_lookup_key(base::secret{"the slice's key"});
    CHECK(fresh.hmac("boom_code", "123456789") == other.hmac("boom_code", "123456789"));
}

TEST_CASE("keys are derived as RFC 5869 and RFC 2104 say")
{
    // Computed independently: HKDF-SHA256(ikm = 32 × 'k', no salt, info = "coursegate hmac test"), then HMAC
    // of "value".
    const auto keys = make_keyring(base::to_base64(std::string(32, 'k')));
    CHECK(base::to_hex(keys.hmac("test", "value")) ==
          "eada540114af5503e56498dda93a9d94926ba03eb6eb867852bf79bd2c5cdbb3");
}

TEST_CASE("a bad SECRET_KEY is rejected with its error and without its value")
{
    const std::string tiny = base::to_base64("too short");
    const std::pair<std::string, std::string> cases[] = {{"", "is empty"}, {" \n", "is empty"},
        {"not base64!", "is not base64"}, {tiny, "9 bytes"},
        {generate_key() + ",", "key 2 in the list is empty"}, {generate_key() + "," + tiny, "key 2"}};
    for (const auto& [setting, error] : cases) {
        INFO(setting);
        CHECK_THROWS_WITH(make_keyring(setting), Contains("SECRET_KEY") && Contains(error));
        CHECK_THROWS_WITH(make_keyring(setting), !Contains(tiny) && !Contains("not base64!"));
        CHECK_THROWS_AS(make_keyring(setting), base::bad_configuration);
    }
    const auto key = generate_key();
    CHECK_THROWS_WITH(make_keyring(key + "," + key), Contains("duplicate"));
}

TEST_CASE("secrets compare by content")
{
    CHECK(base::secret{"abc"} == base::secret{"abc"});
    CHECK_FALSE(base::secret{"abc"} == base::secret{"abd"});
    CHECK(base::equal_in_constant_time("", ""));
    CHECK_FALSE(base::equal_in_constant_time("abc", "ab"));
}
