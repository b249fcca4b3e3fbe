#include "storage/membership_queue.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(
    member_step, (), (step, channel_id, bot, chat_id, telegram_id, claim, ban_until, invite_link))
BOOST_DESCRIBE_STRUCT(
    member_details, (), (title, course_id, access_loss_cause, product_id, show_path, language_code))

namespace {

// Column: telegram.channel_members.status.
BOOST_DEFINE_ENUM_CLASS(member_status, unknown, inside, manager, left, banned, ejected)

// A join request implies that the person is outside. If the row says otherwise, the update may be old, so a check
// follows. Anybody can add the bot to a busy chat, so nothing is stored for a chat without a course. A held channel
// (unapproved_admin_rights) may have a new owner, so this statement and the next store no new person in it.
constexpr db::statement upsert_join_request{"telegram.upsert_join_request", R"(
    insert into channel_members as m (channel_id, telegram_id, name, username, language_code, status, requested_at,
        joined_by_invite_link, due_at)
    select c.channel_id, $3, btrim($4), $5, $6, 'left', clock_timestamp(), coalesce(d.invite_link = $7, false), now()
    from channels c left join channel_invite_links d using (channel_id)
    where c.bot = $1 and c.chat_id = $2 and c.course_id is not null and (c.unapproved_admin_rights is null
      or exists (select from channel_members where channel_id = c.channel_id and telegram_id = $3))
    on conflict (channel_id, telegram_id) do update set name = excluded.name, username = excluded.username,
      language_code = excluded.language_code, requested_at = excluded.requested_at, joined_by_invite_link = excluded.joined_by_invite_link,
      seen_at = now(), attempt_count = 0, access_loss_cause = case when m.is_managed or m.is_being_removed then m.access_loss_cause end,
      status_stale_since = case when m.status = 'left' then m.status_stale_since else clock_timestamp() end,
      due_at = case when m.claimed_at is null then now() else m.due_at end)"};

// Updates may be old, so getChatMember is authoritative. A member who has left is no longer managed by the bot: the
// author may add the person manually later. Anybody may join a public channel, so those joins are not kept. A person
// who no longer manages the chat stops counting as its adder, who may choose its course and is shown its messages.
constexpr db::statement upsert_membership{"telegram.upsert_membership", R"(
    with adder as (update channels set added_by = null where chat_id = $2 and added_by = $3 and $7 <> 'manager')
    insert into channel_members as m (channel_id, telegram_id, name, username, language_code, status, checked_at)
    select c.channel_id, $3, btrim($4), $5, $6, $7, now() from channels c
    where c.bot = $1 and c.chat_id = $2
      and ((c.course_id is not null and c.unapproved_admin_rights is null and c.username is null and $7 in ('inside', 'manager'))
      or exists (select from channel_members where channel_id = c.channel_id and telegram_id = $3))
    on conflict (channel_id, telegram_id) do update set seen_at = now(), requested_at = null, status_stale_since = clock_timestamp(),
      is_managed = m.is_managed and excluded.status in ('inside', 'manager'),
      due_at = case when m.claimed_at is null then now() else m.due_at end)"};

// An approval may take effect after its call has timed out and a check has found the person outside, or be
// followed by an older update that says "left".
constexpr db::statement update_late_approval{"telegram.update_late_approval", R"(
    update channel_members m set is_managed = true, status_stale_since = clock_timestamp(),
      due_at = case when m.claimed_at is null then now() else m.due_at end
    from channels c where c.bot = $1 and c.chat_id = $2 and m.channel_id = c.channel_id and m.telegram_id = $3
      and not m.is_managed)"};

constexpr db::statement select_sweep{"telegram.select_sweep", "select telegram.sweep_channels() as has_more"};

constexpr db::statement select_purge_members{
    "telegram.select_purge_members", "select telegram.purge_members()"};

constexpr db::statement select_member_steps{
    "telegram.select_member_steps", "select * from telegram.claim_member_steps($1, $2)"};

constexpr db::statement select_end_member_call{
    "telegram.select_end_member_call", "select telegram.end_member_call($1, $2, $3, $4, $5, $6)"};

constexpr db::statement select_end_channel_call{
    "telegram.select_end_channel_call", "select telegram.end_channel_call($1, $2, $3, $4)"};

constexpr db::statement upsert_member_pause{"telegram.upsert_member_pause", R"(
    insert into membership_rate_limits as p values ($1, clock_timestamp() + $2::integer * interval '1 second')
    on conflict (bot) do update set until = greatest(p.until, excluded.until))"};

constexpr db::statement select_member_details{"telegram.select_member_details", R"(
    select c.title, coalesce(c.course_id, 0) as course_id, m.access_loss_cause,
      telegram.product_of_channel(c.channel_id) as product_id,
      m.language_code, case when m.access_loss_cause = 'ticket_gone' then
        (select path from telegram.v_shows where show_id = m.source::uuid) end as show_path
    from channel_members m join channels c using (channel_id) where m.channel_id = $1 and m.telegram_id = $2)"};

constexpr db::statement delete_retained_bans{"telegram.delete_retained_bans", R"(
    delete from telegram.retained_bans
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

} // namespace

void record_join_request(db::transaction& tx, const std::string& bot, const update& update)
{
    const auto& p = update.from;
    tx.exec(upsert_join_request, bot, update.chat_id, p.id, p.first_name + " " + p.last_name, p.username,
        p.language_code, update.invite_link);
    tx.wake_after_commit(members_topic);
}

void record_membership(db::transaction& tx, const std::string& bot, const update& update, bool is_by_bot)
{
    const auto& user = update.member.user;
    const auto status = update.member.is_admin    ? member_status::manager
                        : update.member.is_inside ? member_status::inside
                                                  : member_status::left;
    if (!is_by_bot)
        tx.exec(upsert_membership, bot, update.chat_id, user.id, user.first_name + " " + user.last_name,
            user.username, user.language_code, status);
    else if (update.member.is_inside)
        tx.exec(update_late_approval, bot, update.chat_id, user.id);
    tx.wake_after_commit(members_topic);
}

bool reconcile_channel_members(db::transaction& tx)
{
    return db::get<bool>(tx.exec(select_sweep)[0], "has_more");
}

void purge_members(db::transaction& tx)
{
    tx.exec(delete_retained_bans);
    tx.exec(select_purge_members);
}

std::vector<member_step> claim_member_steps(
    db::transaction& tx, const std::vector<std::string>& bots, int limit)
{
    return db::read_all<member_step>(tx.exec(select_member_steps, bots, limit));
}

void record_member_step_result(
    db::transaction& tx, const member_step& step, const member_call_result& call_result)
{
    if (step.telegram_id == 0)
        tx.exec(select_end_channel_call, step.channel_id, step.step, call_result.result, call_result.refusal);
    else
        tx.exec(select_end_member_call, step.channel_id, step.telegram_id, step.claim, step.step,
            call_result.result, call_result.refusal);
    if (call_result.retry_after.count() > 0)
        tx.exec(upsert_member_pause, step.bot, call_result.retry_after.count());
}

member_details load_member_details(db::transaction& tx, const member_step& step)
{
    return db::read<member_details>(tx.exec(select_member_details, step.channel_id, step.telegram_id)[0]);
}

} // namespace coursegate::telegram_bot
