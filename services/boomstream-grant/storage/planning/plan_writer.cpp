#include "storage/planning/plan_writer.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "storage/planning/grant_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>

namespace coursegate::boomstream_grant {

namespace {

constexpr db::statement refuse_requests{"access.refuse_requests", R"(
    update requests
    set state = 'refused',
        detail = 'The student was not found.',
        at = now()
    where user_id = any($1::uuid[]) and state = 'pending')"};

// One element for each decision: $1 student, $2 course, $3 lesson, $4 it is unlocked, $5 reason, $6 the
// reason in English, $7 it is undeliverable
constexpr db::statement upsert_decisions{"access.upsert_decisions", R"(
    insert into lesson_decisions (user_id, course_id, lesson_id, open, reason, detail, is_undeliverable)
    select *
    from unnest($1::uuid[], $2::bigint[], $3::bigint[], $4::boolean[], $5::text[], $6::text[], $7::boolean[])
    on conflict (user_id, course_id, lesson_id) do update
    set open = excluded.open,
        reason = excluded.reason,
        detail = excluded.detail,
        is_undeliverable = excluded.is_undeliverable,
        decided_at = excluded.decided_at)"};

// 0, the nil uuid and '' stand for none.
// One element for each unlock: $1 student, $2 course, $3 lesson, $4 basis, $5 Stepik ID, $6 request, $7 the entitling
// slice, $8 its time, $9 it is sent
constexpr db::statement insert_unlocks{"access.insert_unlocks", R"(
    insert into unlocks (user_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by,
      unlocked_at, is_sent)
    select user_id, course_id, lesson_id, basis, nullif(stepik_user_id, 0),
      nullif(request_id, '00000000-0000-0000-0000-000000000000'), nullif(entitled_by, ''), unlocked_at, is_sent
    from unnest($1::uuid[], $2::bigint[], $3::bigint[], $4::text[], $5::bigint[], $6::uuid[], $7::text[],
      $8::timestamptz[], $9::boolean[])
      as t (user_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by, unlocked_at, is_sent))"};

constexpr db::statement send_unlocks{
    "access.send_unlocks", "update unlocks set is_sent = true where unlock_id = any($1::bigint[])"};

constexpr db::statement withdraw_unlocks{
    "access.withdraw_unlocks", "delete from unlocks where unlock_id = any($1::bigint[]) and not is_sent"};

// The nil uuid stands for none. Returns only the confirmed grants, for their events. The SELECT around $1
// lets PostgreSQL keep its plan, and LIMIT makes that plan look each buyer up.
// One element for each grant: $1 grant, $2 student, $3 course, $4 lesson, $5 subscription, $6 first video,
// $7 Stepik ID or 0, $8 state, $9 cause, $10 priority, $11 and $12 the earliest and latest time of the pass,
// $13 when it was seen, $14 the buyer that confirms the grant, $15 the entitling slice or '', $16 videos,
// $17 scopes, $18 playable scopes
constexpr db::statement insert_grants{"access.insert_grants", R"(
    with i as (
      insert into grants as g (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media,
        stepik_user_id, state, cause, priority, earliest_passed_at, latest_passed_at, seen_at, queued_at,
        confirmed_at, buyer_id, end_date, entitled_by,
        videos, scopes, playable_scopes)
      select t.grant_id, t.user_id, t.course_id, t.lesson_id, t.code, t.media,
        nullif(t.stepik_user_id, 0), t.state, t.cause, t.priority, t.earliest_passed_at,
        t.latest_passed_at, t.seen_at, clock_timestamp(),
        case when t.state = 'confirmed' then clock_timestamp() end,
        b.buyer_id, b.end_date, nullif(t.entitled_by, ''),
        string_to_array(t.videos, ','), string_to_array(t.scopes, ','),
        string_to_array(t.playable_scopes, ',')
      from unnest((select $1::uuid[]), $2::uuid[], $3::bigint[], $4::bigint[], $5::text[], $6::text[],
        $7::bigint[], $8::text[], $9::text[], $10::text[], $11::timestamptz[], $12::timestamptz[],
        $13::timestamptz[], $14::uuid[], $15::text[], $16::text[], $17::text[], $18::text[])
        as t (grant_id, user_id, course_id, lesson_id, code, media, stepik_user_id, state,
          cause, priority, earliest_passed_at, latest_passed_at, seen_at, buyer_id, entitled_by,
          videos, scopes, playable_scopes)
      left join lateral (
        select buyer_id, end_date
        from buyers
        where buyer_id = t.buyer_id
        limit 1
      ) b on true
      returning g.*
    )
    select *
    from i
    where state = 'confirmed')"};

constexpr db::statement confirm_grants{"access.confirm_grants", R"(
    update grants g
    set state = 'confirmed',
        confirmed_at = clock_timestamp(),
        buyer_id = b.buyer_id,
        end_date = b.end_date,
        next_attempt_at = null,
        provider_reason = null,
        request_deadline = null,
        updated_at = now()
    from unnest($1::uuid[], $2::uuid[]) as t (grant_id, buyer_id)
    join buyers b on b.buyer_id = t.buyer_id
    where g.grant_id = t.grant_id and g.state in ('pending', 'failed')
    returning g.*)"};

constexpr db::statement retry_grants{"access.retry_grants", R"(
    update grants
    set state = 'pending',
        next_attempt_at = null,
        updated_at = now()
    where grant_id = any($1::uuid[]) and state = 'failed')"};

constexpr db::statement prioritize_grants{"access.prioritize_grants", R"(
    update grants
    set priority = 'fresh',
        updated_at = now()
    where grant_id = any($1::uuid[]) and priority = 'backfill' and state in ('pending', 'failed'))"};

// Clears the pass's timestamps: the latency was reported when the pass first unlocked the lesson.
constexpr db::statement grant_again{"access.grant_again", R"(
    update grants
    set state = 'pending',
        priority = 'fresh',
        queued_at = clock_timestamp(),
        attempts = 0,
        earliest_passed_at = null,
        latest_passed_at = null,
        seen_at = null,
        provider_reason = null,
        next_attempt_at = null,
        requested_at = null,
        request_deadline = null,
        confirmed_at = null,
        failed_at = null,
        revoked_at = null,
        revoked_by = null,
        revoke_reason = null,
        revocation_kind = null,
        buyer_id = null,
        end_date = null,
        updated_at = now()
    where grant_id = any($1::uuid[]) and state = 'revoked')"};

constexpr db::statement update_causes{"access.update_causes", R"(
    update grants g
    set cause = t.cause,
        entitled_by = nullif(t.entitled_by, ''),
        updated_at = now(),
        adopted_at = case
          when g.entitled_by is not null and t.entitled_by = '' then clock_timestamp()
          else g.adopted_at
        end
    from unnest($1::uuid[], $2::text[], $3::text[]) as t (grant_id, cause, entitled_by)
    where g.grant_id = t.grant_id)"};

constexpr db::statement change_media{"access.change_media", R"(
    update grants g
    set boom_media = t.media,
        updated_at = now()
    from unnest($1::uuid[], $2::text[]) as t (grant_id, media)
    where g.grant_id = t.grant_id)"};

constexpr db::statement change_coverage{"access.change_coverage", R"(
    update grants g
    set videos = string_to_array(t.videos, ','),
        scopes = string_to_array(t.scopes, ','),
        playable_scopes = string_to_array(t.playable_scopes, ','),
        updated_at = now()
    from unnest($1::uuid[], $2::text[], $3::text[], $4::text[])
      as t (grant_id, videos, scopes, playable_scopes)
    where g.grant_id = t.grant_id)"};

constexpr db::statement delete_grants{
    "access.delete_grants", "delete from grants where grant_id = any($1::uuid[]) and state <> 'requested'"};

constexpr db::statement revoke_grants{"access.revoke_grants", R"(
    update grants g
    set state = 'revoked',
        closing = false,
        revoked_at = clock_timestamp(),
        revoked_by = t.actor,
        revoke_reason = t.reason,
        revocation_kind = t.kind,
        next_attempt_at = null,
        buyer_id = null,
        updated_at = now()
    from unnest($1::uuid[], $2::text[], $3::text[], $4::text[]) as t (grant_id, actor, reason, kind)
    where g.grant_id = t.grant_id and g.state in ('pending', 'failed', 'confirmed')
    returning g.*,
      (
        select message_to_student
        from requests r
        where r.user_id = g.user_id
          and r.course_id = g.course_id
          and r.lesson_id = g.lesson_id
          and r.kind = 'revoke'
          and g.revocation_kind = 'manual'
        order by r.requested_at desc, r.request_id desc
        limit 1
      ))"};

constexpr db::statement close_grants{"access.close_grants", R"(
    update grants g
    set closing = true,
        revoked_by = t.actor,
        revoke_reason = t.reason,
        revocation_kind = t.kind,
        updated_at = now()
    from unnest($1::uuid[], $2::text[], $3::text[], $4::text[]) as t (grant_id, actor, reason, kind)
    where g.grant_id = t.grant_id and g.state = 'confirmed')"};

constexpr db::statement reopen_grants{"access.reopen_grants", R"(
    update grants
    set closing = false,
        revoked_by = null,
        revoke_reason = null,
        revocation_kind = null,
        updated_at = now()
    where grant_id = any($1::uuid[]) and closing)"};

// `position` keeps the order of the plan, and so of the course.
// One element for each buyer: $1 buyer, $2 student, $3 course, $4 subscription, $5 video, $6 priority,
// $7 code version, $8 the encrypted code, $9 its HMAC, $10 expiry, $11 the rank of its call, $12 scope,
// $13 the digest of the course's key
constexpr db::statement insert_buyers{"access.insert_buyers", R"(
    insert into buyers (buyer_id, user_id, course_id, subscription_code, boom_media, priority,
      boom_code_version, hash_ciphertext, hash_hmac, ends_at, rank, scope, key_digest, position, state, due_at)
    select t.buyer_id, t.user_id, t.course_id, t.code, t.media, t.priority, t.boom_code_version,
      t.hash_ciphertext, t.hash_hmac, t.ends_at, t.rank, t.scope, t.key_digest, t.position, 'pending', now()
    from unnest($1::uuid[], $2::uuid[], $3::bigint[], $4::text[], $5::text[], $6::text[], $7::bigint[],
      $8::bytea[], $9::bytea[], $10::timestamptz[], $11::call_rank[], $12::text[], $13::text[])
      with ordinality as t (buyer_id, user_id, course_id, code, media, priority, boom_code_version,
        hash_ciphertext, hash_hmac, ends_at, rank, scope, key_digest, position))"};

constexpr db::statement close_buyers{"access.close_buyers", R"(
    update buyers
    set state = 'closing',
        priority = $2,
        rank = 'normal',
        failures = 0,
        unsent_count = 0,
        due_at = now(),
        settled_at = now()
    where buyer_id = any($1::uuid[]) and state in ('live', 'pending'))"};

// Reopens buyers whose delete call has not gone out yet. An update that was pending before becomes due again.
constexpr db::statement reopen_buyers{"access.reopen_buyers", R"(
    update buyers
    set state = 'live',
        due_at = case when extend then now() end,
        failures = 0,
        unsent_count = 0,
        settled_at = now()
    where buyer_id = any($1::uuid[]) and state = 'closing' and request_deadline is null)"};

// Drops buyers that were never sent to Boomstream, or whose calls are known to have had no effect.
constexpr db::statement drop_buyers{"access.drop_buyers", R"(
    delete from buyers
    where buyer_id = any($1::uuid[]) and state = 'pending' and request_deadline is null)"};

constexpr db::statement reschedule_buyers{"access.reschedule_buyers", R"(
    update buyers b
    set priority = t.priority,
        boom_media = t.media,
        due_at = case when t.now then now() else b.due_at end,
        failures = case when t.now then 0 else b.failures end,
        unsent_count = case when t.now then 0 else b.unsent_count end
    from unnest($1::uuid[], $2::text[], $3::text[], $4::boolean[]) as t (buyer_id, priority, media, now)
    where b.buyer_id = t.buyer_id and b.state = 'pending')"};

// A call that has failed with the former course's key is due at once.
constexpr db::statement change_buyer_courses{"access.change_buyer_courses", R"(
    update buyers b
    set course_id = t.course_id,
        failures = 0,
        due_at = case when b.extend or b.state = 'closing' then least(b.due_at, now()) else b.due_at end
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, course_id)
    where b.buyer_id = t.buyer_id and b.state in ('live', 'closing'))"};

// An update is urgent if the old or the new end is near. If a call is in flight, another call follows it.
constexpr db::statement update_expiries{"access.update_expiries", R"(
    update buyers b
    set ends_at = t.ends_at,
        -- An end that has passed may have reached Boomstream without a response, so the code may not play yet.
        end_date = case
          when b.state = 'live' and b.ends_at < now() and t.ends_at > now() then least(b.end_date, b.ends_at)
          else b.end_date
        end,
        is_repeat = false,
        extend = b.state <> 'pending' or b.is_uncertain,
        priority = case when b.state = 'live' and not b.extend then 'backfill' else b.priority end,
        rank = case
          when b.state = 'live' and least(b.ends_at, t.ends_at) < now() + interval '1 day' then 'awaited'
          else b.rank
        end,
        due_at = case when b.state = 'live' and b.request_deadline is null then now() else b.due_at end
    from unnest($1::uuid[], $2::timestamptz[]) as t (buyer_id, ends_at)
    where b.buyer_id = t.buyer_id and b.state in ('pending', 'requested', 'live'))"};

constexpr db::statement update_requests{"access.update_requests", R"(
    update requests r
    set state = t.state,
        detail = t.detail,
        at = case when t.state = 'pending' then r.at else now() end
    from unnest($1::uuid[], $2::text[], $3::text[]) as t (request_id, state, detail)
    where r.request_id = t.request_id and (r.state, r.detail) is distinct from (t.state, t.detail))"};

// unnest() cannot return an array for each row, so the lists are sent as text with commas.
struct coverage_columns
{
    std::vector<std::string> videos, scopes, playable_scopes;

