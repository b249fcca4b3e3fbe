#include "storage/broadcasts.hpp"

#include "storage/send_queue.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(broadcast, (),
    (course_title, student, subject, is_offer, is_automatic, written_by, author, bot, chat_id, message_id,
        recipient_count, queued_count, sent_count, sent_by_email_count, bot_blocked_count, opted_out_count,
        over_daily_limit_count, failed_count, withdrawn_count, created_at, send_at, has_lost_permissions))

namespace {

// The send queue and a list of recipients grow from empty to long within minutes, so the statements that read them are
// planned on each call.

constexpr db::statement delete_drafts{"telegram.delete_drafts",
    "delete from telegram.broadcasts where written_by = $1 and state = 'draft'"
    " and created_at < now() - interval '1 day'"};

constexpr db::statement insert_draft{"telegram.insert_draft", R"(
    insert into telegram.broadcasts as b (broadcast_id, bot, course_id, courses, audience, student, subject, body,
      is_offer, is_automatic, written_by, chat_id, filter, required_permissions, send_at)
    values ($1, $2, ($3::bigint[])[1], $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14)
    on conflict (broadcast_id) do update set is_offer = $8 where b.state = 'draft' and b.written_by = $10)"};

constexpr db::statement select_broadcast{"telegram.select_broadcast",
    "select * from telegram.broadcasts b, telegram.broadcast_summary(b.broadcast_id) where b.broadcast_id = $1",
    db::plan_each_call};

constexpr db::statement select_recent_broadcasts{"telegram.select_recent_broadcasts", R"(
    select * from (select * from telegram.broadcasts
      where state <> 'draft' and ($1::bigint[] is null or coalesce(courses, array[course_id]) <@ $1
        and telegram.has_rights($4, required_permissions))
      order by state = 'scheduled' desc, coalesce(send_at, created_at) desc, broadcast_id limit $2 offset $3) b, telegram.broadcast_summary(b.broadcast_id)
    order by b.state = 'scheduled' desc, coalesce(b.send_at, b.created_at) desc, b.broadcast_id)",
    db::plan_each_call};

constexpr db::statement select_has_rights{"telegram.select_has_rights",
    "select from telegram.broadcasts where broadcast_id = $1 and telegram.has_rights($2, required_permissions)"};

constexpr db::statement update_broadcast_started{"telegram.update_broadcast_started", R"(
    update telegram.broadcasts set state = case when send_at is null then 'accepted' else 'scheduled' end,
      message_id = $2, started_at = case when send_at is null then now() end
    where broadcast_id = $1 and state = 'draft' and written_by = $3 returning 1)"};

constexpr db::statement update_broadcast_stopped{"telegram.update_broadcast_stopped", R"(
    update telegram.broadcasts set state = case state when 'scheduled' then 'stopped' else 'stopping' end
    where broadcast_id = $1 and state in ('scheduled', 'confirmed', 'running', 'accepted', 'sending')
    returning bot, queued_count)"};

constexpr db::statement stop_without_rights{"telegram.stop_without_rights", R"(
    update telegram.broadcasts set state = 'stopping', has_lost_permissions = true
    where broadcast_id = $1 and state in ('accepted', 'sending') and not telegram.has_rights(written_by, required_permissions))"};

constexpr db::statement upsert_mail_setup{"telegram.upsert_mail_setup",
    "insert into telegram.mail_setup (has_server) values ($1) on conflict (is_singleton) do update set has_server = $1"};

// Skips messages that a sender has claimed: they may already be in flight.
constexpr db::statement withdraw_queued_messages{"telegram.withdraw_queued_messages", R"(
    with open as materialized (select coalesce(bot, $2) as bot, chat_id, email_id from telegram.broadcast_recipients
      where broadcast_id = $1 and outcome is null and ordinal <= $3),
    mails as (update telegram.mail_queue set state = 'failed', problem = 'withdrawn', subject = '', body = ''
      where state = 'waiting' and email_id = any (array(select email_id from open)))
    update telegram.messages m set state = 'dropped', done_at = now()
    where m.state = 'waiting' and m.claimed_by is null and m.bot = any (array(select distinct bot from open))
      and m.key = any (array(select 'broadcast/' || $1::uuid || '/' || chat_id from open)))",
    db::plan_each_call};

