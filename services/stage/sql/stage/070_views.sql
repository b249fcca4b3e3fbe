-- Other daemons read one view of each kind, which combines the rows of all topics.

create or replace view v_personal_data as
    select * from gate_personal_data
    union all select * from chat_personal_data
    union all select * from player_personal_data
    union all select * from money_personal_data
    union all select * from analytics_personal_data
    union all select user_id, jsonb_build_object('kind', 'saw_stream_key', 'show_id', show_id), null from stream_key_viewers;

create or replace view v_problems as
    select * from recording_problems
    union all select * from studio_problems;

create or replace view v_today as
    select * from studio_today
    union all
    select 'recording_expiring', array[s.course_id], r.delete_at, '/admin/events/' || show_id || '/live/recording', null, null,
        s.title, s.time_zone, false
    from recordings r join tickets.v_shows s using (show_id)
    where r.deletion_warned_at is not null and r.delete_at <= now() + interval '7 days' and r.state in ('ready', 'failed')
        and r.problem is distinct from 'nothing';

-- Tickets for a stream are sold before this schema has any row about it, so these shows keep the module enabled.
create or replace view announced_live_shows as select show_id from tickets.v_shows where is_live and state = 'announced';
