-- The members of a channel as an audience: those whom the bot knows to be inside, and who have an account.

create or replace view v_audiences as
    select 'channel_members' as kind, channel_id as item_id, null::bigint as number, course_id,
        array[course_id] as guarded_by, title, 0 as position
    from channels where course_id is not null;

create or replace view v_audience_members as
    select 'channel_members' as kind, channel_id as item_id, course_id, user_id
    from channel_members join channels using (channel_id) where status = 'inside' and user_id is not null;
