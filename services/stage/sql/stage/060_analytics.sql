-- Views and functions over the tables of migrations/stage/0006_analytics.sql.

-- For each request from an edge about the recording. A player loads a segment for each one that it has played, so the
-- time between its requests is the time played. A longer gap was a pause, and counts as one segment.
create or replace function record_replay_watch_time(v viewing_sessions) returns void language sql as $$
    insert into stage.replays as r (show_id, user_id, tickets) values (v.show_id, v.user_id, stage.tickets_in_use(v))
    on conflict (show_id, user_id) do update
    set seconds = r.seconds + least(greatest(extract(epoch from now() - r.counted_at), 0), 12),
        counted_at = greatest(r.counted_at, now()), tickets = greatest(r.tickets, excluded.tickets)
$$;

-- These two extend the views of box-office with the same names.
create or replace view v_watchers as
    select w.*, (select stars::integer from ratings r where (r.show_id, r.user_id) = (w.show_id, w.user_id)) as stars,
        (select comment from ratings r where (r.show_id, r.user_id) = (w.show_id, w.user_id)) as feedback
    from (select show_id, user_id, min(minute) as since, max(minute) as until, tickets, false as is_recording,
            round(sum(seconds))::bigint as seconds
        from viewed_minutes group by show_id, user_id, tickets
        union all select show_id, user_id, since, counted_at, tickets, true, round(seconds)::bigint from replays) w;

create or replace view v_streams as
    select show_id, started_at, ended_at,
        exists (select from stream_states h where h.show_id = s.show_id and h.state in ('rehearsal', 'live')) as has_had_picture,
        r.state is not distinct from 'ready' as has_recording
    from streams s left join recordings r using (show_id);

-- The first and the last wall-clock minute in which each offer was below the video.
create or replace view offer_spans as
    select date_trunc('minute', o.shown_at) as first_minute,
        date_trunc('minute', coalesce(least(o.hidden_at, s.ended_at), now())) as last_minute, o.*
    from offers o join streams s using (show_id);

-- A row for each offer and each minute of it that a user saw.
create or replace view offer_sightings as
    select o.show_id, o.offer_id, m.user_id
    from offer_spans o cross join generate_series(o.first_minute, o.last_minute, interval '1 minute') t (minute)
    join viewed_minutes m using (show_id, minute);

-- The orders of stream_orders() that are sales, as billing.v_paid_orders defines them. `offer_id`: the product's last
-- offer before the payment.
create or replace function unrefunded_orders(show uuid) returns table (
    user_id uuid, paid_at timestamptz, currency text, amount bigint, is_tip boolean, offer_id bigint)
language sql stable as $$
    select o.user_id, o.paid_at, o.currency, o.amount - o.refunded, o.is_tip, (select max(f.offer_id) from stage.offers f
        where f.show_id = show and f.product_id = o.product_id and f.shown_at <= o.paid_at)
    from stage.stream_orders(show) o where o.refunded < o.amount
$$;

-- A row for each user who may watch or has watched, without staff. `since` is null for someone who has not watched.
-- `is_listed`: the course's staff may read the name. A season pass may have been sold for another course, and a
-- course may have been given to a stranger. All joins are full, so that PostgreSQL reads each side once even while its
-- statistics don't know the show yet.
create or replace function viewer_stats(show uuid) returns table (
    user_id uuid, is_listed boolean, since timestamptz, live_seconds bigint, recording_seconds bigint,
    has_replayed boolean, has_seen_offer boolean, has_bought boolean)
language sql stable as $$
    select user_id, coalesce(a.is_listed, false) or coalesce(l.since, r.since) is not null, least(l.since, r.since),
        coalesce(round(l.seconds), 0)::bigint, coalesce(round(r.seconds), 0)::bigint, r.since is not null,
        o.user_id is not null, b.user_id is not null
    from (select user_id, bool_or(why <> 'season' and (why <> 'course' or user_id not in (
            select user_id from accounts.v_course_students
            where course_id = (select course_id from tickets.v_shows where show_id = show)
            group by user_id having not bool_or(is_enrolled or has_accepted)))) as is_listed
        from tickets.v_stream_rights where show_id = show
        group by user_id having every(why <> 'staff')) a
    full join (select user_id, min(minute) as since, sum(seconds) as seconds from stage.viewed_minutes
        where show_id = show group by user_id) l using (user_id)
    full join (select user_id, since, seconds from stage.replays where show_id = show) r using (user_id)
    full join (select distinct user_id from stage.offer_sightings where show_id = show) o using (user_id)
    full join (select distinct user_id from stage.unrefunded_orders(show) where offer_id is not null) b using (user_id)
    where coalesce(a.user_id, l.user_id, r.user_id) is not null
$$;

create or replace view v_sources as
    select 'live-' || number as tracking_tag, course_id, title, 'Live offer' as note, '/admin/events/' || show_id as path,
        starts_at as event_starts_at, '/live/' || show_id as return_path
    from tickets.v_shows where is_live;

-- Extends the view of box-office with the same name.
create or replace view v_tips as
    select i.show_id, o.order_id from tip_items i join billing.v_goods_sales o using (item_id);

create or replace view analytics_personal_data as
    select user_id, jsonb_build_object('kind', 'watched_recording', 'show_id', show_id, 'from', since,
        'until', counted_at, 'seconds', round(seconds)) as data, null::bigint[] as courses
    from replays
    union all select user_id, jsonb_build_object('kind', 'stream_rating', 'show_id', show_id, 'stars', stars,
        'comment', comment, 'rated_at', rated_at), null
    from ratings;
