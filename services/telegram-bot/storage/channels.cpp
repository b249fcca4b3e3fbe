#include "storage/channels.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(channel_change, (), (user_id, channel_id, course_id, course_title))
BOOST_DESCRIBE_STRUCT(channel_check, (), (channel_id, bot, chat_id, checked_at))
BOOST_DESCRIBE_STRUCT(channel_show, (), (show_id, title, starts_at, is_ticked, time_zone, is_online))

namespace {

constexpr db::statement call_record_bot_membership{"telegram.call_record_bot_membership",
    "select record_bot_membership($1, $2, $3, $4, $5, $6::text[], $7, $8::bigint[], $9::text[]) as change_kind"};

constexpr db::statement select_channel_change{"telegram.select_channel_change", R"(
    select s.user_id, c.channel_id, c.course_id, coalesce(h.title, '') as course_title
    from channels c left join catalog.v_course_titles h using (course_id), accounts.v_students s
    where c.chat_id = $1 and s.telegram_id = $2)"};

constexpr db::statement update_channel_names{"telegram.update_channel_names", R"(
    update channels set title = $2, username = nullif($3, '')
    where chat_id = $1 and (title, username) is distinct from ($2, nullif($3, '')))"};

constexpr db::statement claim_due_channel_checks{"telegram.claim_due_channel_checks", R"(
    update channels set checked_at = now() where channel_id in (select channel_id from channels
      where admin_since is not null
        and (channel_id = $1 or $1::uuid is null and course_id is not null and checked_at < now() - interval '1 hour')
      order by checked_at limit 100 for no key update skip locked)
    returning channel_id, bot, chat_id, checked_at)"};

constexpr db::statement update_checked_rights{"telegram.update_checked_rights", R"(
    select set_channel_rights(channel_id, $3::text[], unapproved_admin_rights is not null)
    from (select * from channels where channel_id = $1 and checked_at = $2 for no key update) c)"};

constexpr db::statement delete_unused_channels{"telegram.delete_unused_channels", R"(
    with adders as (update channels set added_by = null where course_id is not null
        and added_by in (select telegram_id from accounts.v_unlinked_chats l where l.left_at >= coalesce(admin_since, created_at)))
    delete from channels where course_id is null and checked_at < now() - interval '30 days')",
    db::plan_each_call};

// $1: the courses that the visitor sees, null for all. The person who has added the bot to a channel of somebody
// else's course learns nothing of that course.
constexpr db::statement select_channel_views{"telegram.select_channel_views", R"(
    select c.channel_id, c.bot, c.kind, c.title, c.username, case when is_own then c.course_id end as course_id,
      case when c.admin_since is null then 'removed' when is_own and c.unapproved_admin_rights is not null then 'held'
        else 'administrator' end as bot_status,
      array(select name from (values ('post', c.can_post), ('invite', c.can_invite), ('restrict', c.can_restrict)) r (name, has)
        where not has and name <> all (coalesce(c.unapproved_admin_rights, '{}'))) as missing_permissions,
      exists (select from v_goods_terms t where t.item_id = c.channel_id and not t.is_paused) as is_sellable,
      is_own and c.is_included_with_course as is_included_with_course,
      array(select show_id::text from channel_shows g where is_own and g.channel_id = c.channel_id order by 1) as show_ids,
      case when is_own then channel_buyers(c) else 0 end as buyers
    from channels c,
      lateral (select c.course_id is not null and ($1::bigint[] is null or c.course_id = any ($1)) as is_own) o
    where ($3::uuid is null or c.channel_id = $3) and (is_own or (c.course_id is null or c.unapproved_admin_rights is not null)
      and c.added_by = (select telegram_id from accounts.v_students where user_id = $2))
    order by c.title, c.channel_id limit $4 offset $5)"};

constexpr db::statement lock_channel_row{"telegram.lock_channel_row",
    "select course_id, channel_buyers(c) as buyers from channels c where channel_id = $1 for update"};

// Replaces the channel's row with one that has a new id and no course, so that the products, posts and members of the
// former course no longer refer to it.
constexpr db::statement recreate_channel_row{"telegram.recreate_channel_row", R"(
    with gone as (delete from channels where channel_id = $1 returning *)
    insert into channels (bot, chat_id, kind, title, username, added_by, admin_since, can_post, can_invite, can_restrict)
    select bot, chat_id, kind, title, username, added_by, admin_since, can_post or 'post' = any (held),
      can_invite or 'invite' = any (held), can_restrict or 'restrict' = any (held)
    from gone, coalesce(unapproved_admin_rights, '{}') held where admin_since is not null
    returning channel_id)"};

constexpr db::statement update_channel_course{"telegram.update_channel_course",
    "update channels set course_id = $2 where channel_id = $1 and is_below_channel_limit($2)"};

constexpr db::statement update_channel_access{"telegram.update_channel_access", R"(
    with course as (update channels set is_included_with_course = $2 where channel_id = $1),
      dropped as (delete from channel_shows where channel_id = $1 and show_id <> all ($3::uuid[]))
    insert into channel_shows (channel_id, show_id) select $1, unnest($3::uuid[]) on conflict do nothing)"};

constexpr db::statement select_channel_shows{"telegram.select_channel_shows", R"(
    select s.show_id, s.title, s.starts_at, s.time_zone, s.is_online, g.show_id is not null as is_ticked
    from telegram.v_shows s left join channel_shows g on g.show_id = s.show_id and g.channel_id = $1
    where s.course_id = $2 and (g.show_id is not null or s.state = 'announced' and s.ends_at > now())
    order by s.starts_at, s.show_id)"};

constexpr db::statement select_channel_products{"telegram.select_channel_products",
    "select from catalog.v_item_offers where item_id = $1 and state = 'on_sale'"};

constexpr db::statement select_admitted_member{"telegram.select_admitted_member",
    "select from channel_members where channel_id = $1 and is_managed and status = 'inside' limit 1"};

constexpr db::statement select_verified_telegram{"telegram.select_verified_telegram",
    "select from accounts.v_students where user_id = $1 and telegram_id is not null"};

std::optional<std::vector<std::string>> permission_names(const membership& member)
{
    if (!member.is_admin)
        return std::nullopt;
    std::vector<std::string> out{member.can_post ? "post" : "", member.can_invite ? "invite" : "",
        member.can_restrict ? "restrict" : ""};
    std::erase(out, "");
    return out;
}

std::vector<channel_view> read_channel_views(db::transaction& tx, const site::visitor& viewer,
    const std::optional<base::uuid>& only_channel_id, int limit, int skipped)
{
    return db::read_all<channel_view>(tx.exec(select_channel_views, rights_of(viewer).viewable_courses(),
        viewer.user_id, only_channel_id, limit, skipped));
}

void audit_channel(db::transaction& tx, const site::actor& by, std::string_view action,
    std::int64_t course_id, const base::uuid& channel_id, const nlohmann::json& before,
    const nlohmann::json& after)
{
    site::write_audit(tx, "telegram-bot", by, action,
        "course/" + std::to_string(course_id) + "/channel/" + base::to_string(channel_id), before, after);
}

std::int64_t require_channel_course(const channel_view& channel)
{
    if (!channel.course_id)
        throw site::validation_error("course_id", texts::msg("Select a course for this channel first."));
    return *channel.course_id;
}

} // namespace

std::optional<channel_change> record_bot_membership(
    db::transaction& tx, const bot& app, const std::vector<std::string>& bots, const update& update)
{
    const auto rows = tx.exec(call_record_bot_membership, app.name, update.chat_id, update.chat.is_channel,
        update.chat.title, update.chat.username, permission_names(update.member), update.from.id, app.courses,
        bots);
    const auto change_kind = db::get_optional<channel_change_kind>(rows[0], "change_kind");
    auto out = change_kind ? db::read_first<channel_change>(
                                 tx.exec(select_channel_change, update.chat_id, update.from.id))
                           : std::nullopt;
    if (!out)
        return out;
    out->kind = *change_kind;
    if (out->kind == channel_change_kind::connected) {
        site::actor by;
        by.principal = "user/" + base::to_string(out->user_id);
        audit_channel(tx, by, "channel.connect", *out->course_id, out->channel_id, nullptr,
            {{"title", update.chat.title}});
    }
    return out;
}

void update_channel_info(db::transaction& tx, std::int64_t chat_id, const chat_info& chat)
{
    tx.exec(update_channel_names, chat_id, chat.title, chat.username);
}

std::vector<channel_check> claim_channel_checks(
    db::transaction& tx, const std::optional<base::uuid>& only_channel_id)
{
    return db::read_all<channel_check>(tx.exec(claim_due_channel_checks, only_channel_id));
}

void finish_channel_check(db::transaction& tx, const channel_check& check, const membership& bot_membership)
{
    tx.exec(update_checked_rights, check.channel_id, check.checked_at, permission_names(bot_membership));
}

void purge_unused_channels(db::transaction& tx)
{
    tx.exec(delete_unused_channels);
}

std::vector<channel_view> list_channels(
    db::transaction& tx, const site::visitor& viewer, int limit, int skipped)
{
    return read_channel_views(tx, viewer, std::nullopt, limit, skipped);
}

