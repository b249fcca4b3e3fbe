#include "storage/broadcasts.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(broadcast, (),
    (bot, course_id, written_by, author, chat_id, message_id, state, recipients, queued, sent, gone, declined,
        failed, withdrawn, created_at))

namespace {

// The ledger and a list of recipients go from empty to long within minutes: what reads them is planned anew
// each time.

constexpr db::statement count{
    "telegram.count_audience", "select count(*)::int as n from telegram.audience($1, $2, $3, $4)"};

constexpr db::statement insert_recipients{"telegram.fix_recipients", R"(
    insert into telegram.broadcast_recipients (broadcast_id, place, chat_id, user_id)
    select $5::uuid, row_number() over (order by chat_id), chat_id, user_id from telegram.audience($1, $2, $3, $4))"};

constexpr db::statement delete_drafts{"telegram.delete_drafts",
    "delete from telegram.broadcasts where written_by = $1 and state = 'draft'"
    " and created_at < now() - interval '1 day'"};

constexpr db::statement insert_draft{"telegram.draft_broadcast",
    "insert into telegram.broadcasts (broadcast_id, bot, course_id, audience, body, written_by, chat_id)"
    " values ($1, $2, $3, $4, $5, $6, $7) on conflict do nothing"};

constexpr db::statement select_one{"telegram.broadcast_by_id", R"(
    select b.*, coalesce((select title from catalog.v_course_heads c where c.course_id = b.course_id), '') as title,
      coalesce((select email from accounts.v_notice_settings n where n.user_id = b.written_by), '') as author
    from telegram.broadcasts b where b.broadcast_id = $1)"};

constexpr db::statement select_last{"telegram.last_broadcasts", R"(
    select b.*, coalesce((select title from catalog.v_course_heads c where c.course_id = b.course_id), '') as title,
      coalesce((select email from accounts.v_notice_settings n where n.user_id = b.written_by), '') as author
    from telegram.broadcasts b where b.state <> 'draft' and ($1::bigint[] is null or b.course_id = any ($1))
    order by b.created_at desc limit $2)"};

constexpr db::statement start{"telegram.start_broadcast",
    "update telegram.broadcasts set state = 'confirmed', message_id = $2, started_at = now()"
    " where broadcast_id = $1 and state = 'draft' returning 1"};

constexpr db::statement note_recipients{
    "telegram.count_recipients", "update telegram.broadcasts set recipients = $2 where broadcast_id = $1"};

constexpr db::statement stop{"telegram.stop_broadcast", R"(
    update telegram.broadcasts set state = 'stopping' where broadcast_id = $1
      and state in ('confirmed', 'running')
    returning bot, queued)"};

// Skips messages that the sender has claimed: they may already be on their way.
constexpr db::statement withdraw{"telegram.withdraw_broadcast", R"(
    update telegram.messages m set state = 'dropped', done_at = now()
    where m.bot = $2 and m.state = 'waiting' and m.taken_by is null and m.key = any (array(
        select 'broadcast/' || r.broadcast_id || '/' || r.chat_id from telegram.broadcast_recipients r
        where r.broadcast_id = $1 and r.outcome is null and r.place <= $3)))",
    false};

constexpr db::statement select_under_way{"telegram.broadcasts_under_way",
    "select broadcast_id from telegram.broadcasts"
    " where state in ('confirmed', 'running', 'stopping') order by started_at"};

constexpr db::statement take_up{"telegram.take_up_broadcast", R"(
    select b.*, coalesce((select title from catalog.v_course_heads c where c.course_id = b.course_id), '') as title,
      coalesce((select email from accounts.v_notice_settings n where n.user_id = b.written_by), '') as author
    from telegram.broadcasts b
    where b.broadcast_id = $1 and b.state in ('confirmed', 'running', 'stopping') for update of b)"};

// Looks up each recipient's message and chat by key, so the cost grows with the messages under way, not with
// the ledger or the list. (LIMIT keeps the planner from joining the whole tables, and the arrays keep it from
// expecting a large part of them here.) A message that is missing from the ledger ended long ago, but its
// outcome was never recorded.
constexpr db::statement select_open{"telegram.open_messages_of_broadcast", R"(
    select r.place, coalesce(m.state, 'unsure') as state, coalesce(c.gone, true) as gone,
      coalesce(m.due and c.takes, false) as ready
    from (select array_agg(place) as places, array_agg(chat_id) as chats from telegram.broadcast_recipients
      where broadcast_id = $1 and outcome is null and place > $4 and place <= $2) o
    cross join lateral unnest(o.places, o.chats) as r (place, chat_id)
    left join lateral (select state, not_before <= now() as due from telegram.messages
      where bot = $3 and key = 'broadcast/' || $1::uuid || '/' || r.chat_id limit 1) m on true
    left join lateral (select gone_at is not null as gone, closed_until <= now() as takes
      from telegram.chats where bot = $3 and chat_id = r.chat_id limit 1) c on true)",
    false};

