#include "storage/lifecycle/course_copies.hpp"

#include "domain/catalog/course_copy.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/access_rules.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/key_owners.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/subscription_requests.hpp"
#include "storage/catalog/unlock_dates.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(lesson_copy, (), (course_id, lesson_id, is_running, replaces_archived, is_newer))

namespace {

constexpr db::statement update_copy_source{"catalog.update_copy_source", R"(
    update catalog.courses c set pending_copy_from = s.course_id, original_course_id = coalesce(s.original_course_id, s.course_id),
      free_lessons_subscription_code = s.free_lessons_subscription_code, pending_copy_shift_days = $3
    from catalog.courses s where c.course_id = $1 and s.course_id = $2)"};

constexpr db::statement copy_subscriptions{"catalog.copy_subscriptions", R"(
    insert into catalog.subscriptions as own (course_id, subscription_code, kind, is_created)
    select $1, subscription_code, kind, is_created from catalog.subscriptions where course_id = $2
    on conflict (course_id, subscription_code) do update set kind = coalesce(excluded.kind, own.kind), is_created = excluded.is_created)"};

constexpr db::statement select_paywalled{
    "catalog.select_paywalled", "select from access.v_reserved_courses where course_id = any ($1)"};

constexpr db::statement select_dated{
    "catalog.select_dated", "select from catalog.unlock_dates where course_id = any ($1) limit 1"};

constexpr db::statement claim_due_copy{"catalog.claim_due_copy", R"(
    with due as (select course_id, pending_copy_from from catalog.courses c where pending_copy_from is not null
      and exists (select from learning.v_structure s where s.course_id = c.course_id) limit 1 for update skip locked)
    update catalog.courses c set pending_copy_from = null from due where c.course_id = due.course_id
    returning due.course_id, due.pending_copy_from, c.pending_copy_shift_days)"};

constexpr db::statement copy_lesson_settings{"catalog.copy_lesson_settings", R"(
    with matches as (select $2::bigint as course_id, * from unnest($3::bigint[], $4::bigint[]) m (lesson_id, copy_id)),
      origins as (insert into catalog.lesson_origins (course_id, lesson_id, origin_id)
        select $1, copy_id, coalesce(origin_id, lesson_id) from matches left join catalog.lesson_origins using (course_id, lesson_id)
        on conflict (course_id, lesson_id) do update set origin_id = excluded.origin_id, is_by_video = false),
      descriptions as (insert into catalog.lesson_descriptions (course_id, lesson_id, description)
        select $1, copy_id, description from catalog.lesson_descriptions join matches using (course_id, lesson_id) on conflict do nothing)
    insert into catalog.free_lessons (course_id, lesson_id)
    select $1, copy_id from catalog.free_lessons join matches using (course_id, lesson_id) on conflict do nothing)"};

// A deleted lesson is succeeded by the one to which its video was moved.
constexpr db::statement select_lesson_copies{"catalog.select_lesson_copies", R"(
    select c.course_id, coalesce(n.successor_id, s.lesson_id) as lesson_id, is_running,
      is_running and asked.archived_at is not null as replaces_archived, k.is_newer
    from catalog.courses asked left join catalog.lesson_origins own on own.course_id = asked.course_id and own.lesson_id = $2
    join catalog.other_cohorts k on k.course_id = asked.course_id join catalog.courses c on c.course_id = k.other_id
    join learning.v_structure s on s.course_id = c.course_id
    left join catalog.lesson_origins o on (o.course_id, o.lesson_id) = (s.course_id, s.lesson_id)
    left join catalog.v_lesson_successors n on (n.course_id, n.lesson_id) = (s.course_id, s.lesson_id),
    lateral (select c.state = 'connected' and coalesce(c.access_until > now(), true) as is_running) r
    where asked.course_id = $1 and coalesce(o.origin_id, s.lesson_id) = coalesce(own.origin_id, $2)
    order by c.connected_at desc, s.is_removed, 2)"};

// Skips the lessons and videos that the author has attached since the copy was started.
std::vector<media_part> copied_videos(
    std::vector<media_part> original, const std::vector<media_part>& attached, const lesson_matches& matches)
{
    std::vector<media_part> out;
    for (auto& video : original) {
        const auto copy = matches.find(video.lesson_id);
        if (copy != matches.end() && std::ranges::none_of(attached, [&](const media_part& a) {
                return a.lesson_id == copy->second.id || a.boom_media == video.boom_media;
            }))
            out.push_back({copy->second.id, video.part, std::move(video.boom_media),
                std::move(video.subscription_code), std::move(video.title)});
    }
    return out;
}

int days_to_shift(db::transaction& tx, std::int64_t source_id, const std::string& first_unlock_date)
{
    const auto dates = dates_in_course(load_unlock_dates(tx, source_id), load_course_lessons(tx, source_id));
    if (dates.empty())
        return 0;
    if (first_unlock_date.empty())
        throw validation_error("first_unlock_date",
            texts::msg("That course has unlock dates. Select the day of the first one in the copy."));
    const auto first = std::ranges::min(dates, {}, &unlock_date_entry::not_before);
    // Reject a day in the past: a copy is saved without a preview, and the videos that a mistyped year unlocks would
    // stay unlocked.
    if (site::calendar_days_until(base::now(), first.time_zone, first_unlock_date, "first_unlock_date") < 0)
        throw validation_error("first_unlock_date",
            texts::msg(
                "That day has already passed. Select today or a later day. You can move the dates afterwards."));
    return site::calendar_days_until(
        first.not_before, first.time_zone, first_unlock_date, "first_unlock_date");
}

// Keeps the dates that the author has set since the copy was started.
void copy_unlock_dates(
    db::transaction& tx, const actor& by, std::int64_t copy_id, const course_calendar& copied)
{
    auto dates = load_unlock_dates(tx, copy_id);
    for (const auto& date : copied)
        if (find_unlock_date(dates, date.scope, date.scope_id) == nullptr)
            dates.push_back(date);
    put_unlock_dates(tx, by, copy_id, dates);
}

} // namespace

