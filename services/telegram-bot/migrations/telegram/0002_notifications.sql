-- Notifications, by Telegram or by email. The cause is stored before its event is acknowledged, and the notification
-- before it is sent, so a crash loses neither.

-- A lesson unlocked for a user: one permanent row, however many grants, events and deliveries report it.
create table unlocked_lessons (
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint not null,
    is_backfill boolean not null, -- passed long ago: reported in a summary, or not at all
    confirmed_at timestamptz not null, -- the last of its grants
    enqueued_at timestamptz not null default now(),
    notification_id uuid, -- its notification; null: none yet
    has_telegram_failed boolean not null default false, -- Telegram rejected such a notification: it goes by email
    skip_reason text, -- why no notification is sent
    primary key (user_id, course_id, lesson_id)
);
create index unlocked_lessons_waiting on unlocked_lessons (user_id) where notification_id is null and skip_reason is null;
create index unlocked_lessons_by_notification on unlocked_lessons (notification_id) where notification_id is not null;

-- Subscribers: users who may have pending notifications. The transaction that decides what to send locks the row.
create table notification_recipients (
    user_id uuid primary key,
    is_urgent boolean not null, -- has a fresh unlock, which goes before backfill
    due_at timestamptz, -- check the person then; null: nothing waits
    notified_at timestamptz -- the last notification; unlocks within a minute of it are batched
) with (fillfactor = 70);
create index notification_recipients_due on notification_recipients (is_urgent desc, due_at) where due_at is not null;

-- One notification to one user by one channel. An unlock is in one notification; it gets another only when Telegram
-- has not accepted the first.
create table notifications (
    notification_id uuid primary key,
    user_id uuid not null,
    channel text not null,
    bot text, -- telegram: its row in `messages` has the key 'notice/<notification_id>'
    subject text, -- null, as is body: an email's text is in mail_queue
    body text,
    state text not null default 'waiting',
    due_at timestamptz, -- email: the next try, or until when this one may last
    attempt_count integer not null default 0,
    unconfirmed_at timestamptz, -- nobody knows whether a try arrived: repeated, it may be there twice
    problem text,
    created_at timestamptz not null default now(),
    notified_at timestamptz, -- Telegram, or the mail server, has it
    -- The recipient's preferences are checked again when an email is sent.
    is_urgent boolean not null default false, -- sent regardless of preferences
    until timestamptz, -- later it is not sent
    constraint notifications_channel_known check (channel in ('telegram', 'email')),
    -- unsure: an email's repeated try ended like the first, and nobody knows whether it arrived
    constraint notifications_state_known check (state in ('waiting', 'sending', 'sent', 'failed', 'unconfirmed')),
    constraint notifications_notified_at check ((notified_at is not null) = (state = 'sent'))
);
create index notifications_open on notifications (channel, due_at) where state in ('waiting', 'sending');

-- A course's staff are notified once when something breaks, and once when it is over. The slices declare the kinds
-- (libs/faults).
create table incidents (
    incident_id bigint generated always as identity primary key,
    course_id bigint not null,
    kind text not null,
    detail text not null,
    affected_count bigint not null,
    started_at timestamptz not null default now(),
    notified_at timestamptz, -- null: too recent to report
    notified_detail text not null default '', -- what the message says now
    notified_affected_count bigint not null default 0,
    report_count integer not null default 0, -- numbers the edits of the message
    recovered_at timestamptz, -- recovered, but not yet considered resolved
    ended_at timestamptz
);
-- One open incident at a time, so the same problem maps to the same incident.
create unique index incidents_open on incidents (course_id, kind) where ended_at is null;
comment on column incidents.course_id is '0: the whole installation';

-- The chats that were notified, and therefore get follow-ups.
create table incident_chats (
    incident_id bigint not null references incidents on delete cascade,
    bot text not null,
    chat_id bigint not null,
    primary key (incident_id, bot, chat_id)
);

-- Any daemon can notify a person with the event notification_requested. The request waits here until the person may be notified.
create table notification_requests (
    user_id uuid not null,
    deduplication_key text not null,
    payload text, -- data of the event, as long as it may be needed
    notification_id uuid, -- its notification; null: none yet
    has_telegram_failed boolean not null default false, -- Telegram rejected it: it goes by email
    skip_reason text, -- why no notification is sent
    enqueued_at timestamptz not null default now(),
    about_user_id uuid, -- another person whom it names or quotes
    primary key (user_id, deduplication_key)
);
create index notification_requests_waiting on notification_requests (user_id) where notification_id is null and skip_reason is null;
create index notification_requests_by_subject on notification_requests (about_user_id) where about_user_id is not null;
create index notification_requests_by_notification on notification_requests (notification_id) where notification_id is not null;

-- What an author sends to people who are not their students has a daily limit.
create table unsolicited_notifications (
    user_id uuid not null,
    deduplication_key text not null,
    course_id bigint not null,
    senders text[] not null, -- 'course/<id>', and 'user/<id>' of each of its authors at that time
    is_offer boolean not null, -- an invitation or a gift
    is_counted boolean not null, -- the recipient was not a student of the senders
    token uuid not null unique default gen_random_uuid(), -- in the link that blocks the sender; it grants nothing else
    admitted_at timestamptz not null default now(),
    primary key (user_id, deduplication_key)
);
create index unsolicited_notifications_counted on unsolicited_notifications (admitted_at) where is_counted;
