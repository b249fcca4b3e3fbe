#include "storage/sending/post_dispatch.hpp"

#include "domain/facts/placeholder_rendering.hpp"
#include "domain/facts/text_validation.hpp"
#include "domain/sending/post_labels.hpp"
#include "storage/analytics/approval_notifications.hpp"
#include "storage/facts/post_facts.hpp"
#include "storage/sending/delivery_outcomes.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/post_requested.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::publisher {

BOOST_DESCRIBE_STRUCT(
    sending_work, (), (seconds_to_next, has_pending_placements, has_stale, has_posts_following_facts))

namespace {

struct requested_placement
{
    base::uuid placement_id{};
    base::uuid channel_id{};
    int text_variant_number = 1;
    std::string code;
    placement_state state = placement_state::waiting;
    int requested_revision = 0;
    int attempt = 0;
    std::optional<base::time_point> not_after{};
    std::string requested_content;
    std::string subject_facts_at_publication; // JSON
    std::string latest_subject_facts;
};
BOOST_DESCRIBE_STRUCT(requested_placement, (),
    (placement_id, channel_id, text_variant_number, code, state, requested_revision, attempt, not_after,
        requested_content, subject_facts_at_publication, latest_subject_facts))

constexpr db::statement select_sending_work{"posts.select_sending_work", R"(
    select (select extract(epoch from min(send_at) - now())::float8 from posts where state = 'approved') as seconds_to_next,
      exists (select from placements where is_pending) as has_pending_placements,
      exists (select from placements where is_stale) as has_stale,
      exists (select from placements where auto_update_until > now())
        or exists (select from posts where state = 'approved' and not skips_reapproval) as has_posts_following_facts)"};

constexpr db::statement select_due_posts{"posts.select_due_posts", R"(
    select post_id from posts where state = 'approved' and send_at <= now()
    order by row_number() over (partition by course_id order by send_at, post_id), send_at, post_id limit 2000)"};

constexpr db::statement select_due_post{"posts.select_due_post", R"(
    select now(), d.late_at, coalesce(p.approved_facts::text, '') as approved_facts,
      exists (select from placements where post_id = $1 and state = 'waiting') as has_waiting
    from due_posts d join posts p using (post_id) where post_id = $1 and d.send_at <= now())"};

constexpr db::statement update_post_sending_state{
    "posts.update_post_sending_state", "update posts set state = $2, hold_reason = $3 where post_id = $1"};

constexpr db::statement update_placements_missed{"posts.update_placements_missed",
    "update placements set state = 'missed', reason = $2 where post_id = $1 and state = 'waiting'"};

constexpr db::statement update_placements_forbidden{"posts.update_placements_forbidden", R"(
    update placements l set state = 'refused', reason = 'channel_gone', problem_since = now() from posts p
    where p.post_id = $1 and l.post_id = $1 and l.state = 'waiting' and not may_post_in(p, l.channel_id)
    returning l.channel_id)"};

constexpr db::statement update_placements_requested{"posts.update_placements_requested", R"(
    update placements set state = 'requested', reason = '', attempt = attempt + 1, subject_facts_at_publication = $2::jsonb,
      latest_subject_facts = $2::jsonb, not_after = $3, requested_content = '', problem_since = null
    where post_id = $1 and state = 'waiting' returning *)"};

constexpr db::statement update_placement_request{"posts.update_placement_request", R"(
    update placements set requested_revision = requested_revision + 1, requested_content = $2, not_after = $3, is_pending = true,
      recent_edit_count = case when requested_at > now() - interval '15 minutes' then recent_edit_count + 1 else 0 end, requested_at = now()
    where placement_id = $1)"};

// A post about a show is kept up to date until a day after its start, for a year at most; any other post for 30 days.
constexpr db::statement update_placement_facts{"posts.update_placement_facts", R"(
    update placements set latest_subject_facts = $2::jsonb, is_gone = $3, is_stale = false,
      auto_update_until = case when $4::boolean then least(coalesce(sent_at, now()) + interval '365 days',
        coalesce($5::timestamptz + interval '24 hours', coalesce(sent_at, now()) + interval '30 days')) end
    where placement_id = $1)"};

constexpr db::statement select_outdated_posts{"posts.select_outdated_posts", R"(
    with followed as (
      select l as placement, p.post_id, p.subject_kind, p.subject_id, p.course_id
      from placements l join posts p using (post_id)
      where $1::boolean and l.auto_update_until > now() and l.state in ('requested', 'sent', 'unconfirmed')),
    scheduled as (
      select post_id, subject_kind, subject_id, course_id, approved_facts from posts
      where $1::boolean and state = 'approved' and not skips_reapproval and send_at > now()),
    subjects as materialized (
      select *, facts_of(subject_kind, subject_id, course_id) as facts
      from (select subject_kind, subject_id, course_id from followed
        union select subject_kind, subject_id, course_id from scheduled) s)
    select post_id from placements where is_stale
    union select post_id from followed join subjects using (subject_kind, subject_id, course_id)
      where needs_edit(placement, facts)
    union select post_id from scheduled join subjects using (subject_kind, subject_id, course_id)
      where material_facts(facts) <> material_facts(approved_facts) and facts ->> 'is_cancelled' = 'false')"};

constexpr db::statement select_scheduled_post{"posts.select_scheduled_post", R"(
    select now(), approved_facts::text from posts
    where post_id = $1 and state = 'approved' and send_at > now() and approved_facts is not null
      and exists (select from placements where post_id = $1 and state = 'waiting'))"};

constexpr db::statement select_outdated_placements{"posts.select_outdated_placements", R"(
    select l.*, now(), l.state = 'sent' and not may_post_in(p, l.channel_id) as is_channel_gone
    from placements l join posts p using (post_id) where post_id = $1 and l.state in ('requested', 'sent', 'unconfirmed')
      and (is_stale or auto_update_until > now() and needs_edit(l, $2::jsonb)) for update of l)"};

constexpr db::statement update_placement_edit_refused{"posts.update_placement_edit_refused", R"(
    update placements set reason = 'channel_gone', problem_since = coalesce(problem_since, now())
    where placement_id = $1 returning problem_since = now() as is_new_problem)"};

constexpr db::statement update_placements_fresh{"posts.update_placements_fresh",
    "update placements set is_stale = false where post_id = $1 and is_stale"};

post_facts parse_stored_facts(const std::string& json)
{
    return facts_from_json(nlohmann::json::parse(json));
}

// `current` is empty if the subject is gone; the post then keeps its last facts below a line that says so.
events::post_requested build_post_event(const publish_context& ctx, const post& post,
    const requested_placement& placement, const std::optional<post_facts>& current)
{
    events::post_requested out;
    out.placement_id = placement.placement_id;
    out.revision = placement.requested_revision + 1;
    out.attempt = placement.attempt;
    out.channel_id = placement.channel_id;
    out.not_after = placement.not_after;
    if (const auto label = post_button_label(ctx.catalogue, post.locale, post.subject_kind); !label.empty())
        out.button_text = label;
    out.button_url = ctx.site_url + "/p/" + placement.code;
    out.is_withdrawn = post.state == post_state::cancelled;
    if (out.is_withdrawn) {
        out.text = ctx.catalogue.text(post.locale, texts::msg("This post has been removed."));
        return out;
    }
    const auto& text = post.texts.at(
        std::min<std::size_t>(static_cast<std::size_t>(placement.text_variant_number), post.texts.size()) -
        1);
    const bool shows_price = post.has_poster || text.contains("price");
    const auto note =
        current ? format_change_note(ctx.catalogue, post.locale,
                      parse_stored_facts(placement.subject_facts_at_publication), *current, shows_price)
                : ctx.catalogue.text(post.locale, texts::msg("This offer is no longer available."));
    out.text = render_post_text(text, current ? *current : parse_stored_facts(placement.latest_subject_facts),
        post.locale, out.button_url, post.ad_label, note)
                   .html;
    if (current && post.has_poster)
        out.preview_url = poster_url(ctx.site_url, post.post_id, post.revision, *current);
    return out;
}

std::string text_with_preview_url(const events::post_requested& event)
{
    return event.text + "\n" + event.preview_url.value_or("");
}

void publish_post_event(
    db::transaction& tx, const requested_placement& placement, const events::post_requested& event)
{
    const auto content = text_with_preview_url(event);
    if (content == placement.requested_content &&
        (placement.state != placement_state::requested || event.not_after == placement.not_after))
        return;
    tx.exec(update_placement_request, placement.placement_id, content, event.not_after);
    outbox::add(tx, "publisher", event);
}

void reject_edit(db::transaction& tx, const post& post, const requested_placement& placement,
    const events::post_requested& event, base::time_point now)
{
    if (text_with_preview_url(event) == placement.requested_content)
        return;
    if (db::get<bool>(tx.exec(update_placement_edit_refused, placement.placement_id)[0], "is_new_problem"))
        notify_delivery_problem(tx, post, placement.state, placement.channel_id, now);
}

void save_placement_facts(db::transaction& tx, const requested_placement& placement, const post_facts& facts,
    bool is_gone, bool follows_facts)
{
    tx.exec(update_placement_facts, placement.placement_id, facts_to_json(facts).dump(), is_gone,
        follows_facts, facts.starts_at);
}

// An announcement is pointless after the event has started. But a post that was scheduled for after the start, such as
// "We are live" or "The recording is ready", is still sent.
bool is_scheduled_after_start(const post& post, const post_facts& approved)
{
    return approved.starts_at && *approved.starts_at <= post.send_at;
}

// Placeholders follow the facts. A price or date that the author has typed does not, nor does "We are live".
bool is_contradicted_by_new_facts(const post& post, const post_facts& approved, const post_facts& current)
{
    if (is_scheduled_after_start(post, approved) && approved.starts_at != current.starts_at)
        return true;
    return std::ranges::any_of(post.texts, [&](const std::string& text) {
        const auto confirmed = validate_author_text(text, approved, post.send_at).warnings;
        return std::ranges::any_of(
            validate_author_text(text, current, post.send_at).warnings, [&](const text_finding& warning) {
                return std::ranges::count(confirmed, warning.found, &text_finding::found) == 0;
            });
    });
}

std::optional<send_obstacle> find_obstacle(const post& post, const post_facts& approved,
    const std::optional<post_facts>& current, base::time_point now, bool is_late)
{
    if (const auto starts_at = current ? current->starts_at : approved.starts_at;
        starts_at && *starts_at <= now && !is_scheduled_after_start(post, approved))
        return send_obstacle::show_began;
    if (current && current->is_cancelled)
        return send_obstacle::show_cancelled;
    if (is_late && post.late_policy == late_action::skip)
        return send_obstacle::late_skipped;
    if (!current)
        return send_obstacle::subject_gone;
    auto changes = changed_material_facts(approved, *current);
    if (is_scheduled_after_start(post, approved) && current->prices.empty()) // the sale has ended by itself
        std::erase(changes, material_fact::price);
    if (!changes.empty() &&
        (!post.skips_reapproval || is_contradicted_by_new_facts(post, approved, *current)))
        return send_obstacle::facts_changed;
    return is_late && post.late_policy == late_action::ask ? std::optional(send_obstacle::late)
                                                           : std::nullopt;
}

std::string_view describe_obstacle(send_obstacle obstacle)
{
    using texts::msg;
    switch (obstacle) {
    case send_obstacle::show_began:
        return msg("The post about “{title}” was not published because the event has already started.");
    case send_obstacle::late_skipped:
        return msg("The post about “{title}” missed its scheduled time and was skipped, as you requested.");
    case send_obstacle::subject_gone:
    case send_obstacle::show_cancelled:
        return msg("“{title}” is cancelled or no longer on sale, so the post was not published.");
    case send_obstacle::late:
        return msg("The post about “{title}” missed its scheduled time. Publish it now or cancel it.");
    case send_obstacle::facts_changed:
        break;
    }
    return msg("The price, time or venue of “{title}” has changed since you approved the post. Review the "
               "post and approve it again.");
}

void hold_or_skip_post(db::transaction& tx, post post, send_obstacle obstacle, base::time_point now)
{
    using texts::msg;
    const bool is_held = holds_post(obstacle);
    post.state = is_held ? post_state::held : post_state::done;
    tx.exec(update_post_sending_state, post.post_id, post.state,
        is_held ? std::optional(obstacle) : std::nullopt);
    if (!is_held)
        tx.exec(update_placements_missed, post.post_id, obstacle);
    notify_approvers(tx, post,
        events::notification_requested(events::sender::school(), {},
            "stopped/" + base::to_string(post.post_id) + "/" + base::to_iso8601(now),
            obstacle == send_obstacle::facts_changed ? msg("A post is awaiting approval")
                                                     : msg("A post was not published"),
            describe_obstacle(obstacle), {{"title", post.subject_title}}));
}

} // namespace

