-- Views and functions over the tables of migrations/posts/0002_drafts.sql.

-- The drafts that count against the quota of a course: those of all courses of its authors. So neither a second course
-- nor a team enlarges an author's quota.
create or replace function drafts_in_quota(course bigint) returns table (tokens bigint, state text) language sql stable as $$
    select d.tokens, d.state from drafts d
    where d.requested_at > now() - interval '1 day' and (d.course_id = course or d.course_id in (
        select theirs.course_id from accounts.v_roles own join accounts.v_roles theirs using (user_id, role)
        where role = 'author' and own.course_id = course))
$$;

-- An author may spend half of what the others have left of the last 24 hours' tokens.
create or replace function draft_tokens_left(course bigint, tokens_a_day bigint) returns bigint language sql stable as $$
    select ((tokens_a_day - (total - own)) / 2 - own)::bigint
    from (select coalesce(sum(tokens), 0) as total from drafts where requested_at > now() - interval '1 day') t,
        (select coalesce(sum(tokens), 0) as own from drafts_in_quota(course)) o
$$;

-- The provider's latest outcome for each kind of draft, within a day.
create or replace view drafts_problems as
    select 'model_' || failure as kind, null::bigint as course_id, null::uuid as user_id, min(finished_at) as since,
        null::bigint as n, null::bigint as people, null::text as detail, null::jsonb as reasons
    from (select distinct on (kind) failure, finished_at from drafts
          where requested_at > now() - interval '1 day' and (state = 'ready' or failure in ('rules', 'refusal', 'key', 'quota'))
          order by kind, finished_at desc) latest
    where failure in ('key', 'quota') group by failure;

create or replace view drafts_personal_data as
    select requested_by as user_id, jsonb_build_object('kind', 'draft_wish', 'at', requested_at, 'prompt', prompt) as data,
        null::bigint[] as courses
    from drafts where requested_by is not null;
