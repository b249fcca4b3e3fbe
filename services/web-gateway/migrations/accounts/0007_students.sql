-- Importing and inviting students, and which students a member of staff may see and help.
--
-- The planner inlines students_in_scope(), courses_of_student(), furthest_lessons() and former_student_lessons().
-- Keep each a single select in `language sql`, neither volatile nor strict.

-- An uploaded table is stored with the outcome of each row, so that the author can preview it and the import resumes
-- after a crash.
create table imports (
    import_id uuid primary key,
    user_id uuid not null references users on delete cascade, -- the owner; hidden from everyone else
    file_name text not null,
    unused_columns text[] not null, -- unrecognized columns
    state text not null default 'previewed',
    created_at timestamptz not null default now(),
    started_at timestamptz,
    finished_at timestamptz,
    request_id text not null default '', -- that started it, and from where, for the audit log
    address text not null default '',
    encoding text not null default '',
    separator text not null default '', -- , ; or a tab; empty: one column
    course_id bigint, -- of the rows' access_until; null: the import changes no access expiry
    is_started_by_operator boolean not null default false, -- only then are the rows' Telegram and Google IDs linked
    constraint imports_state_known check (state in ('previewed', 'running', 'done'))
);
create index imports_running on imports (started_at) where state = 'running';
create index imports_by_user on imports (user_id, created_at);
create index imports_by_age on imports (created_at);

create table import_rows (
    import_id uuid not null references imports on delete cascade,
    line integer not null, -- of the file
    email text not null,
    first_name text not null,
    last_name text not null,
    stepik_user_id bigint,
    code_ciphertext bytea, -- encrypted; after the account is created, kept only if generated
    locale text not null,
    outcome text not null,
    error_column text not null default '', -- for a rejected row
    error_reason text not null default '',
    phone text,
    error_message jsonb, -- ["catalogue key", [["placeholder", "value"], …]]
    fills text[] not null default '{}', -- fields that the account lacks and the table has
    -- Only `coursegate-ctl move-in` gives the next four.
    access_until timestamptz,
    access_effect text not null default '', -- the expected effect; see domain/people/imported_access.hpp
    telegram_id bigint,
    google_sub text,
    primary key (import_id, line),
    constraint import_rows_outcome_known
        check (outcome in ('new', 'created', 'known', 'fills', 'filled', 'refused'))
);
create index import_rows_waiting on import_rows (import_id, line) where outcome in ('new', 'fills');

-- The outcome of the latest Stepik match for an account.
create table stepik_matches (
    user_id uuid primary key references users on delete cascade,
    course_id bigint not null, -- whose students were searched
    stepik_user_id bigint not null,
    outcome text not null,
    found_at timestamptz not null default now(),
    constraint stepik_matches_outcome_known check (outcome in
        ('linked',
        'linked_to_other_user', -- another account is linked to this Stepik ID
        'student_of_other_author', -- the account's creator may not link a student of another author's course
        'unclear')) -- another account's email contains this one: Stepik may have found that person
);

-- Who is stuck, absent or without an account. That is too slow for a page, so the gateway computes it every minute.
create table at_risk_students (
    risk_type text not null check (risk_type in ('stuck', 'away', 'no_account')),
    course_id bigint not null,
    stepik_user_id bigint not null,
    last_viewed timestamptz,
    primary key (risk_type, course_id, stepik_user_id)
);

-- One student's access expiry to a course. The reason is in the audit log.
create table student_expiries (
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    access_until timestamptz not null,
    primary key (user_id, course_id)
);
create index on student_expiries (access_until);

-- A calendar app reads from a secret URL, without a session.
create table calendar_links (
    user_id uuid primary key references users on delete cascade,
    token_hash bytea not null unique, -- SHA-256 of the secret in the URL
    created_at timestamptz not null default now()
);

-- Rows store no address: it is read from the account or the guest at sending time.
create table invitation_emails (
    invitee_id uuid primary key, -- an imported account, or a guest
    import_id uuid, -- null: a guest
    host_id uuid not null, -- who asked for the email
    course_id bigint, -- null: the host has no course, or several
    senders text[] not null, -- as in blocked_senders
    requested_at timestamptz not null default now(),
    -- Also set if the email was held back, so that its host does not learn who has blocked them.
    sent_at timestamptz,
    mailbox_id uuid, -- as users.delivery_mailbox_id; null: no email went out
    token uuid not null unique default gen_random_uuid(), -- in the link that blocks; it opens nothing else
    is_refused boolean not null default false
);
create index invitation_emails_waiting on invitation_emails (host_id) where sent_at is null;
create index invitation_emails_by_time on invitation_emails (sent_at);
create index invitation_emails_by_mailbox on invitation_emails (mailbox_id);
create index invitation_emails_by_import on invitation_emails (import_id);
