#include "storage/audits/audits.hpp"
#include "storage/videos/video_metadata.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/audit_completed.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"
#include "storage/audits/external_buyers.hpp"
#include "storage/audits/lost_codes.hpp"
#include "storage/calls/device_activations.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/courses/seen_subscriptions.hpp"
#include "storage/planning/grant_events.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/students/student_locks.hpp"
#include "storage/videos/free_videos.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(
    local_buyer, (), (buyer_id, user_id, state, is_settled, ends_at, activations_left, max_activations))

using db::get;

namespace {

// $1 request, $2 course, $3 only report, $4 the most repairs allowed, $5 who requested it
constexpr db::statement insert_audit{"access.insert_audit", R"(
    insert into audits (request_id, course_id, dry_run, max_repairs, actor)
    values ($1, $2, $3, $4, $5)
    on conflict do nothing)"};

constexpr db::statement insert_daily_audits{"access.insert_daily_audits", R"(
    insert into audits (request_id, course_id, dry_run, max_repairs, actor, scheduled_date)
    select gen_random_uuid(), c.course_id, true, 0, 'daily audit', current_date
    from catalog.v_courses c
    where (
        c.state = 'connected'
        or c.course_id not in (table catalog.v_ended_courses) and c.course_id in (table courses_with_grants)
      )
      and c.boomstream_api_key_ciphertext is not null
      and c.connected_at < now() - interval '1 day'
      and not exists (
        select from audits a
        where a.course_id = c.course_id
          and a.scheduled_date is not null
          and a.dry_run
          and case
            when a.state = 'failed' then a.requested_at > now() - interval '1 hour'
            else a.requested_at > now() - interval '23 hours' or a.scheduled_date = current_date
          end
      )
    on conflict do nothing)"};

constexpr db::statement claim_audit{"access.claim_audit", R"(
    with next as (
      select request_id
      from audits
      where state = 'waiting' or (state = 'running' and claimed_until < now())
      order by requested_at
      limit 1
      for update skip locked
    )
    update audits a
    set state = 'running',
        started_at = coalesce(a.started_at, now()),
        claimed_until = now() + $1::bigint * interval '1 second',
        claim_count = a.claim_count + 1
    from next
    where a.request_id = next.request_id
    returning a.request_id, a.course_id, a.dry_run, a.max_repairs, a.actor,
      a.scheduled_date is not null as daily,
      a.claim_count, a.repaired)"};

constexpr db::statement extend_audit_claim{"access.extend_audit_claim", R"(
    update audits
    set claimed_until = now() + $2::bigint * interval '1 second'
    where request_id = $1 and state = 'running' and claim_count = $3)"};

constexpr db::statement add_repairs{"access.add_repairs", R"(
    update audits
    set repaired = repaired + $2
    where request_id = $1 and state = 'running' and claim_count = $3)"};

constexpr db::statement select_subscriptions{"access.select_subscriptions", R"(
    select distinct code
    from (
      select subscription_code as code
      from buyers
      where course_id = $1
      union
      select coalesce(m.subscription_code, c.default_subscription)
      from catalog.v_lesson_media m
      join catalog.v_courses c using (course_id)
      where m.course_id = $1
      union
      select subscription_code
      from catalog.v_subscriptions
      where course_id = $1
    ) s
    where code is not null
    order by code)"};

constexpr db::statement read_clock{"access.read_clock", "select clock_timestamp() as at"};

// Includes other courses' buyers only if this course's key has seen the subscription. Otherwise an author could name
// somebody else's subscription, get an empty list, and have the audit report and "repair" that author's buyers. An
// `ends_at` of -infinity turns off the expiry check. $1 subscription, $2 when the list was requested, $3 course, $4 the
// course's expiry, $5 the digest of its key.
constexpr db::statement select_local_buyers{"access.select_local_buyers", R"(
    select buyer_id, user_id, state, hash_ciphertext,
      request_deadline is null and settled_at < $2 as is_settled,
      activations_left, max_activations,
      -- Another course may use the same subscription; its own audit checks its buyers' expiry.
      -- An expiry that has not been sent to Boomstream is also skipped: it has its own call.
      case
        when course_id <> $3 or extend then '-infinity'
        when own.access_until is null then $4::timestamptz
        else ends_at
      end as ends_at -- a student with a personal expiry: the date that the plan has given the buyer
    from buyers
    left join accounts.v_student_expiries own using (user_id, course_id)
    where subscription_code = $1
      and hash_ciphertext <> ''
      and (
        course_id = $3
        or exists (
          select from seen_subscriptions s
          where s.course_id = $3 and s.subscription_code = $1 and s.key_digest = $5
        )
      ))"};

constexpr db::statement take_list_permit{"access.take_list_permit", R"(
    insert into subscription_lists as l (subscription_code, next_at)
    values ($1, now() + interval '5 seconds')
    on conflict (subscription_code) do update
    set next_at = excluded.next_at
    where l.next_at <= now())"};

// Marks missing buyers as gone, so that each is added again with the student's current code. The grants stay
// confirmed and move to the new buyer.
constexpr db::statement mark_missing_gone{"access.mark_missing_gone", R"(
    update buyers
    set state = 'gone',
        extend = false,
        due_at = null,
        settled_at = now(),
        reason = 'not in Boomstream''s list'
    where buyer_id = any($1::uuid[]) and state = 'live' and request_deadline is null
    returning user_id)"};

constexpr db::statement extend_buyers{"access.extend_buyers", R"(
    update buyers b
    set extend = true,
        due_at = now(),
        priority = 'backfill',
        settled_at = now(),
        ends_at = case
          when (b.user_id, b.course_id) in (select user_id, course_id from accounts.v_student_expiries) then b.ends_at
          else $2
        end
    where buyer_id = any($1::uuid[]) and state = 'live' and request_deadline is null)"};

// Deletes again a buyer that we deleted and Boomstream still lists, unless the same student has become a buyer with
// that code again. The buyer moves to course $2, whose key has just listed it, because its own course may use another
// project by now.
constexpr db::statement close_again{"access.close_again", R"(
    update buyers b
    set state = 'closing',
        course_id = $2,
        due_at = now(),
        priority = 'backfill',
        settled_at = now()
    where buyer_id = any($1::uuid[])
      and state = 'gone'
      and hash_ciphertext is not null
      and not exists (
        select from buyers o
        where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code
          and o.state <> 'gone'
          and coalesce(o.hash_hmac = b.hash_hmac, true)
      ))"};

// $1 request, $2 missing buyers, $3 extra buyers, $4 wrong expiries, $5 repairs, $6 findings, $7 why the
// audit failed or null, $8 the number of the claim
constexpr db::statement save_audit_result{"access.save_audit_result", R"(
    update audits
    set state = case when $7::text is null then 'done' else 'failed' end,
        missing = $2,
        extra = $3,
        wrong_expiry_count = $4,
        repaired = $5,
        findings = $6::jsonb,
        detail = $7,
        claimed_until = null,
        finished_at = now()
    where request_id = $1 and state = 'running' and claim_count = $8
    returning finished_at)"};

constexpr db::statement insert_daily_repair{"access.insert_daily_repair", R"(
    insert into audits (request_id, course_id, dry_run, max_repairs, actor, scheduled_date)
    select $1, course_id, false, $3, actor, scheduled_date
    from audits
    where request_id = $2
    on conflict do nothing)"};

// Students stay in a former subscription until their videos play in the new one.
constexpr db::statement select_subscription_use{"access.select_subscription_use", R"(
    select
      exists (
        select from catalog.v_lesson_media
        where course_id = $1 and effective_subscription = $2
      )
      or exists (
        select from catalog.v_free_lesson_requests
        where course_id = $1 and subscription_code = $2
      )
      or exists (
        select from buyers b
        join grants g using (user_id, subscription_code)
        where subscription_code = $2 and b.state = 'live' and g.course_id = $1 and g.state = 'confirmed'
      ) as is_used)"};

constexpr db::statement claim_course_to_check{"access.claim_course_to_check", R"(
    update provider_health
    set next_subscription_check_at = now() + interval '3 minutes'
    where course_id = (
      select course_id
      from provider_health
      where next_subscription_check_at <= now()
      order by next_subscription_check_at
      limit 1
      for update skip locked
    )
    returning course_id)"};

constexpr db::statement select_subscriptions_to_check{"access.select_subscriptions_to_check", R"(
    select subscription_code
    from catalog.v_subscriptions
    join catalog.v_courses c using (course_id)
    where course_id = $1
      and (c.state = 'connected' or course_id in (table courses_with_grants))
      and c.course_id not in (table catalog.v_ended_courses))"};

constexpr db::statement insert_gone_finding{"access.insert_gone_finding", R"(
    insert into audit_findings (course_id, kind, subscription_code, detail)
    values ($1, 'subscription_gone', $2, $3)
    on conflict do nothing)"};

constexpr db::statement select_gone_findings{"access.select_gone_findings", R"(
    select subscription_code
    from audit_findings
    where course_id = $1 and kind = 'subscription_gone'
    order by 1)"};

constexpr db::statement recheck_free_videos{"access.recheck_free_videos",
    "update free_videos set due_at = now() where course_id = $1 and subscription_code = $2 and is_wanted"};

constexpr db::statement delete_gone_finding{"access.delete_gone_finding", R"(
    delete from audit_findings
    where course_id = $1 and kind = 'subscription_gone' and subscription_code = $2)"};

// Records how many missing buyers are left unrepaired. The next audit continues with them, and staff may request it at
// once.
constexpr db::statement record_missing{"access.record_missing", R"(
    insert into audit_findings (course_id, kind, buyers)
    values ($1, 'buyers_missing', $2)
    on conflict (course_id, kind, subscription_code) do update
    set buyers = excluded.buyers)"};

// Counts the buyers that audit $2 has found missing although a repair had added them within the last three days. They
// stay reported as missing until an audit finds them in the list.
constexpr db::statement count_lost_again{"access.count_lost_again", R"(
    select count(*)::int as buyers
    from buyers b
    where course_id = $1
      and (state, reason) = ('gone', 'not in Boomstream''s list')
      and settled_at >= (select started_at from audits where request_id = $2)
      and exists (
        select from buyers earlier
        where (earlier.user_id, earlier.subscription_code, earlier.scope, earlier.state, earlier.reason)
            = (b.user_id, b.subscription_code, b.scope, b.state, b.reason)
          and earlier.settled_at between b.created_at - interval '1 day' and b.created_at
          and b.created_at > now() - interval '3 days'
      ))"};

constexpr db::statement delete_missing{
    "access.delete_missing", "delete from audit_findings where course_id = $1 and kind = 'buyers_missing'"};

std::vector<base::uuid> buyer_ids_of_kind(const std::vector<finding>& findings, finding_kind kind)
{
    std::vector<base::uuid> out;
    for (const auto& f : findings)
        if (f.kind == kind && f.can_repair && f.buyer_id)
            out.push_back(*f.buyer_id);
    return out;
}

} // namespace