    void add(const coverage& c)
    {
        videos.push_back(fmt::to_string(fmt::join(c.videos, ",")));
        scopes.push_back(fmt::to_string(fmt::join(c.scopes, ",")));
        playable_scopes.push_back(fmt::to_string(fmt::join(c.playable_scopes, ",")));
    }
};

// Columns of one statement, filled row by row.
struct grant_columns
{
    std::vector<base::uuid> ids, users, buyers;
    std::vector<std::int64_t> courses, lessons, stepik_ids;
    std::vector<std::string> codes, media, states, causes, entitled_by, priorities;
    std::vector<std::optional<base::time_point>> after, before, seen;
    coverage_columns covers;
};

struct buyer_columns
{
    std::vector<base::uuid> ids, users;
    std::vector<std::int64_t> courses, versions;
    std::vector<std::string> codes, media, scopes, priorities, boxes, hmacs, key_digests, ranks;
    std::vector<std::optional<base::time_point>> ends;
};

struct decision_columns
{
    std::vector<base::uuid> users;
    std::vector<std::int64_t> courses, lessons;
    std::vector<bool> open, undeliverable;
    std::vector<std::string> reasons, details;
};

struct unlock_columns
{
    std::vector<base::uuid> users, requests;
    std::vector<std::int64_t> courses, lessons, stepik_ids;
    std::vector<std::string> bases, entitled_by;
    std::vector<std::optional<base::time_point>> times;
    std::vector<bool> sent;

