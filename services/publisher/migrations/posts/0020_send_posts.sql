-- Why: approved posts go out at their time, and what is out follows its facts.

set local check_function_bodies = off;

alter table placements
    add column asked_revision integer not null default 0, -- of the last post_wanted
    add column attempt integer not null default 0,
    add column asked_at timestamptz,        -- of the last post_wanted
    add column quick_edits integer not null default 0, -- in a row, each within 15 minutes of the last
    add column not_after timestamptz,       -- as in post_wanted
    add column asked_content text not null default '', -- text and picture of the last post_wanted
    add column is_awaited boolean not null default false, -- the last post_wanted has no outcome yet
    add column first_facts jsonb,           -- with which the post went out
    add column last_facts jsonb,            -- the last that were known
    add column is_gone boolean not null default false, -- the post says that its subject is gone
    add column follows_until timestamptz,   -- later changes of the facts cause no edit
    add column is_stale boolean not null default false, -- the post was corrected or cancelled since
    add column trouble_since timestamptz,   -- a person has to look: refused, unsure, or an edit has failed
    add column retried_at timestamptz;

create index posts_due on posts (send_at) where state = 'approved';
create index placements_awaited on placements (asked_at) where is_awaited;
create index placements_followed on placements (follows_until) where follows_until is not null;
create index placements_stale on placements (post_id) where is_stale;
create index placements_in_trouble on placements (trouble_since) where trouble_since is not null;

create function mark_placements_stale() returns trigger language plpgsql as $$
begin
    update posts.placements set is_stale = state in ('asked', 'sent', 'unsure'),
        trouble_since = case when new.state <> 'cancelled' or state <> 'refused' then trouble_since end
    where post_id = new.post_id and asked_revision > 0;
    return null;
end $$;
create trigger posts_changed after update on posts for each row
    when (new.revision <> old.revision or new.state = 'cancelled' and old.state <> 'cancelled')
    execute function mark_placements_stale();

-- A post that has not gone out by `late_at` has missed its hour. A person's approval or retry restarts the time.
create view due_posts as
    select post_id, course_id, send_at, due_at, due_at + interval '15 minutes' as late_at
    from (select post_id, course_id, send_at, greatest(send_at, approved_at,
            (select max(retried_at) from placements l where l.post_id = p.post_id)) as due_at
        from posts p where state = 'approved') due;

-- Since the approval, the channel may have gone to another course, or the approver may have lost the right there.
create function may_post_in(p posts, channel uuid) returns boolean language sql stable as $$
    select exists (select from telegram.v_channels c where c.channel_id = channel and (c.course_id = p.course_id
        or exists (select from accounts.v_roles r where r.user_id = p.approved_by
            and (r.role = 'admin' or r.role = 'author' and r.course_id = c.course_id))
        or exists (select from accounts.v_team_members m where m.user_id = p.approved_by
            and m.course_id = c.course_id and 'sales' = any (m.rights))
        or p.approved_by is null and exists (select from accounts.v_roles a join accounts.v_roles b using (user_id, role)
            where role = 'author' and a.course_id = p.course_id and b.course_id = c.course_id)))
$$;

-- Whether a post that is out has to be looked at, given the current facts `f` (null: gone). Places left and other facts
-- that nobody approves cause an edit every 15 minutes at most; the last place that goes, after one minute. A show's
-- lowest price changes whenever its cheapest kind sells out or comes back, so the sixth such edit in a row waits, too.
create function needs_edit(l placements, f jsonb) returns boolean language sql stable as $$
    select case when f is null then not l.is_gone
        when l.is_gone then true
        when material_facts(f) <> material_facts(l.last_facts) and not (l.quick_edits >= 5
            and f -> 'places_left' <> l.last_facts -> 'places_left'
            and material_facts(f) - '{prices,is_lowest_price}'::text[] = material_facts(l.last_facts) - '{prices,is_lowest_price}'::text[])
            then true
        else f <> l.last_facts and l.asked_at < now() - case
            when f ->> 'places_left' = '0' and l.last_facts ->> 'places_left' <> '0' then interval '1 minute'
            else interval '15 minutes' end end
$$;

create view sending_today as
    select case l.state when 'unsure' then 'post_unsure' else 'post_refused' end as kind, array[p.course_id] as courses,
        min(l.trouble_since) as since, '/admin/posts/' || p.post_id || '#outcomes' as path, null::text as currency,
        null::bigint as amount
    from placements l join posts p using (post_id) where l.trouble_since > now() - interval '7 days'
    group by 1, p.post_id;

-- Computed from the rows alone, so the fault shows also while publisher or telegram-bot is down.
create view sending_faults as
    select 'posts_overdue' as kind, course_id, null::uuid as user_id, min(since) as since, count(distinct post_id) as n,
        null::bigint as people, null::text as detail, null::jsonb as reasons
    from (select post_id, course_id, due_at as since from due_posts
            where send_at < now() - interval '2 minutes' and due_at < now() - interval '2 minutes'
        union all select post_id, p.course_id, l.asked_at from placements l join posts p using (post_id)
            where l.is_awaited and l.asked_at < now() - interval '10 minutes') overdue
    group by course_id;
