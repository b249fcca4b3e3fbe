#include "storage/drafts/draft_generation_queue.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::publisher {

BOOST_DESCRIBE_STRUCT(claimed_draft, (),
    (draft_id, post_id, course_id, kind, prompt, calls, rejected_answer, validation_feedback, was_lost))

namespace {

constexpr db::statement lock_draft_budget{"drafts.lock_draft_budget", R"(
    select pg_advisory_xact_lock(hashtext('posts.drafts')))"};

constexpr db::statement select_draft_quota{"drafts.select_draft_quota", R"(
    select draft_tokens_left($1, $2) as tokens_left,
      (select count(*) from drafts_in_quota($1) where state in ('waiting', 'running')) as open)"};

constexpr db::statement insert_draft{"drafts.insert_draft", R"(
    insert into drafts (post_id, course_id, kind, prompt, requested_by, tokens) values ($1, $2, $3, $4, $5, $6)
    returning *)"};

constexpr db::statement select_drafts{"drafts.select_drafts", R"(
    select draft_id, kind, prompt, state, text, failure, calls, tokens, requested_at from drafts
    where post_id = $1 and ($2::uuid is null or draft_id = $2)
    order by state in ('waiting', 'running') desc, requested_at desc limit 10)"};

constexpr db::statement select_draft_image{"drafts.select_draft_image", R"(
    select picture from drafts where post_id = $1 and draft_id = $2 and picture is not null)"};

constexpr db::statement select_subject_description{"drafts.select_subject_description", R"(
    select left(description, 1500) as description from tickets.v_shows where $1 = 'show' and show_id::text = $2
    union all
    select left(description, 1500) from billing.v_product_descriptions where $1 = 'product' and product_id::text = $2)"};

// For a running draft, due_at is the end of its lease. If that has passed, the instance that made the call has died.
constexpr db::statement claim_due_draft{"drafts.claim_due_draft", R"(
    with due as (
      select draft_id, state = 'running' as was_lost from drafts
      where state in ('waiting', 'running') and due_at <= now() order by due_at limit 1 for update skip locked)
    update drafts d set state = 'running', due_at = now() + $1 * interval '1 second',
      calls = calls + case when was_lost then 0 else 1 end
    from due where d.draft_id = due.draft_id
    returning d.draft_id, post_id, course_id, kind, prompt, calls, rejected_answer, validation_feedback, was_lost)"};

constexpr db::statement update_draft_result{"drafts.update_draft_result", R"(
    update drafts set state = $3, tokens = tokens + $4, text = $5, picture = $6, failure = $7,
      rejected_answer = coalesce(left($8, 5000), rejected_answer), validation_feedback = coalesce($9, validation_feedback),
      due_at = now() + $10 * interval '1 millisecond', finished_at = case when $3 <> 'waiting' then now() end
    where draft_id = $1 and calls = $2 and state = 'running'
    returning coalesce(failure, state) as outcome)"};

constexpr db::statement delete_old_drafts{"drafts.delete_old_drafts", R"(
    delete from drafts where requested_at < now() - interval '7 days')"};

constexpr db::statement update_draft_people{"drafts.update_draft_people", R"(
    update drafts set requested_by = $2, prompt = case when $2::uuid is null then '' else prompt end where requested_by = $1)"};

// Holds the lock of the budget until the transaction ends.
pqxx::row lock_token_quota(db::transaction& tx, std::int64_t course_id, std::int64_t tokens_a_day)
{
    tx.exec(lock_draft_budget);
    return tx.exec(select_draft_quota, course_id, tokens_a_day)[0];
}

site::request_error draft_limit_error(std::string_view sentence)
{
    return site::limit_reached("prompt", {std::string(sentence), {}});
}

} // namespace

draft enqueue_draft(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const post& post,
    draft_kind kind, const std::string& prompt, std::int64_t tokens_a_day)
{
    using texts::msg;
    const auto quota = lock_token_quota(tx, post.course_id, tokens_a_day);
    bool must_wait = db::get<int>(quota, "open") >= max_pending_drafts;
    for (const auto& existing : list_drafts(tx, post.post_id))
        if (existing.is_pending() && existing.kind == kind) {
            if (existing.prompt == prompt)
                return existing;
            must_wait = true;
        }
    if (must_wait)
        throw draft_limit_error(
            msg("Your earlier drafts are still being generated. Try again when they are ready."));
    if (db::get<std::int64_t>(quota, "tokens_left") < reserved_tokens_per_call)
        throw draft_limit_error(
            msg("You have reached your daily AI quota. Write the text yourself or try again tomorrow."));

    const auto person = viewer.user_id.is_nil() ? std::nullopt : std::optional(viewer.user_id);
    auto new_draft = db::read<draft>(tx.exec(
        insert_draft, post.post_id, post.course_id, kind, prompt, person, reserved_tokens_per_call)[0]);
    site::write_audit(tx, "publisher", by, "post.ask_model",
        "course/" + std::to_string(post.course_id) + "/post/" + base::to_string(post.post_id), nullptr,
        {{"kind", base::name_of(kind)}});
    return new_draft;
}

std::vector<draft> list_drafts(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_all<draft>(tx.exec(select_drafts, post_id, std::nullopt));
}

draft load_draft(db::transaction& tx, const base::uuid& post_id, const base::uuid& draft_id)
{
    if (auto found = db::read_first<draft>(tx.exec(select_drafts, post_id, draft_id)))
        return std::move(*found);
    throw site::not_found("Draft not found.", "draft_id");
}

std::string load_draft_image(db::transaction& tx, const base::uuid& post_id, const base::uuid& draft_id)
{
    const auto rows = tx.exec(select_draft_image, post_id, draft_id);
    if (rows.empty())
        throw site::not_found("Image not found.", "draft_id");
    return db::get_bytes(rows[0], "picture");
}

std::string load_subject_description(db::transaction& tx, const post& post)
{
    return db::get_first<std::string>(
        tx.exec(select_subject_description, post.subject_kind, post.subject_id), "description")
        .value_or("");
}

std::optional<claimed_draft> claim_draft(db::transaction& tx, std::chrono::seconds lease)
{
    return db::read_first<claimed_draft>(tx.exec(claim_due_draft, lease.count()));
}

std::optional<std::string> save_draft_result(
    db::transaction& tx, const claimed_draft& claimed, call_result result, std::int64_t tokens_a_day)
{
    const bool is_ready = result.text || result.image;
    // A retry keeps the reservation, so the budget only has to cover what this call has cost.
    if (!is_ready && !result.failure &&
        db::get<std::int64_t>(lock_token_quota(tx, claimed.course_id, tokens_a_day), "tokens_left") <
            result.tokens)
        result.failure = draft_failure::budget;
    const auto state = is_ready         ? draft_state::ready
                       : result.failure ? draft_state::failed
                                        : draft_state::waiting;
    const auto charge =
        state == draft_state::waiting ? result.tokens : result.tokens - reserved_tokens_per_call;
    const auto image = result.image ? db::bytea_param(*result.image) : db::param(std::nullopt);
    return db::get_first<std::string>(
        tx.exec(update_draft_result, claimed.draft_id, claimed.calls, state, charge, result.text, image,
            result.failure, result.rejected_answer, result.validation_feedback, result.pause.count()),
        "outcome");
}

void purge_drafts(db::transaction& tx)
{
    tx.exec(delete_old_drafts);
}

void reassign_drafts(db::transaction& tx, const base::uuid& from, const std::optional<base::uuid>& to)
{
    tx.exec(update_draft_people, from, to);
}

} // namespace coursegate::publisher