void add_audit(db::transaction& tx, const audit_request& request)
{
    tx.exec(insert_audit, request.request_id, request.course_id, request.dry_run,
        std::max(0, request.max_repairs), request.actor);
    request_video_checks(tx, request.course_id);
    tx.wake_after_commit(audits_topic);
}

void add_daily_audits(db::transaction& tx)
{
    if (tx.exec(insert_daily_audits).affected_rows() > 0)
        tx.wake_after_commit(audits_topic);
}

std::optional<audit_start> claim_next_audit(
    db::transaction& tx, const base::keyring& keys, std::chrono::seconds claim_duration)
{
    for (;;) {
        const auto rows = tx.exec(claim_audit, static_cast<std::int64_t>(claim_duration.count()));
        if (rows.empty())
            return std::nullopt;
        audit_start out;
        out.request.request_id = get<base::uuid>(rows[0], "request_id");
        out.request.course_id = get<std::int64_t>(rows[0], "course_id");
        out.request.dry_run = get<bool>(rows[0], "dry_run");
        out.request.max_repairs = get<int>(rows[0], "max_repairs");
        out.request.actor = get<std::string>(rows[0], "actor");
        out.request.daily = get<bool>(rows[0], "daily");
        out.request.claim_count = get<int>(rows[0], "claim_count");
        out.request.repaired = get<int>(rows[0], "repaired");

        const auto courses = read_courses(tx);
        const auto course = std::find_if(courses.begin(), courses.end(),
            [&](const course_row& c) { return c.course_id == out.request.course_id; });
        std::string problem;
        if (course == courses.end())
            problem = texts::msg("This course is not connected to this site.");
        else
            (void)decrypt_api_key(keys, *course, problem);
        if (!problem.empty()) {
            audit_result result;
            result.findings = "[]";
            result.repaired = out.request.repaired;
            result.failed = problem;
            finish_audit(tx, out.request, result, /*daily_budget=*/0);
            continue;
        }
        out.course = *course;
        for (const auto& row : tx.exec(select_subscriptions, out.request.course_id))
            out.subscriptions.push_back(get<std::string>(row, "code"));
        return out;
    }
}

