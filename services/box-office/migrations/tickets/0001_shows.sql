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
    description text not null default '',
    starts_at timestamptz not null,
    ends_at timestamptz not null,
    time_zone text not null, -- IANA name of the zone in which the author typed the time
    is_online boolean not null,
    venue text not null default '', -- the venue address; public
    host text not null default '', -- who presents it; public, like `description`
    join_url text not null default '', -- of an online show; only for those who are admitted
    capacity integer check (capacity > 0), -- capacity across ticket types; null: unlimited
    audience text not null default 'tickets' check (audience in ('tickets', 'course')),
    state text not null default 'draft' check (state in ('draft', 'announced', 'cancelled')),
    sequence integer not null default 0, -- for calendars: increments with each change that holders are notified of
    version integer not null default 1, -- increments with each change, so that a second editor overwrites nothing unseen
    poster_id uuid, -- changes with each image, so that browsers may cache it indefinitely
    updated_at timestamptz not null default now(),
    created_at timestamptz not null default now(),
    -- No reminder is sent right after a ticket is issued or the start time is announced.
    scheduled_at timestamptz not null default now(), -- published, or last moved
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

create table posters (
    show_id uuid primary key references shows on delete cascade,
    jpeg bytea not null
);

-- What is sold: ticket_type_id is billing's item_id, and the id of the product that billing keeps for the ticket type.
create table ticket_types (
    ticket_type_id uuid primary key,
    show_id uuid references shows, -- null: a season pass
    course_id bigint not null,
    number smallint not null, -- within its show; encoded in the QR code
    title text not null,
    currency text not null,
    amount bigint not null check (amount >= 0), -- in minor currency units
    capacity integer check (capacity > 0), -- null: only the show's limit applies
    is_enabled boolean not null default true,
    -- The show's hidden free ticket type, number 0: only holders of a season pass and the students of a show for the
    -- course order it.
    is_pass boolean not null default false,
    season text check (season in ('month', 'year')),
    season_scope text check (season_scope in ('course', 'seller')),
    description text not null default '', -- of a season pass: what it admits to
    -- Only a show with a venue and a stream has ticket types for one of them; elsewhere `both` is all that the show
    -- has.
    admits_to text not null default 'both' check (admits_to in ('entrance', 'stream', 'both')),
    recording_days integer check (recording_days between 0 and 3650), -- null: the show's default
    unique (show_id, number),
    check ((show_id is null) = (season is not null)),
    check ((season is null) = (season_scope is null))
);
create index seasons_by_course on ticket_types (course_id) where season is not null;
