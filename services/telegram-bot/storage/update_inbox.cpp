#include "storage/update_inbox.hpp"

#include "coursegate/db/transaction.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::telegram_bot {
namespace {

// An update is stored as claimed by $5, unless $5 is empty or its chat has older updates that are not handled yet.
constexpr db::statement insert_updates{"telegram.insert_updates", R"(
    insert into updates (bot, update_id, chat_id, body, claimed_by, claimed_until)
    select $1, g.update_id, g.chat_id, g.body, f.claim_owner,
      case when f.claim_owner is not null then now() + $6 * interval '1 second' end
    from unnest($2::bigint[], $3::bigint[], $4::text[]) as g (update_id, chat_id, body)
    cross join lateral (select case when $5 <> '' and not exists (select from updates w
        where w.bot = $1 and w.chat_id = g.chat_id and w.handled_at is null) then $5 end as claim_owner) f
    on conflict (bot, update_id) do nothing
    returning update_id, claimed_by is not null as is_claimed)",
    db::plan_each_call};

// Claims are serialised, so that each sees the earlier ones and two instances never hold updates of the same
// chat. (The constant is arbitrary: "tg_turns" as a number.)
constexpr db::statement lock_claims{
    "telegram.lock_claims", "select pg_advisory_xact_lock(x'74675f7475726e73'::bigint)"};

// The statement forces the planner to walk the index of waiting updates, whatever its statistics say about a
// table that is empty at one moment and full at the next: array_position instead of ANY keeps the order, the
// inner SELECT is not a join, and rows are found by ctid. Sorting is disabled, because a sort would read all
// waiting updates to return a hundred.
constexpr const char* never_sort = "set local enable_sort = off";
constexpr db::statement claim_updates{"telegram.claim_updates", R"(
    update updates set claimed_by = $1, claimed_until = now() + $6 * interval '1 second'
    where handled_at is null and ctid = any (array(
        select u.ctid from updates u where u.handled_at is null and (u.bot, u.chat_id) > ($3, $4::bigint)
          and array_position($2::text[], u.bot) is not null
          and (select true from updates o where o.bot = u.bot and o.chat_id = u.chat_id
            and o.handled_at is null and o.claimed_until > now() limit 1) is null
        order by u.bot, u.chat_id, u.update_id limit $5))
    returning bot, update_id, chat_id, body, attempt_count, received_at)",
    db::plan_each_call};

// Here and below the condition on `chat_id` is redundant, but it lets the query use the index of waiting
// updates.
constexpr db::statement renew_claims{"telegram.renew_claims", R"(
    update updates u set claimed_until = now() + $4 * interval '1 second'
    from unnest($2::text[], $3::bigint[], $5::bigint[]) as g (bot, update_id, chat_id)
    where u.bot = g.bot and u.chat_id = g.chat_id and u.update_id = g.update_id and u.claimed_by = $1
      and u.handled_at is null)"};

// Also releases the chat's later updates, so that the chat keeps its order.
constexpr db::statement postpone_claimed_update{"telegram.postpone_claimed_update", R"(
    update updates set attempt_count = attempt_count + (update_id = $3)::int, claimed_by = null,
      claimed_until = case when update_id = $3 then now() + $5::bigint * interval '1 millisecond' end
    where bot = $2 and chat_id = $4 and claimed_by = $1 and handled_at is null)"};

constexpr db::statement release_claimed_updates{"telegram.release_claimed_updates",
    "update updates set claimed_by = null, claimed_until = null where claimed_by = $1 and handled_at is null"};

// An update that was given up keeps its text, but without invitation tokens, which may still be valid.
constexpr db::statement mark_updates_handled{"telegram.mark_updates_handled", R"(
    update updates u set handled_at = now(), failure = nullif(g.failure, ''),
      body = case when g.failure = '' then '' else regexp_replace(u.body, 'link_[0-9a-f]+', 'link_', 'g') end
    from unnest($2::text[], $3::bigint[], $4::text[], $5::bigint[]) as g (bot, update_id, failure, chat_id)
    where u.bot = g.bot and u.chat_id = g.chat_id and u.update_id = g.update_id and u.claimed_by = $1
      and u.handled_at is null
    returning u.bot, u.update_id, exists (select from updates n where n.bot = u.bot
        and n.chat_id = u.chat_id and n.handled_at is null and n.claimed_by is null) as has_more)",
    db::plan_each_call};

constexpr db::statement count_waiting_updates{"telegram.count_waiting_updates", R"(
    select count(*) as waiting,
      coalesce(extract(epoch from now() - min(received_at)), 0)::bigint as oldest
    from updates where handled_at is null)"};