bool renew_audit_claim(db::transaction& tx, const audit_request& request, std::chrono::seconds claim_duration)
{
    const auto seconds = static_cast<std::int64_t>(claim_duration.count());
    return tx.exec(extend_audit_claim, request.request_id, seconds, request.claim_count).affected_rows() == 1;
}

bool record_repairs(db::transaction& tx, const audit_request& request, int repairs)
{
    return tx.exec(add_repairs, request.request_id, repairs, request.claim_count).affected_rows() == 1;
}

base::time_point read_database_time(db::transaction& tx)
{
    return get<base::time_point>(tx.exec(read_clock)[0], "at");
}

std::vector<local_buyer> load_local_buyers(db::transaction& tx, const base::keyring& keys,
    const std::string& subscription, const course_row& course, base::time_point requested_at)
{
    std::vector<local_buyer> out;
    int unreadable = 0;
    for (const auto& row : tx.exec(select_local_buyers, subscription, requested_at, course.course_id,
             course.ends_at, key_digest_of(course)))
    {
        auto buyer = db::read<local_buyer>(row);
        auto hash = decrypt_access_code(keys, buyer.buyer_id, db::get_bytes(row, "hash_ciphertext"));
        if (!hash.has_value()) {
            ++unreadable;
            continue;
        }
        buyer.hash = std::move(*hash);
        out.push_back(std::move(buyer));
    }
    if (unreadable > 0)
        log::error("could not decrypt access codes of buyers",
            {{"subscription", subscription}, {"buyers", unreadable}});
    return out;
}

