-- Click tracking for posts, including texts that the author pastes manually.

-- A variant exported for a platform where no bot posts. It has its own tracking link.
create table text_exports (
    post_id uuid not null references posts on delete cascade,
    platform text not null check (platform in ('max', 'vk', 'other')),
    text_variant_number smallint not null check (text_variant_number in (1, 2)),
    -- One character longer than a placement's code, so the two never meet.
    code text not null unique default 'c' || left(replace(gen_random_uuid()::text, '-', ''), 12),
    created_at timestamptz not null default now(),
    primary key (post_id, platform, text_variant_number)
);

create table clicks (
    code text not null,
    hour timestamptz not null, -- 'epoch' holds the sum of all hours that are older than 90 days
    post_id uuid not null references posts on delete cascade,
    clicks integer not null,
    primary key (code, hour)
);
create index clicks_by_post on clicks (post_id);

-- Keeps a visitor from counting twice within a day. The mark is 24 bits of a keyed hash: it differs from link to link,
-- and hundreds of IPv4 addresses share each value.
create table click_fingerprints (
    code text not null,
    fingerprint integer not null,
    hour timestamptz not null,
    primary key (code, fingerprint)
);
