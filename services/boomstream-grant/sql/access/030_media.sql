-- Views and functions over the tables of migrations/access/0003_media.sql.

create or replace view v_media as select course_id, boom_media, seconds, poster_id from media;

create or replace view v_media_versions as select course_id, version from media_versions;

create or replace view v_posters as select poster_id, course_id, boom_media, poster from media where poster_id is not null;

create or replace view v_free_video_problems as
    select course_id, lesson_id, boom_media, position, problem, detail from free_videos where is_wanted and problem is not null;

create or replace view v_free_videos as
    select distinct on (v.free_video_id) v.course_id, v.lesson_id, v.part, v.boom_media, b.hash
    from free_videos v join visitor_buyers b using (free_video_id)
    where v.is_wanted and b.is_live and b.day >= (now() at time zone 'UTC')::date - 1 order by v.free_video_id, b.day desc;

-- Lessons whose videos are all playable by anonymous visitors.
create or replace view v_free_lessons as
    select course_id, lesson_id from free_videos v where is_wanted group by course_id, lesson_id
    having bool_and(exists (select from visitor_buyers b where b.free_video_id = v.free_video_id and b.is_live
        and b.day >= (now() at time zone 'UTC')::date - 1));
