-- Views and functions over the tables of migrations/tickets/0004_reminders.sql.

create or replace function record_show_scheduled() returns trigger language plpgsql as $$
begin
    new.scheduled_at := now();
    return new;
end $$;
create or replace trigger record_scheduled before update of starts_at, state on shows for each row
    when (old.starts_at <> new.starts_at or old.state <> new.state) execute function record_show_scheduled();

create or replace function record_ticket_transferred() returns trigger language plpgsql as $$
begin
    new.held_since := now();
    return new;
end $$;
create or replace trigger record_transferred before update of issue on tickets for each row
    when (old.issue <> new.issue and old.holder_id is distinct from new.holder_id) execute function record_ticket_transferred();

-- A reminder is sent between `opens` and `closes` before the start, to people who had known of the show for
-- `known_for` when it opened.
create or replace view reminder_steps as
    select * from (values
        ('day', interval '24 hours', interval '6 hours', interval '3 hours'),
        ('hour', interval '1 hour', interval '10 minutes', interval '15 minutes')) as s (step, opens, closes, known_for);

-- A zone that this server does not know counts as UTC, so that one person can't stop everybody's reminders.
create or replace function is_quiet_time(moment timestamptz, quiet_from time, quiet_to time, zone text) returns boolean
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

create or replace view wallet_personal_data as
    select user_id, jsonb_build_object('calendar_link_made_at', created_at) as data, null::bigint[] as courses
    from calendar_links;

create or replace view reminders_personal_data as
    select r.user_id, jsonb_build_object('reminded_of', s.title, 'starts_at', r.starts_at, 'before', r.step) as data,
        null::bigint[] as courses
    from reminders r join shows s using (show_id);
