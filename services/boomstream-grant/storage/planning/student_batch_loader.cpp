#include "storage/planning/student_batch_loader.hpp"

#include "coursegate/courses/entitlements.hpp"
#include "coursegate/db/exec_by_key.hpp"
#include "storage/courses/seen_subscriptions.hpp"

#include <algorithm>
#include <unordered_map>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

// Deleting the row is the claim: no worker of any instance takes the same student, and a handler that marks the
// student meanwhile waits for this transaction and marks them again. Later statements read the students' data, and see
// everything committed before the mark. The view named_students holds the claimed students until the transaction ends,
// so all queries about them are sent in the same round trip, which cuts latency. The statements below read the view
// into an array, since the planner does not inspect the result of a SELECT. A short visible list would seem cheaper
// than the generic plan, and replanning each time takes longer than the query.
constexpr db::statement claim_dirty{"access.claim_dirty", R"(
    with taken as (
      delete from reconcile_queue
      where ctid = any (array (
        select ctid
        from reconcile_queue
        where priority = $1
        order by rank, since
        limit $2
        for update skip locked
      ))
      returning user_id, rank, since
    )
    select user_id, rank, since
    from taken
    -- Not a filter: this fills named_students (sql/access/010_grants.sql), which the next statements read.
    where (select set_config('coursegate.named', array_agg(user_id)::text, true) from taken) <> '')"};

constexpr db::statement requeue_dirty{"access.requeue_dirty", R"(
    insert into reconcile_queue (user_id, rank, since)
    select user_id, rank, since
    from unnest($1::uuid[], $2::student_rank[], $3::timestamptz[]) as t (user_id, rank, since))"};

// Joins the current account; its columns are NULL if there is none. `at` is not now(): the transaction may be
// older than the purchase that marked the student, and the purchase would then seem not to have begun.
constexpr db::statement lock_claimed_students{"access.lock_claimed_students", R"(
    select s.user_id,
      s.stepik_user_id as known_stepik_user_id,
      s.linked_at, s.recheck_at,
      s.reconciled_at < now() - interval '5 minutes' as reconciled_long_ago,
      clock_timestamp() as at, u.email, u.stepik_user_id,
      coalesce(u.has_code, false) as has_code,
      u.boom_code_version
    from students s
    left join accounts.v_users u using (user_id)
    where s.user_id = any (array(table named_students))
    order by s.user_id
    for update of s skip locked)"};

constexpr db::statement select_known_students{
    "access.select_known_students", "select user_id from students where user_id = any($1::uuid[])"};

// One row per lesson that is passed or in review. An enrollment without any has one row with a NULL lesson.
constexpr db::statement select_progress{"access.select_progress", R"(
    select e.course_id, e.stepik_user_id,
      coalesce(e.date_joined, e.first_seen_at) as joined_at,
      e.first_seen_at, e.in_first_sweep, e.left_at is not null as has_left, e.is_teacher, p.lesson_id,
      p.earliest_passed_at, p.latest_passed_at,
      coalesce(p.seen_at, p.latest_passed_at, now()) as seen_at,
      p.backfill, p.passed, p.in_review_since
    from learning.v_enrollments e
    left join learning.v_lesson_state p
      on p.course_id = e.course_id and p.stepik_user_id = e.stepik_user_id
        and (p.passed or p.in_review_since is not null)
    where e.course_id = any (array(select course_id from catalog.v_courses))
      and e.stepik_user_id = any (array(
        select stepik_user_id
        from accounts.v_users
        where user_id = any (array(table named_students))
      ))
      -- The Stepik ID was entered by staff and is unverified.
      and not exists (
        select from accounts.v_unverified_stepik_ids n
        where n.stepik_user_id = e.stepik_user_id and e.course_id <> all (n.courses)
      ))"};

constexpr db::statement select_entitlements{"access.select_entitlements", R"(
    select user_id, course_id,
      json_agg(json_build_array(lesson_id,
        least(greatest(since, 'epoch'), '9999-12-31'),
        nullif(least(until, '9999-12-31'), '9999-12-31'),
        slice, source, cause,
        coalesce(follows_unlock_rules, false))) as entitlements
    from v_entitlements
    where user_id = any (array(table named_students))
      and course_id = any (array(select course_id from catalog.v_courses))
      and (until is null or until > now())
    group by 1, 2)"};

