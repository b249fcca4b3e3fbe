// Saves, copies and cancels posts. Each function checks the permissions of `viewer`, and writes its audit row.
#pragma once

#include "storage/editor/posts.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace coursegate::publisher {

inline constexpr std::int64_t max_posts_per_course = 10'000;
inline constexpr std::size_t max_channels_per_post = 20;

struct post_input
{
    post fields{};                             // `revision` is the one that was seen, and 0 for a new post
    std::optional<base::time_point> send_at{}; // nullopt: as soon as the post is approved
    std::vector<base::uuid> channel_ids{};
    bool is_approved_next = false; // the caller calls approve_post() in the same transaction
    bool resets_approval = false;  // a planned post becomes a draft even if nothing else changes
};

// The input that would leave the post unchanged.
post_input to_post_input(db::transaction& tx, const post& post);

// Creates or updates a post. A change makes it a draft of a new revision; a request that changes nothing does nothing,
// so a form may come twice. The subject stays. Of a post that is published only the texts, the ad disclosure and the
// poster change, and only with `is_approved_next`. Throws `request_error` naming the field as the API does; outdated
// for another revision.
post save_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by, post_input params);

// Creates the draft `copy_id`, scheduled for the same local time on the next day that is still ahead.
post copy_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const base::uuid& copy_id);

// Cancels the post, and unpublishes it where it is already published.
post cancel_post(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& post_id);

// Deletes posts two years after their time, and drafts after 180 days.
void purge_posts(db::transaction& tx);

} // namespace coursegate::publisher
