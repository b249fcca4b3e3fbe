#include "storage/sending/delivery_outcomes.hpp"

#include "storage/analytics/approval_notifications.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

namespace coursegate::publisher {
namespace {

constexpr db::statement select_placements_with_outcome{"posts.select_placements_with_outcome", R"(
    select placement_id from placements l join telegram.v_posts t using (placement_id)
    where l.is_pending and t.is_settled and t.revision = l.requested_revision limit 2000)"};

constexpr db::statement select_post_of_placement{
    "posts.select_post_of_placement", "select post_id from placements where placement_id = $1"};

// If the bot has missed the post's deadline, the placement waits again, so that the post's late_policy decides. If the
// bot cannot identify the message of a post that counts as sent, the post stays sent, and the edit has failed.
constexpr db::statement update_placement_outcome{"posts.update_placement_outcome", R"(
    update placements l set is_pending = false, state = a.state, reason = a.reason,
      sent_at = coalesce(t.sent_at, l.sent_at), url = case when a.state = 'sent' then t.url end,
      auto_update_until = case when a.state in ('sent', 'unconfirmed') then l.auto_update_until end,
      problem_since = case when a.state in ('refused', 'unconfirmed') or a.state = 'sent' and a.reason <> ''
        then coalesce(l.problem_since, now()) end
    from telegram.v_posts t join placements was using (placement_id), lateral (
      select case when was.state = 'sent' and t.state in ('unconfirmed', 'missed') then 'sent'
          when t.state = 'deleted' then 'withdrawn' when t.state = 'missed' then 'waiting' else t.state end as state,
        case when was.state = 'sent' and t.state in ('unconfirmed', 'missed') then 'unknown_message'
          when t.state = 'deleted' then 'deleted_manually' when t.state = 'unconfirmed' then '' else t.reason end as reason) a
    where l.placement_id = $1 and t.placement_id = $1 and l.is_pending and t.is_settled and t.revision = l.requested_revision
    returning l.state, l.channel_id, coalesce(l.problem_since = now(), false) as is_new_problem, now())"};

constexpr db::statement update_post_due_again{"posts.update_post_due_again",
    "update posts set state = 'approved' where post_id = $1 and state = 'done'"};

constexpr db::statement update_post_no_longer_held{"posts.update_post_no_longer_held", R"(
    update posts set state = 'done', hold_reason = null where post_id = $1 and state = 'held'
      and not exists (select from placements where post_id = $1 and state = 'waiting'))"};

// $2: the post is published. A held post that is published can't be cancelled in its waiting channels alone, so each
// can be skipped.
constexpr db::statement select_post_outcomes{"posts.select_post_outcomes", R"(
    select l.placement_id, l.channel_id, c.title as channel, l.reason, l.sent_at, l.url,
      case when l.state = 'waiting' and p.state = 'cancelled' then 'withdrawn' else l.state end as state,
      l.state = 'sent' and (l.is_pending or l.is_stale) as has_pending_edit,
      array_remove(array[
        case when l.state = 'unconfirmed' then 'mark_published' end,
        case when l.reason = 'show_cancelled' or l.reason = 'channel_gone' and not may_post_in(p, l.channel_id) then null
          when l.state = 'unconfirmed' or l.state in ('refused', 'missed') and p.state in ('approved', 'held', 'done')
          or l.state = 'sent' and l.reason not in ('', 'unknown_message') and not l.is_pending then 'retry' end,
        case when l.state <> 'unconfirmed' and l.problem_since is not null
          or l.state = 'waiting' and p.state = 'held' and $2 then 'dismiss' end], null) as decisions
    from placements l join posts p using (post_id) left join telegram.v_channels c
      on c.channel_id = l.channel_id and l.reason <> 'channel_gone'
    where l.post_id = $1 order by c.title, l.placement_id)"};

// A retry of a sent placement repeats the edit; any other retry sends the post again. Dismissing a waiting placement
// skips that channel.
constexpr db::statement update_placement_decided{"posts.update_placement_decided", R"(
    update placements set problem_since = null,
      state = case when $2 = 'mark_published' then 'sent' when $2 = 'retry' and state <> 'sent' then 'waiting'
        when state = 'waiting' then 'missed' else state end,
      reason = case when $2 = 'mark_published' then 'unknown_message' when $2 = 'retry' then ''
        when state = 'waiting' then 'skipped' else reason end,
      sent_at = case when $2 = 'mark_published' then requested_at else sent_at end,
      is_pending = is_pending and $2 <> 'retry', is_stale = is_stale or $2 = 'retry' and state = 'sent',
      requested_content = case when $2 = 'retry' then '' else requested_content end,
      retried_at = case when $2 = 'retry' then now() else retried_at end
    where placement_id = $1 returning state)"};

} // namespace

std::vector<base::uuid> placements_with_new_outcome(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_placements_with_outcome), "placement_id");
}