constexpr db::statement select_restrictions{"access.select_restrictions", R"(
    select user_id, course_id, access_until, null as closed_at
    from accounts.v_student_expiries
    where user_id = any (array(table named_students))
    union all
    select user_id, course_id, null, closed_at
    from accounts.v_course_closures
    where user_id = any (array(table named_students)))"};

constexpr db::statement select_grants{"access.select_grants", R"(
    select grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, closing,
      priority, next_attempt_at, cause = 'manual' as by_hand,
      coalesce(entitled_by, '') as entitled_by,
      failed_at, queued_at,
      coalesce(provider_reason, '') as provider_reason,
      coalesce(revoked_by, '') as revoked_by,
      coalesce(revoke_reason, '') as revoke_reason,
      revocation_kind, revoked_at, videos, scopes, playable_scopes
    from grants
    where user_id = any (array(table named_students)))"};

constexpr db::statement select_buyers{"access.select_buyers", R"(
    select buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
      boom_code_version, hash_ciphertext,
      request_deadline is not null as in_flight,
      state = 'pending' and due_at is null as waits,
      ends_at, scope, is_uncertain,
      -- The key whose project has a group's code, or is about to get it. Empty: one that the course no longer has.
      case
        when scope <> '*' then null
        when end_date is null then key_digest
        else coalesce(
          (
            select s.key_digest
            from seen_subscriptions s
            where s.course_id = b.course_id and s.subscription_code = b.subscription_code
          ), '')
      end as key_of_code
    from buyers b
    where user_id = any (array(table named_students))
      -- A returning student gets their previous code.
      and (state <> 'gone' or hash_hmac is not null)
    order by state = 'gone')"};

constexpr db::statement select_history{"access.select_history", R"(
    select user_id, course_id, json_agg(entry) as history
    from accounts.v_unlock_history
    where user_id = any (array(table named_students))
    group by 1, 2)"};

constexpr db::statement select_pending_requests{"access.select_pending_requests", R"(
    select request_id, user_id, course_id
    from requests
    where user_id = any (array(table named_students)) and state = 'pending')"};

constexpr db::statement select_decisions{"access.select_decisions", R"(
    select user_id, course_id, lesson_id, open, reason, detail, is_undeliverable
    from lesson_decisions
    where user_id = any (array(table named_students)))"};

constexpr db::statement insert_students{"access.insert_students", R"(
    insert into students (user_id, stepik_user_id, linked_at)
    select user_id, stepik_user_id, created_at
    from accounts.v_users
    where user_id = any($1::uuid[])
    order by user_id
    on conflict do nothing)"};

constexpr db::statement update_students{"access.update_students", R"(
    update students s
    set stepik_user_id = nullif(t.stepik_user_id, 0),
        linked_at = t.linked_at,
        recheck_at = t.recheck_at,
        reconciled_at = now()
    from unnest($1::uuid[], $2::bigint[], $3::timestamptz[], $4::timestamptz[])
      as t (user_id, stepik_user_id, linked_at, recheck_at)
    where s.user_id = t.user_id)"};

std::optional<base::time_point> optional_time(const pqxx::row& row, const char* column)
{
    return get_optional<base::time_point>(row, column);
}

class batch_reader
{
public:
    batch_reader(db::transaction& tx, call_priority priority) : tx_(tx), priority_(priority) {}

