#include "storage/send_queue.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(outgoing_message, (),
    (id, chat_id, priority, body, edited_message_id, is_edit_by_key, resend_if_unconfirmed, attempt_count,
        may_have_arrived))

namespace {

using std::chrono::microseconds;

constexpr db::statement insert_bot_rate_limit{
    "telegram.insert_bot_rate_limit", "insert into bot_rate_limits (bot) values ($1) on conflict do nothing"};

// This lock keeps other instances away from the same chats until our claim is visible.
constexpr db::statement lock_bot{"telegram.lock_bot", R"(
    select (extract(epoch from greatest(throttled_until - clock_timestamp(), interval '0')) * 1000000)::bigint
      as used_ahead,
      (extract(epoch from greatest(blocked_until - clock_timestamp(), interval '0')) * 1000000)::bigint
      as remaining_pause
    from bot_rate_limits where bot = $1 for update)"};

// Claims each chat's first due message, if the chat is not paused and has no message in flight. An edit of an unsent
// message waits for that message. At most $3 messages are claimed, and beyond the first $4 only replies (priority 0).
// With $8, only notifications (priority 1) are. As in claim_pending_updates(), the unusual form keeps the planner on
// the index of waiting rows.
constexpr db::statement claim_messages{"telegram.claim_messages", R"(
    update messages m set state = 'sending', claimed_by = $2, claimed_until = now() + $7 * interval '1 second'
    where m.state = 'waiting' and m.ctid = any (array(select d.place from (
          select m.ctid as place, m.priority, row_number() over (order by m.priority, m.id) as number from (
            select m.ctid, m.priority, m.id from messages m
            left join lateral (select blocked_until, throttled_until from chats
              where bot = m.bot and chat_id = m.chat_id limit 1) c on true
            where m.bot = $1 and m.done_at is null and m.priority >= 0 and m.state = 'waiting'
              and m.not_before <= now() and (m.priority = 1 or not $8::boolean)
              and (c.blocked_until is null or (c.blocked_until <= clock_timestamp() and c.throttled_until
                  <= clock_timestamp() + case when m.chat_id < 0 then $6::bigint else $5::bigint end
                  * interval '1 microsecond'))
              and (select true from messages o where o.bot = m.bot and o.chat_id = m.chat_id
                and o.done_at is null and (o.state = 'sending'
                  or ((o.priority, o.id) < (m.priority, m.id) and o.not_before <= now())) limit 1) is null
              and (m.edited_message_key is null or (select true from messages t
                where t.bot = m.bot and t.key = m.edited_message_key and t.state in ('waiting', 'sending')) is null)
            order by m.priority, m.id limit $3) m) d where d.priority = 0 or d.number <= $4))
    returning m.id, m.chat_id, m.priority, m.body, m.resend_if_unconfirmed, m.attempt_count, m.edited_message_key is not null as is_edit_by_key,
      m.unconfirmed_at is not null as may_have_arrived, m.key, coalesce(m.secret_ciphertext, ''::bytea) as secret_ciphertext,
      coalesce(m.edited_message_id,
        (select t.message_id from messages t where t.bot = m.bot and t.key = m.edited_message_key), 0) as edited_message_id)",
    db::plan_each_call};

constexpr db::statement pace_chats{"telegram.pace_chats", R"(
    insert into chats as c (bot, chat_id, is_group, throttled_until)
    select $1, i.chat_id, i.chat_id < 0, clock_timestamp()
      + case when i.chat_id < 0 then $4::bigint else $3::bigint end * interval '1 microsecond'
    from unnest($2::bigint[]) as i (chat_id) order by i.chat_id
    on conflict (bot, chat_id) do update set throttled_until = greatest(c.throttled_until, clock_timestamp())
      + case when c.chat_id < 0 then $4::bigint else $3::bigint end * interval '1 microsecond')"};

constexpr db::statement pace_bot{"telegram.pace_bot",
    "update bot_rate_limits set throttled_until = greatest(throttled_until, clock_timestamp())"
    "  + $2::bigint * interval '1 microsecond' where bot = $1"};

