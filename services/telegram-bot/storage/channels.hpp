// The channels and groups in which a bot is an administrator, and what authors decide about them.
#pragma once

#include "domain/bot.hpp"
#include "domain/update.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Column: telegram.channels.kind. API: Channel.kind.
BOOST_DEFINE_ENUM_CLASS(channel_kind, channel, group)

// API: Channel.bot_status.
enum class channel_bot_status
{
    administrator,
    removed,
    held, // somebody outside the course has added the bot again
};
BOOST_DESCRIBE_ENUM(channel_bot_status, administrator, removed, held)

// A channel as one visitor may see it; the API answers with these members.
struct channel_view
{
    base::uuid channel_id{};
    std::string bot;
    channel_kind kind = channel_kind::channel;
    std::string title;
    std::optional<std::string> username{}; // nullopt: the chat is private
    // Nullopt: the visitor has added the bot, and may choose the course.
    std::optional<std::int64_t> course_id{};
    channel_bot_status bot_status = channel_bot_status::removed;
    std::vector<std::string> missing_permissions{}; // of "post", "invite" and "restrict"
    bool is_sellable = false;                       // the channel can be sold now
    bool is_included_with_course = false;
    std::vector<std::string> show_ids{};
    std::int64_t buyers = 0;
};
BOOST_DESCRIBE_STRUCT(channel_view, (),
    (channel_id, bot, kind, title, username, course_id, bot_status, missing_permissions, is_sellable,
        is_included_with_course, show_ids, buyers))

// ---- Updates from Telegram ----

// The results of the SQL function record_bot_membership().
enum class channel_change_kind
{
    connected, // to the only course of the person who has added the bot
    choose,    // that person has to select the course
    back,      // the bot is an administrator again
    other_bot, // another of our bots manages the channel
};
BOOST_DESCRIBE_ENUM(channel_change_kind, connected, choose, back, other_bot)

struct channel_change
{
    channel_change_kind kind = channel_change_kind::choose;
    base::uuid user_id{};
    base::uuid channel_id{};
    std::optional<std::int64_t> course_id{};
    std::string course_title;
};

// Stores a change of the bot's own membership in a channel or group. `bots` are the names of all bots. Returns what to
// report to the person who made the change; outsiders get no message.
std::optional<channel_change> record_bot_membership(
    db::transaction& tx, const bot& app, const std::vector<std::string>& bots, const update& update);
// Stores a known chat's title and public name.
void update_channel_info(db::transaction& tx, std::int64_t chat_id, const chat_info& chat);

struct channel_check
{
    base::uuid channel_id{};
    std::string bot;
    std::int64_t chat_id = 0;
    base::time_point checked_at{};
};

// Claims `only_channel_id`, or else up to 100 channels of which nothing was heard for an hour. Skips a channel that the
// bot has left.
std::vector<channel_check> claim_channel_checks(
    db::transaction& tx, const std::optional<base::uuid>& only_channel_id);
// Stores Telegram's response, unless an update has come since the claim.
void finish_channel_check(db::transaction& tx, const channel_check& check, const membership& bot_membership);
// Deletes the chats that have had no course for 30 days, and forgets who added the bot if that account is gone.
void purge_unused_channels(db::transaction& tx);

// ---- What staff see and decide ----

// The channels of the visitor's courses, and those to which the visitor's Telegram has added the bot; by title.
std::vector<channel_view> list_channels(
    db::transaction& tx, const site::visitor& viewer, int limit, int skipped);
// Throws `request_error` (not_found) for a channel that is not among those.
channel_view load_visible_channel(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& channel_id);
// The same, locked. Also throws `request_error` (forbidden) if the visitor may only view the course.
channel_view lock_editable_channel(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& channel_id);

// Each of the next three takes the result of lock_editable_channel(), writes the audit log, and throws
// `request_error`.

// Gives a channel without a course to `course_id`; the caller has checked permission for that course. Returns the
// channel's id, which is new if another course had the channel.
base::uuid connect_channel_to_course(
    db::transaction& tx, const site::actor& by, const channel_view& channel, std::int64_t course_id);
// Replaces who gets the channel without buying it.
void set_channel_access(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const channel_view& channel, bool is_included_with_course, const std::vector<base::uuid>& show_ids);
// Disconnects the channel from its course. No member is removed.
void disconnect_channel(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const channel_view& channel);

struct channel_show
{
    base::uuid show_id{};
    std::string title;
    base::time_point starts_at{};
    std::string time_zone;
    bool is_online = false;
    bool is_ticked = false; // its attendees get the channel
};

// The events whose attendees get the channel, and the course's upcoming events; by their start.
std::vector<channel_show> shows_for_channel(db::transaction& tx, const channel_view& channel);

// Whether a product that is on sale holds the channel.
bool is_channel_on_sale(db::transaction& tx, const base::uuid& channel_id);

bool has_verified_telegram(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot
