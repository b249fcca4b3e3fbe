// Orders of Telegram's updates about a channel's members, which tests/e2e/posts can't bring about at will.
#include "storage/member_steps.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;

namespace {

// A closed channel with one member, whom the bot has let in.
struct club_of_one : testkit::database
{
    club_of_one()
    {
        sql("insert into telegram.channels (bot, chat_id, kind, title, course_id) values ('main', -1, 'channel', 'Club', 5);"
            "insert into telegram.channel_members (channel_id, telegram_id, status, is_managed)"
            " select channel_id, 7, 'inside', true from telegram.channels");
        about_member.chat_id = -1;
        about_member.from.id = about_member.member.who.id = 7;
    }

    void hear_of_change(bool is_inside, bool is_own)
    {
        about_member.member.is_inside = is_inside;
        bot.transact([&](db::transaction& tx) { note_membership(tx, "main", about_member, is_own); });
    }
    void hear_of_request()
    {
        bot.transact([&](db::transaction& tx) { note_join_request(tx, "main", about_member); });
    }
    std::string member(const std::string& column)
    {
        return one("select " + column + "::text from telegram.channel_members");
    }

    db::session bot{settings_as("telegram-bot")};
    update about_member;
};

} // namespace

TEST_CASE("a member whose older leave is heard of late still goes with the right", "[members]")
{
    club_of_one club;
    club.hear_of_change(false, false);
    CHECK(club.member("is_managed") == "false"); // the author may add a person who has left
    club.hear_of_change(true, true);
    CHECK(club.member("is_managed") == "true");
}

TEST_CASE("a request to join keeps the reason of a removal until the person is told", "[members]")
{
    club_of_one club;
    club.sql(
        "update telegram.channel_members set status = 'left', is_managed = false, is_leaving = true, loss = 'refunded'");
    club.hear_of_request();
    CHECK(club.member("loss") == "refunded");

    club.sql("update telegram.channel_members set is_leaving = false");
    club.hear_of_request();
    CHECK(club.member("loss") == "(none)");
}