    batch read_batch(settings_cache& known, int limit)
    {
        const auto found = lock_and_load(limit);
        out_.courses = parse_course_rows(found.back());
        if (out_.dirty_ids.empty())
            return std::move(out_);
        read_accounts(found[0]);
        for (const auto& c : out_.courses)
            if (c.opens_to_all)
                course_ids_.insert(c.course_id);
        read_history(found[1]);
        read_progress(found[2]);
        read_entitlements(found[3]);
        read_grants(found[4]);
        read_buyers(found[5]);
        read_decisions(found[6]);
        read_requests(found[7]);
        read_restrictions(found[8]);
        out_.settings = known.get(tx_, out_.courses, course_ids_);
        return std::move(out_);
    }

private:
    // Locks the students' rows and reads their data. The results are in the order that read_batch() expects.
    // The courses come last: a reset must not be judged by the rule that the same transaction has replaced.
    std::vector<pqxx::result> lock_and_load(int limit)
    {
        const std::vector<db::query> reads{{lock_claimed_students, {}}, {select_history, {}},
            {select_progress, {}}, {select_entitlements, {}}, {select_grants, {}}, {select_buyers, {}},
            {select_decisions, {}}, {select_pending_requests, {}}, {select_restrictions, {}},
            {select_courses, {}}};
        std::vector<db::query> all{{claim_dirty, {priority_, limit}}};
        for (const auto& q : reads)
            all.push_back(q);
        auto found = db::exec_by_key(tx_, "access.take_students", all);
        const auto marks = found[0];
        for (const auto& row : marks)
            out_.dirty_ids.push_back(get<base::uuid>(row, "user_id"));
        found.erase(found.begin());
        out_.full = static_cast<int>(out_.dirty_ids.size()) == limit;
        if (static_cast<std::size_t>(found[0].size()) == out_.dirty_ids.size())
            return found;
        // Some student is new, locked by another transaction, or has no account. Only the worker that took
        // the dirty mark inserts the row. Read again, because data read before the row was locked may be
        // stale.
        tx_.exec(insert_students, out_.dirty_ids);
        found = db::exec_by_key(tx_, "access.read_students", reads);
        requeue_locked(found[0], marks);
        return found;
    }

    // Puts students whose row another transaction has locked back into access.reconcile_queue, unchanged.
    void requeue_locked(const pqxx::result& locked_here, const pqxx::result& marks)
    {
        std::set<base::uuid> busy;
        for (const auto& row : tx_.exec(select_known_students, out_.dirty_ids))
            busy.insert(get<base::uuid>(row, "user_id"));
        for (const auto& row : locked_here)
            busy.erase(get<base::uuid>(row, "user_id"));
        if (busy.empty())
            return;
        std::vector<base::uuid> ids;
        std::vector<std::string> ranks;
        std::vector<std::optional<base::time_point>> since;
        for (const auto& mark : marks)
            if (const auto id = get<base::uuid>(mark, "user_id"); busy.contains(id)) {
                ids.push_back(id);
                ranks.push_back(get<std::string>(mark, "rank"));
                since.push_back(optional_time(mark, "since"));
                std::erase(out_.dirty_ids, id);
            }
        tx_.exec(requeue_dirty, ids, ranks, db::timestamp_array(since));
        out_.has_locked_students = true;
    }

    void read_accounts(const pqxx::result& locked)
    {
        reconciled_students moved;
        for (const auto& row : locked) {
            if (row["email"].is_null())
                continue; // no account
            auto& learner = out_.students.emplace_back();
            learner.who.user_id = get<base::uuid>(row, "user_id");
            learner.who.stepik_user_id = get_optional<std::int64_t>(row, "stepik_user_id");
            learner.who.has_code = get<bool>(row, "has_code");
            learner.who.boom_code_version = get<int>(row, "boom_code_version");
            learner.priority = priority_;
            out_.now = get<base::time_point>(row, "at");
            // Was the Stepik account linked or changed since the last reconciliation?
            const bool relinked =
                get_optional<std::int64_t>(row, "known_stepik_user_id") != learner.who.stepik_user_id;
            learner.who.since = relinked ? out_.now : get<base::time_point>(row, "linked_at");
            learner.recheck_at = optional_time(row, "recheck_at");
            if (relinked || get<bool>(row, "reconciled_long_ago"))
                moved.add(learner, learner.recheck_at);
            indexes_.emplace(learner.who.user_id, out_.students.size() - 1);
        }
        save_reconciled_students(tx_, moved);
    }

    void read_entitlements(const pqxx::result& rows)
    {
        for (const auto& row : rows)
            if (auto* learner = student_of_row(row); learner != nullptr) {
                const auto course_id = get<std::int64_t>(row, "course_id");
                learner->done[course_id].entitlements =
                    courses::parse_entitlements(get<std::string>(row, "entitlements"));
                course_ids_.insert(course_id);
            }
    }

