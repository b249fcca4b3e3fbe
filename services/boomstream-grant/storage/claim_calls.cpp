#include "coursegate/base/enum_names.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "storage/call_settlement.hpp"
#include "storage/device_activations.hpp"
#include "storage/dirty_students.hpp"
#include "storage/secret_encryption.hpp"

#include <algorithm>

#include <boost/algorithm/string/replace.hpp>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

// Reads course by course, so that the query never scans the backlog of a course with a broken key. A paused or ended
// course unlocks nothing new, but its revokes and changes of the end date still go out.
constexpr db::statement select_due_calls{"access.select_due_calls", R"(
    select d.* from unnest($1::bigint[], $2::boolean[]) as c (course_id, connected) cross join lateral (
      select b.buyer_id, b.user_id, b.course_id, b.subscription_code, b.boom_media, b.scope, b.state,
        b.call_number, b.due_at, b.is_deferred
      from buyers b where b.course_id = c.course_id and b.priority = $3 and b.due_at <= now()
        and (c.connected or b.state in ('closing', 'live')) and b.request_deadline is null
        -- The refusal of the key that made this call due may be newer than the list of courses.
        and not exists (select from provider_health h where h.course_id = c.course_id and not h.ok)
        and not exists (select from buyers o where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code and o.scope = b.scope
          and o.request_deadline is not null)
        -- A buyer about to be deleted may have the code that this one is to be added with: first the one, then
        -- the other.
        and not (b.state = 'pending' and exists (select from buyers o where o.user_id = b.user_id
            and o.subscription_code = b.subscription_code and o.scope = b.scope and o.state = 'closing'
            and coalesce(o.hash_hmac = b.hash_hmac, true)))
        and (b.scope = '*' or b.state <> 'pending' or b.subscription_code = any (array(
          select subscription_code from duplicate_email_probes a where a.course_id = c.course_id and a.admits_buyers)))
        -- Moves from a group wait for the course's first move, and for a person once one has failed.
        and (b.priority = 'fresh' or not exists (select from moving_buyers m where m.buyer_id = b.buyer_id
          and (m.is_stopped or m.is_untried and exists (select from moving_buyers o where o.course_id = c.course_id
            and o.is_untried and o.buyer_id < b.buyer_id))))
      order by b.is_deferred, b.due_at limit $4 for update of b skip locked) d)",
    db::plan_each_call};

constexpr db::statement select_pending_work{"access.select_pending_work", R"(
    select exists (select from reconcile_queue where priority = $1) or exists (select from catalog.v_courses c
      left join provider_health h using (course_id) where coalesce(h.ok, true)
        and not exists (select from accounts.v_boomstream_pause)
        and c.boomstream_api_key_ciphertext is not null
        and exists (select from buyers b where b.course_id = c.course_id and b.priority = $1 and b.due_at <= now()
          and (c.state = 'connected' or b.state in ('closing', 'live')))) as any)"};

constexpr db::statement retry_waiting_calls{"access.retry_waiting_calls",
    "update buyers set due_at = now(), failures = 0"
    " where course_id = $1 and state = 'pending' and (due_at is null or failures > 0) and request_deadline is null"};

constexpr db::statement lock_free_students{"access.lock_free_students",
    "select user_id from students where user_id = any($1::uuid[]) order by user_id for update skip locked"};

