#include "storage/editor/post_editing.hpp"

#include "domain/facts/placeholder_rendering.hpp"
#include "storage/editor/post_list_queries.hpp"
#include "storage/editor/pre_approval_checks.hpp"
#include "storage/facts/post_facts.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <tuple>

namespace coursegate::publisher {
namespace {

using texts::msg;

// Serializes two requests that create the same post.
constexpr db::statement lock_post_id{
    "posts.lock_post_id", "select pg_advisory_xact_lock(hashtextextended('post/' || $1::text, 0))"};
constexpr db::statement upsert_post{"posts.upsert_post", R"(
    insert into posts (post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts, ai_generated_texts,
      ad_label, has_poster, skips_reapproval, send_at, late_policy, created_by)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15)
    on conflict (post_id) do update set subject_title = $5, locale = $6, time_zone = $7, texts = $8, ai_generated_texts = $9,
      ad_label = $10, has_poster = $11, skips_reapproval = $12, send_at = $13, late_policy = $14, revision = posts.revision + 1,
      state = 'draft', hold_reason = null, approved_facts = null, approved_by = null, approved_at = null
    returning *)"};
// A placement that was rejected or missed gets a new id: telegram-bot sends each id once.
constexpr db::statement delete_unwanted_placements{"posts.delete_unwanted_placements",
    "delete from placements where post_id = $1 and (state <> 'waiting' or channel_id <> all ($2::uuid[]))"};
constexpr db::statement insert_placements{"posts.insert_placements",
    "insert into placements (post_id, channel_id) select $1, unnest($2::uuid[]) on conflict (post_id, channel_id) do nothing"};
// Half of the channels get each variant, at random. A channel that has had one of the same two texts more often gets
// the other. `to_first` is how many more times a channel has had variant 1 than variant 2. `side` is positive in the
// half with the higher values, and 0 for the middle one of an odd number.
constexpr db::statement assign_variants{"posts.assign_variants", R"(
    with leaning as (
      select l.placement_id, (
        select coalesce(sum(3 - 2 * o.text_variant_number), 0) from posts q join placements o using (post_id)
        where q.post_id <> p.post_id and q.subject_kind = p.subject_kind and q.subject_id = p.subject_id
          and q.course_id = p.course_id and q.texts = p.texts and q.state in ('approved', 'done')
          and o.channel_id = l.channel_id and o.state not in ('refused', 'missed')) as to_first
      from posts p join placements l using (post_id) where p.post_id = $1 and cardinality(p.texts) = 2),
    dealt as (
      select placement_id, 2 * row_number() over (order by to_first, random()) - count(*) over () - 1 as side,
        sum(to_first) over () as all_to_first
      from leaning)
    update placements l set text_variant_number = case when exists (select from dealt
      where placement_id = l.placement_id and (side > 0 or side = 0 and all_to_first > 0)) then 2 else 1 end
    where post_id = $1)"};
constexpr db::statement update_post_approved{"posts.update_post_approved", R"(
    update posts set state = 'approved', hold_reason = null, approved_facts = $2::jsonb, approved_by = $3,
      approved_at = now(), subject_title = $4, send_at = case when $5 then send_at else greatest(send_at, now()) end
    where post_id = $1 returning *)"};
constexpr db::statement update_post_cancelled{"posts.update_post_cancelled", R"(
    update posts set state = 'cancelled', hold_reason = null, revision = revision + 1 where post_id = $1 returning *)"};
constexpr db::statement copy_post_image{"posts.copy_post_image", R"(
    insert into pictures (post_id, picture_id, jpeg, is_ai_generated)
    select $2, picture_id, jpeg, is_ai_generated from pictures where post_id = $1 on conflict do nothing)"};
constexpr db::statement select_edited_courses{"posts.select_edited_courses", R"(
    select c.course_id from placements l join posts p using (post_id) join telegram.v_channels c using (channel_id)
    where post_id = $1 and l.state <> 'withdrawn' and may_post_in(p, channel_id))"};
constexpr db::statement delete_old_posts{"posts.delete_old_posts", R"(
    delete from posts where post_id in (select post_id from posts
      where send_at < now() - case when state <> 'draft' or post_id in (select post_id from text_exports)
        then interval '2 years' else interval '180 days' end
      limit 5000))"};

site::request_error post_conflict_error(std::string field, std::string_view text, bool is_outdated = false)
{
    const input::error_message error_text{std::string(text), {}};
    site::request_error out(is_outdated ? site::error_kind::outdated : site::error_kind::conflict,
        is_outdated ? site::slug::outdated : std::string_view("post_closed"), error_text.in_english(),
        std::move(field));
    out.set_user_message(error_text);
    return out;
}

void require_not_cancelled(const post& post)
{
    if (post.state == post_state::cancelled)
        throw post_conflict_error("id", msg("This post was cancelled. Copy it to schedule it again."));
}

void require_revision(const post& post, int expected_revision)
{
    if (expected_revision != post.revision)
        throw post_conflict_error("revision",
            msg("The post has been edited since you opened it. Review it before you continue."),
            /*is_outdated=*/true);
}

const post_facts& require_current_facts(const post_review& review)
{
    if (!review.current)
        throw post_conflict_error("subject_id",
            msg("The promoted item has ended or is no longer on sale, so this post cannot be approved or "
                "edited."));
    return *review.current;
}

// A plain post has no subject, so lists show its first words.
std::string title_in_lists(const post& post, const post_facts& facts)
{
    return facts.has_subject()
               ? facts.title
               : input::shorten(input::clean_text(site::markdown_to_text(post.texts.at(0))), 60);
}

std::string text_field_name(std::size_t index)
{
    return "texts[" + std::to_string(index) + "]";
}

std::optional<base::uuid> user_id_of(const site::visitor& viewer)
{
    return viewer.user_id.is_nil() ? std::nullopt : std::optional(viewer.user_id);
}

// Cleans the request, and checks what needs no database. A text may be saved while it is too long to be approved.
void validate_post_input(post_input& params)
{
    auto& fields = params.fields;
    if (fields.texts.empty() || fields.texts.size() > 2)
        throw site::invalid("texts", "A post must have one or two text variants.");
    for (std::size_t i = 0; i < fields.texts.size(); ++i)
        fields.texts[i] = site::validate_plain_text(fields.texts[i], text_field_name(i), max_source_length);
    if (fields.texts.size() == 2 && fields.texts[0] == fields.texts[1])
        throw site::validation_error(
            text_field_name(1), msg("The two variants are identical. Edit or delete the second one."));
    fields.ad_label = site::validate_form_line(fields.ad_label, "ad_label", max_ad_label_length);
    fields.locale = site::validate_locale(fields.locale, "locale");
    if (!site::is_time_zone(fields.time_zone))
        throw site::invalid("time_zone", "Must be an IANA time zone, such as Europe/Moscow.");
    if (params.send_at > base::now() + std::chrono::days(366))
        throw site::validation_error("send_at", msg("Select a time within the next year."));
    std::ranges::sort(params.channel_ids);
    params.channel_ids.erase(
        std::unique(params.channel_ids.begin(), params.channel_ids.end()), params.channel_ids.end());
    if (params.channel_ids.size() > max_channels_per_post)
        throw site::validation_error("channel_ids", msg("Select up to {max} channels."),
            {{"max", std::to_string(max_channels_per_post)}});
}

bool has_same_content(const post& left, const post& right)
{
    return std::tie(left.texts, left.ad_label, left.has_poster) ==
           std::tie(right.texts, right.ad_label, right.has_poster);
}

bool has_same_schedule(const post_input& params, const post_input& stored)
{
    const auto& [new_fields, old_fields] = std::tie(params.fields, stored.fields);
    const bool is_same_time =
        params.send_at ? params.send_at == stored.send_at && new_fields.time_zone == old_fields.time_zone
                       : old_fields.send_at <= base::now();
    return is_same_time && params.channel_ids == stored.channel_ids &&
           std::tie(new_fields.locale, new_fields.late_policy, new_fields.skips_reapproval) ==
               std::tie(old_fields.locale, old_fields.late_policy, old_fields.skips_reapproval);
}

post store_post(db::transaction& tx, const post& edited, const std::optional<base::uuid>& author = {})
{
    return db::read<post>(tx.exec(upsert_post, edited.post_id, edited.course_id, edited.subject_kind,
        edited.subject_id, edited.subject_title, edited.locale, edited.time_zone, edited.texts,
        edited.ai_generated_texts, edited.ad_label, edited.has_poster, edited.skips_reapproval,
        edited.send_at, edited.late_policy, author)[0]);
}

void set_post_channels(
    db::transaction& tx, const base::uuid& post_id, const std::vector<base::uuid>& channel_ids)
{
    tx.exec(delete_unwanted_placements, post_id, channel_ids);
    tx.exec(insert_placements, post_id, channel_ids);
}

enum class channel_use
{
    draft,
    sending
};

// A draft may keep a channel that `viewer` can't use. An unknown channel and that of another author get the same
// response.
void check_post_channels(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id,
    const std::vector<base::uuid>& channel_ids, channel_use use)
{
    const auto choices = list_channel_choices(tx, site::rights_of(viewer).editable_courses(), post_id);
    for (const auto& id : channel_ids) {
        const auto found = std::ranges::find(choices, id, &channel_choice::channel_id);
        if (found == choices.end() || (use == channel_use::sending && !found->is_usable))
            throw site::validation_error("channel_ids",
                msg("You cannot post in one of these channels right now. Deselect it or check the bot "
                    "permissions there."));
    }
}

// Editing a published post needs the permission for each channel that the edit can reach, also by a retry. A channel
// that is no longer connected does not block the edit: it keeps the old text.
void require_edit_permission(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id)
{
    const auto rights = site::rights_of(viewer);
    for (const auto id : db::column<std::int64_t>(tx.exec(select_edited_courses, post_id), "course_id"))
        if (!rights.can_edit(id))
            throw site::validation_error("channel_ids",
                msg("This post also uses a channel of another course. Only someone with the sales permission "
                    "for both courses can edit it."));
}

post update_published_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const post& before, const post_input& params)
{
    if (!params.is_approved_next)
        throw post_conflict_error(
            "approve", msg("The post is already published. Approve the changes or unpublish it."));
    if (params.fields.texts.size() != before.texts.size())
        throw post_conflict_error(
            "texts", msg("The post is already published, so variants cannot be added or removed."));
    require_edit_permission(tx, viewer, before.post_id); // while the post still names its approver
    auto edited = before;
    std::tie(edited.texts, edited.ad_label, edited.has_poster) =
        std::tie(params.fields.texts, params.fields.ad_label, params.fields.has_poster);
    edited = store_post(tx, edited);
    audit_post(tx, by, "post.correct", &before, edited);
    return edited;
}

} // namespace

