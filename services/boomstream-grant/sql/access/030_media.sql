-- Views and functions over the tables of migrations/access/0003_media.sql.

create or replace view v_media as select course_id, boom_media, seconds, poster_id, title from media;

-- The counts are of students, and at most a minute or two old. A video for which Boomstream has rejected a call is ready
-- only once another check has said so.
create or replace view v_video_statuses as
    select course_id, boom_media, case when status = 'ready' and is_rejected then 'not_checked' else status end as status,
      status_since, checked_at, was_ready, earned_count,
      case when status = 'ready' and not is_rejected then earned_count else 0 end as ready_count,
      next_count_at < now() - interval '5 minutes' as is_count_stale
    from media;

create or replace view v_media_versions as select course_id, version from media_versions;

create or replace view v_posters as
    select poster_id, course_id, boom_media, poster
    from media
    where poster_id is not null;

create or replace view v_free_video_problems as
    select course_id, lesson_id, boom_media, position, problem, detail
    from free_videos
    where is_wanted and problem is not null;

create or replace view v_free_videos as
    select distinct on (v.free_video_id) v.course_id, v.lesson_id, v.part, v.boom_media, b.hash
    from free_videos v
    join visitor_buyers b using (free_video_id)
    where v.is_wanted and b.is_live and b.day >= (now() at time zone 'UTC')::date - 1
    order by v.free_video_id, b.day desc;

-- Lessons whose videos are all playable by anonymous visitors.
create or replace view v_free_lessons as
    select course_id, lesson_id
    from free_videos v
    where is_wanted
    group by course_id, lesson_id
    having bool_and(exists (
      select from visitor_buyers b
      where b.free_video_id = v.free_video_id
        and b.is_live
        and b.day >= (now() at time zone 'UTC')::date - 1
    ));

create or replace view v_preview_buyers as
    select preview_id, is_live, hash_ciphertext, error
    from preview_buyers;

-- Rejected or unanswered calls that may be retried before their backoff ends (storage/calls/rejected_calls.hpp). Calls
-- for a missing video are left out, because they wait until it is ready. An unanswered call makes its buyer uncertain,
-- unless the buyer is live.
create or replace view backed_off_calls as
    select buyer_id, course_id, requested_at
    from buyers b
    where failures + unsent_count > 0
      and (failures > 0 or is_uncertain or state = 'live')
      and due_at > now()
      and requested_at < now() - interval '1 minute'
      and not exists (
        select from media m
        where (m.course_id, m.boom_media) = (b.course_id, b.scope)
          and m.status in ('missing', 'not_in_subscription')
      );
