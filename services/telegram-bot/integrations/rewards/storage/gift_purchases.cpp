#include "integrations/rewards/storage/gift_purchases.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/gift_status_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(pending_gift, (), (purchase_id, bot, telegram_id, channel, gift_id, stars, message))
BOOST_DESCRIBE_STRUCT(gift_cursor, (), (bot_id, transactions_offset))

namespace {

constexpr db::statement insert_requested_gift{"telegram.insert_requested_gift", R"(
    insert into gift_calls (purchase_id, bot, user_id, channel, gift_id, stars, message)
    values ($1, $2, case when $4::text is null then $3::uuid end, $4, $5, $6, $7) on conflict do nothing)"};

// A channel's ID is not known before Telegram is asked, so a gift to any channel waits for the others.
constexpr db::statement select_next_gift{"telegram.select_next_gift", R"(
    select c.purchase_id, c.bot, s.telegram_id, c.channel, c.gift_id, c.stars, c.message from gift_calls c
    left join lateral (select telegram_id from accounts.v_students where user_id = c.user_id limit 1) s on true
    where c.settled_at is null and c.state = 'waiting' and c.bot = any ($1::text[]) and c.bot not in (
        select bot from gift_calls where settled_at is null and (state = 'requested' or not_before > now()))
      and not exists (select from gift_calls o where o.state = 'unknown' and o.bot = c.bot and o.gift_id = c.gift_id
        and (o.chat_id = s.telegram_id or (o.chat_id < 0 and c.channel is not null)))
    order by c.queued_at limit 1)",
    db::plan_each_call};

constexpr db::statement lock_gift_cursor{
    "telegram.lock_gift_cursor", "select bot_id from gift_cursors where bot_id = $1 for update"};

// 23 hours and not 24: rewards counts its day from when it planned a gift, which is a little before the call.
constexpr db::statement select_gift_stars{"telegram.select_gift_stars", R"(
    select coalesce(sum(stars), 0)::bigint as stars from gift_calls
    where bot = $1 and requested_at > now() - interval '23 hours' and state in ('requested', 'unknown', 'done'))"};

constexpr db::statement update_gift_requested{"telegram.update_gift_requested", R"(
    update gift_calls c set state = 'requested', requested_at = clock_timestamp(), bot_id = $2, chat_id = $3, detail = ''
    where purchase_id = $1 and state = 'waiting' and not exists (
      select from gift_calls o where o.bot = c.bot and o.settled_at is null and (o.state = 'requested'
        or o.not_before > clock_timestamp() or (o.state = 'unknown' and o.chat_id = $3 and o.gift_id = c.gift_id))))"};

// In the next three statements $2 lists the states that the outcome may follow.
constexpr db::statement update_gift_paused{"telegram.update_gift_paused", R"(
    update gift_calls set state = 'waiting', detail = $3, not_before = now() + $4 * interval '1 second',
      requested_at = null, chat_id = null
    where purchase_id = $1 and state = any ($2::text[]))"};

constexpr db::statement update_gift_unknown{"telegram.update_gift_unknown", R"(
    update gift_calls set state = 'unknown', reason = 'unknown', detail = $3, message = ''
    where purchase_id = $1 and state = any ($2::text[]) returning purchase_id)"};

constexpr db::statement update_gift_settled{"telegram.update_gift_settled", R"(
    update gift_calls set state = $3, reason = $4, detail = $5, message = '', settled_at = now(),
      chat_id = case when $3 = 'done' then chat_id end
    where purchase_id = $1 and state = any ($2::text[]) returning purchase_id)"};

constexpr db::statement update_gifts_expired{"telegram.update_gifts_expired", R"(
    update gift_calls set message = '', settled_at = case state when 'waiting' then now() end,
      state = case state when 'requested' then 'unknown' else 'not_completed' end,
      reason = case state when 'requested' then 'unknown' else 'not_sent' end
    where settled_at is null and (state = 'requested' and requested_at < now() - $1 * interval '1 second'
      or state = 'waiting' and queued_at < now() - interval '1 day') returning purchase_id)"};

constexpr db::statement select_gifts_unknown{
    "telegram.select_gifts_unknown", "select count(*) as n from gift_calls where state = 'unknown'"};

constexpr db::statement insert_gift_cursor{"telegram.insert_gift_cursor", R"(
    insert into gift_cursors select bot_id, coalesce(star_transactions_offset, 0) from bots where name = $1 on conflict do nothing)"};

constexpr db::statement select_gift_cursor{"telegram.select_gift_cursor",
    "select bot_id, transactions_offset from gift_cursors join bots using (bot_id) where name = $1 and bot_id = $2"};