sending_work poll_sending_work(db::transaction& tx)
{
    return db::read<sending_work>(tx.exec(select_sending_work)[0]);
}

std::vector<base::uuid> list_due_posts(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_due_posts), "post_id");
}

void dispatch_due_post(db::transaction& tx, const publish_context& ctx, const base::uuid& post_id)
{
    const auto post = lock_post(tx, post_id);
    const auto due = tx.exec(select_due_post, post_id);
    if (!post || due.empty())
        return;
    tx.exec(update_post_sending_state, post_id, post_state::done, std::optional<std::string>());
    if (!db::get<bool>(due[0], "has_waiting"))
        return;
    const auto now = db::get<base::time_point>(due[0], "now");
    const auto late_at = db::get<base::time_point>(due[0], "late_at");
    const auto current = load_post_facts(tx, post->subject_kind, post->subject_id, post->course_id);
    const auto approved = db::get<std::string>(due[0], "approved_facts");
    const auto obstacle = find_obstacle(
        *post, approved.empty() ? post_facts() : parse_stored_facts(approved), current, now, late_at <= now);
    metrics::get_counter("coursegate_posts_due_total", "Due posts processed, by outcome",
        {{"outcome", std::string(obstacle ? base::name_of(*obstacle) : "requested")}})
        .increment();
    if (obstacle || !current) {
        hold_or_skip_post(tx, *post, obstacle.value_or(send_obstacle::subject_gone), now);
        return;
    }
    for (const auto& channel_id :
        db::column<base::uuid>(tx.exec(update_placements_forbidden, post_id), "channel_id"))
        notify_delivery_problem(tx, *post, placement_state::refused, channel_id, now);
    auto not_after = current->starts_at > now ? current->starts_at : std::nullopt;
    if (post->late_policy != late_action::send)
        not_after = std::min(late_at, not_after.value_or(late_at));
    const auto requested_rows =
        tx.exec(update_placements_requested, post_id, facts_to_json(*current).dump(), not_after);
    for (const auto& placement : db::read_all<requested_placement>(requested_rows)) {
        publish_post_event(tx, placement, build_post_event(ctx, *post, placement, current));
        save_placement_facts(tx, placement, *current, /*is_gone=*/false, /*follows_facts=*/true);
    }
}