std::vector<finding> compare_buyer_list(db::transaction& tx, const base::keyring& keys,
    const course_row& course, const std::string& subscription, const std::vector<listed_buyer>& listed,
    base::time_point requested_at)
{
    if (!listed.empty())
        record_seen_subscription(tx, course.course_id, key_digest_of(course), subscription);
    const auto local_buyers = load_local_buyers(tx, keys, subscription, course, requested_at);
    auto out = compare_buyers(local_buyers, listed);
    if (!listed.empty() && recover_lost_codes(tx, keys, subscription, out))
        out = compare_buyers(load_local_buyers(tx, keys, subscription, course, requested_at), listed);
    record_activations(tx, local_buyers, listed);
    if (!listed.empty() || load_sightings(tx, course)[subscription] == sighting::current_key)
        save_external_buyers(tx, keys, course.course_id, subscription, out);
    return out;
}

void record_subscription_problem(
    db::transaction& tx, std::int64_t course_id, const std::string& subscription, const std::string& problem)
{
    const auto changed = problem.empty() ? tx.exec(delete_gone_finding, course_id, subscription)
                                         : tx.exec(insert_gone_finding, course_id, subscription, problem);
    if (changed.affected_rows() == 0)
        return;
    if (problem.empty()) { // A subscription that was created again has lost its buyers.
        constexpr int max_repairs = 1000;
        tx.exec(insert_audit, base::new_uuid(), course_id, /*dry_run=*/false, max_repairs, service_name);
        tx.wake_after_commit(audits_topic);
    }
    request_video_checks(tx, course_id);
    tx.exec(recheck_free_videos, course_id, subscription);
    tx.wake_after_commit(free_videos_topic);
}

bool uses_subscription(db::transaction& tx, std::int64_t course_id, const std::string& subscription)
{
    return get<bool>(tx.exec(select_subscription_use, course_id, subscription)[0], "is_used");
}

void delete_obsolete_findings(db::transaction& tx, std::int64_t course_id)
{
    for (const auto& code :
        db::column<std::string>(tx.exec(select_gone_findings, course_id), "subscription_code"))
        if (!uses_subscription(tx, course_id, code))
            tx.exec(delete_gone_finding, course_id, code);
}