post_input to_post_input(db::transaction& tx, const post& post)
{
    post_input out{post, post.send_at};
    for (const auto& l : list_placements(tx, post.post_id))
        out.channel_ids.push_back(l.channel_id);
    std::ranges::sort(out.channel_ids);
    return out;
}

post save_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by, post_input params)
{
    auto& fields = params.fields;
    // The nil id stands for every unsaved post, so all their posters would show this post's image.
    if (fields.post_id.is_nil())
        throw site::not_found("Post not found.");
    tx.exec(lock_post_id, fields.post_id);
    const bool is_new = fields.revision == 0 && !find_post(tx, fields.post_id);
    const auto before = is_new ? std::nullopt : std::optional(lock_editable_post(tx, viewer, fields.post_id));
    if (before)
        std::tie(fields.course_id, fields.subject_kind, fields.subject_id, fields.ai_generated_texts) =
            std::tie(before->course_id, before->subject_kind, before->subject_id, before->ai_generated_texts);
    site::require_can_edit(site::rights_of(viewer), fields.course_id, "course_id");
    validate_post_input(params);
    if (before) {
        require_not_cancelled(*before);
        const bool was_published = is_published(tx, fields.post_id);
        const bool is_same_schedule = has_same_schedule(params, to_post_input(tx, *before));
        // A post that is done and not published has failed everywhere, and saving it tries again.
        const bool reopens = !was_published && fields.revision == before->revision &&
                             (before->state == post_state::done ||
                                 (before->state == post_state::approved && params.resets_approval));
        if (has_same_content(fields, *before) && is_same_schedule && !reopens)
            return *before;
        require_revision(*before, fields.revision);
        if (was_published && !is_same_schedule)
            throw post_conflict_error(
                "send_at", msg("The post is already published, so its time and channels cannot be changed."));
        if (was_published)
            return update_published_post(tx, viewer, by, *before, params);
    }
    else if (count_posts(tx, std::vector{fields.course_id}, base::time_point::min(),
                 base::time_point::max()) >= max_posts_per_course)
        throw site::limit_reached("course_id",
            {std::string(
                 msg("A course can have up to {max} posts. Posts are deleted two years after their scheduled "
                     "date.")),
                {{"max", std::to_string(max_posts_per_course)}}});
    fields.subject_title =
        title_in_lists(fields, require_current_facts(check_post_facts_and_texts(tx, fields)));
    check_post_channels(tx, viewer, fields.post_id, params.channel_ids, channel_use::draft);
    fields.send_at = params.send_at.value_or(base::now());
    auto saved = store_post(tx, fields, user_id_of(viewer));
    set_post_channels(tx, fields.post_id, params.channel_ids);
    audit_post(tx, by, before ? "post.change" : "post.create", before ? &*before : nullptr, saved);
    return saved;
}

