#include "storage/unknown_calls.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/texts/catalogue.hpp"
#include "domain/moscow_time.hpp"
#include "storage/activations.hpp"
#include "storage/lock_moves.hpp"
#include "storage/moved_codes.hpp"
#include "storage/provider_health.hpp"
#include "storage/sealed.hpp"
#include "storage/settlement.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(unknown_call, (),
    (buyer_id, flight, user_id, ends_at, certain, renew, moves, moves_to_lock, was_answered))

using db::get;

namespace {

// `courses`: take_due_probes (provider_health.cpp) would take a row.
constexpr db::statement look_for_unclear{"access.look_for_unclear", R"(
    select exists (select from buyers where asked_until <= now()) or
      exists (select from buyers where read_from <= now() and asked_until is not null) as calls,
      exists (select from provider_health where next_probe_at <= now() and (not ok or course_id = (
        select q.course_id from provider_health q join catalog.v_courses c using (course_id)
        where q.ok and c.state = 'connected' and (select max(last_ok_at) from provider_health) < now() - interval '1 minute'
        order by q.last_ok_at limit 1))) as courses,
      exists (select from buyer_requests where kind = 'look' and state = 'pending') or exists (select from buyers b
        left join subscription_lists l using (subscription_code) where b.state = 'live'
          and b.activations_most = 0 and not b.renew
          and (l.activations > 0 or coalesce(l.ask_number_at, '-infinity') <= now())) as buyers)"};

constexpr db::statement select_unknown{"access.select_unknown", R"(
    select course_id, subscription_code, bool_or(moved_from is null
      and not exists (select from moving_buyers m where m.buyer_id = u.buyer_id)) as is_urgent from (
      select buyer_id, course_id, subscription_code, moved_from from buyers where asked_until <= now()
      union all select buyer_id, course_id, subscription_code, moved_from from buyers where read_from <= now()
        and asked_until is not null) u
    where course_id = any($1::bigint[]) and not exists (select from subscription_lists l
      where l.subscription_code = u.subscription_code and l.next_at > now())
    group by course_id, subscription_code)"};

constexpr db::statement take_slot{"access.take_list_slot", R"(
    insert into subscription_lists as l (subscription_code, next_at) values ($1, now() + interval '5 seconds')
    on conflict (subscription_code) do update set next_at = excluded.next_at where l.next_at <= now())"};

// `certain`: the call can't still be running, so a buyer that is not listed does not exist.
constexpr db::statement select_unknown_calls{"access.select_unknown_calls", R"(
    select buyer_id, flight, user_id, state, hash_box, ends_at, asked_until <= now() as certain, renew,
      moved_from is not null and state = 'asked' as moves, coalesce(reason = $3, false) as was_answered,
      exists (select from moving_buyers m where m.buyer_id = b.buyer_id) as moves_to_lock from buyers b
    where subscription_code = $1 and course_id = $2 and (asked_until <= now() and buyer_id <> all($4::uuid[])
        or (read_from <= now() and asked_until is not null)))"};

// Absence from an early list proves nothing, so read the list again when asked_until has passed.
constexpr db::statement read_later{"access.read_later",
    "update buyers b set read_from = null from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, flight)"
    " where b.buyer_id = t.buyer_id and b.flight = t.flight and b.state = 'asked'"};

// The list shows that addbuyer had no effect: retry at once, with the same code.
constexpr db::statement ask_again{"access.ask_again", R"(
    with b as (update buyers x set state = 'wanted', asked_until = null, due_at = now(),
        misses = x.misses + 1, settled_at = now()
      from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, flight)
      where x.buyer_id = t.buyer_id and x.flight = t.flight and x.state = 'asked' returning x.user_id,
        x.subscription_code)
    update grants g set state = 'wanted', attempts = g.attempts + 1, asked_until = null, changed_at = now()
    from b
    where g.user_id = b.user_id and g.subscription_code = b.subscription_code and g.state = 'asked')"};

constexpr db::statement repeat_calls{"access.repeat_calls", R"(
    update buyers b set asked_until = null, due_at = now(), settled_at = now()
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, flight)
    where b.buyer_id = t.buyer_id and b.flight = t.flight and b.state in ('closing', 'live')
      and b.asked_until is not null)"};

// Boomstream keeps whole seconds, and may omit an end that means "never".
bool is_same_end(const std::optional<base::time_point>& there, base::time_point asked)
{
    const auto apart = there.value_or(never_ends()) - asked;
    return apart < std::chrono::minutes(1) && apart > -std::chrono::minutes(1);
}

// A call whose code can't be decrypted can't be found in any list, so it waits for a person.
void give_up(settlement& s, const flights& f)
{
    const auto n = f.ids.size();
    const auto failing =
        s.end(f, times(n), std::vector<bool>(n, true), std::vector<std::string>(n, unreadable_code));
    const std::vector<std::string> reasons(failing.size(), unreadable_code);
    s.fail(failing, reasons, times(failing.size()));
}

} // namespace

bool take_list_slot(db::transaction& tx, const std::string& subscription)
{
    return tx.exec(take_slot, subscription).affected_rows() == 1;
}