constexpr db::statement select_active_broadcasts{"telegram.select_active_broadcasts", R"(
    with due as (update telegram.broadcasts set state = 'accepted', started_at = now()
      where state = 'scheduled' and send_at <= now() returning broadcast_id, started_at)
    select broadcast_id, started_at from telegram.broadcasts
    where state in ('confirmed', 'running', 'stopping') or state in ('accepted', 'sending')
    union all select * from due order by started_at)"};

constexpr db::statement lock_broadcast{
    "telegram.lock_broadcast", "select from telegram.broadcasts where broadcast_id = $1 for update"};

// Looks up each recipient's message and chat by key, so the cost grows with the messages in progress, not with the
// send queue or the list. (LIMIT keeps the planner from joining the whole tables, and the arrays keep it from
// expecting a large part of them here.) A message that is missing from its queue ended long ago, but its outcome was
// never recorded. An email that awaits a retry holds back the next batch only while the server accepts nothing.
// An email's state is given as a message_state.
constexpr db::statement select_unsettled_recipients{"telegram.select_unsettled_recipients", R"(
    select r.ordinal, coalesce(m.state, q.state, 'unconfirmed') as state, r.email_id is not null as by_mail,
      coalesce(c.gone and m.state in ('refused', 'dropped'), false) as gone, coalesce(m.due and c.is_unpaused, q.due, false) as ready
    from (select array_agg(ordinal) as ordinals, array_agg(chat_id) as chats, array_agg(coalesce(bot, $3)) as bots,
        array_agg(email_id) as email_ids
      from telegram.broadcast_recipients where broadcast_id = $1 and outcome is null and ordinal > $4 and ordinal <= $2) o
    cross join lateral unnest(o.ordinals, o.chats, o.bots, o.email_ids) as r (ordinal, chat_id, bot, email_id)
    left join lateral (select state, not_before <= now() as due from telegram.messages
      where bot = r.bot and key = 'broadcast/' || $1::uuid || '/' || r.chat_id limit 1) m on true
    left join lateral (select unreachable_at is not null as gone, blocked_until <= now() as is_unpaused
      from telegram.chats where bot = r.bot and chat_id = r.chat_id limit 1) c on true
    left join lateral (select
        case when problem = 'withdrawn' then 'dropped' when state = 'failed' then 'refused' else state end as state,
        state = 'sending' or attempt_count = 0 and due_at <= now() or failure_cause = 'sender' and created_at >
          (select coalesce(max(attempted_at), '-infinity') from telegram.mail_queue where state = 'sent') as due
      from telegram.mail_queue where email_id = r.email_id limit 1) q on true)",
    db::plan_each_call};

// ANY finds the rows by their positions; the join alone would read the whole list.
constexpr db::statement update_recipient_outcomes{"telegram.update_recipient_outcomes", R"(
    update telegram.broadcast_recipients r set outcome = o.outcome
    from unnest($2::bigint[], $3::text[]) as o (ordinal, outcome)
    where r.broadcast_id = $1 and r.ordinal = any ($2::bigint[]::int[]) and r.ordinal = o.ordinal::int)",
    db::plan_each_call};

constexpr db::statement update_broadcast_progress{"telegram.update_broadcast_progress", R"(
    update telegram.broadcasts set state = $2, queued_count = $3, settled_count = $4, sent_count = $5, bot_blocked_count = $6,
      opted_out_count = $7, failed_count = $8, withdrawn_count = $9, recipient_count = $10, sent_by_email_count = $11, over_daily_limit_count = $12,
      finished_at = case when $2 in ('done', 'stopped') then now() end where broadcast_id = $1)"};

constexpr db::statement claim_progress_report{"telegram.claim_progress_report",
    "update telegram.broadcasts set report_count = report_count + 1, notified_at = now()"
    " where broadcast_id = $1 and ($2 or notified_at < now() - interval '3 seconds') returning report_count"};

constexpr db::statement delete_old_recipients{"telegram.delete_old_recipients", R"(
    delete from telegram.broadcast_recipients where (broadcast_id, ordinal) in (
      select r.broadcast_id, r.ordinal from telegram.broadcasts b
      join telegram.broadcast_recipients r on r.broadcast_id = b.broadcast_id
      where b.created_at < now() - interval '1 year' and b.state in ('done', 'stopped') limit 5000))"};

