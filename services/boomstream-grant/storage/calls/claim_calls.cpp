#include "storage/calls/claim_calls.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "domain/synthetic_emails.hpp"
#include "storage/calls/bulk_calls.hpp"
#include "storage/calls/device_activations.hpp"
#include "storage/calls/due_calls.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/courses/seen_subscriptions.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/students/student_locks.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

// `activations` is null unless devices are to be added, and 0 if their number is unknown. `offset 0` (decision 109)
// keeps the planner from hashing all live buyers instead of looking one up.
constexpr db::statement select_call_parameters{"access.select_call_parameters", R"(
    select b.buyer_id, b.hash_ciphertext, b.ends_at,
      u.email,
      b.is_repeat and not b.renew as is_repeat,
      (
        select key_digest
        from seen_subscriptions s
        where s.course_id = b.course_id and s.subscription_code = b.subscription_code
      ) as seen_by_key,
      case when b.scope = '*' and b.state = 'pending' then b.key_digest end as key_of_code,
      -- A call for a group may name any of its videos, so one that is missing or replaced must not hold up
      -- the others. That includes the videos of other courses that wait for this buyer.
      case
        when b.scope = '*' then (
          select m.boom_media
          from media m
          where m.course_id = any (
              b.course_id || array(
                select g.course_id
                from grants g
                where g.user_id = b.user_id
                  and g.subscription_code = b.subscription_code
                  and b.scope = any (g.scopes)
              )
            )
            and m.subscription_code = b.subscription_code
            and (m.status = 'ready' or m.status = 'not_checked' and m.boom_media = b.boom_media)
          order by m.is_rejected, m.boom_media <> b.boom_media
          limit 1
        )
      end as group_video,
      case
        when b.renew then coalesce(nullif(l.activations, 0), nullif(b.max_activations, 0), 0)
      end as activations,
      exists (
        select from grants g
        where g.user_id = b.user_id
          and g.subscription_code = b.subscription_code
          and b.scope = any (g.scopes)
          and g.state = 'confirmed'
      )
      or exists (
        select from buyers o
        where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code
          and o.scope = b.scope
          and o.state = 'live'
        offset 0
      ) as is_replacement
    from buyers b
    left join accounts.v_users u using (user_id)
    left join subscription_lists l using (subscription_code)
    where b.buyer_id = any($1::uuid[]))"};

// Checks again for a call in flight for the same scope, because the first check ran before the student was locked.
//
// It also fixes the buyer's email address, which must not change while a call may have reached Boomstream. The buyer
// gets an alias (domain/synthetic_emails.hpp) if the student has no usable address, or if no probe has shown that one
// address can hold several codes. `alias_domain` is the site's placeholder domain, or '' for a subaddress of the
// student's. The subaddress is used while the probe has no result, because Boomstream may have rejected the probe for
// its placeholder domain.
// $1 buyers, $2 the numbers of their last calls, $3 milliseconds of the claim, $4 the domain of placeholders, $5 the
// buyers whose student has no usable address
const std::string mark_in_flight_sql = fmt::format(R"(
    update buyers b
    set state = case when b.state = 'pending' then 'requested' else b.state end,
        due_at = null,
        rank = 'normal',
        is_repeat = false,
        call_number = b.call_number + 1,
        requested_at = clock_timestamp(),
        request_deadline = now() + $3::bigint * interval '1 millisecond',
        failing_since = case
          when b.failures + b.unsent_count > 0 then coalesce(b.failing_since, b.requested_at)
        end,
        alias_domain = case
          when b.alias_domain is not null and (b.state <> 'pending' or b.failures = 0) then b.alias_domain
          when b.scope = '*' or b.buyer_id = any($5::uuid[]) or exists (
            select from duplicate_email_probes a
            where a.course_id = b.course_id
              and a.subscription_code = b.subscription_code
              and a.allows_duplicate_email is not null
          ) then $4::text
          else ''
        end,
        uses_alias_email = b.uses_alias_email or (b.state = 'pending' and b.buyer_id = any($5::uuid[])) or (
          b.scope <> '*'
          and b.call_number = 0
          and b.state = 'pending'
          and not exists (
            select from duplicate_email_probes a
            where a.course_id = b.course_id
              and a.subscription_code = b.subscription_code
              and a.allows_duplicate_email
          )
        )
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and {}
    returning b.buyer_id, b.call_number, b.uses_alias_email, b.alias_domain)",
    buyer_is_unblocked());
