-- Views and functions over the tables of migrations/rewards/0002_certificates.sql.

create or replace view revoked_versions as
    select certificate_id, i.credential_id, case c.state when 'withdrawn' then 'revoked' else 'replaced' end as reason
    from certificates c join certificate_versions i using (certificate_id) where c.state = 'withdrawn' or i.version < c.version;

create or replace function erase_certificates(ids uuid[]) returns void language sql as $$
    select from rewards.certificates where certificate_id = any (ids) order by certificate_id for update;
    insert into rewards.erased_credentials
        select credential_id, reason from rewards.revoked_versions where certificate_id = any (ids);
    with gone as (delete from rewards.certificates where certificate_id = any (ids) returning code, version, state)
    insert into rewards.erased_codes select code, state = 'withdrawn' from gone where version > 0 on conflict do nothing
$$;

-- Revocations by staff. Those by a refund are left out, because such a certificate can be bought again.
create or replace view staff_revocations as
    select template_id, user_id from certificates where revoked_by is not null
    union all select template_id, user_id from retained_revocations;

-- The certificates that an account cannot earn, because staff revoked them in another account of the person.
create or replace view inherited_revocations as
    select p.user_id, r.template_id from accounts.v_same_person p join staff_revocations r on r.user_id = p.other_id
    where p.other_id <> p.user_id;

-- The certificates that a student cannot earn now, because one of their courses is closed for the student.
create or replace view closed_templates as
    select k.user_id, d.template_id, d.exam_id
    from accounts.v_course_closures k join certificate_templates d on k.course_id = any (d.courses);

-- Users who do not count as students of these courses: the school's staff, the courses' authors and teams, their
-- teachers on Stepik, and the monitoring test account. No row is null.
create or replace function excluded_users(courses bigint[]) returns table (stepik_user_id bigint) language sql stable as $$
    select e.stepik_user_id from learning.v_enrollments e where e.course_id = any(courses) and e.is_teacher
    union
    select s.stepik_user_id from accounts.v_students s
    where s.stepik_user_id is not null and s.user_id in (
        select r.user_id from accounts.v_staff_permissions r where r.course_id is null or r.course_id = any(courses)
        union all select c.user_id from accounts.v_test_accounts c)
$$;

-- `missing`: what an earned certificate waits for, of exam, purchase and name. The page is /certificates/<code>.
create or replace view v_certificates as
    select c.user_id, c.template_id, d.courses, coalesce(i.document ->> 'title', d.title) as title, d.exam_id, c.code,
           c.state, c.missing, c.earned_at, c.issued_at, c.shared_at is not null as is_shared,
           (i.document ->> 'date')::timestamptz as completed_at
    from certificates c join certificate_templates d using (template_id)
    left join certificate_versions i using (certificate_id, version)
    where c.state <> 'earned' or (d.is_enabled or d.is_sold and 'purchase' <> all (c.missing))
        and not exists (select from accounts.v_course_closures k where k.user_id = c.user_id and k.course_id = any (d.courses));

create or replace view certificates_personal_data as
    select c.user_id, jsonb_strip_nulls(jsonb_build_object('certificate', d.title, 'code', c.code, 'state', c.state,
        'earned_at', c.earned_at, 'name', c.name, 'shared_at', c.shared_at, 'revoked_at', c.revoked_at,
        'revocation_reason', c.revocation_reason, 'stepik_user_id', c.stepik_user_id,
        'versions', (select jsonb_agg(i.document || jsonb_build_object('jws', i.jws) order by i.version)
            from certificate_versions i where i.certificate_id = c.certificate_id))) as data,
        null::bigint[] as courses
    from certificates c join certificate_templates d using (template_id);

create or replace view certificates_problems as
    select 'certificates' as kind, null::bigint as course_id, null::uuid as user_id, min(since) as since,
        count(*) as n, 0::bigint as people, null::text as detail, null::jsonb as reasons
    from issuance_queue where since < now() - interval '5 minutes' having count(*) > 0;

-- For the dashboard and the bot. `path` is the page of the student's next step. A POST to `publish_path` makes a
-- private certificate public.
create or replace view v_awards as
    select user_id, courses, state, earned_at,
        case when state = 'issued' and not is_shared then '/certificates/' || code || '/share' end as publish_path,
        case when missing[1] <> 'exam' or exam_id is not null then missing[1] end as missing,
        case when state <> 'earned' then '/certificates/' || code
            when missing[1] = 'exam' and exam_id is not null then '/exams/' || exam_id else '/certificates' end as path
    from v_certificates;

create or replace view v_award_courses as select unnest(courses) as course_id, '/certificates' as path from certificate_templates where is_enabled;

create or replace view certificates_today as
    select 'certificate_issued' as kind, d.courses, c.issued_at as since, '/admin/rewards' as path,
           null::text as currency, null::bigint as amount
    from certificates c join certificate_templates d using (template_id)
    where c.issued_at > now() - interval '25 hours' and c.state = 'issued'
    union all
    -- The student has a day to type the name. After a month the staff are no longer reminded.
    select 'certificate_without_name', d.courses, c.earned_at, '/admin/rewards/certificates/' || c.certificate_id,
           null, null
    from certificates c join certificate_templates d using (template_id)
    where c.missing = '{name}' and c.state = 'earned' and d.is_enabled
      and c.earned_at between now() - interval '30 days' and now() - interval '1 day';