    void add(const base::uuid& user_id, const plan::new_unlock& added)
    {
        users.push_back(user_id);
        courses.push_back(added.course_id);
        lessons.push_back(added.what.lesson_id);
        bases.emplace_back(to_string(added.what.basis));
        stepik_ids.push_back(added.what.stepik_user_id.value_or(0));
        requests.push_back(added.what.request_id.value_or(base::uuid{}));
        entitled_by.push_back(added.what.entitled_by);
        times.emplace_back(added.what.unlocked_at);
        sent.push_back(added.what.is_sent);
    }
};

struct closing_columns
{
    std::vector<base::uuid> ids;
    std::vector<std::string> actors, reasons, kinds;

    void add(const std::vector<plan::closing>& all)
    {
        for (const auto& c : all) {
            ids.push_back(c.grant_id);
            actors.push_back(c.why.actor);
            reasons.push_back(c.why.reason);
            kinds.emplace_back(base::name_of(c.why.kind));
        }
    }
};

struct reschedule_columns
{
    std::vector<base::uuid> buyers;
    std::vector<std::string> priorities, media;
    std::vector<bool> now;
};

struct response_columns
{
    std::vector<base::uuid> ids;
    std::vector<std::string> states, details;
};

template <class T>
void append(std::vector<T>& to, const std::vector<T>& from)
{
    to.insert(to.end(), from.begin(), from.end());
}

class plan_writer
{
public:
    explicit plan_writer(const std::map<base::uuid, project_code>& codes) : codes_(codes) {}

