-- Who has watched, for how long, and how they rated the stream.

-- How long a user has played the recording. Staff have no rows.
create table replays (
    show_id uuid not null references streams on delete cascade,
    user_id uuid not null,
    since timestamptz not null default now(),
    counted_at timestamptz not null default now(),
    seconds double precision not null default 0,
    tickets integer not null default 1, -- the highest tickets_in_use()
    primary key (show_id, user_id)
) with (fillfactor = 80);
create index replays_by_user on replays (user_id);

create table ratings (
    show_id uuid not null references streams on delete cascade,
    user_id uuid not null,
    stars smallint not null check (stars between 1 and 5),
    comment text not null default '',
    rated_at timestamptz not null default now(),
    primary key (show_id, user_id)
);
create index ratings_by_user on ratings (user_id);