    void read_restrictions(const pqxx::result& rows)
    {
        for (const auto& row : rows)
            if (auto* learner = student_of_row(row); learner != nullptr) {
                auto& done = learner->done[get<std::int64_t>(row, "course_id")];
                if (row["access_until"].is_null())
                    done.closed_at = get<base::time_point>(row, "closed_at");
                else
                    done.own_end = get<base::time_point>(row, "access_until");
            }
    }

    void read_progress(const pqxx::result& rows)
    {
        std::unordered_map<std::int64_t, std::vector<student*>> by_stepik;
        for (auto& learner : out_.students)
            if (learner.who.stepik_user_id)
                by_stepik[*learner.who.stepik_user_id].push_back(&learner);
        for (const auto& row : rows) {
            const auto course_id = get<std::int64_t>(row, "course_id");
            const auto lesson = get_optional<std::int64_t>(row, "lesson_id");
            course_ids_.insert(course_id);
            enrollment enrolled;
            enrolled.joined_at = get<base::time_point>(row, "joined_at");
            enrolled.seen_at = get<base::time_point>(row, "first_seen_at");
            enrolled.first_sweep = get<bool>(row, "in_first_sweep");
            enrolled.has_left = get<bool>(row, "has_left");
            enrolled.teaches = get<bool>(row, "is_teacher");
            pass passed;
            if (lesson) {
                passed.after = optional_time(row, "earliest_passed_at");
                passed.before = optional_time(row, "latest_passed_at");
                passed.seen_at = get<base::time_point>(row, "seen_at");
                passed.backfill = get<bool>(row, "backfill");
            }
            for (auto* learner : by_stepik[get<std::int64_t>(row, "stepik_user_id")]) {
                auto& done = learner->done[course_id];
                done.enrolled = enrolled;
                if (lesson && get<bool>(row, "passed"))
                    done.passed.emplace(*lesson, passed);
                else if (lesson)
                    done.in_review_since.emplace(*lesson, get<base::time_point>(row, "in_review_since"));
            }
        }
    }

    void read_grants(const pqxx::result& rows)
    {
        for (const auto& row : rows) {
            auto* learner = student_of_row(row);
            if (learner == nullptr)
                continue;
            auto& stored = learner->grants.emplace_back();
            stored.id = get<base::uuid>(row, "grant_id");
            stored.course_id = get<std::int64_t>(row, "course_id");
            stored.lesson_id = get<std::int64_t>(row, "lesson_id");
            stored.subscription = get<std::string>(row, "subscription_code");
            stored.boom_media = get<std::string>(row, "boom_media");
            stored.covers.videos = get<std::vector<std::string>>(row, "videos");
            stored.covers.scopes = get<std::vector<std::string>>(row, "scopes");
            stored.covers.playable_scopes = get<std::vector<std::string>>(row, "playable_scopes");
            // The fallback is for readers. A state of a later version must not be planned as if it were pending.
            stored.state = base::find_enum<grant_state>(get<std::string>(row, "state")).value();
            stored.closing = get<bool>(row, "closing");
            stored.is_manual = get<bool>(row, "by_hand");
            stored.entitled_by = get<std::string>(row, "entitled_by");
            stored.priority = get<call_priority>(row, "priority");
            stored.next_attempt_at = optional_time(row, "next_attempt_at");
            stored.failed_at = optional_time(row, "failed_at");
            stored.queued_at = get<base::time_point>(row, "queued_at");
            stored.provider_reason = get<std::string>(row, "provider_reason");
            if (const auto kind = get_optional<revocation_kind>(row, "revocation_kind"))
                stored.revoked = {
                    *kind, get<std::string>(row, "revoked_by"), get<std::string>(row, "revoke_reason")};
            stored.revoked_at = optional_time(row, "revoked_at");
            course_ids_.insert(stored.course_id);
        }
    }

    // The course may have moved to another project, whose owner must not learn a code that still plays in the former.
    bool is_of_former_key(const pqxx::row& row) const
    {
        const auto digest = get_optional<std::string>(row, "key_of_code");
        if (!digest)
            return false;
        const auto course =
            std::ranges::find(out_.courses, get<std::int64_t>(row, "course_id"), &course_row::course_id);
        return course == out_.courses.end() || *digest != key_digest_of(*course);
    }