post apply_generated_text(db::transaction& tx, const site::actor& by, const post& post,
    int text_variant_number, const std::string& text)
{
    require_not_cancelled(post);
    if (is_published(tx, post.post_id))
        throw post_conflict_error(
            "id", msg("The post is already published. Approve the changes or unpublish it."));
    auto params = to_post_input(tx, post);
    auto& next = params.fields;
    const auto index = static_cast<std::size_t>(std::clamp(text_variant_number, 1, 2) - 1);
    next.texts.resize(std::max(next.texts.size(), index + 1));
    next.ai_generated_texts.resize(2);
    next.texts[index] = next.ai_generated_texts[index] = text;
    validate_post_input(params);
    if (next.texts == post.texts)
        return post;
    auto saved = store_post(tx, next);
    set_post_channels(tx, post.post_id, params.channel_ids);
    audit_post(tx, by, "post.change", &post, saved);
    return saved;
}

post approve_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const approval& reviewed)
{
    const auto stored = lock_editable_post(tx, viewer, post_id);
    require_not_cancelled(stored);
    require_revision(stored, reviewed.revision);
    if (stored.state == post_state::approved || stored.state == post_state::done)
        return stored;
    const auto review = check_post_facts_and_texts(tx, stored);
    const auto& facts = require_current_facts(review);
    if (reviewed.facts_digest && *reviewed.facts_digest != review.facts_digest)
        throw post_conflict_error("facts_digest",
            msg("A price, time or title has just changed. Review the post before you approve it."),
            /*is_outdated=*/true);
    for (std::size_t i = 0; i < review.checks.size(); ++i)
        if (const auto& errors = review.checks[i].errors; !errors.empty()) {
            const auto& error_text = errors.front().sentence;
            throw site::validation_error(
                text_field_name(i), error_text.text, {error_text.values.begin(), error_text.values.end()});
        }
    if (!review.warnings_digest.empty() && !reviewed.confirms_warnings)
        throw site::validation_error("confirms_warnings",
            msg("A price or date in the text may be wrong. Review and confirm the flagged text on the post page."));
    const bool was_published = is_published(tx, post_id);
    if (was_published)
        require_edit_permission(tx, viewer, post_id);
    else {
        const auto channel_ids = to_post_input(tx, stored).channel_ids;
        if (channel_ids.empty())
            throw site::validation_error("channel_ids", msg("Select at least one channel."));
        check_post_channels(tx, viewer, post_id, channel_ids, channel_use::sending);
        tx.exec(assign_variants, post_id);
    }
    auto approved = db::read<post>(tx.exec(update_post_approved, post_id, facts_to_json(facts).dump(),
        user_id_of(viewer), title_in_lists(stored, facts), was_published)[0]);
    audit_post(tx, by, "post.approve", &stored, approved);
    return approved;
}

