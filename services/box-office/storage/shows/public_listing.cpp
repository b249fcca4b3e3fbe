#include "storage/shows/public_listing.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement select_visible_shows{"tickets.select_visible_shows", R"(
    select * from tickets.shows s where state = 'announced' and tickets.is_visible_to(s, $1) and (ends_at > now()
            and (course_id not in (select course_id from catalog.v_course_titles where archived_at is not null)
                or exists (select from tickets.tickets t where t.show_id = s.show_id and t.holder_id = $1 and t.state = 'valid'))
        or is_live and exists (select from tickets.v_stream_rights r where r.show_id = s.show_id and r.user_id = $1
            and r.why <> 'staff' and tickets.is_still_watchable(s, r.recording_days)))
    order by case when ends_at > now() then starts_at end, starts_at desc, show_id limit 100)"};

constexpr db::statement select_recording_ends{"tickets.select_recording_ends",
    "select show_id, until from tickets.v_home_items where user_id = $1 and kind = 'recording'"};

constexpr db::statement select_is_visible{"tickets.select_is_visible",
    "select 1 from tickets.shows s where show_id = $1 and tickets.is_visible_to(s, $2)"};

constexpr db::statement select_ticket_type_offers{"tickets.select_ticket_type_offers", R"(
    select k.ticket_type_id, k.title, k.currency, k.amount,
        (select seats_left::int from billing.v_seats_left where product_id = k.ticket_type_id) as seats_left,
        exists (select from billing.v_listed_products where item_id = k.ticket_type_id and is_on_sale and can_be_paid)
            as can_be_ordered,
        (select order_id from billing.v_goods_sales where item_id = k.ticket_type_id and user_id = $2 and state = 'open'
         order by created_at desc limit 1) as open_order_id,
        (select max(reserved_until) from billing.v_goods_sales where item_id = k.ticket_type_id and user_id = $2) as reserved_until,
        (select waitlist_position from billing.v_waiting where product_id = k.ticket_type_id and user_id = $2) as waitlist_position,
        k.admits_to, (select coalesce(k.recording_days, s.recording_days) from tickets.shows s
         where s.show_id = k.show_id and s.is_live and k.admits_to <> 'entrance') as recording_days
    from tickets.ticket_types k join tickets.shows e using (show_id)
    where k.show_id = $1 and k.is_enabled and not (e.is_live and tickets.is_ticket_type_expired(e, k)) and (not k.is_pass
        or exists (select from billing.v_listed_products where item_id = k.ticket_type_id and is_on_sale)
        and exists (select from tickets.v_listing_guests where item_id = k.ticket_type_id and user_id = $2))
    order by k.number)"};

constexpr db::statement select_ticket_type_prices{"tickets.select_ticket_type_prices", R"(
    select k.ticket_type_id, k.title, k.currency, k.amount,
        (select seats_left::int from billing.v_seats_left where product_id = k.ticket_type_id) as seats_left,
        (select max(reserved_until) from billing.v_goods_sales where item_id = k.ticket_type_id and user_id = $2) as reserved_until,
        (select waitlist_position from billing.v_waiting where product_id = k.ticket_type_id and user_id = $2) as waitlist_position,
        false as can_be_ordered, null::uuid as open_order_id, k.admits_to, null::int as recording_days
    from tickets.ticket_types k join tickets.shows e using (show_id)
    where k.show_id = $1 and k.is_enabled and not k.is_pass and not (e.is_live and tickets.is_ticket_type_expired(e, k)))"};

constexpr db::statement select_count_held{"tickets.select_count_held",
    "select count(*) as n from tickets.tickets where holder_id = $2 and show_id = $1 and state = 'valid'"};
constexpr db::statement select_admission{"tickets.select_admission", R"(
    select exists (select from tickets.v_admitted where show_id = $1 and user_id = $2) as is_admitted,
        case when s.is_live and s.state = 'announced' and tickets.is_still_watchable(s, r.days) then r.days end
            as recording_days,
        coalesce(r.is_viewer and (s.is_online or (select not bool_or(f.has_entrance) from tickets.ticket_facts f
            where f.show_id = $1 and f.holder_id = $2 and f.state = 'valid')), false) as is_stream_only
    from tickets.shows s, (select max(recording_days) as days, bool_or(why <> 'staff') as is_viewer
        from tickets.v_stream_rights where show_id = $1 and user_id = $2) r
    where s.show_id = $1)"};

constexpr db::statement select_poster{"tickets.select_poster",
    "select jpeg from tickets.posters join tickets.shows using (show_id) where show_id = $1 and poster_id = $2"};

} // namespace

std::vector<show> list_visible_shows(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<show>(tx.exec(select_visible_shows, user_id));
}

std::map<base::uuid, base::time_point> list_recording_ends(db::transaction& tx, const base::uuid& user_id)
{
    std::map<base::uuid, base::time_point> out;
    for (const auto& r : tx.exec(select_recording_ends, user_id))
        out.emplace(db::get<base::uuid>(r, "show_id"), db::get<base::time_point>(r, "until"));
    return out;
}

std::optional<show> find_visible_show(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    auto found = find_show(tx, show_id);
    if (!found)
        return std::nullopt;
    const auto required_right = found->is_draft() ? site::right::sales : site::right::member;
    if (site::rights_of(viewer, required_right).can_view(found->course_id) ||
        !tx.exec(select_is_visible, show_id, viewer.user_id).empty())
        return found;
    return std::nullopt;
}

std::vector<ticket_offer> list_ticket_offers(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return db::read_all<ticket_offer>(tx.exec(select_ticket_type_offers, show_id, user_id));
}

std::vector<ticket_offer> list_ticket_prices(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return db::read_all<ticket_offer>(tx.exec(select_ticket_type_prices, show_id, user_id));
}

std::int64_t count_held_tickets(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return user_id.is_nil() ? 0 : db::get<std::int64_t>(tx.exec(select_count_held, show_id, user_id)[0], "n");
}

admission load_admission(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    if (user_id.is_nil())
        return {};
    const auto rows = tx.exec(select_admission, show_id, user_id);
    const auto row = rows.at(0);
    return {count_held_tickets(tx, show_id, user_id), db::get<bool>(row, "is_admitted"),
        db::get_optional<int>(row, "recording_days"), db::get<bool>(row, "is_stream_only")};
}

std::optional<std::string> find_poster(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& poster_id)
{
    const auto rows = tx.exec(select_poster, show_id, poster_id);
    return rows.empty() ? std::nullopt : std::optional(db::get_bytes(rows[0], "jpeg"));
}

} // namespace coursegate::box_office