void record_delivery_outcome(db::transaction& tx, const base::uuid& placement_id)
{
    const auto rows = tx.exec(select_post_of_placement, placement_id);
    const auto post = rows.empty() ? std::nullopt : lock_post(tx, db::get<base::uuid>(rows[0], "post_id"));
    if (!post)
        return;
    for (const auto& row : tx.exec(update_placement_outcome, placement_id)) {
        const auto state = db::get<placement_state>(row, "state");
        if (state == placement_state::waiting)
            tx.exec(update_post_due_again, post->post_id);
        if (db::get<bool>(row, "is_new_problem"))
            notify_delivery_problem(tx, *post, state, db::get<base::uuid>(row, "channel_id"),
                db::get<base::time_point>(row, "now"));
    }
}

void notify_delivery_problem(db::transaction& tx, const post& post, placement_state state,
    const base::uuid& channel_id, base::time_point now)
{
    using texts::msg;
    const auto hour = base::to_iso8601(std::chrono::floor<std::chrono::hours>(now));
    const auto heading = state == placement_state::refused       ? msg("A post was not published")
                         : state == placement_state::unconfirmed ? msg("Was the post published?")
                                                                 : msg("A post could not be updated");
    const auto text =
        state == placement_state::refused
            ? msg("A channel rejected the post about “{title}”. See the post page for the reason and next "
                  "steps.")
        : state == placement_state::unconfirmed
            ? msg("Telegram did not confirm the post about “{title}”. Check the channel, then confirm the "
                  "result on the post page.")
            : msg("The bot could not edit or unpublish the post about “{title}”, so subscribers still see "
                  "the old text.");
    const auto key_prefix = state == placement_state::refused ? "" : base::to_string(post.post_id) + "/";
    notify_approvers(tx, post,
        events::notification_requested(events::sender::school(), {},
            "post_" + std::string(base::name_of(state)) + "/" + key_prefix + base::to_string(channel_id) +
                "/" + hour,
            heading, text, {{"title", post.subject_title}}));
}

std::vector<post_outcome> list_post_outcomes(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_all<post_outcome>(tx.exec(select_post_outcomes, post_id, is_published(tx, post_id)));
}

void apply_placement_decision(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const base::uuid& placement_id, const std::string& decision)
{
    const auto post = lock_editable_post(tx, viewer, post_id);
    site::validate_one_of(decision, "decision", {"mark_published", "retry", "dismiss"});
    const auto outcomes = list_post_outcomes(tx, post_id);
    const auto previous = std::ranges::find(outcomes, placement_id, &post_outcome::placement_id);
    if (previous == outcomes.end())
        throw site::not_found("Post placement not found.", "placement");
    if (std::ranges::find(previous->decisions, decision) == previous->decisions.end())
        throw site::request_error(site::error_kind::outdated, site::slug::outdated,
            "The placement's state has changed, and this decision no longer applies.", "decision");
    const auto state =
        db::get<placement_state>(tx.exec(update_placement_decided, placement_id, decision)[0], "state");
    tx.exec(state == placement_state::waiting ? update_post_due_again : update_post_no_longer_held, post_id);
    const auto channel = base::to_string(previous->channel_id);
    site::write_audit(tx, "publisher", by, "post.decide",
        "course/" + std::to_string(post.course_id) + "/post/" + base::to_string(post_id),
        {{"channel_id", channel}, {"state", base::name_of(previous->state)}},
        {{"channel_id", channel}, {"state", base::name_of(state)}, {"decision", decision}});
}

} // namespace coursegate::publisher
