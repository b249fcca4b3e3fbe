#include "storage/shows/show_queries.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_show_by_id{
    "tickets.select_show_by_id", "select * from tickets.shows where show_id = $1"};
constexpr db::statement lock_show_by_id{
    "tickets.lock_show_by_id", "select * from tickets.shows where show_id = $1 for no key update"};
constexpr db::statement select_ticket_types_of_show{"tickets.select_ticket_types_of_show",
    "select * from tickets.ticket_types where show_id = $1 and not is_pass order by number"};
constexpr db::statement select_organizer{"tickets.select_organizer", R"(
    select coalesce((select p.seller from tickets.ticket_types k join billing.v_listed_products p on p.item_id = k.ticket_type_id
        where k.show_id = $1 and p.seller <> '' limit 1), (select name from catalog.v_school), '') as name)"};
constexpr db::statement select_channels_of_show{"tickets.select_channels_of_show",
    "select coalesce(string_agg(title, ', ' order by title), '') as titles from telegram.v_show_channels where show_id = $1"};
constexpr db::statement select_former_show{
    "tickets.select_former_show", "select where tickets.is_of_former_author($1)"};

} // namespace

std::optional<show> find_show(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_first<show>(tx.exec(select_show_by_id, show_id));
}

show redact_for_staff(show show, const site::visitor& viewer)
{
    if (!site::rights_of(viewer).can_edit(show.course_id))
        show.join_url.clear();
    return show;
}

show load_viewable_show(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    auto found = find_show(tx, show_id);
    if (!found || !site::rights_of(viewer).can_view(found->course_id))
        throw site::not_found("Event not found.");
    if (!site::rights_of(viewer).sees_all && !tx.exec(select_former_show, show_id).empty())
        throw site::not_found("Event not found.");
    return redact_for_staff(std::move(*found), viewer);
}

show lock_editable_show(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    site::require_can_edit(viewer, load_viewable_show(tx, viewer, show_id).course_id);
    auto locked = db::read_first<show>(tx.exec(lock_show_by_id, show_id));
    if (!locked)
        throw site::not_found("Event not found.");
    return std::move(*locked);
}

std::vector<ticket_type> list_ticket_types(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_all<ticket_type>(tx.exec(select_ticket_types_of_show, show_id));
}

std::string load_channel_titles(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<std::string>(tx.exec(select_channels_of_show, show_id)[0], "titles");
}

std::string load_organizer(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<std::string>(tx.exec(select_organizer, show_id)[0], "name");
}

} // namespace coursegate::box_office
