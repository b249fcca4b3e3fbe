-- Views and functions over the tables of migrations/accounts/0011_contacts.sql.

create or replace view v_own_contact_activity as
    select q.user_id, 'question' as kind, array_remove(array[q.course_id], null) as courses, false as for_authors,
        null::bigint as number, case when length(m.text) > 80 then left(m.text, 79) || '…' else m.text end as title,
        null::text as detail, case when q.waiting_since is not null then 'awaiting reply' end as note,
        '/admin/questions/' || question_id as path, q.last_at as at, null::text as time_zone, false as is_at_venue,
        null::text as currency, null::bigint as amount, null::bigint as paid
    from questions q join question_messages m using (question_id) where m.ordinal = 1;
