// The ledger of posts in channels: what publisher wants, the next call to Telegram, and its response. The rules are
// the SQL functions of 070_channel_posts.sql.
//
// A call is claimed before it is made. After a crash or a lost response the claim expires. An edit or a deletion is
// then repeated; a new post is searched for in the chat, and sent again only if it is not there. Whatever settles a
// post publishes post_status_changed in the same transaction.
#pragma once

#include "domain/rate_limits.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/post_requested.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

inline const std::string posts_topic = "telegram.posts"; // for transaction::wake_after_commit

// Changes nothing unless the revision is higher than the stored one.
void save_post_request(db::transaction& tx, const events::post_requested& event);

// The Bot API methods. forwardMessage is used to search the chat for a post whose response was lost.
BOOST_DEFINE_ENUM_CLASS(post_method, sendMessage, forwardMessage, editMessageText, deleteMessage)

struct post_call
{
    base::uuid placement_id{};
    int call_number = 0;
    std::string bot;
    post_method method{};
    std::string parameters; // JSON
    std::string link;       // only this post contains the URL; empty: the post has no button
    std::string sent_html;  // by which a post without a button is recognised
};

// How long until one of the bots may make a call; nullopt if no post has a call to come.
std::optional<std::chrono::microseconds> time_until_next_post_call(
    db::transaction& tx, const std::vector<std::string>& bots, const rate_limits& limits);

// Claims the calls that the limits of the bot and of its channels allow now, edits before new posts.
std::vector<post_call> claim_post_calls(
    db::transaction& tx, const std::string& bot, const rate_limits& limits);

// The SQL function end_post_call explains the outcomes, and the members below.
BOOST_DEFINE_ENUM_CLASS(post_call_outcome, done, other, absent, later, unknown, refused)

struct post_call_result
{
    post_call_outcome outcome = post_call_outcome::later;
    std::string description{};
    std::int64_t message_id = 0;
    std::optional<std::int64_t> pause_seconds{};
};
void record_post_call_result(db::transaction& tx, const post_call& call, const post_call_result& call_result);

// Deletes the rows of posts that publisher has deleted, which it does two years after their time.
void purge_old_posts(db::transaction& tx);

} // namespace coursegate::telegram_bot
