#include "storage/unconfirmed_calls.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/texts/catalogue.hpp"
#include "storage/api_key_health.hpp"
#include "storage/call_settlement.hpp"
#include "storage/group_subscription_migration.hpp"
#include "storage/secret_encryption.hpp"
#include "storage/shared_code_migration.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(unverified_move, (), (buyer_id, call_number, user_id, certain, leaves_group))

using db::get;

namespace {

// `courses`: claim_due_probes (api_key_health.cpp) would take a row.
constexpr db::statement select_unresolved{"access.select_unresolved", R"(
    select
      exists (
        select from buyers
        where request_deadline <= now()
      )
      or exists (
        select from buyers
        where verify_after <= now() and request_deadline is not null
      ) as calls,
      exists (
        select from provider_health
        where next_probe_at <= now()
          and (
            not ok
            or course_id = (
              select q.course_id
              from provider_health q
              join catalog.v_courses c using (course_id)
              where q.ok
                and (
                  c.state = 'connected'
                  or coalesce(c.access_until > now(), true) and c.course_id in (table courses_with_grants)
                )
                and (select max(last_ok_at) from provider_health) < now() - interval '1 minute'
              order by q.last_ok_at
              limit 1
            )
          )
      ) as courses,
      exists (
        select from buyer_requests
        where kind = 'playback' and state = 'pending'
      )
      or exists (
        select from buyers b
        left join subscription_lists l using (subscription_code)
        where b.state = 'live'
          and b.max_activations = 0
          and not b.renew
          and (l.activations > 0 or coalesce(l.fetch_activations_at, '-infinity') <= now())
      ) as buyers)"};

constexpr db::statement select_unverified_lists{"access.select_unverified_lists", R"(
    select distinct course_id, subscription_code
    from buyers b
    where request_deadline is not null
      and least(request_deadline, verify_after) <= now()
      and reason = $2
      and course_id = any($1::bigint[])
      and not exists (
        select from subscription_lists l
        where l.subscription_code = b.subscription_code and l.next_at > now()
      ))"};

constexpr db::statement take_slot{"access.take_slot", R"(
    insert into subscription_lists as l (subscription_code, next_at)
    values ($1, now() + interval '5 seconds')
    on conflict (subscription_code) do update
    set next_at = excluded.next_at
    where l.next_at <= now())"};

constexpr db::statement select_unverified_moves{"access.select_unverified_moves", R"(
    select buyer_id, call_number, user_id, hash_ciphertext,
      request_deadline <= now() as certain,
      replaced_buyer_id is null as leaves_group
    from buyers
    where subscription_code = $1
      and course_id = $2
      and reason = $3
      and request_deadline is not null
      and least(request_deadline, verify_after) <= now())"};

// Absence from an early list proves nothing, so read the list again when request_deadline has passed.
constexpr db::statement read_later{"access.read_later", R"(
    update buyers b
    set verify_after = null
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.state = 'requested')"};

constexpr db::statement select_expired{"access.select_expired", R"(
    select buyer_id, call_number, user_id, hash_ciphertext
    from buyers
    where request_deadline <= now() and reason is distinct from $1 and buyer_id <> all($2::uuid[]))"};

// After two minutes of failures the pauses grow, so that unreadable responses do not use up the budget.
constexpr db::statement repeat_calls{"access.repeat_calls", R"(
    with b as (
      update buyers x
      set state = case when x.state = 'requested' then 'pending' else x.state end,
          is_uncertain = x.state <> 'live',
          request_deadline = null,
          unsent_count = x.unsent_count + 1,
          settled_at = now(),
          due_at = now() + least(interval '30 minutes',
            greatest(interval '0', now() - x.failing_since - interval '2 minutes') / 2)
      from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
      where x.buyer_id = t.buyer_id
        and x.call_number = t.call_number
        and x.request_deadline is not null
        and x.reason is distinct from $3
      returning x.user_id, x.subscription_code, x.scope, x.state, x.reason
    )
    update grants g
    set state = 'pending',
        attempts = g.attempts + 1,
        provider_reason = b.reason,
        request_deadline = null,
        updated_at = now()
    from b
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and b.state = 'pending'
      and g.state = 'requested')"};

// Empty if the code cannot be decrypted.
base::secret decrypt_row_code(const pqxx::row& row, const base::keyring& keys)
{
    const auto id = get<base::uuid>(row, "buyer_id");
    auto hash = decrypt_access_code(keys, id, db::get_bytes(row, "hash_ciphertext"));
    if (hash.has_value())
        return std::move(*hash);
    log::error(
        "could not decrypt access code of buyer", {{"buyer_id", id}, {"error", hash.error().code.message()}});
    return {};
}

// A call whose code cannot be decrypted can be neither repeated nor verified, so it waits for manual action.
void fail_undecryptable_calls(settlement& s, const call_attempts& f)
{
    const auto n = f.ids.size();
    const auto failing = s.reschedule_calls(
        f, times(n), std::vector<bool>(n, true), std::vector<std::string>(n, unreadable_code));
    const std::vector<std::string> reasons(failing.size(), unreadable_code);
    s.record_rejections(failing, reasons, times(failing.size()));
}

} // namespace