channel_view load_visible_channel(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& channel_id)
{
    auto channels = read_channel_views(tx, viewer, channel_id, /*limit=*/1, /*skipped=*/0);
    if (channels.empty())
        throw site::not_found("Channel not found.");
    return std::move(channels.front());
}

channel_view lock_editable_channel(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& channel_id)
{
    tx.exec(lock_channel_row, channel_id);
    auto out = load_visible_channel(tx, viewer, channel_id);
    if (out.course_id)
        site::require_can_edit(viewer, *out.course_id);
    return out;
}

base::uuid connect_channel_to_course(
    db::transaction& tx, const site::actor& by, const channel_view& channel, std::int64_t course_id)
{
    if (channel.course_id == course_id)
        return channel.channel_id;
    if (channel.course_id)
        throw site::validation_error(
            "course_id", texts::msg("This channel is already connected to a course. Disconnect it first."));
    auto id = channel.channel_id;
    const auto row = tx.exec(lock_channel_row, id)[0];
    if (const auto former_course_id = db::get_optional<std::int64_t>(row, "course_id")) {
        if (db::get<std::int64_t>(row, "buyers") > 0)
            throw site::validation_error("course_id",
                texts::msg(
                    "This channel has buyers in another course. The author of that course must disconnect it "
                    "first."));
        audit_channel(
            tx, by, "channel.disconnect", *former_course_id, id, {{"title", channel.title}}, nullptr);
        id = db::get<base::uuid>(tx.exec(recreate_channel_row, id)[0], "channel_id");
    }
    if (tx.exec(update_channel_course, id, course_id).affected_rows() == 0)
        throw site::validation_error(
            "course_id", texts::msg("This course already has 50 channels. Disconnect one first."));
    audit_channel(tx, by, "channel.connect", course_id, id, nullptr, {{"title", channel.title}});
    return id;
}

void set_channel_access(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const channel_view& channel, bool is_included_with_course, const std::vector<base::uuid>& show_ids)
{
    const auto course_id = require_channel_course(channel);
    const auto shows = shows_for_channel(tx, channel);
    bool extends_access = is_included_with_course && !channel.is_included_with_course;
    for (const auto& id : show_ids) {
        const auto found = std::ranges::find(shows, id, &channel_show::show_id);
        if (found == shows.end())
            throw site::validation_error("show_ids",
                texts::msg("Select upcoming events from the course this channel is connected to."));
        extends_access = extends_access || !found->is_ticked;
    }
    if (extends_access && channel.username)
        throw site::validation_error(is_included_with_course ? "is_included_with_course" : "show_ids",
            texts::msg("Anyone can join a public channel, so access cannot be sold or granted."));
    // This applies even to a channel that is not on sale, because a team member could take it off sale for a moment.
    if (extends_access)
        site::require_free_access(viewer, course_id,
            is_included_with_course && !channel.is_included_with_course ? "is_included_with_course"
                                                                        : "show_ids");
    tx.exec(update_channel_access, channel.channel_id, is_included_with_course, show_ids);
    audit_channel(tx, by, "channel.change_access", course_id, channel.channel_id,
        {{"is_included_with_course", channel.is_included_with_course}, {"show_ids", channel.show_ids}},
        {{"is_included_with_course", is_included_with_course}, {"show_ids", site::json_of(show_ids)}});
}

void disconnect_channel(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const channel_view& channel)
{
    const auto course_id = require_channel_course(channel);
    if (channel.buyers > 0 && channel.bot_status == channel_bot_status::administrator)
        throw site::validation_error(
            "channel_id", texts::msg("This channel has paying members and cannot be disconnected."));
    // Once the channel is disconnected, nobody removes the members whom the bot admitted, so they get free access.
    if (!tx.exec(select_admitted_member, channel.channel_id).empty())
        site::require_free_access(viewer, course_id, "channel_id");
    tx.exec(recreate_channel_row, channel.channel_id);
    audit_channel(
        tx, by, "channel.disconnect", course_id, channel.channel_id, {{"title", channel.title}}, nullptr);
}

std::vector<channel_show> shows_for_channel(db::transaction& tx, const channel_view& channel)
{
    return db::read_all<channel_show>(tx.exec(select_channel_shows, channel.channel_id, channel.course_id));
}

bool is_channel_on_sale(db::transaction& tx, const base::uuid& channel_id)
{
    return !tx.exec(select_channel_products, channel_id).empty();
}

bool has_verified_telegram(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(select_verified_telegram, user_id).empty();
}

} // namespace coursegate::telegram_bot
