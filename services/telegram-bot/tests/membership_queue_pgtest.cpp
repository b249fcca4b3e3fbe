// The SQL functions that choose the next Telegram call about a channel's member, and that store its response.
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/sql_cases.hpp"

#include <catch2/catch.hpp>

#include <string>

using namespace coursegate;

namespace {

// A private channel with one member, who has an account but no access to the channel.
struct private_channel : testkit::database
{
    private_channel()
    {
        sql("insert into accounts.users (id, email, telegram_id, telegram_verified_at)"
            " values (gen_random_uuid(), 'anna@example.org', 7, now());"
            "insert into telegram.channels (bot, chat_id, kind, title, course_id, can_invite, can_restrict)"
            " values ('main', -1, 'channel', 'Club', 5, true, true);"
            "delete from telegram.channel_invite_links;"
            "insert into telegram.channel_members (channel_id, telegram_id, status, is_managed, due_at)"
            " select channel_id, 7, 'inside', true, '-infinity' from telegram.channels");
    }
};

std::string update_member_sql(const std::string& changes)
{
    return "update telegram.channel_members set " + changes + ";";
}

// `result` and `refusal` are SQL.
std::string end_call_sql(
    const std::string& method, const std::string& result, const std::string& refusal = "null")
{
    return "select from telegram.channels, telegram.end_member_call(channel_id, 7, now(), '" + method +
           "', " + result + ", " + refusal + ")";
}

} // namespace

TEST_CASE("claim_member_steps chooses a member's next step and stores the intent", "[members]")
{
    private_channel channel;
    const std::string claim = "select step from telegram.claim_member_steps('{main}', 10)";
    const std::string entitled =
        "insert into accounts.user_roles (user_id, role) select id, 'admin' from accounts.users;";
    const auto requests_to_join = update_member_sql(
        "status = 'left', is_managed = false, requested_at = now(), joined_by_invite_link = true");
    const auto refunded =
        update_member_sql("access_loss_cause = 'refunded', is_confirmed_loss = true, checked_at = now()");
    const auto unexplained = update_member_sql(
        "access_loss_cause = 'revoked', lost_at = now() - interval '21 s', checked_at = now()");

    testkit::check_sql_cases(channel, "telegram-bot",
        "select concat_ws('+', case when is_managed then 'managed' else 'unmanaged' end,"
        " case when status_stale_since is not null then 'stale' end, case when is_being_removed then 'leaving' end)"
        " from telegram.channel_members where telegram_id = 7",
        {
            {"nothing to do", "", claim, "", "(managed)"},
            {"a join request with a right", requests_to_join + entitled, claim, "(approveChatJoinRequest)",
                "(managed+stale)"},
            {"a join request of a person whose other Telegram account is banned",
                requests_to_join + entitled +
                    "insert into telegram.channel_members (channel_id, telegram_id, status, user_id)"
                    " select channel_id, 8, 'banned', id from telegram.channels, accounts.users",
                claim, "", "(unmanaged)"},
            {"a join request without a right", requests_to_join, claim, "(notify_waiting)", "(unmanaged)"},
            {"a stale right", requests_to_join + update_member_sql("has_access = true"), claim,
                "(notify_waiting)", "(unmanaged)"},
            {"one notification for a request", requests_to_join + claim, claim, "", "(unmanaged)"},
            {"a request by the author's own link",
                requests_to_join + update_member_sql("joined_by_invite_link = false"), claim, "",
                "(unmanaged)"},
            {"a refund", refunded, claim, "(banChatMember)", "(managed+stale+leaving)"},
            {"a step is claimed once", refunded + claim, claim, "", "(managed+stale+leaving)"},
            {"an expired claim is checked first",
                refunded + claim + ";" + update_member_sql("due_at = now()"), claim, "(getChatMember)",
                "(managed+stale+leaving)"},
            {"a ban needs a recent check",
                refunded + update_member_sql("checked_at = now() - interval '5 s'"), claim, "(getChatMember)",
                "(managed)"},
            {"a new right prevents the ban", refunded + entitled, claim, "", "(managed)"},
            {"a member whom the author added", refunded + update_member_sql("is_managed = false"), claim, "",
                "(unmanaged)"},
            {"an administrator", refunded + update_member_sql("status = 'manager'"), claim, "", "(managed)"},
            {"a public channel", refunded + "update telegram.channels set username = 'club'", claim, "",
                "(managed)"},
            {"no permission to ban", refunded + "update telegram.channels set can_restrict = false", claim,
                "", "(managed)"},
            {"a rate limit",
                refunded + "insert into telegram.membership_rate_limits values ('main', 'infinity')", claim,
                "", "(managed)"},
            {"an unexplained loss that lasts", unexplained, claim, "(banChatMember)",
                "(managed+stale+leaving)"},
            {"a recent unexplained loss",
                unexplained + update_member_sql("lost_at = now() - interval '20 s'"), claim, "", "(managed)"},
            {"a loss that awaits the author", unexplained + update_member_sql("is_held = true"), claim, "",
                "(managed)"},
            {"the bot lifts its ban", update_member_sql("status = 'ejected', is_being_removed = true"), claim,
                "(unbanChatMember)", "(managed+stale+leaving)"},
            {"the notification comes last", update_member_sql("status = 'left', is_being_removed = true"),
                claim, "(notify_removed)", "(managed)"},
            {"an erased account is forgotten",
                update_member_sql("access_loss_cause = 'erased', is_managed = false"), claim, "", ""},
        });
}

