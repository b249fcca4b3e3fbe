#include "storage/links.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

constexpr std::string_view publisher = "guest-list";

constexpr db::statement select_links{"guests.select_links", R"(
    select l.*, guests.state_of(l) as state from guests.links l
    where $1::bigint[] is null or course_id = any ($1) order by created_at desc, link_id)"};

constexpr db::statement select_link{
    "guests.select_link", "select l.*, guests.state_of(l) as state from guests.links l where link_id = $1"};

constexpr db::statement lock_link{
    "guests.lock_link", "select from guests.links where link_id = $1 for update"};

constexpr db::statement count_new_links{"guests.count_new_links",
    "select count(*) as n from guests.links where course_id = $1 and created_at > now() - interval '24 hours'"};

constexpr db::statement insert_link{"guests.insert_link", R"(
    insert into guests.links as l (link_id, course_id, name, made_by, usage_limit, expires_at, until)
    select $1, course_id, $3, $4, $5, $6, $7 from catalog.v_course_titles where course_id = $2
    returning l.*, guests.state_of(l) as state)"};

constexpr db::statement update_closed{"guests.update_closed",
    "update guests.links set closed_at = now() where link_id = $1 and closed_at is null"};

constexpr db::statement select_link_guests{"guests.select_link_guests", R"(
    select g.guest_id, g.user_id, trim(u.first_name || ' ' || u.last_name) as name,
      case when e.email not like '%.invalid' then e.email end as email, g.state, g.arrived_at
    from guests.link_guests g join accounts.v_users u using (user_id) join accounts.v_emails e using (user_id)
    where g.link_id = $1 order by g.arrived_at desc, g.guest_id)"};

// A mailbox gets one use, so one person cannot use a link up.
constexpr db::statement consume_use{"guests.consume_use", R"(
    with taken as (update guests.links l set use_count = use_count + 1 where link_id = $1 and guests.state_of(l) = 'open'
        and not exists (select from guests.link_guests g where g.link_id = $1
          and g.user_id = any (array(select other_id from accounts.v_same_person where user_id = $2) || $2::uuid)) returning link_id)
    insert into guests.link_guests (guest_id, link_id, user_id) select $3, link_id, $2 from taken
    returning guest_id)"};

constexpr db::statement rejoin_declined_guest{"guests.rejoin_declined_guest", R"(
    update guests.link_guests g set state = 'in' from guests.links l
    where g.link_id = $1 and g.user_id = $2 and g.state = 'declined'
      and l.link_id = $1 and guests.state_of(l) in ('open', 'used_up') and not guests.was_removed($1, $2)
    returning g.guest_id)"};

constexpr db::statement update_removed{"guests.update_removed", R"(
    update guests.link_guests set state = 'removed' where link_id = $1 and guest_id = $2 and state <> 'removed'
    returning user_id)"};

constexpr db::statement select_link_guest{
    "guests.select_link_guest", "select from guests.link_guests where link_id = $1 and guest_id = $2"};

constexpr db::statement update_declined{"guests.update_declined", R"(
    update guests.link_guests g set state = 'declined' from guests.links l
    where g.guest_id = $1 and g.user_id = $2 and g.state = 'in' and l.link_id = g.link_id returning l.course_id)"};

// Keeps one row for each link: a removed guest first, then a joined one, then the earliest.
constexpr db::statement delete_duplicates{"guests.delete_duplicates", R"(
    delete from guests.link_guests where guest_id in (select guest_id from (
      select guest_id, row_number() over (partition by link_id order by state <> 'removed', state <> 'in', arrived_at) as n
      from guests.link_guests where user_id in ($1, $2)) g where n > 1))"};

constexpr db::statement transfer_link_guests{"guests.transfer_link_guests", R"(
    update guests.link_guests g set user_id = $2 from guests.links l
    where g.user_id = $1 and l.link_id = g.link_id returning l.course_id)"};

// A revoked link must not open again when its creator's account is merged or erased.
constexpr db::statement transfer_links{"guests.transfer_links", R"(
    update guests.links l set made_by = $2,
      closed_at = coalesce(closed_at, case when guests.is_revoked_with_creator(l) then now() end)
    where made_by = $1)"};

constexpr db::statement delete_link_guests{
    "guests.delete_link_guests", "delete from guests.link_guests where user_id = $1 and state <> 'removed'"};

constexpr db::statement delete_retained_removals{"guests.delete_retained_removals", R"(
    delete from guests.link_guests
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

std::string link_audit_target(const guest_link& link)
{
    return "course/" + std::to_string(link.course_id) + "/guest-link/" + base::to_string(link.link_id);
}

void publish_link_entitlement(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, const events::cause& cause)
{
    events::entitlement_changed event;
    event.user_id = user_id;
    event.course_id = course_id;
    outbox::add(tx, publisher, event, cause);
}

// Records that a guest joined or left.
void record_guest_change(db::transaction& tx, const site::actor& by, std::string_view action,
    std::int64_t course_id, const base::uuid& guest_id, const base::uuid& user_id)
{
    const nlohmann::json account{{"user_id", site::json_of(user_id)}};
    const nlohmann::json null_json;
    const bool is_join = action == "guest.accept";
    site::write_audit(tx, publisher, by, action,
        "course/" + std::to_string(course_id) + "/guest/" + base::to_string(guest_id),
        is_join ? null_json : account, is_join ? account : null_json);
    publish_link_entitlement(tx, user_id, course_id, site::cause_of(by));
}

} // namespace

