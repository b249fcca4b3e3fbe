// Tells telegram-bot what the channels must show: posts at their time, edits when facts change, and withdrawals.
//
// Each function locks a post and then its placements, and writes the placement's new revision and its post_requested
// in the caller's transaction. A crash before the commit leaves the work to the next tick; after it, to the outbox.
#pragma once

#include "storage/editor/posts.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct publish_context
{
    const texts::catalogue& catalogue;
    const std::string& site_url;
};

struct sending_work
{
    std::optional<double> seconds_to_next{}; // until the next approved post; 0 or less: a post is due
    bool has_pending_placements = false;     // telegram-bot owes a response
    bool has_stale = false;                  // a post that is published was corrected or cancelled
    bool has_posts_following_facts = false;  // some post has to be compared with its current facts
};
sending_work poll_sending_work(db::transaction& tx);

// Up to 2,000 posts whose time has come. The courses take turns, each with its oldest post.
std::vector<base::uuid> list_due_posts(db::transaction& tx);
// Requests each waiting placement from telegram-bot, or holds or skips the post. Does nothing unless the post is
// approved and due.
void dispatch_due_post(db::transaction& tx, const publish_context& ctx, const base::uuid& post_id);

// The posts that are published and were corrected or cancelled; with `compares_facts` also those whose facts have
// changed.
std::vector<base::uuid> list_outdated_posts(db::transaction& tx, bool compares_facts);
// Asks for an edit or a withdrawal of each outdated placement.
void sync_outdated_placements(db::transaction& tx, const publish_context& ctx, const base::uuid& post_id);

} // namespace coursegate::publisher