// OFFSET keeps the planner from hashing all live buyers instead of looking one up.
constexpr db::statement select_call_parts{"access.select_call_parts", R"(
    select b.buyer_id, b.hash_ciphertext, b.ends_at, b.replaced_buyer_id is not null as is_migration, u.email,
      b.is_repeat and not b.renew as is_repeat,
      -- A call for a group may name any of its videos, so one that is missing or replaced must not hold up the others.
      case when b.scope = '*' then (select m.boom_media from media m where m.course_id = b.course_id
        and m.subscription_code = b.subscription_code and (m.status = 'ready' or m.status = 'not_checked' and m.boom_media = b.boom_media)
        order by m.is_rejected, m.boom_media <> b.boom_media limit 1) end as group_video,
      case when b.renew then coalesce(nullif(l.activations, 0), nullif(b.max_activations, 0), 0) end as activations,
      exists (select from grants g where g.user_id = b.user_id and g.subscription_code = b.subscription_code
        and b.scope = any (g.scopes) and g.state = 'confirmed') or exists (select from buyers o where o.user_id = b.user_id
        and o.subscription_code = b.subscription_code and o.scope = b.scope and o.state = 'live'
        offset 0) as replaces,
      case when b.priority = 'backfill' then (select bool_or(is_untried) from moving_buyers m where m.buyer_id = b.buyer_id)
        end as is_first_move -- null: no move from a group
    from buyers b left join accounts.v_users u using (user_id) left join subscription_lists l using (subscription_code)
    where b.buyer_id = any($1::uuid[]))"};

// Checks again for a call in flight for the same student and subscription: the first check ran before the student's
// row was locked. The first call decides the buyer's address permanently.
constexpr db::statement mark_in_flight{"access.mark_in_flight", R"(
    update buyers b set state = case when b.state = 'pending' then 'requested' else b.state end,
      due_at = null, is_deferred = false, is_repeat = false, call_number = b.call_number + 1, requested_at = clock_timestamp(),
      request_deadline = now() + $3::bigint * interval '1 millisecond', verify_after = null,
      failing_since = case when b.failures + b.unsent_count > 0 then coalesce(b.failing_since, b.requested_at) end,
      uses_alias_email = b.uses_alias_email or (b.scope <> '*' and b.call_number = 0 and b.state = 'pending' and not exists (select from duplicate_email_probes a
        where a.course_id = b.course_id and a.subscription_code = b.subscription_code and a.allows_duplicate_email))
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.request_deadline is null
      and not exists (select from buyers o where o.user_id = b.user_id
        and o.subscription_code = b.subscription_code and o.scope = b.scope
        and o.request_deadline is not null)
      and not (b.state = 'pending' and exists (select from buyers o where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code and o.scope = b.scope and o.state = 'closing'
          and coalesce(o.hash_hmac = b.hash_hmac, true)))
    returning b.buyer_id, b.call_number, b.uses_alias_email)"};

// Drops buyers whose code can't be decrypted, or that never had one (rows from before this daemon made
// codes). Boomstream does not know them, so the student is reconciled again and gets a new buyer.
constexpr db::statement drop_codeless{"access.drop_buyers_without_code",
    "delete from buyers where buyer_id = any($1::uuid[]) and state = 'pending' and request_deadline is null"
    " returning user_id"};

// Postpones calls that can't be made with the stored data.
constexpr db::statement postpone_calls{"access.postpone_calls", R"(
    update buyers set due_at = now() + interval '10 minutes', reason = $2, unsent_count = unsent_count + 1
    where buyer_id = any($1::uuid[]) and request_deadline is null)"};

} // namespace

constexpr db::statement mark_grants_asked{"access.mark_grants_asked", R"(
    update grants g set state = 'requested', requested_at = clock_timestamp(), request_deadline = b.request_deadline, next_attempt_at = null,
      updated_at = now()
    from unnest($1::uuid[]) as t (buyer_id) join buyers b using (buyer_id)
    where g.user_id = b.user_id and g.subscription_code = b.subscription_code and b.scope = any (g.scopes)
      and g.state in ('pending', 'failed'))"};

std::string_view to_string(call_kind k)
{
    static constexpr base::enum_names<call_kind, 3> all{
        {{{call_kind::grant, "grant"}, {call_kind::extend, "extend"}, {call_kind::revoke, "revoke"}}}};
    return all.name_of(k);
}

std::string alias_email(const base::uuid& buyer_id)
{
    return "student-" + base::to_string(buyer_id) + "@coursegate.invalid";
}

