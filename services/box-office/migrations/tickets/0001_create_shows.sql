-- Why: an author announces a show, and sells kinds of tickets for it through billing.

create table shows (
    show_id      uuid primary key,
    number       integer generated always as identity unique, -- stands in the QR code
    course_id    bigint not null,          -- whose seller sells it, and whose staff run it
    title        text not null,
    about        text not null default '',
    starts_at    timestamptz not null,
    ends_at      timestamptz not null,
    time_zone    text not null,            -- IANA name of the zone in which the author typed the time
    is_online    boolean not null,
    place        text not null default '', -- the street address; public
    join_url     text not null default '', -- of an online show; only for those who are admitted
    places       integer check (places > 0), -- of all kinds together; null: as many as come
    audience     text not null default 'tickets' check (audience in ('tickets', 'course')),
    state        text not null default 'draft' check (state in ('draft', 'announced', 'cancelled')),
    sequence     integer not null default 0, -- for calendars: grows with each change that holders are told of
    version      integer not null default 1, -- grows with each change, so that a second editor overwrites nothing unseen
    poster_id    uuid,                     -- new with each picture, so that browsers may keep a picture for good
    changed_at   timestamptz not null default now(),
    created_at   timestamptz not null default now(),
    check (starts_at < ends_at)
);
create index shows_by_course on shows (course_id, starts_at);

create table posters (
    show_id uuid primary key references shows on delete cascade,
    jpeg    bytea not null
);

-- What is sold: kind_id is billing's item_id, and the id of the product that billing keeps for the kind.
create table kinds (
    kind_id   uuid primary key,
    show_id   uuid references shows,       -- null: a season
    course_id bigint not null,
    number    smallint not null,           -- within its show; stands in the QR code
    title     text not null,
    currency  text not null,
    amount    bigint not null check (amount >= 0), -- in the currency's smallest parts
    places    integer check (places > 0),  -- null: only the show's limit holds
    is_on     boolean not null default true,
    -- The show's hidden free kind, number 0: only holders of a season and the students of a show for the course order it.
    is_pass   boolean not null default false,
    season    text check (season in ('month', 'year')),
    season_of text check (season_of in ('course', 'seller')),
    about     text not null default '',    -- of a season: what it admits to
    unique (show_id, number),
    check ((show_id is null) = (season is not null)),
    check ((season is null) = (season_of is null))
);
create index seasons_by_course on kinds (course_id) where season is not null;
