// Parsing of Telegram's responses about gifts, and validation of sticker files.
#include "integrations/rewards/clients/gift_api.hpp"
#include "integrations/rewards/clients/sticker_validation.hpp"

#include "coursegate/http/gzip.hpp"

#include <catch2/catch.hpp>

#include <random>
#include <string>
#include <tuple>
#include <vector>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace std::string_literals;

TEST_CASE(
    "only Telegram's own rejection, or a request that never left, says that no gift was paid for", "[gifts]")
{
    using kind = gift_outcome::kind;
    const std::vector<std::tuple<int, std::string, kind, std::string>> responses{
        {200, "", kind::unknown, "unknown"}, {400, "", kind::unknown, "unknown"},
        {500, "restart", kind::unknown, "unknown"}, {400, "FORM_EXPIRED", kind::unknown, "unknown"},
        {400, "FORM_SUBMIT_DUPLICATE", kind::unknown, "unknown"}, {429, "Too Many Requests", kind::later, ""},
        {401, "Unauthorized", kind::later, ""}, {400, "STARGIFT_USAGE_LIMITED", kind::refused, "sold_out"},
        {400, "STARGIFT_USER_USAGE_LIMITED", kind::refused, "bot_limit_reached"},
        {400, "STARGIFT_NOT_FOUND", kind::refused, "gone"},
        {400, "PEER_ID_INVALID", kind::refused, "no_chat_with_bot"},
        {400, "STARS_FORM_AMOUNT_MISMATCH", kind::refused, "price_changed"},
        {400, "MESSAGE_TOO_LONG", kind::refused, "text_refused"},
        {400, "NEW", kind::refused, "refused_by_telegram"}};
    for (const auto& [status, text, expected_kind, reason] : responses) {
        telegram_response api_result;
        api_result.status = status;
        api_result.description = text;
        CAPTURE(status, text);
        CHECK(parse_gift_outcome(api_result).status == expected_kind);
        CHECK(parse_gift_outcome(api_result).reason_name() == reason);
    }
    CHECK(parse_gift_outcome(base::fail(http::errc::not_sent, "")).status == kind::later);
    for (const auto error : {http::errc::unknown_outcome, http::errc::bad_response, http::errc::too_large})
        CHECK(parse_gift_outcome(base::fail(error, "")).status == kind::unknown);
}

TEST_CASE("hostile names and files of stickers are rejected", "[gifts]")
{
    CHECK(is_plain_file_path("stickers/file_7.tgs"));
    for (const auto& path : {""s, "/etc/passwd"s, "../../bot1:x/logOut"s, "a/../../b"s, "..\\b"s, "%2e%2e/b"s,
             "a?b=c"s, "a#b"s, "a b"s, "a\r\nHost: b"s, "a\0b"s, "//b.example"s, "http://b.example"s, "@b"s,
             "файл"s, std::string(201, 'a')})
        CHECK_FALSE(is_plain_file_path(path));

    const auto animation_with = [](const std::string& extra_fields) {
        return R"({"tgs":1,"layers":[],)" + extra_fields + "}";
    };
    const auto of_size = [&](std::size_t n) {
        return animation_with(R"("nm":")" + std::string(n - 29, 'a') + '"');
    };
    const auto good = http::gzip(animation_with(R"("assets":[{"id":"a","layers":[]}])"));
    CHECK(validate_animation(good).value().content_type == "application/json");
    CHECK(validate_animation(http::gzip(of_size(max_animation_bytes))).value().content.size() ==
          max_animation_bytes);

    std::mt19937 dice(20261226);
    std::string noise(200'000, 'a'), bomb;
    for (auto& c : noise)
        c = static_cast<char>('a' + dice() % 26);
    for (const auto part = http::gzip(std::string(1'000'000, ' ')); bomb.size() < 60'000;)
        bomb += part;
    std::vector<std::string> hostile{"", of_size(100), good + "tail", good + bomb, http::gzip(good)};
    for (const auto& text : {of_size(max_animation_bytes + 1), animation_with(R"("nm":")" + noise + '"'), ""s,
             "[1]"s, "{}"s, R"({"tgs":"1"})"s, "<script>alert(1)</script>"s,
             animation_with("\"nm\":\"\xFF\""), animation_with(R"("a":1e999)"),
             animation_with(R"("a":)" + std::string(400'000, '[') + std::string(400'000, ']')),
             animation_with(R"("assets":7)"),
             animation_with(R"("assets":[{"u":"https://b.example/","p":"a.png"}])"),
             animation_with(R"("fonts":{"list":[]})")})
        hostile.push_back(http::gzip(text));
    for (std::size_t n = 1; n < good.size(); ++n)
        hostile.push_back(good.substr(0, n));
    for (std::size_t i = 0; i < hostile.size(); ++i) {
        CAPTURE(i);
        CHECK_FALSE(validate_animation(hostile[i]));
        CHECK_FALSE(validate_thumbnail(hostile[i]));
    }

    CHECK(validate_thumbnail("RIFF....WEBPVP8 ").value().content_type == "image/webp");
    CHECK_FALSE(validate_thumbnail("<svg onload='alert(1)'/>"));
    CHECK_FALSE(validate_thumbnail("RIFF....WEBP" + std::string(max_sticker_bytes, ' ')));
}