// When the next message may go out. The first 200 waiting messages are enough to tell.
constexpr db::statement select_next_send_delay{"telegram.select_next_send_delay", R"(
    select (extract(epoch from min(greatest(m.not_before, c.blocked_until, c.throttled_until
              - case when m.chat_id < 0 then $3::bigint else $2::bigint end * interval '1 microsecond')) -
          clock_timestamp())
        * 1000000)::bigint as pause
    from (select bot, chat_id, not_before from messages
      where bot = $1 and done_at is null and priority >= 0 and state = 'waiting' order by priority, id limit 200) m
    left join lateral (select blocked_until, throttled_until from chats
      where bot = m.bot and chat_id = m.chat_id limit 1) c on true
    where (select true from messages o where o.bot = m.bot and o.chat_id = m.chat_id
        and o.done_at is null and o.state = 'sending' limit 1) is null)", // the end of that call wakes us
    db::plan_each_call};

constexpr db::statement update_outcomes{"telegram.update_outcomes", R"(
    update messages m set state = g.state, message_id = coalesce(nullif(g.message_id, 0), m.message_id),
      failure = nullif(g.failure, ''), attempt_count = m.attempt_count + g.counts_as_attempt::int, claimed_by = null,
      claimed_until = null, unconfirmed_at = case when g.is_delivery_unknown then now() else m.unconfirmed_at end,
      edited_message_id = case when g.resend_as_new then 0 else m.edited_message_id end,
      chat_id = coalesce(nullif(g.chat_id, 0), m.chat_id),
      done_at = case when g.state = 'waiting' then null else now() end
    from unnest($2::bigint[], $3::text[], $4::bigint[], $5::text[], $6::boolean[], $7::boolean[],
        $8::boolean[], $9::bigint[])
      as g (id, state, message_id, failure, counts_as_attempt, is_delivery_unknown, resend_as_new, chat_id)
    where m.id = g.id and m.claimed_by = $1 and m.state = 'sending')",
    db::plan_each_call};

// If an edit was sent as a new message, later edits apply to the new message.
constexpr db::statement update_edit_target{"telegram.update_edit_target", R"(
    update messages t set message_id = m.message_id from messages m
    where m.id = any ($1::bigint[]) and t.bot = m.bot and t.key = m.edited_message_key
      and t.message_id is distinct from m.message_id)"};

constexpr db::statement pause_chat_until{"telegram.pause_chat_until", R"(
    insert into chats as c (bot, chat_id, is_group, blocked_until)
    values ($1, $2::bigint, $2::bigint < 0, clock_timestamp() + $3::bigint * interval '1 millisecond')
    on conflict (bot, chat_id) do update set blocked_until = greatest(c.blocked_until, excluded.blocked_until))"};

constexpr db::statement pause_bot_until{"telegram.pause_bot_until",
    "update bot_rate_limits set blocked_until ="
    "  greatest(blocked_until, clock_timestamp() + $2::bigint * interval '1 millisecond') where bot = $1"};

constexpr db::statement release_claimed{"telegram.release_claimed", R"(
    update messages set state = 'waiting', claimed_by = null, claimed_until = null
    where bot = $1 and done_at is null and state = 'sending' and claimed_by = $2 and not id = any ($3::bigint[]))",
    db::plan_each_call};

// An edit is idempotent, so it is simply retried and never counts as unconfirmed.
constexpr db::statement update_orphaned{"telegram.update_orphaned", R"(
    update messages m set claimed_by = null, claimed_until = null,
      unconfirmed_at = case when l.is_edit then m.unconfirmed_at else now() end,
      state = case when l.is_edit or l.may_resend then 'waiting' else 'unconfirmed' end,
      done_at = case when l.is_edit or l.may_resend then null else now() end
    from (select o.id, o.resend_if_unconfirmed and o.unconfirmed_at is null as may_resend,
        coalesce(o.edited_message_id, (select t.message_id from messages t
          where t.bot = o.bot and t.key = o.edited_message_key), 0) <> 0 as is_edit
      from messages o where o.done_at is null and o.state = 'sending' and o.claimed_until < now()) l
    where m.id = l.id and m.state = 'sending' and m.claimed_until < now())",
    db::plan_each_call};

constexpr db::statement postpone_for_quiet_hours{"telegram.postpone_for_quiet_hours",
    "update messages set not_before = quiet_until where done_at is null and priority = 1 and state = 'waiting'"
    " and quiet_from <= now() and quiet_until > greatest(now(), not_before)",
    db::plan_each_call};

constexpr db::statement drop_expired_notifications{"telegram.drop_expired_notifications",
    "update messages set state = 'dropped', done_at = now(), failure = 'notification expired'"
    " where done_at is null and priority = 1 and state = 'waiting' and until <= now()",
    db::plan_each_call};