    void add(const student& learner, const plan& changes)
    {
        for (const auto& d : changes.decisions) {
            decisions_.users.push_back(learner.who.user_id);
            decisions_.courses.push_back(d.course_id);
            decisions_.lessons.push_back(d.lesson_id);
            decisions_.open.push_back(d.verdict.open);
            decisions_.reasons.push_back(d.verdict.reason);
            decisions_.details.push_back(d.verdict.detail);
            decisions_.undeliverable.push_back(d.verdict.is_undeliverable);
        }
        for (const auto& added : changes.unlocks)
            unlocks_.add(learner.who.user_id, added);
        append(sent_unlocks_, changes.sent_unlocks);
        append(withdrawn_unlocks_, changes.withdrawn_unlocks);
        add_buyers(learner, changes);
        add_grants(learner, changes);
        append(retried_, changes.retried);
        append(prioritized_, changes.prioritized);
        append(regranted_, changes.regranted);
        for (const auto& a : changes.adopted) {
            adopted_.push_back(a.grant_id);
            new_causes_.emplace_back(base::name_of(a.grant_cause));
            newly_entitled_by_.push_back(a.entitled_by);
        }
        append(withdrawn_, changes.withdrawn);
        append(reopened_, changes.reopened);
        for (const auto& r : changes.media_changes) {
            media_of_.push_back(r.grant_id);
            new_media_.push_back(r.boom_media);
        }
        for (const auto& change : changes.coverages) {
            coverage_of_.push_back(change.grant_id);
            coverages_.add(change.covers);
        }
        revoked_.add(changes.revoked);
        closing_.add(changes.closings);
        append(buyers_closed_, changes.buyers_to_close);
        append(buyers_left_, changes.buyers_to_leave);
        append(buyers_reopened_, changes.buyers_to_reopen);
        append(buyers_dropped_, changes.buyers_to_drop);
        for (const auto& u : changes.rescheduled) {
            rescheduled_.buyers.push_back(u.buyer_id);
            rescheduled_.priorities.emplace_back(base::name_of(u.priority));
            rescheduled_.media.push_back(u.boom_media);
            rescheduled_.now.push_back(u.now);
            out_.queues_with_calls.insert(u.priority);
        }
        for (const auto& change : changes.course_changes) {
            course_of_.push_back(change.buyer_id);
            new_courses_.push_back(change.course_id);
        }
        for (const auto& m : changes.expiry_changes) {
            expiry_of_.push_back(m.buyer_id);
            new_expiries_.emplace_back(m.ends_at);
        }
        for (const auto& r : changes.responses) {
            responses_.ids.push_back(r.request_id);
            responses_.states.emplace_back(base::name_of(r.state));
            responses_.details.push_back(r.detail);
        }
        if (changes.recheck_at != learner.recheck_at)
            reconciled_.add(learner, changes.recheck_at);
    }

