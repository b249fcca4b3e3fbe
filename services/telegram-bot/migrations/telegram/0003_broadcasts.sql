-- Broadcasts are written on the site, in the bot or by a rule, and reach each student by Telegram or by email. The
-- recipients are stored before the first message is sent, so sending resumes with the same people after a crash.
--
-- The planner inlines the functions of this file that return tables. Keep each a single select in `language sql`,
-- neither volatile nor strict.

create table broadcasts (
    broadcast_id uuid primary key,
    bot text not null,
    course_id bigint not null,
    audience text not null, -- 'everybody', 'quiet_7', 'one', 'attended:<id>,-event_buyers:<id>', …
    body text not null, -- plain, as the author wrote it
    written_by uuid not null,
    chat_id bigint not null, -- the author's, where its progress is reported …
    message_id bigint not null default 0, -- … in this message
    state text not null default 'draft',
    recipient_count integer not null default 0,
    queued_count integer not null default 0, -- the first N recipients are queued or were skipped
    settled_count integer not null default 0, -- the first N recipients have a known outcome
    sent_count integer not null default 0,
    bot_blocked_count integer not null default 0, -- have blocked the bot
    opted_out_count integer not null default 0, -- wanted no more notifications when their turn came
    failed_count integer not null default 0, -- rejected by Telegram, or nobody knows whether it arrived
    withdrawn_count integer not null default 0, -- the broadcast was stopped before their turn
    created_at timestamptz not null default now(),
    started_at timestamptz,
    finished_at timestamptz,
    notified_at timestamptz not null default '-infinity',
    report_count integer not null default 0, -- numbers the edits of the message
    courses bigint[], -- null: course_id alone
    student uuid, -- the recipient of the audience 'one'
    subject text not null default '',
    is_offer boolean not null default false, -- by email it needs the recipient's consent
    is_automatic boolean not null default false,
    sent_by_email_count integer not null default 0, -- of `sent_count`
    over_daily_limit_count integer not null default 0, -- left out by the daily limit
    filter jsonb, -- the site::audience that the writer's rights allowed; null: `audience` in `courses`
    required_permissions text[] not null default '{}', -- the rights that its writer and its readers need, such as '5:sales'
    send_at timestamptz, -- null: it was not scheduled
    has_lost_permissions boolean not null default false, -- stopped because its writer no longer had `required_permissions`
    constraint broadcasts_state_known
        check (state in ('draft', 'scheduled', 'confirmed', 'running', 'accepted', 'sending', 'stopping', 'done', 'stopped'))
) with (fillfactor = 50);
create index broadcasts_in_progress on broadcasts (started_at) where state in ('confirmed', 'running', 'stopping');
create index broadcasts_by_age on broadcasts (created_at);
create index broadcasts_to_send on broadcasts (started_at) where state in ('accepted', 'sending');
create index broadcasts_scheduled on broadcasts (send_at) where state = 'scheduled';
create index broadcasts_by_start on broadcasts (started_at);
create index broadcasts_by_student on broadcasts (student) where student is not null;

-- Kept for a year. A row is written once more, when the outcome of its message is known.
create table broadcast_recipients (
    broadcast_id uuid not null references broadcasts on delete cascade,
    ordinal integer not null, -- 1, 2, …
    chat_id bigint not null,
    user_id uuid not null,
    outcome text, -- sent, gone, declined, failed, withdrawn
    course_id bigint, -- null: the broadcast's
    bot text, -- '': email; null: the broadcast's, or none
    email_id uuid, -- in mail_queue
    is_stranger boolean not null default false, -- counts towards the daily limit
    primary key (broadcast_id, ordinal)
);
-- Finds queued recipients without an outcome, without scanning finished ones.
create index broadcast_recipients_open on broadcast_recipients (broadcast_id, ordinal) where outcome is null;
create index broadcast_recipients_by_user on broadcast_recipients (user_id);
create index broadcast_recipients_strangers on broadcast_recipients (broadcast_id) where is_stranger;

-- Whether the instance that started last has a mail server, for Health.
create table mail_setup (
    is_singleton boolean primary key default true check (is_singleton),
    has_server boolean not null
);

create table automated_messages (
    course_id bigint not null,
    audience text not null check (audience in ('stuck', 'away', 'finishing')),
    is_enabled boolean not null,
    subject text, -- null: the default
    body text, -- null: the default
    is_offer boolean not null,
    changed_by uuid not null,
    checked_at timestamptz not null default '-infinity',
    primary key (course_id, audience)
);

-- An automated message is sent once for each row here.
create table automated_message_deliveries (
    user_id uuid not null,
    course_id bigint not null,
    occasion text not null, -- 'stuck/<lesson>', 'away/<day of the last visit>', 'finishing'
    primary key (user_id, course_id, occasion)
);