constexpr db::statement count_by_priority{"telegram.count_by_priority", R"(
    select priority, count(*) as waiting,
      coalesce(extract(epoch from now() - min(greatest(not_before, created_at))), 0)::bigint as oldest
    from messages where done_at is null and not exists
      (select from bots b where b.name = bot and b.last_configured_at < now() - interval '25 minutes') group by priority)",
    db::plan_each_call};

constexpr db::statement delete_old_messages{"telegram.delete_old_messages",
    "delete from messages where created_at < now() - interval '30 days' and done_at is not null",
    db::plan_each_call};

// The poll interval for a paused bot, or a bot without a rate limit.
constexpr std::chrono::seconds slow_poll_interval{1};
// The poll interval while no message waits. A commit of this instance wakes the sender; message_is_pending
// finds what a dead instance left.
constexpr std::chrono::seconds idle_poll_interval{30};

// For how long from now the bot's allowance is used up, and for how long the bot is paused.
std::pair<microseconds, microseconds> lock_bot_rate_limit(db::transaction& tx, const std::string& bot)
{
    auto state = tx.exec(lock_bot, bot);
    if (state.empty()) {
        tx.exec(insert_bot_rate_limit, bot);
        state = tx.exec(lock_bot, bot);
    }
    return {microseconds(db::get<std::int64_t>(state[0], "used_ahead")),
        microseconds(db::get<std::int64_t>(state[0], "remaining_pause"))};
}

} // namespace

const db::due_condition message_is_pending{
    std::chrono::seconds(4), "exists (select from messages where done_at is null)"};

std::size_t lock_bot_capacity(
    db::transaction& tx, const std::string& bot, const rate_limits& limits, std::size_t limit)
{
    const auto [used_ahead, remaining_pause] = lock_bot_rate_limit(tx, bot);
    return remaining_pause.count() > 0
               ? 0
               : available_capacity(bot_send_rate(limits), used_ahead, claim_lookahead, limit);
}

void consume_bot_capacity(
    db::transaction& tx, const std::string& bot, const rate_limits& limits, std::size_t calls)
{
    if (const auto used = bot_send_rate(limits).interval * static_cast<std::int64_t>(calls); used.count() > 0)
        tx.exec(pace_bot, bot, used.count());
}

claimed_batch claim_due_messages(db::transaction& tx, const std::string& bot, const std::string& claim_owner,
    std::size_t limit, const rate_limits& limits)
{
    const auto bot_rate = bot_send_rate(limits), chat_rate = chat_send_rate(limits),
               group_rate = group_send_rate(limits);
    const auto [used_ahead, remaining_pause] = lock_bot_rate_limit(tx, bot);
    claimed_batch out;
    out.next_check = slow_poll_interval;
    if (remaining_pause.count() > 0) {
        out.next_check = std::min<microseconds>(remaining_pause, slow_poll_interval);
        return out;
    }
    const auto reply_capacity =
        available_capacity(bot_rate, used_ahead, claim_lookahead + reply_lookahead, limit);
    const auto other_capacity = available_capacity(bot_rate, used_ahead, claim_lookahead, limit);
    if (reply_capacity == 0) {
        out.next_check = used_ahead - claim_lookahead - reply_lookahead;
        return out;
    }
    const auto claim = [&](std::size_t max_total, std::size_t max_others, bool only_notifications) {
        for (const auto& row :
            tx.exec(claim_messages, bot, claim_owner, max_total, max_others, chat_rate.burst_window().count(),
                group_rate.burst_window().count(), send_claim_duration.count(), only_notifications))
        {
            out.messages.push_back(db::read<outgoing_message>(row));
            if (auto ciphertext = db::get_bytes(row, "secret_ciphertext"); !ciphertext.empty()) {
                out.messages.back().key = db::get<std::string>(row, "key");
                out.messages.back().secret_ciphertext = std::move(ciphertext);
            }
        }
    };
    claim(reply_capacity, other_capacity, /*only_notifications=*/false);
    // Anybody can make the bot reply, so replies must not starve notifications. When replies take all the capacity, one
    // notification follows for every two of them.
    const auto replies =
        static_cast<std::size_t>(std::ranges::count(out.messages, 0, &outgoing_message::priority));
    if (const auto share = std::min((replies + 1) / 2, limit - replies);
        replies >= other_capacity && share > 0)
        claim(share, share, /*only_notifications=*/true);
    std::ranges::sort(out.messages, {},
        [](const outgoing_message& outgoing) { return std::pair(outgoing.priority, outgoing.id); });

    if (!out.messages.empty() && bot_rate.interval.count() > 0) {
        auto slot = used_ahead;
        for (auto& m : out.messages) {
            m.send_delay = m.priority == 0 ? microseconds(0) : slot;
            slot += bot_rate.interval;
        }
        consume_bot_capacity(tx, bot, limits, out.messages.size());
    }
    if (!out.messages.empty() && (chat_rate.interval.count() > 0 || group_rate.interval.count() > 0)) {
        std::vector<std::int64_t> chats;
        for (const auto& m : out.messages)
            chats.push_back(m.chat_id);
        tx.exec(pace_chats, bot, chats, chat_rate.interval.count(), group_rate.interval.count());
    }

    const auto reserved_ahead =
        used_ahead + bot_rate.interval * static_cast<std::int64_t>(out.messages.size());
    if (out.messages.size() >= other_capacity) // there may be more than the capacity allowed
        out.next_check = std::max<microseconds>(reserved_ahead - claim_lookahead / 2, microseconds(0));
    else {
        const auto next = tx.exec(
            select_next_send_delay, bot, chat_rate.burst_window().count(), group_rate.burst_window().count());
        const auto pause = db::get_optional<std::int64_t>(next[0], "pause");
        out.next_check = pause ? std::clamp<microseconds>(
                                     microseconds(*pause), std::chrono::milliseconds(10), slow_poll_interval)
                               : idle_poll_interval;
    }
    return out;
}