std::vector<base::uuid> list_outdated_posts(db::transaction& tx, bool compares_facts)
{
    return db::column<base::uuid>(tx.exec(select_outdated_posts, compares_facts), "post_id");
}

void sync_outdated_placements(db::transaction& tx, const publish_context& ctx, const base::uuid& post_id)
{
    const auto post = lock_post(tx, post_id);
    if (!post)
        return;
    const auto current = load_post_facts(tx, post->subject_kind, post->subject_id, post->course_id);
    // Hold a scheduled post as soon as its facts change, so that there is time to approve it again.
    for (const auto& row : tx.exec(select_scheduled_post, post_id)) {
        const auto now = db::get<base::time_point>(row, "now");
        const auto approved = parse_stored_facts(db::get<std::string>(row, "approved_facts"));
        if (find_obstacle(*post, approved, current, now, /*is_late=*/false) == send_obstacle::facts_changed)
            hold_or_skip_post(tx, *post, send_obstacle::facts_changed, now);
    }
    const auto json = current ? std::optional(facts_to_json(*current).dump()) : std::nullopt;
    for (const auto& row : tx.exec(select_outdated_placements, post_id, json)) {
        const auto placement = db::read<requested_placement>(row);
        const auto now = db::get<base::time_point>(row, "now");
        const auto last = parse_stored_facts(placement.latest_subject_facts);
        // The sale and the show end by themselves: after the start, only a new time or a cancellation causes an edit.
        const bool is_past = last.starts_at && *last.starts_at <= now &&
                             (!current || (current->starts_at == last.starts_at &&
                                              current->is_cancelled == last.is_cancelled));
        auto event = build_post_event(ctx, *post, placement, is_past ? last : current);
        // An edit never sends a post. If the post is not published yet, the bot reports it as missed, and
        // dispatch_due_post() evaluates it again with the new facts.
        if (placement.state != placement_state::requested || !current ||
            !changed_material_facts(last, *current).empty())
            event.not_after = now;
        const bool has_changes = !is_past || db::get<bool>(row, "is_stale");
        if (has_changes && db::get<bool>(row, "is_channel_gone") && !event.is_withdrawn)
            reject_edit(tx, *post, placement, event, now);
        else if (has_changes)
            publish_post_event(tx, placement, event);
        // Keep following a show that has ended, because one that did not take place may still get a new date.
        save_placement_facts(tx, placement, current.value_or(last), /*is_gone=*/!current,
            /*follows_facts=*/!event.is_withdrawn);
    }
    tx.exec(update_placements_fresh, post_id);
}

} // namespace coursegate::publisher
