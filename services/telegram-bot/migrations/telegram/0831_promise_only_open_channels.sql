-- Why: a page must not promise a channel to somebody whom the bot can't let in.
-- Code before this migration still works: one view loses rows, and the other is new.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

create function is_show_channel_closed(show uuid) returns boolean
language sql stable security definer set search_path = telegram, pg_temp as $$
    select exists (select from tickets.v_shows
        where show_id = show and (state = 'cancelled' or end_of_show_channel(ends_at) <= now()))
$$;

create or replace view v_show_channels as
    select g.show_id, c.title from channel_shows g join channels c using (channel_id)
    where (c.can_invite or c.username is not null) and not is_show_channel_closed(g.show_id);

create function account_of_member(person bigint) returns uuid
language sql stable security definer set search_path = telegram, pg_temp as $$
    select user_id from accounts.v_students where telegram_id = person
$$;

create view v_goods_standings as
    select account_of_member(telegram_id) as user_id, channel_id as item_id, false as is_had,
        'An administrator has banned you in this channel. You can join only after the school has lifted the ban.' as note
    from channel_members where status = 'banned';
