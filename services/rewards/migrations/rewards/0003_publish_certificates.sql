-- Why: the dashboard and the bot show a finished course with its certificate, and all rooms leave the same people out.

set local check_function_bodies = off;

-- Who is no student of these courses: the school's staff, the courses' authors and teams, their teachers on Stepik,
-- and the canary. No row is null.
create function left_out(courses bigint[]) returns table (stepik_user_id bigint) language sql stable as $$
    select e.stepik_user_id from learning.v_enrolments e where e.course_id = any(courses) and e.is_teacher
    union
    select s.stepik_user_id from accounts.v_students s
    where s.stepik_user_id is not null and s.user_id in (
        select r.user_id from accounts.v_roles r where r.course_id is null or r.course_id = any(courses)
        union all select t.user_id from accounts.v_team_members t where t.course_id = any(courses)
        union all select c.user_id from monitor.v_canary c)
$$;

-- `missing`: what an earned certificate waits for, of exam, purchase and name. The page is /certificates/<code>.
create view v_certificates as
    select c.user_id, c.design_id, d.courses, coalesce(i.paper ->> 'title', d.title) as title, d.exam_id, c.code,
           c.state, c.missing, c.earned_at, c.issued_at, c.shared_at is not null as is_shared
    from certificates c join designs d using (design_id)
    left join issues i using (certificate_id, version)
    where d.is_on or c.state <> 'earned' or (d.is_sold and 'purchase' <> all (c.missing));

create view certificates_personal_data as
    select c.user_id, jsonb_strip_nulls(jsonb_build_object('certificate', d.title, 'code', c.code, 'state', c.state,
        'earned_at', c.earned_at, 'name', c.name, 'shared_at', c.shared_at, 'withdrawn_at', c.withdrawn_at,
        'withdrawn_reason', c.withdrawn_reason, 'stepik_user_id', c.stepik_user_id,
        'versions', (select jsonb_agg(i.paper || jsonb_build_object('jws', i.jws) order by i.version)
            from issues i where i.certificate_id = c.certificate_id))) as data,
        null::bigint[] as courses
    from certificates c join designs d using (design_id);

create view certificates_faults as
    select 'certificates' as kind, null::bigint as course_id, null::uuid as user_id, min(since) as since,
        count(*) as n, 0::bigint as people, null::text as detail, null::jsonb as reasons
    from due where since < now() - interval '5 minutes' having count(*) > 0;