const db::statement mark_in_flight{"access.mark_in_flight", mark_in_flight_sql};

// Drops buyers whose code can't be decrypted, or that never had one (rows from before this daemon made
// codes). Boomstream does not know them, so the student is reconciled again and gets a new buyer.
constexpr db::statement drop_buyers_without_code{"access.drop_buyers_without_code", R"(
    delete from buyers
    where buyer_id = any($1::uuid[]) and state = 'pending' and request_deadline is null
    returning user_id)"};

// For buyers whose code was chosen under another key (access_codes.hpp). No student has code version 0, so the next
// plan replaces them.
constexpr db::statement outdate_codes{"access.outdate_codes", R"(
    update buyers
    set boom_code_version = 0,
        due_at = null
    where buyer_id = any($1::uuid[])
    returning user_id)"};

// Postpones calls that can't be made with the stored data.
constexpr db::statement postpone_calls{"access.postpone_calls", R"(
    update buyers
    set due_at = now() + interval '10 minutes',
        reason = $2,
        unsent_count = unsent_count + 1
    where buyer_id = any($1::uuid[]) and request_deadline is null)"};

// The only write of a grant's state outside a plan; it agrees with domain/plan/grant_state.hpp. It also marks the
// lessons' unlocks as sent, so they stay unlocked even if the call fails.
constexpr db::statement mark_grants_requested{"access.mark_grants_requested", R"(
    with requested as (
      update grants g
      set state = 'requested',
          requested_at = clock_timestamp(),
          request_deadline = b.request_deadline,
          next_attempt_at = null,
          updated_at = now()
      from unnest($1::uuid[]) as t (buyer_id)
      join buyers b using (buyer_id)
      where g.user_id = b.user_id
        and g.subscription_code = b.subscription_code
        and b.scope = any (g.scopes)
        and g.state in ('pending', 'failed')
      returning g.user_id, g.course_id, g.lesson_id
    )
    update unlocks k
    set is_sent = true
    from requested g
    where (k.user_id, k.course_id, k.lesson_id) = (g.user_id, g.course_id, g.lesson_id)
      and not k.is_sent
      -- A plan no longer sees a row whose Stepik ID has left the account, so it could not withdraw it.
      and (k.stepik_user_id is null or exists (
        select from accounts.v_stepik_unlocks own
        where (own.user_id, own.unlock_id) = (k.user_id, k.unlock_id)
        offset 0
      )))"};

// A course whose calls may go out now.
struct callable_course
{
    base::secret api_key;
    std::string key_digest;
};
using callable_courses = std::map<std::int64_t, callable_course>;

call_kind call_kind_for(buyer_state state)
{
    switch (state) {
    case buyer_state::closing:
        return call_kind::revoke;
    case buyer_state::live:
        return call_kind::extend;
    case buyer_state::pending:
    case buyer_state::requested:
    case buyer_state::gone:
        break;
    }
    return call_kind::grant;
}