unclear what_is_unclear(db::transaction& tx)
{
    const auto r = tx.exec(look_for_unclear);
    return {get<bool>(r[0], "calls"), get<bool>(r[0], "courses"), get<bool>(r[0], "buyers")};
}

std::vector<unclear_list> find_unknown(db::transaction& tx, const base::keyring& keys)
{
    std::vector<unclear_list> out;
    std::vector<std::int64_t> ids;
    std::map<std::int64_t, base::secret> key_of;
    for (const auto& c : read_courses(tx)) {
        std::string problem;
        auto key = c.key_works ? open_key(keys, c, problem) : base::secret();
        if (key.empty())
            continue; // no list can be read without a key
        key_of.emplace(c.course_id, std::move(key));
        ids.push_back(c.course_id);
    }
    if (ids.empty())
        return out;
    for (const auto& row : tx.exec(select_unknown, ids)) {
        unclear_list l;
        l.course_id = get<std::int64_t>(row, "course_id");
        l.subscription = get<std::string>(row, "subscription_code");
        l.api_key = key_of.at(l.course_id);
        l.way = get<bool>(row, "is_urgent") ? lane::fresh : lane::backfill;
        out.push_back(std::move(l));
    }
    return out;
}

std::vector<unknown_call> take_unknown(db::transaction& tx, const base::keyring& keys,
    const unclear_list& list, const std::vector<base::uuid>& awaited)
{
    std::vector<unknown_call> out;
    const auto rows =
        tx.exec(select_unknown_calls, list.subscription, list.course_id, read_back_first, awaited);
    if (rows.empty() || !take_list_slot(tx, list.subscription))
        return out;
    for (const auto& row : rows) {
        auto c = db::read<unknown_call>(row);
        c.state = parse_buyer_state(get<std::string>(row, "state"));
        auto hash = open_hash(keys, c.buyer_id, db::get_bytes(row, "hash_box"));
        if (hash.has_value())
            c.hash = std::move(*hash);
        else
            log::error("a buyer's code can't be read",
                {{"buyer_id", c.buyer_id}, {"error", hash.error().code.message()}});
        out.push_back(std::move(c));
    }
    return out;
}

settling settle_unknown(db::transaction& tx, const std::vector<read_back>& all)
{
    std::vector<base::uuid> users, called;
    for (const auto& r : all) {
        users.push_back(r.call.user_id);
        called.push_back(r.call.buyer_id);
    }

    additions granted;
    granted.replaces = true;
    flights absent, buried, repeated, extended, early, unreadable, stopped, moved, not_moved;
    bool some_moved = false;
    times extended_to, extended_ends;
    std::vector<std::int64_t> extended_devices;
    for (const auto& r : all) {
        const auto& c = r.call;
        if (!c.certain && !r.there)
            early.add(c.buyer_id, c.flight);
        else if (c.hash.empty())
            unreadable.add(c.buyer_id, c.flight);
        else if (c.state == buyer_state::asked && r.there) {
            granted.made.add(c.buyer_id, c.flight);
            granted.ends.push_back(r.there->ends_at);
            granted.devices.push_back(r.there->activations_left.value_or(-1));
            some_moved = some_moved || c.moves;
            if (c.moves_to_lock)
                moved.add(c.buyer_id, c.flight);
        }
        else if (c.moves_to_lock && c.was_answered)
            not_moved.add(c.buyer_id, c.flight);
        else if (c.moves && c.was_answered)
            stopped.add(c.buyer_id, c.flight);
        else if (c.state == buyer_state::asked)
            absent.add(c.buyer_id, c.flight);
        else if (c.state == buyer_state::closing && !r.there)
            buried.add(c.buyer_id, c.flight);
        else if (c.state == buyer_state::live && r.there && (!c.renew || r.there->activations_left != 0) &&
                 is_same_end(r.there->ends_at, c.ends_at))
        {
            extended.add(c.buyer_id, c.flight);
            extended_to.emplace_back(c.ends_at);
            extended_ends.push_back(r.there->ends_at);
            extended_devices.push_back(c.renew ? r.there->activations_left.value_or(usual_activations) : -1);
        }
        else
            repeated.add(c.buyer_id, c.flight);
    }
    settlement s(tx, users, called, granted);
    if (some_moved)
        note_moved(tx);
    stop_moves(tx, stopped,
        std::string(texts::say("Boomstream said that it took the new code, and does not have it.")));
    stop_lock_moves(tx, not_moved);
    note_moved_to_lock(tx, moved);
    s.bury(buried);
    s.extend(extended, extended_to, extended_ends);
    s.renew(extended, extended_devices);
    give_up(s, unreadable);
    if (!absent.empty())
        tx.exec(ask_again, absent.ids, absent.numbers);
    if (!repeated.empty())
        tx.exec(repeat_calls, repeated.ids, repeated.numbers);
    if (!early.empty())
        tx.exec(read_later, early.ids, early.numbers);
    s.out.calls_wait = !absent.empty() || !repeated.empty() || !moved.empty();
    return s.finish();
}

} // namespace coursegate::boomstream_grant
