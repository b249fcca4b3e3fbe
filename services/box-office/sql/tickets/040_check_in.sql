-- Views and functions over the tables of migrations/tickets/0003_check_in.sql.

-- True if each of these people has the permission now, and has not signed out everywhere since.
create or replace function link_viewers_have(permission text, of_entrance uuid, of_course bigint) returns boolean language sql stable as $$
    select not exists (
        select from tickets.entrance_link_viewers r where r.entrance_id = of_entrance and (tickets.is_link_revoked(r.user_id, r.seen_at) or not exists (
            select from accounts.v_staff_permissions where user_id = r.user_id and (course_id is null or course_id = of_course)
                and permission = any (case permission when 'students' then can_view else can_edit end))))
$$;

create or replace view check_in_hours as
    select show_id, greatest(starts_at - interval '24 hours', postponed_at) as opens_at, ends_at + interval '6 hours' as closes_at
    from shows;

-- An entrance that is `over` still takes the queues of devices that were offline, for a week.
create or replace view entrance_facts as
    select d.entrance_id, d.show_id, d.title, d.secret_hash,
        d.shows_attendee_names and link_viewers_have('students', d.entrance_id, s.course_id) as shows_attendee_names,
        s.day_starts, d.created_at, w.opens_at, w.closes_at,
        case when d.ended_at is not null or s.state = 'cancelled' or now() > w.closes_at + interval '7 days' then 'ended'
            when not link_viewers_have('sales', d.entrance_id, s.course_id) then 'ended'
            when now() < w.opens_at then 'early' when now() > w.closes_at then 'over' else 'open' end as state
    from entrances d
    join shows s using (show_id)
    join check_in_hours w using (show_id);

-- Each time that an entrance admitted a ticket. `ordinal` 1 is the ticket's first entry of the day; the others are duplicates.
create or replace view entries as
    select d.show_id, c.ticket_id, c.scan_id, c.entrance_id, d.title as entrance, c.scanned_at, c.rejection_reason,
        width_bucket(c.scanned_at, s.day_starts) = width_bucket(now(), s.day_starts) as is_today,
        row_number() over same_day as ordinal,
        first_value(c.scanned_at) over same_day as first_at, first_value(d.title) over same_day as first_entrance
    from scans c join entrances d using (entrance_id) join shows s using (show_id) where c.is_admitted
    window same_day as (partition by d.show_id, c.ticket_id, width_bucket(c.scanned_at, s.day_starts)
        order by c.scanned_at, c.received_at, c.scan_id);

-- Stores a scan of a verified code once, and returns any reason to reject it. No row: the entrance's show has no such
-- ticket, or the scan was made after the entrance had closed. `said` is whether the device admitted the person; null
-- lets the server decide. A device that withdraws an admission after our rejection resends the scan with `said` false.
-- A null `code_issue` is a manual check-in. The caller has locked the ticket.
create or replace function record_scan(at_entrance uuid, id uuid, ticket_number bigint, code_issue bigint, said boolean, made_at timestamptz)
returns table (rejection_reason text, first_at timestamptz, first_entrance text, is_new_entry boolean)
language plpgsql set search_path = tickets as $$
declare
    d record;
    t tickets;
    lets_in boolean;
    scan_day integer;
begin
    select show_id, opens_at, closes_at, day_starts into d from entrance_facts where entrance_id = at_entrance;
    select * into t from tickets where number = ticket_number and show_id = d.show_id;
    made_at := greatest(least(made_at, now()), d.opens_at);
    if t.ticket_id is null or made_at > d.closes_at
        or code_issue is null and exists (select from ticket_types where ticket_type_id = t.ticket_type_id and admits_to = 'stream') then
        return;
    end if;
    is_new_entry := false;
    scan_day := width_bucket(made_at, d.day_starts);
    select c.scanned_at, o.title into first_at, first_entrance from scans c join entrances o using (entrance_id)
    where c.ticket_id = t.ticket_id and c.is_admitted and c.scan_id <> id and width_bucket(c.scanned_at, d.day_starts) = scan_day
    order by c.scanned_at limit 1;

    update scans c set is_admitted = c.is_admitted and (said is not false or c.rejection_reason is null)
    where c.scan_id = id and c.entrance_id = at_entrance and c.ticket_id = t.ticket_id returning c.rejection_reason into rejection_reason;
    if not found then
        rejection_reason := case when t.state <> 'valid' then 'returned' when code_issue <> t.issue then 'replaced'
            when first_at is not null then 'duplicate' end;
        lets_in := coalesce(said, rejection_reason is null);
        -- To bound storage, an entrance stores at most ten entries and ten rejections of a ticket a day.
        insert into scans (scan_id, entrance_id, ticket_id, is_admitted, rejection_reason, scanned_at, is_manual)
        select id, at_entrance, t.ticket_id, lets_in, rejection_reason, made_at, code_issue is null
        where (select count(*) from scans c where c.ticket_id = t.ticket_id and c.entrance_id = at_entrance
            and (c.is_admitted or c.rejection_reason is not distinct from 'undone') = lets_in
            and width_bucket(c.scanned_at, d.day_starts) = scan_day) < 10
        on conflict do nothing;
        is_new_entry := found and lets_in;
    end if;
    return next;
end $$;

create or replace view entrance_personal_data as
    select t.holder_id as user_id, jsonb_build_object('event', s.title, 'entrance', d.title, 'scanned_at', c.scanned_at,
        'let_in', c.is_admitted) as data, null::bigint[] as courses
    from scans c join tickets t using (ticket_id) join shows s using (show_id) join entrances d using (entrance_id)
    where t.holder_id is not null;

-- Each valid ticket. `arrived_at`: when an entrance first admitted the ticket, or its holder began to watch.
create or replace view attendances as
    select t.ticket_id, t.number, t.show_id, t.holder_id, t.holder_name, k.title as kind, k.amount = 0 as is_free,
        least((select min(scanned_at) from scans where ticket_id = t.ticket_id and is_admitted),
            case when s.is_live then watched_at(t) end) as arrived_at
    from tickets t join ticket_types k using (ticket_type_id) join shows s on s.show_id = t.show_id where t.state = 'valid';

-- Whether the holder of a gift is a contact of the course. In plpgsql, so that it runs only for gifts.
create or replace function is_known_guest(t tickets) returns boolean
language plpgsql stable security definer set search_path = tickets, pg_temp as $$
begin
    return accounts.visible_name(t.holder_id, array(select course_id from shows where show_id = t.show_id), '') <> '';
end $$;

-- What staff read and search for each ticket. `search_key` includes the holder's email address.
create or replace view ticket_names as
    select t.ticket_id, t.show_id, t.number, t.ticket_type_id, t.state, t.issue, t.holder_id,
        case when t.holder_name <> '' or t.is_gift and not is_known_guest(t) then t.holder_name
            else trim(concat_ws(' ', n.first_name, n.last_name)) end as name,
        t.name_search_key || coalesce(case when t.is_gift and not is_known_guest(t)
            then (select accounts.search_key(email) from accounts.v_emails where user_id = t.holder_id)
            else (select search_key from accounts.v_search_keys where user_id = t.holder_id) end, '') as search_key
    from tickets t left join accounts.v_names n on n.user_id = t.holder_id;