namespace {

// Keyed by whether a call follows, and by the time at which it became due.
using due_order = std::multimap<std::pair<bool, base::time_point>, call>;

due_order read_due_calls(const pqxx::result& rows, call_priority priority)
{
    due_order all;
    for (const auto& row : rows) {
        call c;
        c.buyer_id = get<base::uuid>(row, "buyer_id");
        c.user_id = get<base::uuid>(row, "user_id");
        c.course_id = get<std::int64_t>(row, "course_id");
        c.call_number = get<int>(row, "call_number");
        c.priority = priority;
        c.what.subscription = get<std::string>(row, "subscription_code");
        c.scope = get<std::string>(row, "scope");
        c.what.media = get<std::string>(row, "boom_media");
        const auto state = parse_buyer_state(get<std::string>(row, "state"));
        c.kind = state == buyer_state::closing ? call_kind::revoke
                 : state == buyer_state::live  ? call_kind::extend
                                               : call_kind::grant;
        all.emplace(
            std::pair(get<bool>(row, "is_deferred"), get<base::time_point>(row, "due_at")), std::move(c));
    }
    return all;
}

std::vector<call> in_fair_order(const due_order& all, const fair_scheduler& shares)
{
    std::vector<fair_scheduler::due_call> due;
    std::vector<const call*> calls;
    for (const auto& [key, c] : all) {
        due.push_back({c.course_id, key.first});
        calls.push_back(&c);
    }
    std::vector<call> out;
    for (const auto i : shares.round_robin_order(due))
        out.push_back(*calls[i]);
    return out;
}

void read_call_columns(const pqxx::row& row, call& c)
{
    c.is_repeat = c.kind == call_kind::extend && get<bool>(row, "is_repeat");
    c.what.media = get_optional<std::string>(row, "group_video").value_or(c.what.media);
    c.replaces = get<bool>(row, "replaces");
    c.moves = c.kind == call_kind::grant && get<bool>(row, "is_migration");
    const auto is_first_move = get_optional<bool>(row, "is_first_move");
    c.leaves_group = is_first_move.has_value();
    c.is_first_move = is_first_move.value_or(false);
    c.what.ends_at = get<base::time_point>(row, "ends_at");
    c.what.email = get_optional<std::string>(row, "email").value_or("");
    if (const auto n = get_optional<int>(row, "activations"); n && c.kind == call_kind::extend)
        c.what.activations = *n > 0 ? *n : default_activations;
}

// Claims the calls for `claim_duration`. A call whose buyer has changed meanwhile is left out.
std::vector<call> mark_calls_claimed(db::transaction& tx, const call_attempts& f,
    std::map<base::uuid, call>& chosen, std::chrono::milliseconds claim_duration)
{
    const std::int64_t claim_ms = claim_duration.count();
    std::vector<base::uuid> added;
    std::vector<call> out;
    for (const auto& row : tx.exec(mark_in_flight, f.ids, f.numbers, claim_ms)) {
        auto& c = chosen.at(get<base::uuid>(row, "buyer_id"));
        c.call_number = get<int>(row, "call_number");
        c.what.has_alias = get<bool>(row, "uses_alias_email");
        if (c.what.has_alias)
            c.what.email = alias_email(c.buyer_id);
        if (c.kind == call_kind::grant)
            added.push_back(c.buyer_id);
        out.push_back(std::move(c));
    }
    if (!added.empty())
        tx.exec(mark_grants_asked, added);
    return out;
}

} // namespace