// ANY finds the rows by their places; the join alone would read the whole list.
constexpr db::statement note_outcomes{"telegram.note_broadcast_outcomes", R"(
    update telegram.broadcast_recipients r set outcome = o.outcome
    from unnest($2::bigint[], $3::text[]) as o (place, outcome)
    where r.broadcast_id = $1 and r.place = any ($2::bigint[]::int[]) and r.place = o.place::int)",
    false};

constexpr db::statement select_next{"telegram.next_recipients", R"(
    select r.place, r.chat_id, coalesce(n.by_telegram, false) and not exists (
        select from accounts.v_refused_senders x, telegram.broadcasts b where b.broadcast_id = $1 and x.user_id = r.user_id
          and x.sender in ('course/' || b.course_id, 'user/' || b.written_by)) as wants_it,
      (date_part('epoch', n.quiet_from) / 60)::int as quiet_from,
      (date_part('epoch', n.quiet_to) / 60)::int as quiet_to, coalesce(n.time_zone, '') as time_zone
    from telegram.broadcast_recipients r
    left join lateral (select * from accounts.v_notice_settings s where s.user_id = r.user_id limit 1) n on true
    where r.broadcast_id = $1 and r.place > $2 and r.place <= $2::int + $3::int order by r.place)",
    false};

constexpr db::statement keep{"telegram.keep_broadcast", R"(
    update telegram.broadcasts set state = $2, queued = $3, settled = $4, sent = $5, gone = $6,
      declined = $7, failed = $8, withdrawn = $9,
      finished_at = case when $2 in ('done', 'stopped') then now() end where broadcast_id = $1)"};

constexpr db::statement note_told{"telegram.tell_of_broadcast",
    "update telegram.broadcasts set told = told + 1, told_at = now()"
    " where broadcast_id = $1 and ($2 or told_at < now() - interval '3 seconds') returning told"};

constexpr db::statement delete_old_recipients{"telegram.forget_recipients", R"(
    delete from telegram.broadcast_recipients where (broadcast_id, place) in (
      select r.broadcast_id, r.place from telegram.broadcasts b
      join telegram.broadcast_recipients r on r.broadcast_id = b.broadcast_id
      where b.created_at < now() - interval '30 days' and b.state in ('done', 'stopped') limit 5000))"};

std::string kind_of(const audience& a)
{
    const auto name = to_string(a);
    return name.substr(0, name.find('_'));
}

broadcast read(const pqxx::row& r)
{
    auto out = db::read<broadcast>(r);
    out.id = db::get<base::uuid>(r, "broadcast_id");
    out.course_title = db::get<std::string>(r, "title");
    if (out.course_title.empty())
        out.course_title = std::to_string(out.course_id);
    out.to = audience_named(db::get<std::string>(r, "audience")).value_or(audience{});
    out.text = db::get<std::string>(r, "body");
    out.all_settled = db::get<int>(r, "settled");
    return out;
}

std::optional<broadcast> only(const pqxx::result& rows)
{
    return rows.empty() ? std::nullopt : std::optional(read(rows[0]));
}

void note(db::transaction& tx, const broadcast& b, const base::uuid& who, std::string_view what,
    const nlohmann::json& after)
{
    site::actor by;
    by.who = "user/" + base::to_string(who);
    by.through = "telegram-bot";
    const auto target = "course/" + std::to_string(b.course_id) + "/broadcast/" + base::to_string(b.id);
    site::write_audit(tx, "telegram-bot", by, what, target, nullptr, after);
}

} // namespace

int count_audience(db::transaction& tx, const std::string& bot, std::int64_t course_id, const audience& a)
{
    return db::get<int>(tx.exec(count, bot, course_id, kind_of(a), a.number)[0], "n");
}

void draft_broadcast(db::transaction& tx, const broadcast& b)
{
    tx.exec(delete_drafts, b.written_by);
    tx.exec(insert_draft, b.id, b.bot, b.course_id, to_string(b.to), b.text, b.written_by, b.chat_id);
}

std::optional<broadcast> find_broadcast(db::transaction& tx, const base::uuid& id)
{
    return only(tx.exec(select_one, id));
}

std::vector<broadcast> last_broadcasts(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int most)
{
    std::vector<broadcast> out;
    for (const auto& r : tx.exec(select_last, courses, most))
        out.push_back(read(r));
    return out;
}