post copy_post(db::transaction& tx, const site::visitor& viewer, const site::actor& by,
    const base::uuid& post_id, const base::uuid& copy_id)
{
    const auto original = lock_editable_post(tx, viewer, post_id);
    if (find_post(tx, copy_id))
        return load_visible_post(tx, viewer, copy_id);
    post_input params{original};
    params.fields.post_id = copy_id;
    params.fields.revision = 0;
    const auto past_days = std::chrono::floor<std::chrono::days>(base::now() - original.send_at).count();
    const auto next = std::chrono::floor<std::chrono::minutes>(original.send_at) +
                      std::chrono::days(std::max<std::int64_t>(past_days, 0) + 1);
    params.send_at = next + std::chrono::minutes(site::offset_of_zone(original.time_zone, original.send_at) -
                                                 site::offset_of_zone(original.time_zone, next));
    for (const auto& c : list_channel_choices(tx, site::rights_of(viewer).editable_courses(), post_id))
        if (c.is_placed && c.is_usable)
            params.channel_ids.push_back(c.channel_id);
    auto copy = save_post(tx, viewer, by, std::move(params));
    tx.exec(copy_post_image, post_id, copy_id);
    return copy;
}

post cancel_post(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& post_id)
{
    auto stored = lock_editable_post(tx, viewer, post_id);
    if (stored.state == post_state::cancelled)
        return stored;
    auto cancelled = db::read<post>(tx.exec(update_post_cancelled, post_id)[0]);
    audit_post(tx, by, is_published(tx, post_id) ? "post.withdraw" : "post.cancel", &stored, cancelled);
    return cancelled;
}

void purge_posts(db::transaction& tx)
{
    tx.exec(delete_old_posts);
}

} // namespace coursegate::publisher
