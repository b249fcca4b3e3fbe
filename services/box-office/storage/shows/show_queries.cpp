#include "storage/shows/show_queries.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_show_by_id{
    "tickets.select_show_by_id", "select * from tickets.shows where show_id = $1"};
constexpr db::statement lock_show_by_id{
    "tickets.lock_show_by_id", "select * from tickets.shows where show_id = $1 for no key update"};
constexpr db::statement select_ticket_types_of_show{"tickets.select_kinds_of_show",
    "select * from tickets.kinds where show_id = $1 and not is_pass order by number"};
constexpr db::statement select_channels_of_show{"tickets.select_channels_of_show",
    "select coalesce(string_agg(title, ', ' order by title), '') as titles from telegram.v_show_channels where show_id = $1"};

} // namespace

std::optional<show> find_show(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_first<show>(tx.exec(select_show_by_id, show_id));
}

show redact_for_staff(show s, const site::visitor& who)
{
    if (!site::rights_of(who).can_edit(s.course_id))
        s.join_url.clear();
    return s;
}

show load_viewable_show(db::transaction& tx, const site::visitor& who, const base::uuid& show_id)
{
    auto found = find_show(tx, show_id);
    if (!found || !site::rights_of(who).can_view(found->course_id))
        throw site::not_found("Event not found.");
    return redact_for_staff(std::move(*found), who);
}

show lock_editable_show(db::transaction& tx, const site::visitor& who, const base::uuid& show_id)
{
    site::require_can_edit(who, load_viewable_show(tx, who, show_id).course_id);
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

formatted_start_time format_start_time(const show& s, const texts::catalogue& translations,
    const texts::user_locale& reader, base::time_point now)
{
    const texts::localizer there(translations, {reader.language, s.time_zone}, now);
    auto local = there.format_time(s.starts_at);
    if (s.time_zone != "UTC") // format_time() names UTC by itself
        local += " (" + site::format_time_zone(there, s.time_zone, s.starts_at) + ")";
    if (reader.time_zone.empty() || reader.time_zone == "UTC" ||
        site::offset_of_zone(reader.time_zone, s.starts_at) == site::offset_of_zone(s.time_zone, s.starts_at))
        return {local, {}};
    return {texts::localizer(translations, reader, now).format_time(s.starts_at), local};
}

} // namespace coursegate::box_office