    void read_buyers(const pqxx::result& rows)
    {
        for (const auto& row : rows) {
            auto* learner = student_of_row(row);
            if (learner == nullptr)
                continue;
            buyer stored;
            stored.id = get<base::uuid>(row, "buyer_id");
            stored.course_id = get<std::int64_t>(row, "course_id");
            stored.subscription = get<std::string>(row, "subscription_code");
            stored.boom_media = get<std::string>(row, "boom_media");
            stored.scope = get<std::string>(row, "scope");
            stored.state = get<buyer_state>(row, "state");
            stored.priority = get<call_priority>(row, "priority");
            stored.boom_code_version = get<int>(row, "boom_code_version");
            stored.in_flight = get<bool>(row, "in_flight");
            stored.needs_manual_retry = get<bool>(row, "waits");
            stored.ends_at = get<base::time_point>(row, "ends_at");
            stored.is_uncertain = get<bool>(row, "is_uncertain");
            if (!row["hash_ciphertext"].is_null() && !is_of_former_key(row))
                out_.codes[learner->who.user_id].push_back({stored.id, stored.course_id,
                    stored.boom_code_version, db::get_bytes(row, "hash_ciphertext"),
                    code_sharing_key(stored.subscription, stored.scope)});
            if (stored.state != buyer_state::gone)
                learner->buyers.push_back(std::move(stored));
        }
    }

    void read_history(const pqxx::result& rows)
    {
        for (const auto& row : rows)
            if (auto* learner = student_of_row(row); learner != nullptr) {
                const auto course_id = get<std::int64_t>(row, "course_id");
                learner->done[course_id].history =
                    courses::parse_unlock_history(get<std::string>(row, "history"));
                course_ids_.insert(course_id);
            }
    }

    void read_requests(const pqxx::result& rows)
    {
        for (const auto& row : rows)
            if (auto* learner = student_of_row(row); learner != nullptr)
                learner->requests.push_back(
                    {get<base::uuid>(row, "request_id"), get<std::int64_t>(row, "course_id")});
    }

    void read_decisions(const pqxx::result& rows)
    {
        for (const auto& row : rows)
            if (auto* learner = student_of_row(row); learner != nullptr) {
                const auto course_id = get<std::int64_t>(row, "course_id");
                const bool is_undeliverable = get<bool>(row, "is_undeliverable");
                learner->decisions[{course_id, get<std::int64_t>(row, "lesson_id")}] = {
                    get<bool>(row, "open"), get<std::string>(row, "reason"), get<std::string>(row, "detail"),
                    is_undeliverable};
                if (is_undeliverable) // It may be all that ties the student to the course, and Health counts it.
                    course_ids_.insert(course_id);
            }
    }

    student* student_of_row(const pqxx::row& row)
    {
        const auto found = indexes_.find(get<base::uuid>(row, "user_id"));
        return found == indexes_.end() ? nullptr : &out_.students[found->second];
    }

    db::transaction& tx_;
    call_priority priority_;
    batch out_;
    std::unordered_map<base::uuid, std::size_t> indexes_; // indexes into the batch's students
    std::set<std::int64_t> course_ids_;                   // courses that concern a student of the batch
};

} // namespace

void reconciled_students::add(const student& learner, std::optional<base::time_point> at)
{
    ids.push_back(learner.who.user_id);
    stepik_ids.push_back(learner.who.stepik_user_id.value_or(0));
    since.emplace_back(learner.who.since);
    recheck_at.push_back(at);
}

void save_reconciled_students(db::transaction& tx, const reconciled_students& all)
{
    if (!all.ids.empty())
        tx.exec(update_students, all.ids, all.stepik_ids, db::timestamp_array(all.since),
            db::timestamp_array(all.recheck_at));
}

batch claim_dirty_students(db::transaction& tx, settings_cache& known, call_priority priority, int limit)
{
    return batch_reader(tx, priority).read_batch(known, limit);
}

} // namespace coursegate::boomstream_grant