    write_result write_changes(db::transaction& tx)
    {
        if (!buyers_closed_.empty() || !course_of_.empty())
            out_.queues_with_calls.insert(call_priority::fresh);
        if (!buyers_left_.empty() || !expiry_of_.empty() || !course_of_.empty())
            out_.queues_with_calls.insert(call_priority::backfill);
        // Buyers first: confirming a grant needs its buyer's row.
        write_buyers();
        write_grants();
        write_unlocks();
        if (!decisions_.users.empty())
            queue_statement(upsert_decisions, decisions_.users, decisions_.courses, decisions_.lessons,
                decisions_.open, decisions_.reasons, decisions_.details, decisions_.undeliverable);
        if (!responses_.ids.empty())
            queue_statement(update_requests, responses_.ids, responses_.states, responses_.details);
        if (!statements_.empty()) {
            const auto results = tx.exec_batch("access.write_plans", statements_);
            for (const auto i : issuing_)
                add_issued_events(results[i]);
            if (revoking_)
                for (const auto& row : results[*revoking_])
                    add_grant_revoked_event(envelopes_, row);
        }
        save_reconciled_students(tx, reconciled_);
        outbox::add_envelopes(tx, envelopes_);
        return std::move(out_);
    }

private:
    void add_buyers(const student& learner, const plan& changes)
    {
        for (const auto& added : changes.buyers) {
            const auto& code = codes_.at(added.id);
            new_buyers_.ids.push_back(added.id);
            new_buyers_.users.push_back(learner.who.user_id);
            new_buyers_.courses.push_back(added.course_id);
            new_buyers_.codes.push_back(added.subscription);
            new_buyers_.media.push_back(added.boom_media);
            new_buyers_.scopes.push_back(added.scope);
            new_buyers_.priorities.emplace_back(base::name_of(added.priority));
            new_buyers_.versions.push_back(learner.who.boom_code_version);
            new_buyers_.boxes.push_back(code.box);
            new_buyers_.hmacs.push_back(code.hmac);
            new_buyers_.key_digests.push_back(code.key_digest);
            new_buyers_.ends.emplace_back(added.ends_at);
            new_buyers_.ranks.emplace_back(base::name_of(added.rank));
            out_.queues_with_calls.insert(added.priority);
        }
    }

