-- Other daemons read one view per extension point, which combines the rows of all features.

create or replace view v_personal_data as
    select * from tickets_personal_data
    union all select * from wallet_personal_data
    union all select * from reminders_personal_data
    union all select * from entrance_personal_data
    union all select r.user_id, jsonb_build_object('event', s.title, 'saw_link_of_entrance', d.title), null
    from entrance_link_viewers r join entrances d using (entrance_id) join shows s using (show_id);

create or replace view v_problems as
    select * from tickets_problems;

create or replace view v_today as
    select *, null::text as title, null::text as time_zone, false as is_at_venue from tickets_today
    union all select * from shows_today;

-- Keeps a school's history out of the home page's query. The extra week is for a stream that ends late.
create or replace view recent_shows as
    select * from shows where ends_at + (recording_days + 7) * interval '24 hours' > now();

-- The shows that a person is expected at. This is v_stream_rights without staff and with the shows that have no stream,
-- written for a lookup by user_id. `recording_days` is null for a person who may not watch.
create or replace view own_shows as
    select user_id, show_id, bool_or(has_ticket) as has_ticket, bool_or(has_seat) as has_seat,
        max(recording_days) as recording_days
    from (select t.holder_id as user_id, t.show_id, true as has_ticket,
            not s.is_live or not s.is_online and k.admits_to <> 'stream' as has_seat,
            case when k.admits_to <> 'entrance' then coalesce(k.recording_days, s.recording_days) end as recording_days
        from tickets t join ticket_types k using (ticket_type_id) join shows s on s.show_id = t.show_id where t.state = 'valid'
        union all select c.user_id, s.show_id, false, false,
            case when not s.is_online or s.capacity is null then s.recording_days end
        from recent_shows s join accounts.v_course_students c using (course_id)
        where s.audience = 'course' and c.has_access
        union all select b.user_id, s.show_id, false, false, s.recording_days
        from billing.v_bought_goods b join ticket_types k on k.ticket_type_id = b.item_id and k.season is not null
        join (shows s join recent_shows using (show_id)) on b.since < s.ends_at and b.until > s.starts_at
            and k.ticket_type_id = any (array(select ticket_type_id from seasons_of_stream(s)))) reasons
    group by user_id, show_id;

-- /events and stage's /live take their recordings from here, too.
create or replace view v_home_items as
    select o.user_id, i.kind, s.course_id, s.title, i.path, s.starts_at as since, w.until, s.time_zone,
        not s.is_online and (o.has_seat or not w.may_watch) as is_at_venue, s.show_id
    from own_shows o join shows s using (show_id) left join tickets.v_streams t using (show_id)
    cross join lateral (select s.is_live and o.recording_days is not null as may_watch,
        t.ended_at + o.recording_days * interval '24 hours' as until) w
    cross join lateral (values
        ('live', '/live/' || show_id, w.may_watch and t.started_at is not null and t.ended_at is null),
        ('recording', '/live/' || show_id, w.may_watch and t.has_recording and w.until > now()),
        ('ticket', '/tickets', o.has_seat and s.ends_at > now()),
        ('event', case when w.may_watch then '/live/' else '/events/' end || show_id,
            not o.has_seat and s.ends_at > now() and t.ended_at is null and not (w.may_watch and t.started_at is not null)),
        ('tickets', '/tickets', o.has_ticket)) i (kind, path, applies)
    where i.applies and (s.state = 'announced' or i.kind = 'tickets');

create or replace view v_home_item_users as
    select holder_id as user_id from tickets where state = 'valid'
    -- Finding a course's students or a season's buyers would cost as much as reading their items.
    union all select user_id from accounts.v_students where exists (select from recent_shows
        where audience = 'course' or exists (select from ticket_types where season is not null));

create or replace view v_library_items as
    select b.user_id, 'season_pass' as kind, k.course_id, k.title, '/events' as path, min(b.since) as since,
        max(b.until) as until, null::text as time_zone, false as is_at_venue
    from billing.v_bought_goods b join ticket_types k on k.ticket_type_id = b.item_id
    where k.season is not null and b.until > now() group by b.user_id, k.ticket_type_id
    union all select user_id, 'streams', null, null, '/live', null, null, null, false
    from v_home_items where path like '/live/%'
    union all select holder_id, 'tickets', null, null, '/tickets', null, null, null, false from tickets
    union all select buyer_id, 'tickets', null, null, '/tickets', null, null, null, false from tickets;

create or replace view v_goods_ownership as
    select distinct a.user_id, k.ticket_type_id as item_id, false as is_owned,
        'You already have a ticket or pass for this event.' as note
    from ticket_types k join shows s using (show_id) cross join lateral (
        select t.holder_id as user_id from tickets t where t.show_id = s.show_id and t.state = 'valid'
        union all select user_id from season_holders(s)) a
    where not k.is_pass;

-- What keeps a course from being transferred. The product of a ticket type never changes its seller, and a season pass
-- for a whole shop must keep the courses that it was sold for.
create or replace view v_transfer_obstacles as
    select course_id, 'upcoming_event' as reason from shows where state = 'announced' and ends_at > now()
    union all
    select covered.course_id, 'season_pass'
    from ticket_types k join billing.v_seller_courses own using (course_id) join billing.v_seller_courses covered using (seller_id)
    where k.season_scope = 'seller'
        and (k.is_enabled or exists (select from billing.v_bought_goods where item_id = k.ticket_type_id and until > now()));

-- Shows with tickets that were sold before the course was transferred. That money is the former author's.
create or replace view shows_sold_before_transfer as
    select k.show_id from ticket_types k join catalog.v_course_titles c using (course_id)
    join billing.v_goods_sales o on o.item_id = k.ticket_type_id where o.total > 0 and o.created_at < c.transferred_at;
