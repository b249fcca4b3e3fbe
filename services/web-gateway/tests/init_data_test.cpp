#include "domain/sign_in/telegram_init_data.hpp"

#include "domain/errors.hpp"

#include "coursegate/base/encoding.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

// Signed by @telegram-apps/init-data-node 2.0, for this token and 2026-01-02T12:00:00Z.
const base::secret bot("7654321:AAtest-token-of-nobody");
const std::string sample_init_data =
    "query_id=AAHdF6IQAAAAAN0XohDhrOrc&start_param=lesson_501&chat_instance=-9019086117643313246&chat_type="
    "sender"
    "&signature=JUPYm_qmf8hJYSux535eNDg_a5ZdcOkS6yZMkEUGS09zcXoIopCn3DOuNCa5aWH0PQGaUGGMAaq9MeaMg-6EBg"
    "&user=%7B%22id%22%3A424242%2C%22first_name%22%3A%22%D0%90%D0%BD%D0%BD%D0%B0+%26+Co%22%2C%22last_name%22%"
    "3A"
    "%22O%27Hara%22%2C%22username%22%3A%22anna%22%2C%22language_code%22%3A%22uk%22%2C%22allows_write_to_pm%"
    "22%3A"
    "true%2C%22photo_url%22%3A%22https%3A%2F%2Ft.me%2Fi%2Fuserpic%2F320%2Fx.svg%22%7D&auth_date=1767355200"
    "&hash=7b3c08a15a5ebc6a02eba2a3069cb7c8ef7ca114dd945d3ccc4b611b249137d3";

base::time_point parse_time(const char* text)
{
    return base::parse_iso8601(text).value();
}
const base::time_point then = parse_time("2026-01-02T12:00:30Z");

// What is wrong with it, or "fine".
std::string verification_outcome(
    const std::string& text, base::time_point now = then, const std::vector<base::secret>& bots = {bot})
{
    try {
        verify_init_data(text, bots, now);
        return "fine";
    }
    catch (const request_error& error) {
        const auto& message = error.message();
        return message.substr(message.rfind(": ") + 2);
    }
}

// Fields as given, one per line of what is signed, with the right hash.
std::string signed_by_bot(std::vector<std::string> lines)
{
    std::string text;
    for (const auto& line : lines) {
        const auto equals = line.find('=');
        text += base::percent_encode(line.substr(0, equals)) + "=" +
                base::percent_encode(line.substr(equals + 1)) + "&";
    }
    std::sort(lines.begin(), lines.end());
    std::string all;
    for (const auto& line : lines)
        all += (all.empty() ? "" : "\n") + line;
    return text +
           "hash=" + base::to_hex(base::hmac_sha256(base::hmac_sha256("WebAppData", bot.expose()), all));
}

std::string replace_text(std::string text, const std::string& old_text, const std::string& instead)
{
    const auto from = text.find(old_text);
    REQUIRE(from != std::string::npos);
    return text.replace(from, old_text.size(), instead);
}

constexpr const char* not_signed = "the signature does not match any configured bot.";

} // namespace