void record_send_outcomes(
    db::transaction& tx, const std::string& claim_owner, const std::vector<send_outcome>& outcomes)
{
    std::vector<std::int64_t> ids, message_ids, chats, resent_edit_ids;
    std::vector<std::string> states, failures;
    std::vector<bool> attempt_flags, unknown_delivery_flags, resend_as_new_flags;
    for (const auto& outcome : outcomes) {
        ids.push_back(outcome.id);
        states.emplace_back(base::name_of(outcome.state));
        message_ids.push_back(outcome.message_id);
        failures.push_back(outcome.failure);
        attempt_flags.push_back(outcome.counts_as_attempt);
        unknown_delivery_flags.push_back(outcome.is_delivery_unknown);
        resend_as_new_flags.push_back(outcome.resend_as_new);
        chats.push_back(outcome.chat_id);
        if (outcome.is_edit_by_key && outcome.message_id != 0)
            resent_edit_ids.push_back(outcome.id);
    }
    tx.exec(update_outcomes, claim_owner, ids, states, message_ids, failures, attempt_flags,
        unknown_delivery_flags, resend_as_new_flags, chats);
    if (!resent_edit_ids.empty())
        tx.exec(update_edit_target, resent_edit_ids);
}

void pause_chat(
    db::transaction& tx, const std::string& bot, std::int64_t chat_id, std::chrono::milliseconds pause)
{
    tx.exec(pause_chat_until, bot, chat_id, pause.count());
}

void pause_bot(db::transaction& tx, const std::string& bot, std::chrono::milliseconds pause)
{
    tx.exec(pause_bot_until, bot, pause.count());
}

void release_message_claims(db::transaction& tx, const std::string& bot, const std::string& claim_owner,
    const std::vector<std::int64_t>& in_flight)
{
    tx.exec(release_claimed, bot, claim_owner, in_flight);
}

int recover_orphaned_messages(db::transaction& tx)
{
    return static_cast<int>(tx.exec(update_orphaned).affected_rows());
}

void apply_quiet_hours_and_expiry(db::transaction& tx)
{
    tx.exec(postpone_for_quiet_hours);
    tx.exec(drop_expired_notifications);
}

std::vector<queue_size> queue_sizes_by_priority(db::transaction& tx)
{
    std::vector<queue_size> out;
    for (const auto& r : tx.exec(count_by_priority))
        out.push_back({db::get<int>(r, "priority"), db::get<std::int64_t>(r, "waiting"),
            std::chrono::seconds(db::get<std::int64_t>(r, "oldest"))});
    return out;
}

void purge_old_messages(db::transaction& tx)
{
    tx.exec(delete_old_messages);
}

} // namespace coursegate::telegram_bot
