-- What rewards adds to web-gateway's contacts (docs/reference/extending.md).

-- A gift is visible to those who may spend the Stars of its bot.
create or replace view v_contact_activity as
    select *, null::bigint as number, null::text as time_zone, false as is_at_venue, null::bigint as paid from (
        select c.user_id, 'certificate' as kind, d.courses, false as for_authors, d.title, null::text as detail,
            case c.state when 'issued' then 'Certificate issued' when 'withdrawn' then 'Certificate revoked'
                else 'Certificate pending' end as note,
            '/admin/rewards/certificates/' || c.certificate_id as path, c.earned_at as at,
            null::text as currency, null::bigint as amount
        from certificates c join certificate_templates d using (template_id) where d.is_enabled or c.state <> 'earned'
        union all select s.user_id, 'exam', array[e.course_id], false, e.title, null,
            case when bool_or(s.is_passed) then 'Exam passed' when bool_or(s.submitted_at is null) then 'Exam in progress'
                else 'Exam not passed' end as note,
            '/admin/rewards/exams/' || e.exam_id || '/participants', max(s.started_at), null, null
        from exam_attempts s join exams e using (exam_id) where not s.is_preview group by s.user_id, e.exam_id
        union all select p.user_id, 'gift', b.courses || p.courses, true, p.emoji, null,
            case when p.state = 'done' then 'Gift sent' when p.state in ('requested', 'unknown') then 'Sending gift'
                else 'Gift not sent' end as note,
            '/admin/gifts/history?bot=' || bot, p.requested_at, 'XTR', p.stars
        from gift_purchases p join gift_bots b using (bot) where p.channel is null and p.state <> 'skipped') rows;