// `rows` is the result of lock_due_calls().
std::vector<call> read_calls_in_turn(const pqxx::result& rows, const claim_options& options)
{
    std::vector<fair_scheduler::due_call> due;
    for (const auto& row : rows)
        due.push_back({.course_id = get<std::int64_t>(row, "course_id"),
            .is_bulk = get<call_rank>(row, "rank") > call_rank::normal});
    std::vector<call> out;
    for (const auto i : options.scheduler.round_robin_order(due)) {
        const auto row = rows[static_cast<pqxx::result::size_type>(i)];
        auto& due_call = out.emplace_back();
        due_call.buyer_id = get<base::uuid>(row, "buyer_id");
        due_call.user_id = get<base::uuid>(row, "user_id");
        due_call.course_id = get<std::int64_t>(row, "course_id");
        due_call.call_number = get<int>(row, "call_number");
        due_call.priority = options.priority;
        due_call.request.subscription = get<std::string>(row, "subscription_code");
        due_call.scope = get<std::string>(row, "scope");
        due_call.request.media = get<std::string>(row, "boom_media");
        due_call.kind = call_kind_for(get<buyer_state>(row, "state"));
    }
    return out;
}

void read_call_columns(const pqxx::row& row, call& due_call)
{
    due_call.is_repeat = due_call.kind == call_kind::extend && get<bool>(row, "is_repeat");
    due_call.request.media = get_optional<std::string>(row, "group_video").value_or(due_call.request.media);
    due_call.is_replacement = get<bool>(row, "is_replacement");
    due_call.request.ends_at = get<base::time_point>(row, "ends_at");
    due_call.request.email = get_optional<std::string>(row, "email").value_or("");
    if (const auto devices = get_optional<int>(row, "activations");
        devices && due_call.kind == call_kind::extend)
        due_call.request.activations = *devices > 0 ? *devices : default_activations;
}

// A call whose buyer has changed meanwhile is left out.
std::vector<call> mark_calls_claimed(db::transaction& tx, const std::vector<base::uuid>& ready,
    std::map<base::uuid, call>& calls_by_buyer, const claim_options& options)
{
    const std::int64_t claim_ms = options.duration.count();
    std::vector<base::uuid> without_email, added;
    std::vector<std::int64_t> call_numbers;
    for (const auto& buyer_id : ready) {
        call_numbers.push_back(calls_by_buyer.at(buyer_id).call_number);
        if (!is_usable_email(calls_by_buyer.at(buyer_id).request.email))
            without_email.push_back(buyer_id);
    }
    std::vector<call> out;
    for (const auto& row :
        tx.exec(mark_in_flight, ready, call_numbers, claim_ms, options.placeholder_domain, without_email))
    {
        auto& due_call = calls_by_buyer.at(get<base::uuid>(row, "buyer_id"));
        due_call.call_number = get<int>(row, "call_number");
        due_call.request.has_alias = get<bool>(row, "uses_alias_email");
        if (due_call.request.has_alias)
            due_call.request.email =
                alias_email(due_call.buyer_id, get<std::string>(row, "alias_domain"), due_call.request.email);
        if (due_call.kind == call_kind::grant)
            added.push_back(due_call.buyer_id);
        out.push_back(std::move(due_call));
    }
    if (!added.empty())
        tx.exec(mark_grants_requested, added);
    return out;
}

// Takes at most one call per (student, subscription, scope). The result is keyed by buyer.
std::map<base::uuid, call> choose_calls(std::vector<call> candidates, int limit, course_limiter& limiter)
{
    std::set<std::tuple<base::uuid, std::string, std::string>> claimed_scopes;
    std::map<base::uuid, call> calls_by_buyer;
    for (auto& due_call : candidates) {
        if (std::ssize(calls_by_buyer) == limit)
            break;
        due_call.slot = limiter.try_acquire(due_call.course_id, due_call.priority);
        if (due_call.slot &&
            claimed_scopes.emplace(due_call.user_id, due_call.request.subscription, due_call.scope).second)
            calls_by_buyer.emplace(due_call.buyer_id, std::move(due_call));
    }
    return calls_by_buyer;
}

