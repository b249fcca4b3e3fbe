-- Views and functions over the tables of migrations/accounts/0006_playback.sql.

create or replace view v_online_students as
    select distinct unnest(stepik_user_ids) as stepik_user_id from online_students where until > now();

-- boomstream-grant removes a student's previous code once they have watched with the new one.
create or replace view v_lesson_views as select user_id, course_id, lesson_id, last_at from lesson_views;

create or replace view v_playback_positions as
    select user_id, course_id, lesson_id, part, position, ended_at is not null as to_the_end, last_at, length
    from playback_positions;

create or replace view v_merged_plays as select user_id, course_id, lesson_id, plays_of_kept_account, plays_of_merged_account from lesson_views;

-- Sign-ins, which have no course, and played videos. stepik-sync reads such students often for a while. Select by `at`.
-- `offset 0` makes the planner look up each visit's account instead of joining all accounts (decision 109).
create or replace view v_visits as
    select u.stepik_user_id, v.course_id, v.at
    from (select user_id, null::bigint as course_id, created_at as at from sessions
          union all select user_id, course_id, last_at from lesson_views) v
    cross join lateral (select stepik_user_id from users where id = v.user_id offset 0) u;
