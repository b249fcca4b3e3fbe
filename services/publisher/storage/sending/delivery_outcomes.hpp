// The delivery outcome of a post in each channel, as reported by telegram-bot, and staff decisions about it.
#pragma once

#include "storage/editor/posts.hpp"

#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

// The placements for which telegram.v_posts has an outcome that is not stored here yet.
std::vector<base::uuid> placements_with_new_outcome(db::transaction& tx);
// Stores the outcome and notifies the approvers of problems. Does nothing if there is no new outcome.
void record_delivery_outcome(db::transaction& tx, const base::uuid& placement_id);

// `state` is the placement's: refused, unconfirmed, or sent where an edit has failed. A channel's rejections are
// reported once an hour.
void notify_delivery_problem(db::transaction& tx, const post& post, placement_state state,
    const base::uuid& channel_id, base::time_point now);

// The schema PostOutcome of openapi.yaml explains the members.
struct post_outcome
{
    base::uuid placement_id{};
    base::uuid channel_id{};
    std::optional<std::string> channel{};
    placement_state state = placement_state::waiting;
    std::string reason;
    std::optional<base::time_point> sent_at{};
    std::optional<std::string> url{};
    bool has_pending_edit = false;
    std::vector<std::string> decisions{};
};
BOOST_DESCRIBE_STRUCT(post_outcome, (),
    (placement_id, channel_id, channel, state, reason, sent_at, url, has_pending_edit, decisions))

std::vector<post_outcome> list_post_outcomes(db::transaction& tx, const base::uuid& post_id);

// Carries out one of the placement's `decisions`. Throws `request_error`: as lock_editable_post(), not_found for a
// placement of another post, invalid naming "decision" for an unknown word, outdated if the decision is no longer
// offered.
void apply_placement_decision(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const base::uuid& placement_id, const std::string& decision);

} // namespace coursegate::publisher