TEST_CASE("end_channel_call stores an invite link or a member count", "[members]")
{
    private_channel channel;
    channel.sql(
        "insert into telegram.channel_invite_links (channel_id, member_count) select channel_id, 3 from telegram.channels");
    const auto ended = [](const std::string& method, const std::string& result) {
        return "select from telegram.channels, telegram.end_channel_call(channel_id, '" + method + "', " +
               result + ", null)";
    };
    testkit::check_sql_cases(channel, "telegram-bot",
        "select invite_link, member_count from telegram.channel_invite_links",
        {
            {"a link", "", ended("createChatInviteLink", R"('{"invite_link": "new"}')"), "()", "(new,3)"},
            {"a count", "", ended("getChatMemberCount", "'8'"), "()", "(,8)"},
            {"no response", "", ended("getChatMemberCount", "null"), "()", "(,3)"},
        });
}

TEST_CASE("end_member_call stores Telegram's response", "[members]")
{
    private_channel channel;
    const auto claimed = update_member_sql(
        "status = 'unknown', claimed_at = now(), status_stale_since = now(), requested_at = now(), ban_until = to_timestamp(1000)");
    const auto approved = end_call_sql("approveChatJoinRequest", "'true'");
    const auto timed_out = end_call_sql("banChatMember", "null");
    const auto found = [](const std::string& json) {
        return end_call_sql("getChatMember", "'" + json + "'");
    };

    testkit::check_sql_cases(channel, "telegram-bot",
        "select concat_ws('+', status, case when status_stale_since is not null then 'stale' end,"
        " case when requested_at is not null then 'requested' end) from telegram.channel_members",
        {
            {"an approval", claimed, approved, "()", "(inside)"},
            {"a ban", claimed, end_call_sql("banChatMember", "'true'"), "()", "(ejected+requested)"},
            {"a lifted ban", claimed, end_call_sql("unbanChatMember", "'true'"), "()", "(left+requested)"},
            {"a member", claimed, found(R"({"status": "member"})"), "()", "(inside)"},
            {"a restricted member", claimed, found(R"({"status": "restricted", "is_member": true})"), "()",
                "(inside)"},
            {"an administrator", claimed, found(R"({"status": "administrator"})"), "()", "(manager)"},
            {"the bot's own ban", claimed, found(R"({"status": "kicked", "until_date": 1000})"), "()",
                "(ejected+requested)"},
            {"the author's ban", claimed, found(R"({"status": "kicked", "until_date": 0})"), "()",
                "(banned)"},
            {"an unknown user", claimed, end_call_sql("getChatMember", "null", "'user not found'"), "()",
                "(left+requested)"},
            {"a withdrawn request", claimed,
                end_call_sql("approveChatJoinRequest", "null", "'HIDE_REQUESTER_MISSING'"), "()",
                "(unknown+stale)"},
            {"no response", claimed, timed_out, "()", "(unknown+stale+requested)"},
            {"a response to an older claim",
                claimed + update_member_sql("claimed_at = now() + interval '1 s'"), approved, "()",
                "(unknown+stale+requested)"},
            {"updates during the call are kept",
                claimed +
                    update_member_sql(
                        "requested_at = now() + interval '1 s', status_stale_since = now() + interval '1 s'"),
                approved, "()", "(inside+stale+requested)"},
        });
    const auto failing = claimed + update_member_sql("attempt_count = 20");
    testkit::check_sql_cases(channel, "telegram-bot",
        "select attempt_count, due_at - now() from telegram.channel_members",
        {
            {"the first retry is immediate", claimed, timed_out, "()", "(1,00:00:00)"},
            {"the longest backoff without a response", failing, timed_out, "()", "(21,00:00:05)"},
            {"the longest backoff after a refusal", failing,
                end_call_sql("banChatMember", "null", "'no rights'"), "()", "(21,00:05:00)"},
            {"a success resets the backoff", failing, approved, "()", "(0,00:00:00)"},
        });
}
