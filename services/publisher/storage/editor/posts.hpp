// Loads posts and their placements, with permission checks.
#pragma once

#include "domain/facts/post_facts.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

// Column: posts.posts.state. API: Post.state.
enum class post_state
{
    draft,
    approved,
    held, // it was due, and needs another approval; `hold_reason` says why
    done, // handed to the bot, or skipped; the placements have the outcomes
    cancelled,
};
BOOST_DESCRIBE_ENUM(post_state, draft, approved, held, done, cancelled)

// A placement is a post in one channel.
// Column: posts.placements.state. API: PostOutcome.state.
BOOST_DEFINE_ENUM_CLASS(placement_state, waiting, requested, sent, refused, missed, unconfirmed, withdrawn)

constexpr std::string_view api_name(placement_state state)
{
    switch (state) {
    case placement_state::waiting:
        return "pending";
    case placement_state::withdrawn:
        return "unpublished";
    case placement_state::requested:
    case placement_state::sent:
    case placement_state::refused:
    case placement_state::missed:
    case placement_state::unconfirmed:
        break;
    }
    return base::name_of(state);
}

// What becomes of a post that has missed its time.
// Column: posts.posts.late_policy.
BOOST_DEFINE_ENUM_CLASS(late_action, send, skip, ask)

// Why a due post is not published.
BOOST_DEFINE_ENUM_CLASS(
    send_obstacle, facts_changed, subject_gone, late, late_skipped, show_began, show_cancelled)

// True: the post is held until a person decides. False: its placements are missed.
constexpr bool holds_post(send_obstacle obstacle)
{
    switch (obstacle) {
    case send_obstacle::facts_changed:
    case send_obstacle::subject_gone:
    case send_obstacle::late:
        return true;
    case send_obstacle::late_skipped:
    case send_obstacle::show_began:
    case send_obstacle::show_cancelled:
        break;
    }
    return false;
}

// A row of `posts`; 0001_posts.sql explains the columns.
struct post
{
    base::uuid post_id{};
    std::int64_t course_id = 0;
    subject_type subject_kind = subject_type::none;
    std::string subject_id{};
    std::string subject_title{};
    std::string locale{};
    std::string time_zone{};
    std::vector<std::string> texts{};
    std::vector<std::string> ai_generated_texts{};
    std::string ad_label{};
    bool has_poster = true;
    bool skips_reapproval = true;
    base::time_point send_at{};
    late_action late_policy = late_action::send;
    post_state state = post_state::draft;
    std::optional<send_obstacle> hold_reason{};
    int revision = 0;
    std::optional<base::time_point> approved_at{};
    bool is_stored = true; // false: only the editor's form has it so far

    std::string path() const { return "/admin/posts/" + base::to_string(post_id); }
};
BOOST_DESCRIBE_STRUCT(post, (),
    (post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts,
        ai_generated_texts, ad_label, has_poster, skips_reapproval, send_at, late_policy, state, hold_reason,
        revision, approved_at))

std::optional<post> find_post(db::transaction& tx, const base::uuid& post_id);
// Locks the row until the transaction ends.
std::optional<post> lock_post(db::transaction& tx, const base::uuid& post_id);

// Throw `request_error`: not_found for a post of a course that `viewer` does not see, forbidden where `viewer` may only
// view. lock_editable_post() locks the row.
post load_visible_post(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id);
post lock_editable_post(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id);

// True once telegram-bot has been asked to send the post to any channel, unless Telegram has rejected it there.
bool is_published(db::transaction& tx, const base::uuid& post_id);

// Writes an audit row, such as "post.create". `before` is null for a new post.
void audit_post(db::transaction& tx, const site::actor& by, std::string_view action, const post* before,
    const post& after);

// Replaces text `text_variant_number` (1 or 2) with a generated text, and resets the approval. `post` is locked. Throws
// `request_error` (conflict) for a post that is published or cancelled.
post apply_generated_text(db::transaction& tx, const site::actor& by, const post& post,
    int text_variant_number, const std::string& text);

// What the approver has seen.
struct approval
{
    int revision = 0;
    std::optional<std::string> facts_digest{}; // of the facts that were shown; nullopt: the current ones
    bool confirms_warnings = false;
};

// Approves a draft or a held post, and stores its facts. A time that has passed becomes now. Approving an approved
// revision again changes nothing. Throws `request_error`: outdated if revision or facts are no longer those that were
// seen, conflict if the subject is gone or the post is cancelled, invalid naming the offending text or channels, or
// "confirms_warnings".
post approve_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const approval& reviewed);

} // namespace coursegate::publisher
