-- Why: whoever is admitted to a stream that is on or begins soon has "Live now" in the menu, and hears once that it has begun.
set local check_function_bodies = off; -- box-office may be migrated later

-- Each page and each update of the bot reads the menu, and the rights to a show cost too much for that. So this table
-- holds a copy, some seconds old. It opens nothing: the gate asks box-office's view.
create table live_guests (
    user_id    uuid not null,
    show_id    uuid not null,
    is_unasked boolean not null, -- admitted without a ticket for this show
    is_told    boolean not null, -- staff need no notice
    primary key (user_id, show_id)
);

create view v_live_guests as select user_id from live_guests;

create view player_personal_data as
    select user_id, jsonb_build_object('kind', 'admitted_to_stream', 'show_id', show_id) as data, null::bigint[] as courses
    from live_guests;

-- Makes the table equal to the rights. An instance that finds another one at work leaves the work to that one.
create function level_live_guests() returns void language plpgsql as $$
begin
    if not pg_try_advisory_xact_lock(hashtext('stage.live_guests')) then
        return;
    end if;
    with admitted as materialized (
        select r.*, s.show_id from stage.live_shows() s, lateral (
            select user_id, bool_and(why <> 'ticket') as is_unasked, bool_or(why = 'staff') as is_staff
            from tickets.v_stream_rights where show_id = s.show_id group by user_id) r
        where s.state in ('live', 'away') or s.state <> 'over' and now() between s.starts_at - interval '30 minutes' and s.ends_at),
    gone as (
        delete from stage.live_guests g
        where not exists (select from admitted a where (a.user_id, a.show_id) = (g.user_id, g.show_id)))
    insert into stage.live_guests select user_id, show_id, is_unasked, is_staff from admitted a
    where not exists (select from stage.live_guests g where (a.user_id, a.show_id) = (g.user_id, g.show_id));
end $$;