    void add_grants(const student& learner, const plan& changes)
    {
        std::unordered_map<base::uuid, base::uuid> confirmed;
        for (const auto& confirming : changes.confirmed)
            confirmed.emplace(confirming.grant_id, confirming.buyer_id);
        for (const auto& added : changes.grants) {
            const auto confirming = confirmed.find(added.id);
            const auto state = confirming != confirmed.end() ? grant_state::confirmed : grant_state::pending;
            new_grants_.ids.push_back(added.id);
            new_grants_.users.push_back(learner.who.user_id);
            new_grants_.courses.push_back(added.course_id);
            new_grants_.lessons.push_back(added.lesson_id);
            new_grants_.codes.push_back(added.subscription);
            new_grants_.media.push_back(added.boom_media);
            new_grants_.stepik_ids.push_back(learner.who.stepik_user_id.value_or(0));
            new_grants_.states.emplace_back(base::name_of(state));
            new_grants_.causes.emplace_back(base::name_of(added.grant_cause));
            new_grants_.entitled_by.push_back(added.entitled_by);
            new_grants_.covers.add(added.covers);
            new_grants_.priorities.emplace_back(base::name_of(added.priority));
            new_grants_.after.push_back(added.clocks ? added.clocks->after : std::nullopt);
            new_grants_.before.push_back(added.clocks ? added.clocks->before : std::nullopt);
            new_grants_.seen.push_back(added.clocks ? std::optional(added.clocks->seen_at) : std::nullopt);
            new_grants_.buyers.push_back(confirming != confirmed.end() ? confirming->second : base::uuid{});
            if (confirming != confirmed.end())
                confirmed.erase(confirming);
        }
        for (const auto& [grant_id, buyer_id] : confirmed) {
            confirmed_.push_back(grant_id);
            confirmed_with_.push_back(buyer_id);
        }
    }

