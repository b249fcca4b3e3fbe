-- Authors also sell manual work, such as a review or a consultation. A package gives its buyer some units a day. Using
-- one creates a task, and a worker does it.

create table packages (
    package_id uuid primary key,
    course_id bigint not null,
    title text not null,
    description text not null default '',
    category text not null default '',
    submissions_per_day int not null check (submissions_per_day > 0),
    features text[] not null default '{}', -- lines that the author writes, as buyers read them
    size_limits text[] not null default '{}', -- the same: "5 to 20 pages"
    link_types text[] not null default '{}', -- allowed link types; empty: no link is requested
    accepts_file boolean not null default false,
    fields jsonb not null default '[]', -- custom fields: [{"name": "Group", "required": true}]
    lease_seconds int not null check (lease_seconds > 0),
    max_attempts int not null check (max_attempts > 0),
    -- the delay after the first failed attempt; doubles each time
    retry_seconds int not null check (retry_seconds >= 0),
    turnaround_seconds int check (turnaround_seconds > 0), -- after the unit was used; null: nothing was promised
    created_at timestamptz not null default now()
);
create index packages_by_course on packages (course_id);

-- The day on which a buyer last used a unit, as it was at that time. Using a unit locks the row, which serializes
-- submissions.
create table quota_days (
    user_id uuid not null,
    package_id uuid not null references packages,
    day date,
    ends_at timestamptz,
    primary key (user_id, package_id)
);

-- Rows change several times within minutes and workers scan for the oldest waiting task, so dead tuples must not pile
-- up.
create table tasks (
    task_id uuid primary key, -- an idempotency key chosen by the submitter
    number bigint generated always as identity unique, -- the task number shown to users
    package_id uuid not null references packages,
    order_id uuid not null, -- the purchase that pays for the unit
    user_id uuid not null, -- the buyer; a pseudonym, once the account is deleted
    day date not null, -- the buyer's day whose quota it uses
    address text not null default '',
    comment text not null default '',
    fields jsonb not null default '{}', -- {"Group": "B2"}
    state text not null default 'waiting' check (state in ('waiting', 'leased', 'done', 'failed', 'cancelled')),
    failed_attempt_count int not null default 0, -- leases that ended without a result
    available_at timestamptz not null default now(), -- while it waits: when it may be leased
    due_at timestamptz,
    token bigint not null default 0, -- the fencing token of the last lease; older tokens are stale
    worker_id uuid, -- the current or last worker
    is_started boolean not null default false, -- the worker has reported that it has begun
    leased_at timestamptz,
    leased_until timestamptz,
    created_at timestamptz not null default now(),
    ended_at timestamptz,
    external_id text, -- the id that a worker of the legacy system has for the task
    check (state <> 'leased' or (worker_id is not null and leased_at is not null and leased_until is not null)),
    check ((ended_at is null) = (state in ('waiting', 'leased')))
) with (autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_cost_delay = 0);
create index tasks_waiting on tasks (package_id, available_at) where state = 'waiting';
create index tasks_leased on tasks (leased_until) where state = 'leased';
create index tasks_by_order on tasks (order_id, package_id, day) where state <> 'cancelled';
create index tasks_by_user on tasks (user_id, number);
create index tasks_by_package on tasks (package_id, number);

create table files (
    task_id uuid primary key references tasks on delete cascade,
    name text not null,
    content bytea not null
);

-- The outcome of each ended lease.
create table lease_results (
    token bigint primary key,
    task_id uuid not null,
    worker_id uuid, -- null: it was cancelled before anybody had it
    leased_at timestamptz not null,
    ended_at timestamptz not null,
    outcome text not null check (outcome in ('done', 'failed', 'expired', 'cancelled')),
    result text not null default '' -- the result, or why there is none
);
create unique index leases_one_result on lease_results (task_id) where outcome = 'done';
create index leases_by_task on lease_results (task_id, token);
create index leases_by_worker on lease_results (worker_id, ended_at);

create table workers (
    worker_id uuid primary key, -- the API key, or somebody's account; all zeros: the admin token
    user_id uuid, -- the worker's owner
    name text not null default '',
    last_seen_at timestamptz not null default now(),
    unresponsive_since timestamptz -- a lease expired and the worker has not called since; its author was notified
);

-- Storage is limited. Files are summed on upload; texts are too many for that, so a timer measures them.
create table package_storage_usage (
    package_id uuid primary key references packages on delete cascade,
    bytes bigint not null -- of the package's tasks and results, rows included
);

-- Only tasks that belong to a lesson or reply to feedback have a row.
create table task_topics (
    task_id uuid primary key references tasks on delete cascade,
    lesson_id bigint, -- Stepik's, in the package's course
    lesson_title text not null default '', -- as it was when the task was sent
    reply_to uuid references tasks on delete set null
);
create index task_topics_by_earlier on task_topics (reply_to) where reply_to is not null;

-- The last notification of waiting work in each course.
create table backlog_notifications (
    course_id bigint primary key,
    notified_at timestamptz not null
);

create sequence lease_tokens;
