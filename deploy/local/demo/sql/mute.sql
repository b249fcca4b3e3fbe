-- Keeps the bot from announcing the videos in :unlocks, which the students got long ago.

insert into telegram.unlocked_lessons (user_id, course_id, lesson_id, is_backfill, confirmed_at, skip_reason)
select a.id, s.course_id, lesson_id, true, u.at, 'sample history'
from json_to_recordset(:'unlocks') as u (stepik_user_id bigint, lesson_id bigint, at timestamptz)
join accounts.users a using (stepik_user_id) join learning.v_structure s using (lesson_id)
on conflict do nothing;