bool acquire_list_permit(db::transaction& tx, const std::string& subscription)
{
    return tx.exec(take_slot, subscription).affected_rows() == 1;
}

db::due_condition work_is_unresolved()
{
    static const auto sql =
        "(select calls or courses or buyers from (" + std::string(select_unresolved.sql) + ") work)";
    return {std::chrono::seconds(1), sql};
}

unresolved_work find_unresolved_work(db::transaction& tx)
{
    const auto r = tx.exec(select_unresolved);
    return {get<bool>(r[0], "calls"), get<bool>(r[0], "courses"), get<bool>(r[0], "buyers")};
}

requeued_calls requeue_unknown_outcome_calls(
    db::transaction& tx, const base::keyring& keys, const std::vector<base::uuid>& awaited)
{
    std::vector<base::uuid> users;
    call_attempts repeated, unreadable;
    for (const auto& row : tx.exec(select_expired, awaiting_verification, awaited)) {
        users.push_back(get<base::uuid>(row, "user_id"));
        auto& calls = decrypt_row_code(row, keys).empty() ? unreadable : repeated;
        calls.add(get<base::uuid>(row, "buyer_id"), get<int>(row, "call_number"));
    }
    if (users.empty())
        return {};
    settlement s(tx);
    s.lock_and_confirm(users, repeated.ids, {});
    fail_undecryptable_calls(s, unreadable);
    tx.exec(repeat_calls, repeated.ids, repeated.numbers, awaiting_verification);
    s.out.has_due_calls = true;
    return {static_cast<int>(repeated.ids.size()), s.finish()};
}

std::vector<unverified_list> find_unverified_lists(db::transaction& tx, const base::keyring& keys)
{
    std::vector<unverified_list> out;
    std::vector<std::int64_t> ids;
    std::map<std::int64_t, base::secret> key_of;
    for (const auto& c : read_courses(tx)) {
        auto key = usable_api_key(keys, c);
        if (key.empty())
            continue; // no list can be read without a key
        key_of.emplace(c.course_id, std::move(key));
        ids.push_back(c.course_id);
    }
    if (ids.empty())
        return out;
    for (const auto& row : tx.exec(select_unverified_lists, ids, awaiting_verification)) {
        unverified_list l;
        l.course_id = get<std::int64_t>(row, "course_id");
        l.subscription = get<std::string>(row, "subscription_code");
        l.api_key = key_of.at(l.course_id);
        out.push_back(std::move(l));
    }
    return out;
}

std::vector<unverified_move> claim_unverified_moves(
    db::transaction& tx, const base::keyring& keys, const unverified_list& list)
{
    std::vector<unverified_move> out;
    const auto rows =
        tx.exec(select_unverified_moves, list.subscription, list.course_id, awaiting_verification);
    if (rows.empty() || !acquire_list_permit(tx, list.subscription))
        return out;
    for (const auto& row : rows) {
        auto c = db::read<unverified_move>(row);
        c.hash = decrypt_row_code(row, keys);
        out.push_back(std::move(c));
    }
    return out;
}

settlement_result save_verifications(db::transaction& tx, const std::vector<verification>& all)
{
    std::vector<base::uuid> users, called;
    for (const auto& r : all) {
        users.push_back(r.call.user_id);
        called.push_back(r.call.buyer_id);
    }

    added_buyers granted;
    granted.replaces = true;
    call_attempts early, unreadable, stopped, moved, not_moved;
    bool some_moved = false;
    for (const auto& r : all) {
        const auto& c = r.call;
        if (!c.certain && !r.listed)
            early.add(c.buyer_id, c.call_number);
        else if (c.hash.empty())
            unreadable.add(c.buyer_id, c.call_number);
        else if (r.listed) {
            granted.made.add(c.buyer_id, c.call_number);
            granted.ends.push_back(r.listed->ends_at);
            granted.devices.push_back(r.listed->activations_left.value_or(-1));
            if (c.leaves_group)
                moved.add(c.buyer_id, c.call_number);
            else
                some_moved = true;
        }
        else
            (c.leaves_group ? not_moved : stopped).add(c.buyer_id, c.call_number);
    }
    granted.per_video = !moved.empty();
    settlement s(tx);
    s.lock_and_confirm(users, called, granted);
    if (some_moved)
        record_code_migrated(tx);
    stop_code_migration(tx, stopped,
        std::string(texts::say("Boomstream confirmed the new access code but did not save it.")));
    stop_group_migrations(tx, not_moved);
    record_verified_migrations(tx, moved);
    fail_undecryptable_calls(s, unreadable);
    if (!early.empty())
        tx.exec(read_later, early.ids, early.numbers);
    s.out.has_due_calls = !moved.empty();
    return s.finish();
}

} // namespace coursegate::boomstream_grant