    // Queues a statement. The statements run together, in this order, so none may need another's result.
    // Returns the statement's index.
    template <class... P>
    std::size_t queue_statement(const db::statement& what, const P&... params)
    {
        statements_.push_back({what, {db::param(params)...}});
        return statements_.size() - 1;
    }

    // Drops come first: a dropped buyer makes room for a new buyer.
    void write_buyers()
    {
        if (!buyers_dropped_.empty())
            queue_statement(drop_buyers, buyers_dropped_);
        if (!buyers_reopened_.empty())
            queue_statement(reopen_buyers, buyers_reopened_);
        if (!buyers_closed_.empty())
            queue_statement(close_buyers, buyers_closed_, call_priority::fresh);
        if (!buyers_left_.empty())
            queue_statement(close_buyers, buyers_left_, call_priority::backfill);
        if (!rescheduled_.buyers.empty())
            queue_statement(reschedule_buyers, rescheduled_.buyers, rescheduled_.priorities,
                rescheduled_.media, rescheduled_.now);
        if (!course_of_.empty())
            queue_statement(change_buyer_courses, course_of_, new_courses_);
        if (!expiry_of_.empty())
            queue_statement(update_expiries, expiry_of_, db::timestamp_array(new_expiries_));
        if (!new_buyers_.ids.empty())
            queue_statement(insert_buyers, new_buyers_.ids, new_buyers_.users, new_buyers_.courses,
                new_buyers_.codes, new_buyers_.media, new_buyers_.priorities, new_buyers_.versions,
                db::bytea_array_param(new_buyers_.boxes), db::bytea_array_param(new_buyers_.hmacs),
                db::timestamp_array(new_buyers_.ends), new_buyers_.ranks, new_buyers_.scopes,
                new_buyers_.key_digests);
    }

    void write_grants()
    {
        if (!withdrawn_.empty())
            queue_statement(delete_grants, withdrawn_);
        if (!retried_.empty())
            queue_statement(retry_grants, retried_);
        if (!prioritized_.empty())
            queue_statement(prioritize_grants, prioritized_);
        if (!regranted_.empty())
            queue_statement(grant_again, regranted_);
        if (!adopted_.empty())
            queue_statement(update_causes, adopted_, new_causes_, newly_entitled_by_);
        if (!media_of_.empty())
            queue_statement(change_media, media_of_, new_media_);
        if (!reopened_.empty())
            queue_statement(reopen_grants, reopened_);
        if (!coverage_of_.empty())
            queue_statement(change_coverage, coverage_of_, coverages_.videos, coverages_.scopes,
                coverages_.playable_scopes);
        if (!new_grants_.ids.empty())
            issuing_.push_back(queue_statement(insert_grants, new_grants_.ids, new_grants_.users,
                new_grants_.courses, new_grants_.lessons, new_grants_.codes, new_grants_.media,
                new_grants_.stepik_ids, new_grants_.states, new_grants_.causes, new_grants_.priorities,
                db::timestamp_array(new_grants_.after), db::timestamp_array(new_grants_.before),
                db::timestamp_array(new_grants_.seen), new_grants_.buyers, new_grants_.entitled_by,
                new_grants_.covers.videos, new_grants_.covers.scopes, new_grants_.covers.playable_scopes));
        if (!confirmed_.empty())
            issuing_.push_back(queue_statement(confirm_grants, confirmed_, confirmed_with_));
        if (!closing_.ids.empty())
            queue_statement(close_grants, closing_.ids, closing_.actors, closing_.reasons, closing_.kinds);
        if (!revoked_.ids.empty())
            revoking_ = queue_statement(
                revoke_grants, revoked_.ids, revoked_.actors, revoked_.reasons, revoked_.kinds);
    }

