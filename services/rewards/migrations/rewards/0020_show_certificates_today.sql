-- Why: the staff's first page tells of new certificates, and the menu has Certificates for staff who have a design.

create index certificates_by_issue on certificates (issued_at);
create index certificates_without_name on certificates (earned_at) where missing = '{name}';

create view certificates_today as
    select 'certificate_issued' as kind, d.courses, c.issued_at as since, '/admin/rewards' as path,
           null::text as currency, null::bigint as amount
    from certificates c join designs d using (design_id)
    where c.issued_at > now() - interval '25 hours' and c.state = 'issued'
    union all
    -- The student has a day to type the name. After a month the line stops asking the staff.
    select 'certificate_without_name', d.courses, c.earned_at, '/admin/rewards/certificates/' || c.certificate_id,
           null, null
    from certificates c join designs d using (design_id)
    where c.missing = '{name}' and c.state = 'earned' and d.is_on
      and c.earned_at between now() - interval '30 days' and now() - interval '1 day'
    union all
    select 'certificate_designs', courses, created_at, null, null, null from designs;