constexpr db::statement delete_old_updates{"telegram.delete_old_updates",
    "delete from updates where received_at < now() - interval '2 days'", db::plan_each_call};

} // namespace

const db::due_condition update_is_pending{
    std::chrono::seconds(1), "exists (select from updates where handled_at is null)"};

stored_updates store_updates(db::transaction& tx, const std::string& bot,
    const std::vector<new_update>& updates, const std::string& claim_owner)
{
    std::vector<std::int64_t> ids, chats;
    std::vector<std::string> bodies;
    for (const auto& update : updates) {
        ids.push_back(update.id);
        chats.push_back(update.chat_id);
        bodies.push_back(update.body);
    }
    stored_updates out;
    for (const auto& row :
        tx.exec(insert_updates, bot, ids, chats, bodies, claim_owner, update_claim_duration.count()))
        if (db::get<bool>(row, "is_claimed"))
            out.claimed.insert(db::get<std::int64_t>(row, "update_id"));
        else
            out.has_unclaimed = true;
    for (const auto& u : updates)
        if (u.side_effect)
            u.side_effect(tx);
    return out;
}

std::vector<pending_update> claim_pending_updates(db::transaction& tx, const std::string& claim_owner,
    const std::vector<std::string>& bots, const chat_cursor& after, int limit)
{
    tx.commit_asynchronously(); // a lost claim is the same as an expired claim
    tx.exec_script(never_sort);
    tx.exec(lock_claims);
    std::vector<pending_update> out;
    for (const auto& row : tx.exec(claim_updates, claim_owner, bots, after.bot, after.chat_id, limit,
             update_claim_duration.count()))
        out.push_back({db::get<std::string>(row, "bot"), db::get<std::int64_t>(row, "update_id"),
            db::get<std::int64_t>(row, "chat_id"), db::get<std::string>(row, "body"),
            db::get<int>(row, "attempt_count"), db::get<base::time_point>(row, "received_at")});
    std::ranges::sort(out, {},
        [](const pending_update& pending) { return std::tie(pending.bot, pending.chat_id, pending.id); });
    return out;
}

void renew_update_claims(
    db::transaction& tx, const std::string& claim_owner, const std::vector<pending_update>& updates)
{
    std::vector<std::string> bots;
    std::vector<std::int64_t> ids, chats;
    for (const auto& update : updates) {
        bots.push_back(update.bot);
        ids.push_back(update.id);
        chats.push_back(update.chat_id);
    }
    tx.exec(renew_claims, claim_owner, bots, ids, update_claim_duration.count(), chats);
}

void postpone_update(db::transaction& tx, const std::string& claim_owner, const pending_update& pending,
    std::chrono::milliseconds pause)
{
    tx.exec(postpone_claimed_update, claim_owner, pending.bot, pending.id, pending.chat_id, pause.count());
}

void release_update_claims(db::transaction& tx, const std::string& claim_owner)
{
    tx.exec(release_claimed_updates, claim_owner);
}

// The commit is asynchronous. If a database crash loses it, the update is handled again. None of its messages
// has been sent by then, because the sender's own commit flushes this one first.
bool commit_update_results(
    db::transaction& tx, const std::string& claim_owner, const std::vector<const update_result*>& results)
{
    tx.commit_asynchronously();
    std::vector<std::string> bots, failures;
    std::vector<std::int64_t> ids, chats;
    for (const auto* result : results) {
        bots.push_back(result->bot);
        chats.push_back(result->chat_id);
        ids.push_back(result->update_id);
        failures.push_back(result->failure);
    }
    std::set<std::pair<std::string, std::int64_t>> owned_updates;
    bool has_more = false;
    for (const auto& r : tx.exec(mark_updates_handled, claim_owner, bots, ids, failures, chats)) {
        owned_updates.emplace(db::get<std::string>(r, "bot"), db::get<std::int64_t>(r, "update_id"));
        has_more = has_more || db::get<bool>(r, "has_more");
    }
    std::vector<new_message> messages;
    for (const auto* t : results)
        if (owned_updates.contains({t->bot, t->update_id}))
            messages.insert(messages.end(), t->messages.begin(), t->messages.end());
    if (!messages.empty())
        enqueue_messages(tx, messages);
    for (const auto* t : results)
        if (owned_updates.contains({t->bot, t->update_id}))
            for (const auto& write : t->writes)
                write(tx);
    return has_more;
}

inbox_size measure_inbox_backlog(db::transaction& tx)
{
    const auto r = tx.exec(count_waiting_updates)[0];
    return {db::get<std::int64_t>(r, "waiting"), std::chrono::seconds(db::get<std::int64_t>(r, "oldest"))};
}

void purge_old_updates(db::transaction& tx)
{
    tx.exec(delete_old_updates);
}

} // namespace coursegate::telegram_bot