constexpr db::statement update_gift_cursor{"telegram.update_gift_cursor",
    "update gift_cursors set transactions_offset = transactions_offset + $3 where bot_id = $1 and transactions_offset = $2"};

// The amount is not compared: Telegram charges its current price, also if that changed a moment before the call.
constexpr db::statement match_gift_transaction{"telegram.match_gift_transaction", R"(
    update gift_calls c set state = 'done', reason = '', detail = '', message = '', transaction_id = $2, stars = $5,
      chat_id = null, settled_at = case was.state when 'done' then c.settled_at else now() end
    from (select purchase_id, state, stars from gift_calls where bot_id = $1 and chat_id = $3 and gift_id = $4
      order by state = 'not_completed', requested_at limit 1 for update) was
    where c.purchase_id = was.purchase_id
      and not exists (select from gift_calls where bot_id = $1 and transaction_id = $2)
    returning c.purchase_id, (was.state, was.stars) <> (c.state, c.stars) as has_changed)"};

constexpr db::statement insert_unmatched_gift{"telegram.insert_unmatched_gift", R"(
    insert into unmatched_gifts (bot_id, transaction_id, chat_id, gift_id, stars) select $1, $2, $3, $4, $5
    where not exists (select from gift_calls where bot_id = $1 and transaction_id = $2) on conflict do nothing)"};

// If an unmatched transaction shows that the receiver already got this gift, it settles the call without paying again.
constexpr db::statement update_gift_paid_before{"telegram.update_gift_paid_before", R"(
    with stray as (
      delete from unmatched_gifts where bot_id = $2 and transaction_id = (
        select min(s.transaction_id) from unmatched_gifts s join gift_calls c using (gift_id)
        where s.bot_id = $2 and s.chat_id = $3 and c.purchase_id = $1 and c.state = 'waiting')
      returning transaction_id, stars)
    update gift_calls set state = 'done', detail = '', message = '', bot_id = $2, requested_at = now(), settled_at = now(),
      transaction_id = stray.transaction_id, stars = stray.stars
    from stray where purchase_id = $1 returning purchase_id)"};

constexpr db::statement delete_unmatched_gifts{"telegram.delete_unmatched_gifts",
    "delete from unmatched_gifts where found_at < now() - interval '30 days'"};

// sendGift pays through an internal payment form, which is valid for ten minutes. So after 15 minutes a call without a
// transaction was not paid.
constexpr db::statement update_gifts_absent{"telegram.update_gifts_absent", R"(
    update gift_calls set state = 'not_completed', settled_at = now()
    where state = 'unknown' and bot_id = $1
      and requested_at < now() - $2 * interval '1 second' - interval '15 minutes' returning purchase_id)"};

constexpr db::statement select_bots_awaiting{"telegram.select_bots_awaiting", R"(
    select distinct bot from gift_calls
    where chat_id is not null and (state = 'unknown' or settled_at > now() - $1 * interval '1 second'))"};

constexpr db::statement update_gifts_not_awaited{"telegram.update_gifts_not_awaited",
    "update gift_calls set chat_id = null where chat_id is not null and settled_at < now() - interval '1 day'"};

void publish_gift_outcomes(db::transaction& tx, const pqxx::result& changed_rows)
{
    for (const auto& purchase_id : db::column<base::uuid>(changed_rows, "purchase_id"))
        outbox::add(tx, "telegram-bot", events::gift_status_changed{purchase_id});
}

// Column: telegram.gift_calls.state.
BOOST_DEFINE_ENUM_CLASS(gift_call_state, waiting, requested, unknown, done, refused, not_completed)

// False: the call is in none of the states `allowed_states`.
bool store_gift_outcome(db::transaction& tx, const base::uuid& id,
    const std::vector<gift_call_state>& allowed_states, const gift_outcome& outcome)
{
    auto detail = outcome.detail;
    std::erase(detail, '\0');
    std::vector<std::string> expected;
    for (const auto state : allowed_states)
        expected.emplace_back(base::name_of(state));
    pqxx::result changed_rows;
    switch (outcome.status) {
    case gift_outcome::kind::later:
        return tx.exec(update_gift_paused, id, expected, detail, outcome.pause.count()).affected_rows() > 0;
    case gift_outcome::kind::unknown:
        changed_rows = tx.exec(update_gift_unknown, id, expected, detail);
        break;
    case gift_outcome::kind::done:
        changed_rows =
            tx.exec(update_gift_settled, id, expected, gift_call_state::done, outcome.reason_name(), detail);
        break;
    case gift_outcome::kind::refused:
        changed_rows = tx.exec(
            update_gift_settled, id, expected, gift_call_state::refused, outcome.reason_name(), detail);
        break;
    }
    publish_gift_outcomes(tx, changed_rows);
    return !changed_rows.empty();
}

} // namespace

