-- What operators use, and the views that combine the rows of all slices.

-- Stops all changes at Boomstream. boomstream-grant reads it in each transaction that claims calls, so it works without
-- the broker.
create table boomstream_pause (
    is_on boolean primary key default true check (is_on), -- one row at most
    paused_at timestamptz not null default now(),
    paused_by text not null, -- as the audit log names them
    reason text not null
);

-- Dead letters that were sent back, so that the operator sees what became of each.
create table redrives (
    redrive_id uuid primary key,
    queue text not null,
    who text not null, -- as the audit log has it
    at timestamptz not null default now(),
    sent text[] not null, -- ids of messages
    done_before text[] not null -- of those whose effect was there: they were not sent, and are no dead letters any more
);
create index redrives_by_age on redrives (at);

-- `coursegate-ctl backup` records its last results here, and the metrics show them.
create table backups (
    what text primary key check (what in ('backup', 'proof')), -- proof: one was restored, and was whole
    tried_at timestamptz not null default now(),
    succeeded_at timestamptz, -- the last one that did
    problem text not null -- of the last try; empty: it succeeded
);

create view v_boomstream_pause as select paused_at, paused_by, reason from boomstream_pause;

-- An empty placeholder. `coursegate-ctl migrate` puts the slices' inboxes in its place
-- (libs/slices/src/handled_messages.cpp).
create view v_handled_messages as select null::text as slice, null::text as handler, null::text as message_id where false;

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_faults as
    select null::text as slice, null::text as kind, null::bigint as course_id, null::uuid as user_id, null::timestamptz as since,
           null::bigint as n, null::bigint as people, null::text as detail, null::jsonb as reasons
    where false;

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_today as
    select null::text as slice, null::text as kind, null::bigint[] as courses, null::timestamptz as since,
           null::text as path, null::text as currency, null::bigint as amount
    where false;

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_student_pages as select null::text as path, null::uuid as user_id where false;
