-- Reminders a day and an hour before a show, and calendar subscriptions.

-- Reminders that have been queued. A rescheduled show gets new ones.
create table reminders (
    show_id uuid not null references shows on delete cascade,
    starts_at timestamptz not null,
    step text not null check (step in ('day', 'hour')),
    user_id uuid not null,
    primary key (show_id, starts_at, step, user_id)
);
create index reminders_by_user on reminders (user_id);

create table calendar_links (
    user_id uuid primary key,
    token_hash bytea not null unique, -- SHA-256 of the secret in the URL
    created_at timestamptz not null default now()
);

create function record_show_scheduled() returns trigger language plpgsql as $$
begin
    new.timed_at := now();
    return new;
end $$;
create trigger record_scheduled before update of starts_at, state on shows for each row
    when (old.starts_at <> new.starts_at or old.state <> new.state) execute function record_show_scheduled();

create function record_ticket_transferred() returns trigger language plpgsql as $$
begin
    new.held_since := now();
    return new;
end $$;
create trigger record_transferred before update of issue on tickets for each row
    when (old.issue <> new.issue and old.holder_id is distinct from new.holder_id) execute function record_ticket_transferred();

-- A reminder is sent between `opens` and `closes` before the start, to people who had known of the show for
-- `known_for` when it opened.
create view reminder_steps as
    select * from (values
        ('day', interval '24 hours', interval '6 hours', interval '3 hours'),
        ('hour', interval '1 hour', interval '10 minutes', interval '15 minutes')) as s (step, opens, closes, known_for);

-- A zone that this server does not know counts as UTC, so that one person can't stop everybody's reminders.
create function is_quiet_time(moment timestamptz, quiet_from time, quiet_to time, zone text) returns boolean
language plpgsql stable strict as $$
declare
    clock time;
begin
    begin
        clock := moment at time zone zone;
    exception when invalid_parameter_value then
        clock := moment at time zone 'UTC';
    end;
    return case when quiet_from <= quiet_to then clock >= quiet_from and clock < quiet_to
        else clock >= quiet_from or clock < quiet_to end;
end $$;

create view wallet_personal_data as
    select user_id, jsonb_build_object('calendar_link_made_at', created_at) as data, null::bigint[] as courses
    from calendar_links;

create view reminders_personal_data as
    select r.user_id, jsonb_build_object('reminded_of', s.title, 'starts_at', r.starts_at, 'before', r.step) as data,
        null::bigint[] as courses
    from reminders r join shows s using (show_id);
