-- What this daemon knows of earned videos that do not play. catalog.waiting_students puts it together. The conditions
-- repeat those of partial indexes, so that no other rows are read.

-- Earned lessons that lack a video or a usable subscription. `is_held`: the student has the lesson even in a pause.
create or replace view v_students_without_video as
    select course_id, lesson_id, user_id, open as is_held, decided_at as since
    from lesson_decisions
    where is_undeliverable;

-- The calls that Boomstream has confirmed in the last five minutes. Select by course.
create or replace view v_recent_confirmations as
    select course_id
    from buyers
    where state = 'live' and not extend and settled_at > now() - interval '5 minutes';

-- The videos of unlocked lessons whose code does not play, with the call that they wait for, if there is one.
--   boom_media: null for a grant that is not confirmed. It lacks all the videos of its subscription, and keeps naming a
--     replaced one while its call is in flight.
--   error: why the call has failed. An open circuit or a pause keeps a call from being tried, so that is its error,
--     unless it is queued. faults::describe_boomstream_error() knows the two texts.
--   is_queued: that call has never failed, and its course's calls are being confirmed.
--   is_refused: no call is made until a person asks for it.
-- `offset 0` keeps the test for recent confirmations one lookup for each course (decision 109).
-- A call `is_untried` if it has never failed, and is within its request's deadline or, without one, is scheduled.
create or replace view v_undelivered_videos as
    select g.course_id, g.lesson_id, g.user_id, g.subscription_code, g.video as boom_media,
      case
        when g.state <> 'confirmed' then g.queued_at
        when call.state = 'live' then coalesce(call.failing_since, call.due_at, call.requested_at, call.settled_at)
        else coalesce(call.created_at, g.updated_at)
      end as since,
      coalesce(call.reason, g.provider_reason, case when call.is_untried and not queue.is_queued then (
        select case
          when circuit <> 'closed' then 'too many recent failures'
          when paused_until > now() then 'too many requests'
        end
        from call_budgets
        where provider = 'boomstream'
      ) end) as error,
      g.state = 'failed' and g.next_attempt_at is null as is_refused,
      queue.is_queued
    from (
      select g.*, video
      from grants g, unnest(case when state = 'confirmed' then videos else '{null}' end) video
      where state <> 'revoked' and not (playable_scopes @> videos or playable_scopes @> '{*}')
        and (video is null or video <> all (playable_scopes))
      union all
      -- Boomstream had the buyer, but it has expired there, or the player has stalled and the repair fails.
      select g.*, video
      from buyers b
      join grants g using (user_id, subscription_code)
      cross join unnest(g.videos) video
      where b.extend and b.state = 'live' and b.ends_at > now()
        and (b.end_date < now() or b.is_repeat and b.failures + b.unsent_count > 0)
        and b.scope = any (g.playable_scopes) and b.scope in ('*', video)
    ) g
    left join lateral (
      select course_id, state, reason, created_at, due_at, requested_at, settled_at,
        case when failures + unsent_count > 0 then failing_since end as failing_since,
        failures + unsent_count = 0 and coalesce(request_deadline > now(), due_at is not null) as is_untried
      from buyers b
      where (b.user_id, b.subscription_code) = (g.user_id, g.subscription_code)
        and b.scope = any (g.scopes) and (g.video is null or b.scope in ('*', g.video)) and b.state <> 'gone'
      order by b.failures + b.unsent_count desc, b.state = 'live'
      limit 1
    ) call on true
    cross join lateral (
      select call.is_untried is true and call.course_id in (
        select course_id
        from provider_health h
        where exists (select from v_recent_confirmations c where c.course_id = h.course_id offset 0)
      ) as is_queued
    ) queue
    where g.entitled_by is distinct from 'canary'
      and (
        select d.open
        from lesson_decisions d
        where (d.user_id, d.course_id, d.lesson_id) = (g.user_id, g.course_id, g.lesson_id)
      );

-- Has a row if this daemon seems to have stopped: all its per-video student counts are five minutes overdue, or a
-- student has been in the fresh queue for that long. It updates the counts every minute, but only while it can receive
-- events.
create or replace view v_stopped_unlocking as
    select true as is_stopped
    where (select bool_and(is_count_stale) from v_video_statuses)
      or exists (select from reconcile_queue where priority = 'fresh' and since < now() - interval '5 minutes');