// Locks the students and fills in the calls' parameters. Returns the buyers whose calls can be sent.
std::vector<base::uuid> prepare_calls(db::transaction& tx, const base::keyring& keys,
    const callable_courses& courses, call_priority priority, std::map<base::uuid, call>& calls_by_buyer)
{
    std::vector<base::uuid> users, buyer_ids;
    for (const auto& [buyer_id, due_call] : calls_by_buyer) {
        users.push_back(due_call.user_id);
        buyer_ids.push_back(buyer_id);
    }
    std::set<base::uuid> locked;
    for (const auto& row : tx.exec(try_lock_students, users))
        locked.insert(get<base::uuid>(row, "user_id"));

    std::vector<base::uuid> ready, outdated, codeless, postponed;
    for (const auto& row : tx.exec(select_call_parameters, buyer_ids)) {
        auto& due_call = calls_by_buyer.at(get<base::uuid>(row, "buyer_id"));
        if (!locked.contains(due_call.user_id))
            continue;
        read_call_columns(row, due_call);
        const auto& course = courses.at(due_call.course_id);
        due_call.request.api_key = course.api_key;
        if (get_optional<std::string>(row, "seen_by_key") != course.key_digest)
            due_call.unproven_key = course.key_digest;
        if (get_optional<std::string>(row, "key_of_code").value_or(course.key_digest) != course.key_digest) {
            outdated.push_back(due_call.buyer_id);
            continue;
        }
        base::result<base::secret> hash = base::secret();
        if (!row["hash_ciphertext"].is_null())
            hash = decrypt_access_code(keys, due_call.buyer_id, db::get_bytes(row, "hash_ciphertext"));
        if (!hash.has_value() || hash->empty()) {
            if (!hash.has_value())
                log::error("could not decrypt access code of student",
                    {{"buyer_id", due_call.buyer_id}, {"error", hash.error().code.message()}});
            (due_call.kind == call_kind::grant ? codeless : postponed).push_back(due_call.buyer_id);
            continue;
        }
        due_call.request.hash = std::move(*hash);
        ready.push_back(due_call.buyer_id);
    }
    const auto replace = [&](const db::statement& discard, const std::vector<base::uuid>& buyers) {
        if (!buyers.empty())
            mark_users_dirty(
                tx, db::column<base::uuid>(tx.exec(discard, buyers), "user_id"), rank_in(priority));
    };
    replace(outdate_codes, outdated);
    replace(drop_buyers_without_code, codeless);
    if (!postponed.empty())
        tx.exec(postpone_calls, postponed, unreadable_code);
    return ready;
}

} // namespace

claimed_calls claim_calls(db::transaction& tx, const base::keyring& keys,
    const std::vector<course_row>& courses, claim_options options)
{
    if (std::ranges::all_of(courses, &course_row::writes_paused))
        return {};
    if (options.max_calls == 0)
        return {.calls = {}, .has_more = true};

    const auto priority = options.priority;
    callable_courses callable;
    std::vector<std::int64_t> course_ids;
    std::vector<bool> connected;
    for (const auto& course : courses) {
        auto key = usable_api_key(keys, course);
        if (key.empty() || !options.limiter.has_free_slot(course.course_id, priority))
            continue;
        callable[course.course_id] = {std::move(key), key_digest_of(course)};
        course_ids.push_back(course.course_id);
        connected.push_back(course.connected);
    }
    const auto due =
        read_calls_in_turn(lock_due_calls(tx, course_ids, connected, priority, options.max_calls), options);
    if (due.empty())
        return {};

    claimed_calls out;
    auto calls_by_buyer = choose_calls(due, options.max_calls, options.limiter);
    if (const auto ready = prepare_calls(tx, keys, callable, priority, calls_by_buyer); !ready.empty())
        out.calls = mark_calls_claimed(tx, ready, calls_by_buyer, options);
    const bool has_backlog = std::ssize(due) >= options.max_calls;
    if (has_backlog && priority == call_priority::fresh)
        defer_bulk_calls(tx, course_ids);
    out.has_more = has_backlog || out.calls.size() < due.size();
    return out;
}

} // namespace coursegate::boomstream_grant
