#include "storage/reports/attendees.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/display_name.hpp"

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(participant, (), (user_id, is_registered, has_attended, is_waiting, has_bought))
BOOST_DESCRIBE_STRUCT(attendee_row, (),
    (ticket_id, number, name, email, kind, is_free, arrived_at, missed_free_event_count, user_id,
        has_entrance, checked_in_at, is_in_today, live_seconds, recording_seconds, stars, feedback))

namespace {

// Reads the view behind the show's audiences, so that the counts agree. $2: include purchases. A purchase alone does
// not make anybody a participant.
constexpr db::statement select_participants{"tickets.select_participants", R"(
    select user_id, bool_or(kind = 'registered') as is_registered, bool_or(kind = 'attended') as has_attended,
      bool_or(kind = 'waitlist') as is_waiting, bool_or(kind = 'event_buyers') as has_bought
    from tickets.v_audience_members where item_id = $1 and ($2 or kind <> 'event_buyers')
    group by user_id having bool_or(kind <> 'event_buyers') order by user_id)",
    db::keep_custom_plan};

// $2 is the search text, $3 only_absent, $4 after, $5 the limit, $6 the offset, $7 the people, $8 the search tolerance,
// $9 the nil uuid, and $10 and $11 the reader's courses and name. `page` has the valid tickets, and a row without a
// ticket for each of $7 who holds none. With $7, an exact match of the ticket number sorts first.
constexpr db::statement select_attendees{"tickets.select_attendees", R"(
    with page as materialized (
      select ticket_id, number, ticket_type_id, user_id, name || known_as as name from (
        select t.ticket_id, t.number, t.ticket_type_id, t.holder_id as user_id, t.name, t.search_key from tickets.ticket_names t
        where t.show_id = $1 and t.state = 'valid' and t.number > $4::bigint
          and ($7::uuid[] is null or coalesce(t.holder_id, $9) = any ($7))
          and not ($3 and (select arrived_at is not null from tickets.attendances a where a.ticket_id = t.ticket_id))
        union all select null, null, null, user_id, coalesce(gift.name, trim(concat_ws(' ', n.first_name, n.last_name))),
          coalesce(gift.search_key, k.search_key)
        from (select unnest($7::uuid[]) as user_id
          except select holder_id from tickets.tickets where show_id = $1 and state = 'valid') p
        join accounts.v_names n using (user_id) join accounts.v_search_keys k using (user_id)
        left join lateral (select g.name, g.search_key from tickets.tickets t join tickets.ticket_names g using (ticket_id)
          where t.show_id = $1 and t.holder_id = p.user_id and t.is_gift limit 1) gift on true) listed
      -- The reader may know a guest from another course.
      cross join lateral (select case when name = '' then accounts.visible_name(user_id, $10, $11) else '' end as known_as) reader
      where $2 = '' or number::text = $2 or accounts.search_matches(search_key, $2, $8)
        or name = '' and accounts.search_matches(accounts.search_key(known_as), $2, $8)
      order by $7 is not null and (number::text = $2) is not true, number, user_id offset $6 limit $5)
    select coalesce(p.ticket_id, $9) as ticket_id, coalesce(p.number, 0) as number, p.user_id, p.name,
      coalesce((select email from accounts.v_emails where user_id = p.user_id), '') as email, coalesce(k.title, '') as kind,
      coalesce(k.amount = 0, false) as is_free, coalesce(k.admits_to <> 'stream', false) as has_entrance,
      (select arrived_at from tickets.attendances where ticket_id = p.ticket_id) as arrived_at, c.*, w.*, (
        select case when bool_or(h.arrived_at is not null) then 0
          else count(distinct h.show_id) filter (where h.is_free and s.state = 'announced' and s.ends_at < now()
            and h.show_id <> $1 and exists (select from tickets.attendances a
              where a.show_id = h.show_id and a.arrived_at is not null)) end::int
        from tickets.attendances h join tickets.shows s using (show_id)
        where h.holder_id = p.user_id and s.course_id = this.course_id) as missed_free_event_count
    from page p join tickets.shows this on this.show_id = $1 left join tickets.ticket_types k using (ticket_type_id)
    cross join lateral (select max(scanned_at) as checked_in_at, coalesce(width_bucket(max(scanned_at), this.day_starts)
        = width_bucket(now(), this.day_starts), false) as is_in_today
      from tickets.scans where ticket_id = p.ticket_id and is_admitted) c
    cross join lateral (select (sum(seconds) filter (where not is_recording))::bigint as live_seconds,
        (sum(seconds) filter (where is_recording))::bigint as recording_seconds, max(stars) as stars,
        coalesce(max(feedback), '') as feedback
      from tickets.v_watchers where show_id = $1 and user_id = p.user_id) w
    order by $7 is not null and (p.number::text = $2) is not true, p.number, p.user_id)",
    db::keep_custom_plan};

// `offset 0` (decision 109) keeps PostgreSQL from inlining the subquery, so the costly arrived_at is computed once for
// both counts.
constexpr db::statement count_attendance{"tickets.count_attendance", R"(
    select count(*)::int as tickets, count(*) filter (where arrived_at is null)::int as absent,
      count(*) filter (where arrived_at is null and is_free)::int as total_free_no_shows
    from (select arrived_at, is_free from tickets.attendances where show_id = $1 offset 0) a)"};

// A ticket that its holder has just returned still counts: billing learns of that a moment later.
constexpr db::statement select_orders_without_ticket{"tickets.select_orders_without_ticket", R"(
    select s.order_id, coalesce(e.email, '') as email, s.paid_at
    from tickets.ticket_types k join billing.v_goods_sales s on s.item_id = k.ticket_type_id
      left join accounts.v_emails e using (user_id)
    where k.show_id = $1 and s.state = 'paid' and s.quantity - s.returned > (select count(*) from tickets.tickets t
      where t.order_id = s.order_id and t.ticket_type_id = k.ticket_type_id and t.returned_by is distinct from 'order')
    order by s.paid_at)"};

template <class Row>
std::vector<Row> read_with_display_emails(const pqxx::result& rows)
{
    auto out = db::read_all<Row>(rows);
    for (auto& attendee : out)
        attendee.email = site::display_email(attendee.email);
    return out;
}

} // namespace

std::vector<participant> list_participants(
    db::transaction& tx, const base::uuid& show_id, bool with_purchases)
{
    return db::read_all<participant>(tx.exec(select_participants, show_id, with_purchases));
}

std::vector<attendee_row> list_attendees(db::transaction& tx, const site::visitor& viewer,
    const base::uuid& show_id, const attendee_filter& filter)
{
    const auto search = [&](const char* tolerance) {
        return read_with_display_emails<attendee_row>(tx.exec(select_attendees, show_id, filter.text,
            filter.only_absent, filter.after, filter.limit, filter.offset, filter.people, tolerance,
            base::uuid(), site::rights_of(viewer, site::right::students).viewable_courses(), viewer.name()));
    };
    auto out = search("part");
    return out.empty() && !filter.text.empty() && filter.after == 0 && filter.offset == 0 ? search("typo")
                                                                                          : out;
}

attendance load_attendance(db::transaction& tx, const base::uuid& show_id)
{
    return db::read<attendance>(tx.exec(count_attendance, show_id)[0]);
}

std::vector<order_without_ticket> list_orders_without_ticket(db::transaction& tx, const base::uuid& show_id)
{
    return read_with_display_emails<order_without_ticket>(tx.exec(select_orders_without_ticket, show_id));
}

} // namespace coursegate::box_office
