#include "coursegate/site/click_tracking.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::site;

TEST_CASE("link previews and scripts are not counted as visitors")
{
    CHECK(
        is_human_user_agent("Mozilla/5.0 (Linux; Android 12; CUBOT P60) Chrome/120.0 Telegram-Android/11.2"));
    for (const auto* robot : {"", "curl/8.1", "TelegramBot (like TwitterBot)", "Mozilla/5.0 Applebot/0.1",
             "Mozilla/5.0 (compatible; vkShare; +http://vk.com/dev/Share)", "Mozilla/5.0 HeadlessChrome/120"})
        CHECK_FALSE(is_human_user_agent(robot));
}

TEST_CASE("a source tag keeps only letters, digits, hyphens and underscores")
{
    CHECK(normalize_source_tag(" Live-42_ВК ") == "live-42_вк");
    CHECK(normalize_source_tag("-=cmd('<b>')\xD0") == "cmdb");
    CHECK(normalize_source_tag(std::string(500, 'a')).size() == 32);
}