broadcast broadcast_from_row(const pqxx::row& row)
{
    auto out = db::read<broadcast>(row);
    out.id = db::get<base::uuid>(row, "broadcast_id");
    out.courses = db::get<std::vector<std::int64_t>>(row, "course_ids");
    const auto name = db::get<std::string>(row, "audience");
    out.target_audience = parse_audience(name).value_or(audience{audience::kind::filtered, 0, name});
    if (const auto filter = db::get_optional<std::string>(row, "filter"))
        out.filter = site::audience_from_json(nlohmann::json::parse(*filter));
    out.text = db::get<std::string>(row, "body");
    out.state = db::get<broadcast_state>(row, "stage");
    out.settled_prefix_count = db::get<int>(row, "settled_count");
    return out;
}

// Each right is "<course>:<permission>". Automated messages need no rights, because they belong to the course and
// outlast whoever enabled them.
std::vector<std::string> rights_required_by(const broadcast& broadcast)
{
    if (broadcast.is_automatic)
        return {};
    if (!broadcast.filter)
        return {std::to_string(broadcast.courses.front()) + ":students"};
    auto out = broadcast.filter->required;
    if (broadcast.filter->is_whole_school &&
        broadcast.filter->parts.front().term.kind == "contacts") // open set
        out.emplace_back("school:owner"); // no course has this name, so only admins have it
    return out;
}

// Writes one audit row for each course, so that every course's authors find the action in their log.
void audit_broadcast(db::transaction& tx, const site::actor& by, const broadcast& broadcast,
    std::string_view action, const nlohmann::json& after)
{
    for (const auto course_id : broadcast.courses) {
        const auto target =
            "course/" + std::to_string(course_id) + "/broadcast/" + base::to_string(broadcast.id);
        site::write_audit(tx, "telegram-bot", by, action, target, nullptr, after);
    }
}

} // namespace

bool broadcast::is_in_progress() const
{
    switch (state) {
    case broadcast_state::accepted:
    case broadcast_state::sending:
    case broadcast_state::stopping:
        return true;
    case broadcast_state::draft:
    case broadcast_state::scheduled:
    case broadcast_state::done:
    case broadcast_state::stopped:
        break;
    }
    return false;
}

void save_broadcast_draft(db::transaction& tx, const broadcast& broadcast)
{
    tx.exec(delete_drafts, broadcast.written_by);
    tx.exec(insert_draft, broadcast.id, broadcast.bot, broadcast.courses,
        to_string(broadcast.target_audience), broadcast.student, broadcast.subject, broadcast.text,
        broadcast.is_offer, broadcast.is_automatic, broadcast.written_by, broadcast.chat_id,
        broadcast.filter ? std::optional(site::audience_to_json(*broadcast.filter).dump()) : std::nullopt,
        rights_required_by(broadcast), broadcast.send_at);
}

std::optional<broadcast> find_broadcast(db::transaction& tx, const base::uuid& id)
{
    const auto rows = tx.exec(select_broadcast, id);
    return rows.empty() ? std::nullopt : std::optional(broadcast_from_row(rows[0]));
}

std::vector<broadcast> list_recent_broadcasts(db::transaction& tx,
    const std::optional<std::vector<std::int64_t>>& courses, const base::uuid& viewer_id, int limit,
    int skipped)
{
    std::vector<broadcast> out;
    for (const auto& r : tx.exec(select_recent_broadcasts, courses, limit, skipped, viewer_id))
        out.push_back(broadcast_from_row(r));
    return out;
}

bool has_rights_for_broadcast(db::transaction& tx, const base::uuid& person, const base::uuid& id)
{
    return !tx.exec(select_has_rights, id, person).empty();
}

bool start_broadcast(db::transaction& tx, const site::actor& by, const broadcast& broadcast)
{
    if (tx.exec(update_broadcast_started, broadcast.id, broadcast.message_id, broadcast.written_by).empty())
        return false;
    // A message to one person stays out of the log, which could not erase it with that person.
    if (!broadcast.is_automatic)
        audit_broadcast(tx, by, broadcast, "broadcast.send",
            {{"audience", broadcast.target_audience.terms.empty()
                              ? base::name_of(broadcast.target_audience.segment)
                              : std::string_view(broadcast.target_audience.terms)},
                {"text", broadcast.student ? "" : broadcast.text}});
    tx.wake_after_commit(broadcasts_topic);
    return true;
}

void stop_broadcast(db::transaction& tx, const site::actor& by, const broadcast& broadcast)
{
    const auto stopped = tx.exec(update_broadcast_stopped, broadcast.id);
    if (stopped.empty())
        return;
    audit_broadcast(
        tx, by, broadcast, "broadcast.stop", {{"state", base::name_of(broadcast_state::stopping)}});
    tx.exec(withdraw_queued_messages, broadcast.id, db::get<std::string>(stopped[0], "bot"),
        db::get<int>(stopped[0], "queued_count"));
    tx.wake_after_commit(broadcasts_topic);
}