claimed_calls claim_calls(db::transaction& tx, const base::keyring& keys,
    const std::vector<course_row>& courses, call_priority priority, int limit,
    std::chrono::milliseconds claim_duration, const fair_scheduler& shares)
{
    claimed_calls out;
    if (limit <= 0)
        return out;
    std::map<std::int64_t, base::secret> key_of;
    std::vector<std::int64_t> ids;
    std::vector<bool> connected;
    for (const auto& c : courses) {
        if (!c.key_works || c.writes_paused)
            continue;
        std::string problem;
        auto key = decrypt_api_key(keys, c, problem);
        if (key.empty())
            continue; // flag_unreadable_api_keys() reports it to the author
        key_of.emplace(c.course_id, std::move(key));
        ids.push_back(c.course_id);
        connected.push_back(c.connected && !c.has_ended);
    }
    if (ids.empty())
        return out;

    auto all =
        read_due_calls(tx.exec(select_due_calls, ids, connected, to_string(priority), limit), priority);
    if (all.empty())
        return out;
    out.more = static_cast<int>(all.size()) >= limit;

    // One call per (student, subscription, scope).
    std::set<std::tuple<base::uuid, std::string, std::string>> taken;
    std::vector<base::uuid> users, buyer_ids;
    std::map<base::uuid, call> chosen;
    for (auto& c : in_fair_order(all, shares)) {
        if (static_cast<int>(chosen.size()) == limit ||
            !taken.emplace(c.user_id, c.what.subscription, c.scope).second)
            continue;
        users.push_back(c.user_id);
        buyer_ids.push_back(c.buyer_id);
        chosen.emplace(c.buyer_id, std::move(c));
    }
    std::set<base::uuid> locked;
    for (const auto& row : tx.exec(lock_free_students, users))
        locked.insert(get<base::uuid>(row, "user_id"));

    call_attempts f;
    std::vector<base::uuid> codeless, impossible;
    for (const auto& row : tx.exec(select_call_parts, buyer_ids)) {
        auto& c = chosen.at(get<base::uuid>(row, "buyer_id"));
        if (!locked.contains(c.user_id))
            continue;
        read_call_columns(row, c);
        c.what.api_key = key_of.at(c.course_id);
        base::result<base::secret> hash = base::secret();
        if (!row["hash_ciphertext"].is_null())
            hash = decrypt_access_code(keys, c.buyer_id, db::get_bytes(row, "hash_ciphertext"));
        if (!hash.has_value() || hash->empty()) {
            if (!hash.has_value())
                log::error("could not decrypt access code of student",
                    {{"buyer_id", c.buyer_id}, {"error", hash.error().code.message()}});
            (c.kind == call_kind::grant ? codeless : impossible).push_back(c.buyer_id);
            continue;
        }
        c.what.hash = std::move(*hash);
        f.add(c.buyer_id, c.call_number);
    }
    if (!codeless.empty()) {
        std::vector<base::uuid> without;
        for (const auto& row : tx.exec(drop_codeless, codeless))
            without.push_back(get<base::uuid>(row, "user_id"));
        mark_users_dirty(tx, without, priority);
    }
    if (!impossible.empty())
        tx.exec(postpone_calls, impossible, unreadable_code);
    if (f.empty())
        return out;

    out.calls = mark_calls_claimed(tx, f, chosen, claim_duration);
    return out;
}

void retry_blocked_calls(db::transaction& tx, std::int64_t course_id)
{
    if (tx.exec(retry_waiting_calls, course_id).affected_rows() > 0) {
        tx.wake_after_commit(fresh_topic);
        tx.wake_after_commit(backfill_topic);
    }
}

db::due_condition work_is_pending(call_priority priority)
{
    const auto sql_for = [](call_priority p) {
        return "(" +
               boost::replace_all_copy(
                   std::string(select_pending_work.sql), "$1", "'" + std::string(to_string(p)) + "'") +
               ")";
    };
    static const auto fresh = sql_for(call_priority::fresh), backfill = sql_for(call_priority::backfill);
    return {std::chrono::seconds(1), priority == call_priority::fresh ? fresh : backfill};
}

bool has_pending_work(db::transaction& tx, call_priority priority)
{
    return get<bool>(tx.exec(select_pending_work, to_string(priority))[0], "any");
}

} // namespace coursegate::boomstream_grant
