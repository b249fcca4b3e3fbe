// The queue of drafts, and the budget of tokens. Tokens are reserved before each call to the model.
#pragma once

#include "storage/editor/posts.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/transaction.hpp"

#include <boost/describe/class.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

// Reserved until the provider names the real number.
inline constexpr std::int64_t reserved_tokens_per_call = 5'000;
inline constexpr int max_pending_drafts = 4; // of one author

// Column: posts.drafts.kind. API: Draft.kind.
BOOST_DEFINE_ENUM_CLASS(draft_kind, text, picture)

// Column: posts.drafts.failure.
enum class draft_failure
{
    rules,   // two texts in a row broke the strict rules
    refusal, // the model or its provider declined
    unavailable,
    key,    // the provider rejected the site's key or settings
    quota,  // the site has no credit with the provider
    budget, // the author's tokens are spent
    gone,   // the post or its subject is no longer available
};
BOOST_DESCRIBE_ENUM(draft_failure, rules, refusal, unavailable, key, quota, budget, gone)

// Column: posts.drafts.state. API: Draft.state.
BOOST_DEFINE_ENUM_CLASS(draft_state, waiting, running, ready, failed)

constexpr std::string_view api_name(draft_state state)
{
    switch (state) {
    case draft_state::waiting:
        return "pending";
    case draft_state::running:
    case draft_state::ready:
    case draft_state::failed:
        break;
    }
    return base::name_of(state);
}

// What staff may read of a row of `drafts`; 0002_drafts.sql explains the columns.
struct draft
{
    base::uuid draft_id{};
    draft_kind kind = draft_kind::text;
    std::string prompt;
    draft_state state = draft_state::waiting;
    std::optional<std::string> text;
    std::optional<draft_failure> failure;
    int calls = 0;
    std::int64_t tokens = 0;
    base::time_point requested_at{};

    bool is_pending() const { return state == draft_state::waiting || state == draft_state::running; }
};
BOOST_DESCRIBE_STRUCT(draft, (), (draft_id, kind, prompt, state, text, failure, calls, tokens, requested_at))

// Queues a draft for the locked post. The same prompt gives the draft that is still pending. Throws `request_error`
// (limit_reached) naming "prompt" if the author's tokens are spent, or other drafts have to finish first.
draft enqueue_draft(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const post& post,
    draft_kind kind, const std::string& prompt, std::int64_t tokens_a_day);

// The latest ten, the newest first.
std::vector<draft> list_drafts(db::transaction& tx, const base::uuid& post_id);
// Both throw `request_error` (not_found).
draft load_draft(db::transaction& tx, const base::uuid& post_id, const base::uuid& draft_id);
std::string load_draft_image(db::transaction& tx, const base::uuid& post_id, const base::uuid& draft_id);

// What the public page of a show or product says about it, cut at 1,500 characters; empty for other subjects.
std::string load_subject_description(db::transaction& tx, const post& post);

struct claimed_draft
{
    base::uuid draft_id{};
    std::optional<base::uuid> post_id;
    std::int64_t course_id = 0;
    draft_kind kind = draft_kind::text;
    std::string prompt;
    int calls = 0; // with this one
    std::optional<std::string> rejected_answer, validation_feedback;
    bool was_lost = false; // an instance has died in call number `calls`, which is now to be settled
};

// Claims the draft that has been due longest, for the duration of `lease`. One statement.
std::optional<claimed_draft> claim_draft(db::transaction& tx, std::chrono::seconds lease);

// What a call has led to: a text, an image, a failure, or else another call after `pause`.
struct call_result
{
    std::int64_t tokens = 0;
    std::optional<std::string> text{}, image{}, rejected_answer{}, validation_feedback{};
    std::optional<draft_failure> failure{};
    std::chrono::milliseconds pause{0};
};

// Stores the result. Another call that the budget does not cover becomes the failure "budget". Returns the failure,
// else the new state; nullopt if another instance has settled this call.
std::optional<std::string> save_draft_result(
    db::transaction& tx, const claimed_draft& claimed, call_result result, std::int64_t tokens_a_day);

void purge_drafts(db::transaction& tx);

// `to` is nullopt for a deleted account; its prompts are erased.
void reassign_drafts(db::transaction& tx, const base::uuid& from, const std::optional<base::uuid>& to);

} // namespace coursegate::publisher
