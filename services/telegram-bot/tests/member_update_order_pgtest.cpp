// Orders of Telegram's updates about a channel's members, which tests/e2e/posts can't bring about at will.
#include "storage/membership_queue.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;

namespace {

// A private channel with one member, whom the bot has admitted.
struct single_member_channel : testkit::database
{
    single_member_channel()
    {
        sql("insert into telegram.channels (bot, chat_id, kind, title, course_id) values ('main', -1, 'channel', 'Club', 5);"
            "insert into telegram.channel_members (channel_id, telegram_id, status, is_managed)"
            " select channel_id, 7, 'inside', true from telegram.channels");
        about_member.chat_id = -1;
        about_member.from.id = about_member.member.user.id = 7;
    }

    void receive_member_update(bool is_inside, bool is_own)
    {
        about_member.member.is_inside = is_inside;
        bot.transact([&](db::transaction& tx) { record_membership(tx, "main", about_member, is_own); });
    }
    void receive_join_request()
    {
        bot.transact([&](db::transaction& tx) { record_join_request(tx, "main", about_member); });
    }
    std::string member_state(const std::string& column)
    {
        return query_value("select " + column + "::text from telegram.channel_members");
    }

    db::session bot{settings_as("telegram-bot")};
    update about_member;
};

} // namespace

TEST_CASE("a member whose old leave update arrives late is still removed when access ends", "[members]")
{
    single_member_channel club;
    club.receive_member_update(false, false);
    CHECK(club.member_state("is_managed") == "false"); // the author may add a person who has left
    club.receive_member_update(true, true);
    CHECK(club.member_state("is_managed") == "true");
}

TEST_CASE("a request to join keeps the reason of a removal until the person is notified", "[members]")
{
    single_member_channel club;
    club.sql(
        "update telegram.channel_members set status = 'left', is_managed = false, is_being_removed = true, access_loss_cause = 'refunded'");
    club.receive_join_request();
    CHECK(club.member_state("access_loss_cause") == "refunded");

    club.sql("update telegram.channel_members set is_being_removed = false");
    club.receive_join_request();
    CHECK(club.member_state("access_loss_cause") == "(none)");
}