TEST_CASE("signed initData is accepted and yields user, time and start parameter")
{
    const auto verified = verify_init_data(sample_init_data, {bot}, then);
    CHECK(verified.user.starts_with(R"({"id":424242,"first_name":"Анна & Co","last_name":"O'Hara")"));
    CHECK(verified.start_param == "lesson_501");
    CHECK(verified.hash == "7b3c08a15a5ebc6a02eba2a3069cb7c8ef7ca114dd945d3ccc4b611b249137d3");
    // Of several bots.
    CHECK(verification_outcome(sample_init_data, then, {base::secret("1:other"), bot}) == "fine");
    CHECK(verification_outcome(signed_by_bot({"auth_date=1767355200", R"(user={"id":1})"})) == "fine");
    CHECK(verify_init_data(signed_by_bot({"auth_date=1767355200", R"(user={"id":1})"}), {bot}, then)
            .start_param.empty());
}

TEST_CASE("any change to initData breaks the signature")
{
    for (std::size_t from = 0; from < sample_init_data.size();) {
        const auto end = std::min(sample_init_data.find('&', from), sample_init_data.size());
        const auto field = sample_init_data.substr(from, end - from);
        INFO(field);
        auto flipped = sample_init_data;
        flipped[end - 2] = flipped[end - 2] == '7' ? '6' : '7'; // of a value
        CHECK(verification_outcome(flipped) != "fine");
        auto renamed = sample_init_data;
        renamed[from] = renamed[from] == 'x' ? 'y' : 'x';
        CHECK(verification_outcome(renamed) == not_signed);
        auto without = sample_init_data;
        without.erase(from, end - from + (end < sample_init_data.size() ? 1 : 0));
        if (without.ends_with('&'))
            without.pop_back();
        CHECK(verification_outcome(without) == not_signed); // `signature` too: all but the hash are signed
        from = end + 1;
    }
    CHECK(verification_outcome("more=1&" + sample_init_data) == not_signed);
    CHECK(verification_outcome(sample_init_data, then, {base::secret("7654321:AAtest-token-of-somebody")}) ==
          not_signed);
    CHECK(verification_outcome(sample_init_data, then, {}) == not_signed);
    CHECK(verification_outcome("") == not_signed);
    // The login widget's signature, by the same token, is another one.
    CHECK(verification_outcome("auth_date=1767355200&id=424242&hash=" +
                               base::to_hex(base::hmac_sha256(base::sha256(bot.expose()),
                                   "auth_date=1767355200\nid=424242"))) == not_signed);
}

TEST_CASE("a launch is good for an hour, and has a date and a user")
{
    CHECK(verification_outcome(sample_init_data, parse_time("2026-01-02T13:00:00Z")) == "fine");
    CHECK(verify_init_data(sample_init_data, {bot}, parse_time("2026-01-02T13:00:01Z")).is_expired);
    // Clocks differ.
    CHECK(verification_outcome(sample_init_data, parse_time("2026-01-02T11:59:00Z")) == "fine");
    CHECK(verification_outcome(sample_init_data, parse_time("2026-01-02T11:58:59Z")) ==
          "auth_date is in the future.");
    CHECK(verification_outcome(signed_by_bot({R"(user={"id":1})"})) == "auth_date is missing.");
    for (const auto* date : {"", "0", "-1767355200", "1767355200 ", "x", "99999999999999999999"})
        CHECK(verification_outcome(signed_by_bot({std::string("auth_date=") + date, R"(user={"id":1})"})) ==
              "auth_date is invalid.");
    CHECK(verification_outcome(signed_by_bot({"auth_date=1767355200"})) == "the user is missing.");
    CHECK(verification_outcome(signed_by_bot({"auth_date=1767355200", "user="})) == "the user is missing.");
}

TEST_CASE("malformed initData is rejected before its signature is checked")
{
    CHECK(verification_outcome(sample_init_data + "&auth_date=1767355200") == "duplicate field.");
    CHECK(verification_outcome(sample_init_data + "&hash=7b3c") == "duplicate field.");
    CHECK(verification_outcome(sample_init_data + "&") == "fine"); // nothing follows
    CHECK(verification_outcome(sample_init_data + "&&a=1") == "a field has no name.");
    CHECK(verification_outcome(sample_init_data + "&=1") == "a field has no name.");
    CHECK(verification_outcome(sample_init_data + "&novalue") == "a field has no name.");
    CHECK(verification_outcome(sample_init_data + "&a=%0g") == "invalid percent-encoding.");
    CHECK(verification_outcome(sample_init_data + "&a=%ff") == "a field is not valid UTF-8.");
    CHECK(verification_outcome(sample_init_data + "&a=%00") == "a field is not valid UTF-8.");
    CHECK(verification_outcome(sample_init_data + "&" + std::string(init_data::max_bytes, 'a') + "=1") ==
          "too long.");
    std::string many = sample_init_data;
    for (int i = 0; i < 40; ++i)
        many += "&f" + std::to_string(i) + "=1";
    CHECK(verification_outcome(many) == "too many fields.");
    // Two fields in one: the same lines, so the same signature.
    const auto two = signed_by_bot({"auth_date=1767355200", R"(user={"id":1})", "zone=5"});
    const auto single = replace_text(two, "zone=5&", "");
    CHECK(verification_outcome(replace_text(single, "%7D", "%7D%0Azone%3D5")) ==
          "a field contains control characters.");
}
