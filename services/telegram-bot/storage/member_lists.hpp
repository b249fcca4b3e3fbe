// A person's channels, and a channel's members, as pages and the API show them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// API: OwnChannelStatus.
BOOST_DEFINE_ENUM_CLASS(own_channel_status, member, requested, banned, not_member)

struct own_channel
{
    base::uuid channel_id{};
    std::string title;
    std::int64_t course_id = 0;
    std::string course_title;
    own_channel_status status = own_channel_status::not_member;
    std::optional<std::string> link{};       // nullopt: the bot can't let anybody in now
    std::optional<base::time_point> until{}; // nullopt: no end
};
BOOST_DESCRIBE_STRUCT(own_channel, (), (channel_id, title, course_id, course_title, status, link, until))

// The channels to which the person has access now, by title; at most 200.
std::vector<own_channel> list_own_channels(db::transaction& tx, const base::uuid& user_id);
// Schedules a check of the invite links of the person's channels, at most twice a minute for each.
void schedule_invite_link_checks(db::transaction& tx, const base::uuid& user_id);

struct member_counts
{
    std::string title; // of the channel
    std::int64_t course_id = 0;
    int identified_member_count = 0;                // of the people whom the bot knows
    int join_request_count = 0;                     // requests without a response
    int pending_removal_count = 0;                  // removals that wait for the author's approval
    std::optional<int> unidentified_member_count{}; // the rest of Telegram's count; nullopt: not counted yet
};
BOOST_DESCRIBE_STRUCT(member_counts, (),
    (title, course_id, identified_member_count, join_request_count, pending_removal_count,
        unidentified_member_count))

// Nullopt: there is no such channel, or it has no course.
std::optional<member_counts> count_members(db::transaction& tx, const base::uuid& channel_id);

// API: ChannelMemberStatus.
BOOST_DEFINE_ENUM_CLASS(listed_member_status, member, administrator, requested, banned)

struct listed_member
{
    std::int64_t telegram_id = 0;
    std::string name;
    std::string username;
    listed_member_status status = listed_member_status::member;
    bool has_access = false;
    // The bot removes this member when their access ends. That holds for people whom the bot has admitted, or for
    // whom the author has turned it on; anybody else stays.
    bool is_managed = false;
    // The member has lost access, but their removal awaits the author's approval, because many members lost access
    // at once or the course is paused.
    bool is_held = false;
    std::optional<base::time_point> checked_at{};
    std::optional<base::uuid> user_id{}; // not in the API
};
BOOST_DESCRIBE_STRUCT(
    listed_member, (), (telegram_id, name, username, status, has_access, is_managed, is_held, checked_at))

// Members without access come first.
std::vector<listed_member> list_members(
    db::transaction& tx, const base::uuid& channel_id, int skipped, int limit);

// Sets listed_member::is_managed, and returns its previous value; nullopt if the person is not an ordinary member.
std::optional<bool> set_auto_removal(
    db::transaction& tx, const base::uuid& channel_id, std::int64_t telegram_id, bool is_managed);
enum class removal_decision
{
    remove_members,
    keep_members, // for good: they are no longer managed
};
// Applies the author's decision to all removals that await approval (listed_member::is_held). Returns their number.
int resolve_held_removals(db::transaction& tx, const base::uuid& channel_id, removal_decision decision);

bool has_members_without_account(db::transaction& tx, const base::uuid& channel_id);

} // namespace coursegate::telegram_bot
