-- How many people have opened a show's page, by the ?from= tag of their link. The rows identify nobody.

create table clicks (
    show_id uuid not null references shows on delete cascade,
    tracking_tag text not null,
    clicks integer not null default 1,
    primary key (show_id, tracking_tag)
);

-- Keeps a visitor from counting twice within a day; see site::visitor_mark().
create table click_fingerprints (
    show_id uuid not null references shows on delete cascade,
    fingerprint integer not null,
    hour timestamptz not null default date_trunc('hour', now(), 'UTC'),
    primary key (show_id, fingerprint)
);
