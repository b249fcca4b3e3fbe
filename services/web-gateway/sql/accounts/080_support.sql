-- Views and functions over the tables of migrations/accounts/0008_support.sql.

-- A row for each course that an entry is shown for; the school's entries have no course.
create or replace view v_faq as
    select e.entry_id, l.course_id, l.breadth, e.list, e.position, e.question, e.answer
    from faq_entries e cross join lateral (
        select substring(e.list from '^course/(\d+)$')::bigint as course_id, 0 as breadth where e.list like 'course/%'
        union all select r.course_id, 1 from user_roles r where r.role = 'author' and 'author/' || r.user_id = e.list
        union all select null, 2 where e.list = 'school') l;

-- Notifications name a message by its ID, so that no event holds what people wrote. telegram-bot reads the text here.
create or replace view v_question_messages as
    select m.message_id, m.question_id, m.is_answer, m.text, q.bot, f.text as first_text,
        coalesce(trim(u.first_name || ' ' || u.last_name), '') as writer
    from question_messages m join questions q using (question_id)
    join question_messages f on f.question_id = m.question_id and f.ordinal = 1
    left join users u on u.id = case when m.is_answer then m.written_by else q.user_id end;

-- The lines of Today (docs/reference/extending.md).
create or replace view v_own_today as
    select 'questions' as kind, array_remove(array[course_id], null) as courses, waiting_since as since,
           '/admin/questions' as path, null::text as currency, null::bigint as amount,
           null::text as title, null::text as time_zone, false as is_at_venue
    from questions where waiting_since is not null
    union all
    -- Accepting an invitation extends it to seven days.
    select 'team_applicants', array[course_id], expires_at - interval '7 days', '/admin/courses/' || course_id || '/team',
           null, null, null, null, false
    from team_invitations where accepted_by is not null and not is_approved_by_owner and expires_at > now();
