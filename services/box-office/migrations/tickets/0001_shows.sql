-- An author publishes a show, and sells ticket types for it through billing (libs/slices/README.md describes the views
-- that billing reads).

-- The midnights at the venue at which a show's second and later days begin. A night that ends by 08:00 belongs to its
-- evening. A zone that this server does not know counts as UTC.
create function later_day_starts(starts_at timestamptz, ends_at timestamptz, zone text) returns timestamptz[]
language plpgsql immutable as $$
begin
    return array(select midnight at time zone zone
        from generate_series(date_trunc('day', starts_at at time zone zone) + interval '1 day', ends_at at time zone zone,
            interval '1 day') midnight
        where midnight + interval '8 hours' < ends_at at time zone zone order by 1);
exception when invalid_parameter_value then
    return tickets.later_day_starts(starts_at, ends_at, 'UTC');
end $$;

create table shows (
    show_id uuid primary key,
    number integer generated always as identity unique, -- encoded in the QR code
    course_id bigint not null, -- whose seller sells it, and whose staff run it
    title text not null,
    about text not null default '',
    starts_at timestamptz not null,
    ends_at timestamptz not null,
    time_zone text not null, -- IANA name of the zone in which the author typed the time
    is_online boolean not null,
    place text not null default '', -- the venue address; public
    host text not null default '', -- who presents it; public, like `about`
    join_url text not null default '', -- of an online show; only for those who are admitted
    places integer check (places > 0), -- capacity across ticket types; null: unlimited
    audience text not null default 'tickets' check (audience in ('tickets', 'course')),
    state text not null default 'draft' check (state in ('draft', 'announced', 'cancelled')),
    sequence integer not null default 0, -- for calendars: increments with each change that holders are notified of
    version integer not null default 1, -- increments with each change, so that a second editor overwrites nothing unseen
    poster_id uuid, -- changes with each image, so that browsers may cache it indefinitely
    changed_at timestamptz not null default now(),
    created_at timestamptz not null default now(),
    -- No reminder is sent right after a ticket is issued or the start time is announced.
    timed_at timestamptz not null default now(), -- published, or last moved
    is_live boolean not null default false, -- streamed here; a show that is not online then has a venue, too
    recording_days integer not null default 7 check (recording_days between 0 and 3650), -- 0: no recording
    -- A ticket admits once a day. width_bucket(moment, day_starts) is the day of a moment, from 0.
    day_starts timestamptz[] not null generated always as (later_day_starts(starts_at, ends_at, time_zone)) stored,
    postponed_at timestamptz not null default '-infinity', -- check-ins and watching before it use up no ticket
    check (starts_at < ends_at)
);
create index shows_by_course on shows (course_id, starts_at);
create index shows_to_come on shows (ends_at) where state = 'announced';
create index shows_announced_by_start on shows (starts_at) where state = 'announced';

-- A shorter delay is still the same occasion.
create function record_show_postponed() returns trigger language plpgsql as $$
begin
    new.postponed_at := least(now(), new.starts_at);
    return new;
end $$;
create trigger record_postponed before update of starts_at on shows for each row
    when (new.starts_at >= old.starts_at + interval '12 hours') execute function record_show_postponed();

create table posters (
    show_id uuid primary key references shows on delete cascade,
    jpeg bytea not null
);

-- What is sold: kind_id is billing's item_id, and the id of the product that billing keeps for the ticket type.
create table kinds (
    kind_id uuid primary key,
    show_id uuid references shows, -- null: a season pass
    course_id bigint not null,
    number smallint not null, -- within its show; encoded in the QR code
    title text not null,
    currency text not null,
    amount bigint not null check (amount >= 0), -- in minor currency units
    places integer check (places > 0), -- null: only the show's limit applies
    is_on boolean not null default true,
    -- The show's hidden free ticket type, number 0: only holders of a season pass and the students of a show for the
    -- course order it.
    is_pass boolean not null default false,
    season text check (season in ('month', 'year')),
    season_of text check (season_of in ('course', 'seller')),
    about text not null default '', -- of a season pass: what it admits to
    -- Only a show with a venue and a stream has ticket types for one of them; elsewhere `both` is all that the show
    -- has.
    admits_to text not null default 'both' check (admits_to in ('door', 'stream', 'both')),
    recording_days integer check (recording_days between 0 and 3650), -- null: the show's default
    unique (show_id, number),
    check ((show_id is null) = (season is not null)),
    check ((season is null) = (season_of is null))
);
create index seasons_by_course on kinds (course_id) where season is not null;

-- `places_of_kinds`: the sum, if each ticket type on sale has a limit. `needs_pass`: a season pass or a course alone
-- does not let anybody in, because the show has an entrance or limited seats.
-- A ticket type for the stream only takes no seat in the venue, and Stars may buy it.
create view show_sizes as
    select s.show_id, k.places_of_kinds, k.costs_money,
        not s.is_online or coalesce(s.places, k.places_of_kinds) is not null as needs_pass
    from shows s cross join lateral (
        select case when every(places is not null) filter (where admits_to <> 'stream')
                then (sum(places) filter (where admits_to <> 'stream'))::integer end as places_of_kinds,
            coalesce(bool_or(amount > 0), false) as costs_money
        from kinds where show_id = s.show_id and is_on and not is_pass) k;