const db::due_condition course_copy_is_due{std::chrono::seconds(1), R"(
    exists (select from catalog.courses c where pending_copy_from is not null
      and exists (select from learning.v_structure s where s.course_id = c.course_id)))"};

course_settings with_copied_settings(db::transaction& tx, const base::keyring& keys, const actor& by,
    std::int64_t source_id, course_settings desired)
{
    const auto source = require_course(tx, source_id, "copy_from");
    const auto own = load_own_keys(tx, keys, by, source);
    if (!desired.stepik_client_id && !desired.stepik_client_secret) {
        desired.stepik_client_id = own.stepik_client_id;
        desired.stepik_client_secret = own.stepik_client_secret;
    }
    if (!desired.boomstream_api_key)
        desired.boomstream_api_key = own.boomstream_api_key;
    desired.default_subscription = desired.default_subscription.value_or(source.default_subscription);
    desired.sweep_interval_seconds = desired.sweep_interval_seconds.value_or(source.sweep_interval_seconds);
    desired.contact = desired.contact.value_or(source.contact);
    desired.unlock_on_review = desired.unlock_on_review.value_or(source.unlock_on_review);
    return desired;
}

bool has_paywalled_course(db::transaction& tx, const std::vector<std::int64_t>& course_ids)
{
    return !tx.exec(select_paywalled, course_ids).empty();
}

bool has_dated_course(db::transaction& tx, const std::vector<std::int64_t>& course_ids)
{
    return !tx.exec(select_dated, course_ids).empty();
}

void start_course_copy(db::transaction& tx, const actor& by, std::int64_t source_id, const course& copy,
    bool is_new, bool may_drop_paywall, const std::string& first_unlock_date)
{
    if (!is_new)
        throw invalid("copy_from", "Settings can be copied only when a course is first connected.");
    if (!may_drop_paywall && has_paywalled_course(tx, {source_id}))
        throw validation_error("copy_without_paywall",
            texts::msg(
                "That course requires a purchase, but its copy will not. Confirm that students of the copy get the videos without paying."));
    tx.exec(update_copy_source, copy.id, source_id, days_to_shift(tx, source_id, first_unlock_date));
    write_audit(
        tx, by, "course.copy", "course/" + std::to_string(copy.id), nullptr, {{"copy_from", source_id}});
    tx.exec(copy_subscriptions, copy.id, source_id);
    // Sales permissions need no copy: they hold in all courses of the author who gave them.
    for (const auto& member : list_team_members(tx, source_id, std::nullopt))
        if (member.has_joined)
            set_member_permissions(tx, by, std::nullopt, copy.id, member.user_id, member.editable_permissions,
                non_member_policy::add);
}

void finish_course_copy(db::transaction& tx)
{
    const auto due = tx.exec(claim_due_copy);
    if (due.empty())
        return;
    actor by;
    by.principal = service_name;
    by.request_id = base::to_string(base::new_uuid());
    const auto copy = require_course(tx, db::get<std::int64_t>(due[0], "course_id"), "course_id");
    const auto source_id = db::get<std::int64_t>(due[0], "pending_copy_from");
    const auto original = load_course_lessons(tx, source_id);
    const auto copied = load_course_lessons(tx, copy.id);
    const auto matches = match_copied_lessons(original, copied);
    for (const auto& rule :
        copied_rules(load_access_rules(tx, source_id), original, copied, matches, copy.id))
        put_rule(tx, by, copy, rule);
    copy_unlock_dates(tx, by, copy.id,
        copied_dates(load_unlock_dates(tx, source_id), original, copied, matches,
            db::get<int>(due[0], "pending_copy_shift_days")));
    std::vector<std::int64_t> original_ids, copy_ids;
    for (const auto& [id, l] : matches) {
        original_ids.push_back(id);
        copy_ids.push_back(l.id);
    }
    tx.exec(copy_lesson_settings, copy.id, source_id, original_ids, copy_ids);
    if (!copy.free_lessons_subscription_code && !free_lesson_status_of(tx, copy.id).ticked.empty())
        request_subscription(tx, copy.id, subscription_audience::visitors);
    put_media(tx, by, copy,
        copied_videos(load_course_media(tx, source_id), load_course_media(tx, copy.id), matches),
        /*whole_lesson=*/std::nullopt, /*dry_run=*/false);
}

std::vector<lesson_copy> list_lesson_copies(
    db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    return db::read_all<lesson_copy>(tx.exec(select_lesson_copies, course_id, lesson_id));
}

} // namespace coursegate::web_gateway
