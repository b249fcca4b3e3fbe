-- Certificates, exam results and pages in the staff's search (docs/reference/extending.md).

create or replace view searchable_certificates as
    select c.certificate_id, c.version, c.code, c.name_search_key, d.courses, coalesce(i.document ->> 'title', d.title) as title,
        '/admin/rewards/certificates/' || c.certificate_id as path,
        case c.state when 'earned' then 'Awaiting certificate' when 'withdrawn' then 'Certificate revoked' end as note,
        c.user_id, coalesce(i.document ->> 'name', c.name) as name, c.earned_at, i.name_search_key as issued_name_key
    from certificates c join certificate_templates d using (template_id) left join certificate_versions i using (certificate_id, version)
    where d.is_enabled or c.state <> 'earned';

-- The name on a certificate may be neither the one that was typed for it, nor what the account has today.
create or replace view v_search_results (kind, courses, title, path, note, user_id, detail, since,
        match_user, match_id, match_code, match_key, for_authors, time_zone, is_at_venue, currency, amount) as
    select *, false, null, false, null, null::bigint from (
        select 'certificate'::text, courses, title, path, note, user_id, name, earned_at,
            user_id as match_user, certificate_id, upper(code), name_search_key
        from searchable_certificates
        union all
        select 'certificate', courses, title, path, note, user_id, name, earned_at, null, null, null, issued_name_key
        from searchable_certificates
        union all
        select 'exam_result', array[e.course_id], e.title, '/admin/rewards/exams/' || e.exam_id || '/participants?student=' || s.user_id,
            case when s.is_passed then 'Exam passed' end as note, s.user_id, null, s.last_started_at, s.user_id, null, null, null
        from exams e join (select exam_id, user_id, bool_or(is_passed) as is_passed, max(started_at) as last_started_at
            from exam_attempts where not is_preview group by exam_id, user_id) s using (exam_id)) r;

create or replace view v_staff_pages as
    select '/admin/rewards/exams' as path, 'Exams' as page_name
    union all select '/admin/rewards/leaderboards', 'Leaderboard' as page_name;