-- Whether the show's stream has ended, and the ticket type gives neither a seat nor a recording. Reopening the stream
-- undoes this.
create function is_ticket_type_expired(s shows, k kinds) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select (s.is_online or k.admits_to = 'stream') and exists (select from tickets.v_streams t
        where t.show_id = s.show_id and t.ended_at is not null
            and (coalesce(k.recording_days, s.recording_days) = 0 or t.began_at is null))
$$;

-- A draft has nothing here, so nobody has ordered its ticket types. A ticket type that is no longer sold stays, for
-- its orders.
create view sold_kinds as
    select k.kind_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.about,
        k.currency, k.amount, k.places, case when k.admits_to <> 'stream' then s.places end as places_of_show,
        s.starts_at, s.ends_at, s.is_online or k.admits_to = 'stream' as is_online,
        k.is_on and s.state = 'announced' and (not k.is_pass or exists (select from show_sizes z
            where z.show_id = s.show_id and z.needs_pass and (z.costs_money or s.audience = 'course')))
            and not (s.is_live and is_ticket_type_expired(s, k)) as is_on_sale,
        k.is_pass, s.state = 'cancelled' as is_cancelled, s.time_zone
    from kinds k join shows s using (show_id) where s.state <> 'draft';

create view v_goods as
    select kind_id as item_id, course_id, title, '/tickets' as path from sold_kinds
    union all select kind_id, course_id, title, '/events' from kinds where season is not null;

-- Billing does not know drafts. A show's ID becomes that of a stock as soon as its seats are limited.
create view v_item_ids as
    select show_id as item_id, null::text as owner from shows union all select kind_id, null from kinds;

create view v_goods_actions as select kind_id as item_id, 'My tickets' as action_label from sold_kinds;

create view v_goods_displays as
    select k.kind_id as item_id, '/events/' || show_id || '/posters/' || s.poster_id as image_path,
        '/tickets?item=' || k.kind_id as confirmation_path
    from kinds k join shows s using (show_id) where s.state <> 'draft';

create view v_goods_terms as
    select kind_id as item_id, false as is_once, not is_on_sale as is_paused,
        'You get your ticket right away.' as about,
        'A refund cancels the tickets and releases their seats.' as on_refund
    from sold_kinds;

-- A show without a limit of its own is as large as its ticket types together, and passes take from those seats.
create view v_stocks as
    select kind_id as item_id, kind_id as stock_id, places as most from sold_kinds where places is not null
    union all select kind_id, show_id, places_of_show from sold_kinds where places_of_show is not null
    union all select k.kind_id, pass.kind_id, z.places_of_kinds
    from kinds pass join kinds k using (show_id) join shows s using (show_id) join show_sizes z using (show_id)
    where pass.is_pass and k.is_on and k.admits_to <> 'stream' and s.state <> 'draft' and s.places is null
        and z.places_of_kinds is not null;

-- Latecomers may buy until the show ends. Free seats invite bots, so an account gets one.
create view v_listings as
    select kind_id as item_id, course_id, title, about, currency, amount, 'forever' as term, is_on_sale,
        ends_at as sells_until, case when not is_cancelled then starts_at end as happens_at, not is_online as is_in_person,
        case when amount = 0 then 1 else 10 end as most_per_order, case when amount = 0 then 1 end as most_per_person,
        '/events/' || show_id as path, page_title, is_pass as is_restricted,
        '/admin/events/' || show_id || '/edit' as staff_path, time_zone
    from sold_kinds
    union all -- a season pass may admit to a venue, so Stars don't buy it
    select kind_id, course_id, title, about, currency, amount, season, is_on, null, null, true, 1, null, '/events', null,
        false, '/admin/events/seasons', null
    from kinds where season is not null;

-- `show_changed` signals that a row has changed. Drafts and the link of an online show are excluded.
create view v_shows as
    select show_id, number, course_id, title, about, starts_at, ends_at, time_zone, is_online, place, places, audience,
        state, sequence, changed_at, '/events/' || show_id as path,
        '/events/' || show_id || '/posters/' || poster_id as poster_path, is_live
    from shows where state <> 'draft';

-- DISTINCT also makes PostgreSQL look up this one course, where a plain join would read the students of all courses.
create function students_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select distinct user_id from accounts.v_course_students where course_id = course and has_access
$$;

-- This function, buyers_of_item() and students_of_course() have no `security definer`, so that PostgreSQL plans them as
-- a part of a look-up by user_id. A reader of v_stream_rights therefore needs their views among its `reads`.
create function staff_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select user_id from accounts.v_roles where course_id = course and role = 'author'
    union select user_id from accounts.v_team_members where course_id = course
$$;

-- A ticket type's id is also the id of its product in billing.
create view v_show_kinds as
    select show_id, kind_id from kinds where is_on and not is_pass;

create view v_show_posters as
    select show_id, s.poster_id, p.jpeg from posters p join shows s using (show_id) where s.state <> 'draft';