    void write_unlocks()
    {
        if (!withdrawn_unlocks_.empty())
            queue_statement(withdraw_unlocks, withdrawn_unlocks_);
        if (!sent_unlocks_.empty())
            queue_statement(send_unlocks, sent_unlocks_);
        if (!unlocks_.users.empty())
            queue_statement(insert_unlocks, unlocks_.users, unlocks_.courses, unlocks_.lessons,
                unlocks_.bases, unlocks_.stepik_ids, unlocks_.requests, unlocks_.entitled_by,
                db::timestamp_array(unlocks_.times), unlocks_.sent);
    }

    void add_issued_events(const pqxx::result& rows)
    {
        for (const auto& row : rows) {
            add_grant_issued_event(envelopes_, row);
            out_.confirmed.push_back(read_confirmation_row(row));
        }
    }

    const std::map<base::uuid, project_code>& codes_;
    write_result out_;
    event_list envelopes_;
    std::vector<db::query> statements_;
    std::vector<std::size_t> issuing_; // indexes of the statements that return confirmed grants
    std::optional<std::size_t> revoking_;

    unlock_columns unlocks_;
    std::vector<std::int64_t> sent_unlocks_, withdrawn_unlocks_;
    decision_columns decisions_;
    response_columns responses_;
    reconciled_students reconciled_;
    buyer_columns new_buyers_;
    reschedule_columns rescheduled_;
    std::vector<base::uuid> buyers_closed_, buyers_left_, buyers_reopened_, buyers_dropped_, expiry_of_;
    std::vector<std::optional<base::time_point>> new_expiries_;
    grant_columns new_grants_;
    closing_columns revoked_, closing_;
    std::vector<base::uuid> retried_, prioritized_, regranted_, adopted_, withdrawn_, reopened_;
    std::vector<std::string> new_causes_, newly_entitled_by_;
    std::vector<base::uuid> confirmed_, confirmed_with_;
    std::vector<base::uuid> media_of_, coverage_of_, course_of_;
    std::vector<std::int64_t> new_courses_;
    std::vector<std::string> new_media_;
    coverage_columns coverages_;
};

// Refuses requests for user ids without an account.
void reject_unknown_users(db::transaction& tx, const batch& loaded)
{
    if (loaded.students.size() == loaded.dirty_ids.size())
        return;
    std::set<base::uuid> known;
    for (const auto& s : loaded.students)
        known.insert(s.who.user_id);
    auto strangers = loaded.dirty_ids;
    std::erase_if(strangers, [&](const base::uuid& id) { return known.contains(id); });
    tx.exec(refuse_requests, strangers);
}

} // namespace

write_result write_plans(db::transaction& tx, const batch& loaded, const batch_plan& planned)
{
    plan_writer writer(planned.codes);
    for (std::size_t i = 0; i < planned.plans.size(); ++i)
        writer.add(loaded.students[i], planned.plans[i]);
    reject_unknown_users(tx, loaded);
    return writer.write_changes(tx);
}

} // namespace coursegate::boomstream_grant
