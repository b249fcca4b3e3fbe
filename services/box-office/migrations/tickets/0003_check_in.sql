-- Check-in: when an entrance is open, who came in first, and who has attended.

-- The people to whom the link of an entrance was shown. The link must not give them more than their accounts do.
create table entrance_link_viewers (
    entrance_id uuid not null references entrances on delete cascade,
    user_id uuid not null,
    seen_at timestamptz not null default now(),
    primary key (entrance_id, user_id)
);
