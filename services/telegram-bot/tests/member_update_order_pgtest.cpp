// Telegram's updates about a channel's member, in sequences that tests/e2e/posts can't produce on demand.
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
        member_update.chat_id = -1;
        member_update.from.id = member_update.member.user.id = 7;
    }

    void receive_member_update(bool is_inside, bool is_by_bot)
    {
        member_update.member.is_inside = is_inside;
        bot.transact([&](db::transaction& tx) { record_membership(tx, "main", member_update, is_by_bot); });
    }
    void receive_join_request()
    {
        bot.transact([&](db::transaction& tx) { record_join_request(tx, "main", member_update); });
    }
    // The member's value in that column; "(none)" for null. `is_managed`: the bot removes them when access ends.
    std::string member_column(const std::string& column)
    {
        return query_value("select " + column + "::text from telegram.channel_members");
    }

    db::session bot{settings_as("telegram-bot")};
    update member_update;
};

} // namespace

TEST_CASE("a member who leaves is no longer managed by the bot, until the bot admits them again", "[members]")
{
    single_member_channel club;
    club.receive_member_update(/*is_inside=*/false, /*is_by_bot=*/false);
    CHECK(club.member_column("is_managed") == "false"); // the author may add a person who has left
    club.receive_member_update(/*is_inside=*/true, /*is_by_bot=*/true);
    CHECK(club.member_column("is_managed") == "true");
}

TEST_CASE(
    "a request to join clears the cause of a lost access only once the removal is complete", "[members]")
{
    single_member_channel club;
    club.sql(
        "update telegram.channel_members set status = 'left', is_managed = false, is_being_removed = true, access_loss_cause = 'refunded'");
    club.receive_join_request();
    CHECK(club.member_column("access_loss_cause") == "refunded");

    club.sql("update telegram.channel_members set is_being_removed = false");
    club.receive_join_request();
    CHECK(club.member_column("access_loss_cause") == "(none)");
}