const db::due_condition gift_is_unsettled{std::chrono::seconds(5), R"(
    exists (select from gift_calls where settled_at is null or state = 'unknown' or settled_at > now() - interval '1 minute'))"};

void enqueue_gift(db::transaction& tx, const events::gift_requested& event)
{
    tx.exec(insert_requested_gift, event.purchase_id, event.bot, event.user_id, event.channel, event.gift_id,
        event.stars, event.text.value_or(""));
}

std::optional<pending_gift> next_pending_gift(db::transaction& tx, const std::vector<std::string>& bots)
{
    return db::read_first<pending_gift>(tx.exec(select_next_gift, bots));
}

bool begin_gift_call(db::transaction& tx, const pending_gift& gift, std::int64_t bot_id, std::int64_t chat_id,
    std::int64_t max_stars)
{
    if (tx.exec(lock_gift_cursor, bot_id).empty())
        return false;
    if (const auto paid = tx.exec(update_gift_paid_before, gift.purchase_id, bot_id, chat_id); !paid.empty())
    {
        publish_gift_outcomes(tx, paid);
        return false;
    }
    if (db::get<std::int64_t>(tx.exec(select_gift_stars, gift.bot)[0], "stars") > max_stars - gift.stars) {
        defer_or_reject_gift(
            tx, gift.purchase_id, {gift_outcome::kind::refused, events::gift_reason::over_limit});
        return false;
    }
    return tx.exec(update_gift_requested, gift.purchase_id, bot_id, chat_id).affected_rows() > 0;
}

bool defer_or_reject_gift(db::transaction& tx, const base::uuid& purchase_id, const gift_outcome& outcome)
{
    return store_gift_outcome(tx, purchase_id, {gift_call_state::waiting}, outcome);
}

void record_gift_call_result(db::transaction& tx, const base::uuid& purchase_id, const gift_outcome& outcome)
{
    // A stalled process may bring its response after the call has expired. A final response still counts, but the call
    // never waits again: rewards has been notified that it is unknown.
    std::vector allowed_states{gift_call_state::requested};
    if (outcome.status == gift_outcome::kind::done || outcome.status == gift_outcome::kind::refused)
        allowed_states.push_back(gift_call_state::unknown);
    if (outcome.status == gift_outcome::kind::done)
        allowed_states.push_back(gift_call_state::not_completed);
    store_gift_outcome(tx, purchase_id, allowed_states, outcome);
}

std::int64_t expire_gift_calls(db::transaction& tx, std::chrono::seconds max_duration)
{
    publish_gift_outcomes(tx, tx.exec(update_gifts_expired, max_duration.count()));
    return db::get<std::int64_t>(tx.exec(select_gifts_unknown)[0], "n");
}

std::optional<gift_cursor> open_gift_cursor(db::transaction& tx, const std::string& bot, std::int64_t bot_id)
{
    tx.exec(insert_gift_cursor, bot);
    return db::read_first<gift_cursor>(tx.exec(select_gift_cursor, bot, bot_id));
}

bool match_gift_transactions(
    db::transaction& tx, const gift_cursor& from, int count, const std::vector<paid_gift>& paid)
{
    if (tx.exec(update_gift_cursor, from.bot_id, from.transactions_offset, count).affected_rows() == 0)
        return false;
    for (const auto& payment : paid) {
        const auto matched = tx.exec(match_gift_transaction, from.bot_id, payment.transaction_id,
            payment.chat_id, payment.gift_id, payment.stars);
        if (matched.empty())
            tx.exec(insert_unmatched_gift, from.bot_id, payment.transaction_id, payment.chat_id,
                payment.gift_id, payment.stars);
        else if (db::get<bool>(matched[0], "has_changed"))
            publish_gift_outcomes(tx, matched);
    }
    return true;
}

void mark_missing_gifts_unpaid(
    db::transaction& tx, std::int64_t bot_id, std::chrono::steady_clock::time_point started_at)
{
    const std::chrono::duration<double> age = std::chrono::steady_clock::now() - started_at;
    publish_gift_outcomes(tx, tx.exec(update_gifts_absent, bot_id, age.count()));
}

std::vector<std::string> bots_with_unconfirmed_gifts(db::transaction& tx, std::chrono::seconds within)
{
    return db::column<std::string>(tx.exec(select_bots_awaiting, within.count()), "bot");
}

void expire_unconfirmed_gifts(db::transaction& tx)
{
    tx.exec(update_gifts_not_awaited);
    tx.exec(delete_unmatched_gifts);
}

} // namespace coursegate::telegram_bot