const db::due_condition subscription_check_is_due{std::chrono::seconds(2),
    "exists (select from provider_health where next_subscription_check_at <= now())"};

std::optional<subscription_check> claim_subscription_check(db::transaction& tx, const base::keyring& keys)
{
    const auto id = db::get_first<std::int64_t>(tx.exec(claim_course_to_check), "course_id");
    if (!id)
        return std::nullopt;
    const auto courses = read_courses(tx);
    const auto course = std::ranges::find(courses, *id, &course_row::course_id);
    if (course == courses.end() || !course->key_works)
        return std::nullopt;
    std::string problem;
    subscription_check out{*id, decrypt_api_key(keys, *course, problem),
        db::column<std::string>(tx.exec(select_subscriptions_to_check, *id), "subscription_code"),
        key_digest_of(*course)};
    if (out.api_key.empty() || out.subscriptions.empty())
        return std::nullopt;
    return out;
}

int repair_findings(db::transaction& tx, const std::vector<finding>& findings, const course_row& course)
{
    std::vector<base::uuid> students;
    for (const auto& f : findings)
        if (f.can_repair && f.user_id)
            students.push_back(*f.user_id);
    tx.exec(lock_students, students);

    int repair_count = 0;
    if (const auto ids = buyer_ids_of_kind(findings, finding_kind::missing); !ids.empty()) {
        const auto rows = tx.exec(mark_missing_gone, ids);
        repair_count += static_cast<int>(rows.size());
        std::vector<base::uuid> without_buyer;
        for (const auto& row : rows)
            without_buyer.push_back(get<base::uuid>(row, "user_id"));
        mark_users_dirty(tx, without_buyer, student_rank::backfill); // finds open grants without a buyer
    }
    if (const auto ids = buyer_ids_of_kind(findings, finding_kind::wrong_expiry); !ids.empty())
        repair_count += static_cast<int>(tx.exec(extend_buyers, ids, course.ends_at).affected_rows());
    if (const auto ids = buyer_ids_of_kind(findings, finding_kind::extra); !ids.empty())
        repair_count += static_cast<int>(tx.exec(close_again, ids, course.course_id).affected_rows());
    if (repair_count > 0)
        tx.wake_after_commit(backfill_topic);
    return repair_count;
}

void finish_audit(
    db::transaction& tx, const audit_request& request, const audit_result& result, int daily_budget)
{
    const auto rows = tx.exec(save_audit_result, request.request_id, result.missing, result.extra,
        result.wrong_expiry_count, result.repaired, result.findings, result.failed, request.claim_count);
    if (rows.empty())
        return; // the claim expired and another instance took the audit
    events::audit_completed event;
    event.request_id = request.request_id;
    event.course_id = request.course_id;
    event.dry_run = request.dry_run;
    event.missing = result.missing;
    event.extra = result.extra;
    event.wrong_expiry_count = result.wrong_expiry_count;
    event.repaired = result.repaired;
    event.finished_at = get<base::time_point>(rows[0], "finished_at");
    outbox::add(tx, service_name, event);
    if (!result.failed) {
        delete_obsolete_findings(tx, request.course_id); // an event may have been lost
        const int still_missing =
            result.still_missing +
            (result.repaired > 0
                    ? get<int>(tx.exec(count_lost_again, request.course_id, request.request_id)[0], "buyers")
                    : 0);
        if (still_missing == 0)
            tx.exec(delete_missing, request.course_id);
        else if (!request.dry_run || !request.daily || daily_budget == 0) // else the repair follows at once
            tx.exec(record_missing, request.course_id, still_missing);
    }
    if (request.daily && request.dry_run && !result.failed && daily_budget > 0 &&
        result.missing + result.extra + result.wrong_expiry_count > 0)
    {
        tx.exec(insert_daily_repair, base::new_uuid(), request.request_id, daily_budget);
        tx.wake_after_commit(audits_topic);
    }
}

bool acquire_list_permit(db::transaction& tx, const std::string& subscription)
{
    return tx.exec(take_list_permit, subscription).affected_rows() == 1;
}

} // namespace coursegate::boomstream_grant