void start_broadcast(db::transaction& tx, const broadcast& b, std::int64_t message_id)
{
    if (tx.exec(start, b.id, message_id).empty())
        return;
    note(tx, b, b.written_by, "broadcast.send", {{"audience", kind_of(b.to)}, {"text", b.text}});
    tx.wake_after_commit(broadcasts_topic);
}

void fix_recipients(db::transaction& tx, broadcast& b)
{
    const auto fixed = tx.exec(insert_recipients, b.bot, b.course_id, kind_of(b.to), b.to.number, b.id);
    b.recipients = static_cast<int>(fixed.affected_rows());
    b.state = "running";
    tx.exec(note_recipients, b.id, b.recipients);
}

void stop_broadcast(db::transaction& tx, const broadcast& b, const base::uuid& by)
{
    const auto stopped = tx.exec(stop, b.id);
    if (stopped.empty())
        return;
    note(tx, b, by, "broadcast.stop", {{"state", "stopping"}});
    tx.exec(withdraw, b.id, db::get<std::string>(stopped[0], "bot"), db::get<int>(stopped[0], "queued"));
    tx.wake_after_commit(broadcasts_topic);
}

void withdraw_messages(db::transaction& tx, const broadcast& b)
{
    tx.exec(withdraw, b.id, b.bot, b.queued);
}

std::vector<base::uuid> broadcasts_under_way(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_under_way), "broadcast_id");
}

std::optional<broadcast> take_up_broadcast(db::transaction& tx, const base::uuid& id)
{
    return only(tx.exec(take_up, id));
}

in_ledger settle_broadcast(db::transaction& tx, broadcast& b)
{
    in_ledger out;
    std::vector<std::int64_t> places;
    std::vector<std::string> outcomes;
    const auto settled = [&](const pqxx::row& r, const char* outcome, int& counted) {
        places.push_back(db::get<int>(r, "place"));
        outcomes.emplace_back(outcome);
        ++counted;
    };
    int first_open = b.queued + 1;
    for (const auto& r : tx.exec(select_open, b.id, b.queued, b.bot, b.all_settled)) {
        const auto state = db::get<std::string>(r, "state");
        if (state == "waiting" || state == "sending") {
            ++out.waiting;
            first_open = std::min(first_open, db::get<int>(r, "place"));
            out.ready += db::get<bool>(r, "ready") ? 1 : 0;
        }
        else if (state == "sent")
            settled(r, "sent", b.sent);
        else if (db::get<bool>(r, "gone"))
            settled(r, "gone", b.gone);
        else if (state == "dropped" && b.state == "stopping")
            settled(r, "withdrawn", b.withdrawn);
        else
            settled(r, "failed", b.failed);
    }
    b.all_settled = first_open - 1;
    if (!places.empty())
        tx.exec(note_outcomes, b.id, places, outcomes);
    return out;
}

std::vector<recipient> next_recipients(db::transaction& tx, broadcast& b, int most)
{
    std::vector<recipient> out;
    std::vector<std::int64_t> unwilling;
    for (const auto& r : tx.exec(select_next, b.id, b.queued, most)) {
        b.queued = db::get<int>(r, "place");
        if (db::get<bool>(r, "wants_it"))
            out.push_back({db::get<std::int64_t>(r, "chat_id"), db::get_optional<int>(r, "quiet_from"),
                db::get_optional<int>(r, "quiet_to"), db::get<std::string>(r, "time_zone")});
        else
            unwilling.push_back(b.queued);
    }
    if (!unwilling.empty()) {
        tx.exec(note_outcomes, b.id, unwilling, std::vector<std::string>(unwilling.size(), "declined"));
        b.declined += static_cast<int>(unwilling.size());
    }
    return out;
}

std::string broadcast_key(const base::uuid& id, std::int64_t chat_id)
{
    return "broadcast/" + base::to_string(id) + "/" + std::to_string(chat_id);
}

void keep_broadcast(db::transaction& tx, const broadcast& b)
{
    tx.exec(keep, b.id, b.state, b.queued, b.all_settled, b.sent, b.gone, b.declined, b.failed, b.withdrawn);
}

std::optional<int> tell_again(db::transaction& tx, const base::uuid& id, bool at_once)
{
    const auto rows = tx.exec(note_told, id, at_once);
    return rows.empty() ? std::nullopt : std::optional(db::get<int>(rows[0], "told"));
}

bool forget_recipients(db::transaction& tx)
{
    return tx.exec(delete_old_recipients).affected_rows() > 0;
}

} // namespace coursegate::telegram_bot