std::vector<guest_link> list_links(db::transaction& tx, const site::staff_rights& permissions)
{
    return db::read_all<guest_link>(tx.exec(select_links, permissions.viewable_courses()));
}

guest_link require_visible_link(
    db::transaction& tx, const site::staff_rights& permissions, const base::uuid& link_id)
{
    const auto found = db::read_first<guest_link>(tx.exec(select_link, link_id));
    if (!found || !permissions.can_view(found->course_id))
        throw site::not_found("Link not found.", "id");
    return *found;
}

std::vector<link_guest> list_link_guests(db::transaction& tx, const base::uuid& link_id)
{
    std::vector<link_guest> out;
    for (const auto& r : tx.exec(select_link_guests, link_id))
        out.emplace_back(db::read<link_guest>(r)).user_id = db::get<base::uuid>(r, "user_id");
    return out;
}

guest_link create_link(
    db::transaction& tx, const site::actor& by, const base::uuid& creator_id, const guest_link& params)
{
    if (db::get<std::int64_t>(tx.exec(count_new_links, params.course_id)[0], "n") >= max_links_per_day)
        throw site::invalid("course",
            input::error_message{
                std::string(texts::msg(
                    "You can create up to {max} links per course per day. Several people can use the same "
                    "link.")),
                {{"max", std::to_string(max_links_per_day)}}});
    const auto made_by = creator_id.is_nil() ? std::nullopt : std::optional(creator_id);
    const auto created = db::read_first<guest_link>(tx.exec(insert_link, base::new_uuid(), params.course_id,
        params.name, made_by, params.usage_limit, params.expires_at, params.until));
    if (!created)
        throw site::request_error(site::error_kind::not_found, site::slug::course_not_found,
            "Course " + std::to_string(params.course_id) + " is not connected.", "course");
    // Without the name, which may be a person's: the log outlives deleted accounts.
    site::write_audit(tx, publisher, by, "guest.create_link", link_audit_target(*created), nullptr,
        {{"usage_limit", created->usage_limit}, {"expires_at", site::json_of(created->expires_at)},
            {"until", site::json_of(created->until)}});
    return *created;
}

void disable_link(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& link_id)
{
    const auto link = require_visible_link(tx, permissions, link_id);
    site::require_can_edit(permissions, link.course_id);
    if (tx.exec(update_closed, link_id).affected_rows() > 0)
        site::write_audit(tx, publisher, by, "guest.close_link", link_audit_target(link),
            {{"state", base::name_of(link.state)}}, {{"state", base::name_of(link_state::closed)}});
}

void remove_link_guest(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& link_id, const base::uuid& guest_id)
{
    const auto link = require_visible_link(tx, permissions, link_id);
    site::require_can_edit(permissions, link.course_id);
    if (const auto user_id = db::get_first<base::uuid>(tx.exec(update_removed, link_id, guest_id), "user_id"))
        record_guest_change(tx, by, "guest.remove", link.course_id, guest_id, *user_id);
    else if (tx.exec(select_link_guest, link_id, guest_id).empty())
        throw site::not_found("Guest not found.", "guest");
}

void redeem_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& link_id)
{
    tx.exec(lock_link, link_id); // the next statements see the guest of a request that was under way
    auto joined = tx.exec(consume_use, link_id, user_id, base::new_uuid());
    if (joined.empty())
        joined = tx.exec(rejoin_declined_guest, link_id, user_id);
    if (const auto guest_id = db::get_first<base::uuid>(joined, "guest_id"))
        record_guest_change(tx, by, "guest.accept",
            db::get<std::int64_t>(tx.exec(select_link, link_id)[0], "course_id"), *guest_id, user_id);
}

bool decline_link_access(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id)
{
    const auto course_id =
        db::get_first<std::int64_t>(tx.exec(update_declined, guest_id, user_id), "course_id");
    if (course_id)
        record_guest_change(tx, by, "guest.decline", *course_id, guest_id, user_id);
    return course_id.has_value();
}

void reassign_invite_links(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(delete_duplicates, from, to);
    for (const auto course_id :
        db::column<std::int64_t>(tx.exec(transfer_link_guests, from, to), "course_id"))
        publish_link_entitlement(tx, to, course_id, {});
    tx.exec(transfer_links, from, to);
}

void erase_user_from_links(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_link_guests, user_id);
    tx.exec(transfer_links, user_id, std::optional<base::uuid>());
}

void purge_retained_removals(db::transaction& tx)
{
    tx.exec(delete_retained_removals);
}

} // namespace coursegate::guest_list
