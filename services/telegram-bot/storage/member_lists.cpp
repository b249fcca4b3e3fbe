#include "storage/member_lists.hpp"

#include "storage/membership_queue.hpp"

#include "coursegate/db/exec_by_key.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {
namespace {

// `paid` is the unbroken run of purchased periods that contains the end of the current access, so a renewal that is
// already paid extends `until`. Staff are not shown public channels.
constexpr db::statement select_own_channels{"telegram.select_own_channels", R"(
    select c.channel_id, c.title, c.course_id, coalesce(h.title, '') as course_title,
      case when paid is null then r.until else upper(paid) end as until,
      case when m.status in ('inside', 'manager') then 'member' when m.status = 'banned' then 'banned'
        when m.requested_at is not null then 'requested' else 'not_member' end as status,
      coalesce('https://t.me/' || c.username, case when c.can_invite then d.invite_link end) as link
    from (select channel_id, nullif(max(coalesce(until, 'infinity')), 'infinity') as until, bool_and(access_reason = 'staff') as is_staff
      from telegram.channel_rights() where user_id = $1 group by channel_id) r
    join channels c using (channel_id) left join channel_invite_links d using (channel_id)
    left join catalog.v_course_titles h using (course_id)
    left join unnest((select range_agg(tstzrange(b.since, b.until)) from accounts.v_bought_goods b
      where b.user_id = $1 and b.item_id = c.channel_id and b.returned < b.quantity
        and coalesce(b.until > b.since, true))) paid on paid @> r.until
    left join channel_members m on m.channel_id = c.channel_id
      and m.telegram_id = (select telegram_id from accounts.v_students where user_id = $1)
    where c.username is null or not r.is_staff order by c.title, c.channel_id limit 200)"};

constexpr db::statement update_link_checks{"telegram.update_link_checks", R"(
    update channel_invite_links set link_due_at = now() where channel_id in (
      select channel_id from channel_invite_links join channel_entitlements using (channel_id)
      where user_id = $1 and link_checked_at < now() - interval '30 seconds' and link_due_at > now() + interval '15 seconds'
      for no key update of channel_invite_links skip locked))"};

// Telegram's count includes the bot.
constexpr db::statement select_member_counts{"telegram.select_member_counts", R"(
    select c.title, c.course_id, n.*,
      case when d.member_count is not null then greatest(d.member_count - 1 - n.identified_member_count, 0) end as unidentified_member_count
    from channels c left join channel_invite_links d using (channel_id), lateral (
      select count(*) filter (where status in ('inside', 'manager'))::int as identified_member_count, count(requested_at)::int as join_request_count,
        count(*) filter (where is_held and is_managed and status = 'inside')::int as pending_removal_count
      from channel_members where channel_id = c.channel_id) n
    where c.channel_id = $1 and c.course_id is not null)"};

constexpr db::statement select_listed_members{"telegram.select_listed_members", R"(
    select telegram_id, name, username,
      case when requested_at is not null then 'requested' when status = 'inside' then 'member'
        when status = 'manager' then 'administrator' else status end as status,
      has_access, is_managed, is_held and is_managed as is_held, checked_at, user_id
    from channel_members where channel_id = $1 and (requested_at is not null or status in ('inside', 'manager', 'banned'))
    order by has_access, status <> 'inside', name, telegram_id offset $2 limit $3)"};

constexpr db::statement select_member_without_account{"telegram.select_member_without_account",
    "select from channel_members where channel_id = $1 and status = 'inside' and user_id is null limit 1"};

// If the member has already lost access, turning removal on also confirms that loss, so the member is removed at once.
constexpr db::statement update_auto_removal{"telegram.update_auto_removal", R"(
    update channel_members m set is_managed = $3, is_held = false, is_confirmed_loss = $3 and access_loss_cause is not null,
      lost_at = case when access_loss_cause is not null then now() end
    from (select is_managed from channel_members where channel_id = $1 and telegram_id = $2 for no key update) before
    where channel_id = $1 and telegram_id = $2 and status = 'inside' returning before.is_managed)"};

constexpr db::statement update_held_removals{"telegram.update_held_removals", R"(
    update channel_members set is_held = false, is_confirmed_loss = $2, is_managed = $2, lost_at = now()
    where channel_id = $1 and is_held and is_managed and status = 'inside')"};

} // namespace

std::vector<own_channel> list_own_channels(db::transaction& tx, const base::uuid& user_id)
{
    // PostgreSQL would otherwise plan this for every request, which takes 11 ms.
    const db::query channels_query{select_own_channels, {user_id}};
    return db::read_all<own_channel>(db::exec_by_key(tx, "telegram.list_own_channels", {channels_query})[0]);
}

void schedule_invite_link_checks(db::transaction& tx, const base::uuid& user_id)
{
    if (tx.exec(update_link_checks, user_id).affected_rows() > 0)
        tx.wake_after_commit(members_topic);
}

std::optional<member_counts> count_members(db::transaction& tx, const base::uuid& channel_id)
{
    return db::read_first<member_counts>(tx.exec(select_member_counts, channel_id));
}

std::vector<listed_member> list_members(
    db::transaction& tx, const base::uuid& channel_id, int skipped, int limit)
{
    std::vector<listed_member> out;
    for (const auto& r : tx.exec(select_listed_members, channel_id, skipped, limit))
        out.emplace_back(db::read<listed_member>(r)).user_id = db::get_optional<base::uuid>(r, "user_id");
    return out;
}

std::optional<bool> set_auto_removal(
    db::transaction& tx, const base::uuid& channel_id, std::int64_t telegram_id, bool is_managed)
{
    return db::get_first<bool>(
        tx.exec(update_auto_removal, channel_id, telegram_id, is_managed), "is_managed");
}

int resolve_held_removals(db::transaction& tx, const base::uuid& channel_id, removal_decision decision)
{
    const bool should_remove = decision == removal_decision::remove_members;
    return static_cast<int>(tx.exec(update_held_removals, channel_id, should_remove).affected_rows());
}

bool has_members_without_account(db::transaction& tx, const base::uuid& channel_id)
{
    return !tx.exec(select_member_without_account, channel_id).empty();
}

} // namespace coursegate::telegram_bot