void cancel_queued_messages(db::transaction& tx, const broadcast& broadcast)
{
    tx.exec(withdraw_queued_messages, broadcast.id, broadcast.bot, broadcast.queued_count);
}

std::vector<base::uuid> list_active_broadcasts(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_active_broadcasts), "broadcast_id");
}

bool stop_if_rights_are_lost(db::transaction& tx, const base::uuid& id)
{
    return tx.exec(stop_without_rights, id).affected_rows() > 0;
}

void record_mail_setup(db::transaction& tx, bool has_server)
{
    tx.exec(upsert_mail_setup, has_server);
}

std::optional<broadcast> lock_active_broadcast(db::transaction& tx, const base::uuid& id)
{
    tx.exec(lock_broadcast, id);
    const auto found = find_broadcast(tx, id);
    return found && found->is_in_progress() ? found : std::nullopt;
}

queue_status collect_broadcast_outcomes(db::transaction& tx, broadcast& broadcast)
{
    queue_status out;
    std::vector<std::int64_t> positions;
    std::vector<std::string> outcomes;
    const auto settled = [&](const pqxx::row& row, settled_as outcome, int& counter) {
        positions.push_back(db::get<int>(row, "ordinal"));
        outcomes.emplace_back(base::name_of(outcome));
        ++counter;
    };
    int first_unsettled = broadcast.queued_count + 1;
    for (const auto& row : tx.exec(select_unsettled_recipients, broadcast.id, broadcast.queued_count,
             broadcast.bot, broadcast.settled_prefix_count))
    {
        const auto state = db::get<message_state>(row, "state");
        switch (state) {
        case message_state::waiting:
        case message_state::sending:
            ++out.waiting;
            first_unsettled = std::min(first_unsettled, db::get<int>(row, "ordinal"));
            out.ready += db::get<bool>(row, "ready") ? 1 : 0;
            break;
        case message_state::sent:
            settled(row, settled_as::sent, broadcast.sent_count);
            broadcast.sent_by_email_count += db::get<bool>(row, "by_mail") ? 1 : 0;
            break;
        case message_state::refused:
        case message_state::unconfirmed:
        case message_state::dropped:
            if (db::get<bool>(row, "gone") && broadcast.state == broadcast_state::sending) {
                out.blocked.push_back(db::get<int>(row, "ordinal"));
                first_unsettled = std::min(first_unsettled, db::get<int>(row, "ordinal"));
            }
            else if (db::get<bool>(row, "gone"))
                settled(row, settled_as::gone, broadcast.bot_blocked_count);
            else if (state == message_state::dropped && broadcast.state == broadcast_state::stopping)
                settled(row, settled_as::withdrawn, broadcast.withdrawn_count);
            else
                settled(row, settled_as::failed, broadcast.failed_count);
            break;
        }
    }
    broadcast.settled_prefix_count = first_unsettled - 1;
    if (!positions.empty())
        tx.exec(update_recipient_outcomes, broadcast.id, positions, outcomes);
    return out;
}

std::string broadcast_message_key(const base::uuid& id, std::int64_t chat_id)
{
    return "broadcast/" + base::to_string(id) + "/" + std::to_string(chat_id);
}

void save_broadcast(db::transaction& tx, const broadcast& broadcast)
{
    tx.exec(update_broadcast_progress, broadcast.id, broadcast.state, broadcast.queued_count,
        broadcast.settled_prefix_count, broadcast.sent_count, broadcast.bot_blocked_count,
        broadcast.opted_out_count, broadcast.failed_count, broadcast.withdrawn_count,
        broadcast.recipient_count, broadcast.sent_by_email_count, broadcast.over_daily_limit_count);
}

std::optional<int> claim_progress_report_number(db::transaction& tx, const base::uuid& id, bool is_immediate)
{
    const auto rows = tx.exec(claim_progress_report, id, is_immediate);
    return rows.empty() ? std::nullopt : std::optional(db::get<int>(rows[0], "report_count"));
}

bool purge_old_recipients(db::transaction& tx)
{
    return tx.exec(delete_old_recipients).affected_rows() > 0;
}

} // namespace coursegate::telegram_bot
