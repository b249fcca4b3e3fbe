-- Frequently asked questions, and questions to staff.

create table faq_entries (
    entry_id uuid primary key,
    list text not null, -- 'school', 'course/<id>', or 'author/<user ID>' for all courses of that author
    position integer not null, -- in the list; a removed entry leaves a gap
    question text not null,
    answer text not null, -- plain text
    unique (list, question)
);

create table questions (
    question_id uuid primary key,
    user_id uuid not null references users on delete cascade, -- who asks
    course_id bigint, -- null: a question to the school
    lesson_id bigint, -- where the question was asked, if at a lesson
    homework_number bigint, -- of the submission that the asker names; only a label
    bot text not null, -- in whose chat the asker wrote last; empty: on the site, in the Mini App or by the API
    waits_since timestamptz, -- null: answered, or closed without an answer
    last_at timestamptz not null default now()
);
create index on questions (user_id);
create index on questions (course_id) where waits_since is not null;

create table question_messages (
    message_id uuid primary key,
    question_id uuid not null references questions on delete cascade,
    nth integer not null, -- from 1
    is_answer boolean not null,
    written_by uuid references users on delete set null, -- of an answer; null: the admin token
    text text not null,
    written_at timestamptz not null default now(),
    unique (question_id, nth)
);
create index on question_messages (written_by) where written_by is not null;

-- A row for each course that an entry is shown for; the school's entries have no course.
create view v_faq as
    select e.entry_id, l.course_id, l.breadth, e.list, e.position, e.question, e.answer
    from faq_entries e cross join lateral (
        select substring(e.list from '^course/(\d+)$')::bigint as course_id, 0 as breadth where e.list like 'course/%'
        union all select r.course_id, 1 from user_roles r where r.role = 'author' and 'author/' || r.user_id = e.list
        union all select null, 2 where e.list = 'school') l;

-- Notifications name a message by its ID, so that no event holds what people wrote. telegram-bot reads the text here.
create view v_question_messages as
    select m.message_id, m.question_id, m.is_answer, m.text, q.bot, f.text as first_text,
        coalesce(trim(u.first_name || ' ' || u.last_name), '') as writer
    from question_messages m join questions q using (question_id)
    join question_messages f on f.question_id = m.question_id and f.nth = 1
    left join users u on u.id = case when m.is_answer then m.written_by else q.user_id end;

-- The lines of Today (libs/slices/README.md).
create view v_own_today as
    select 'questions' as kind, array_remove(array[course_id], null) as courses, waits_since as since,
           '/admin/questions' as path, null::text as currency, null::bigint as amount,
           null::text as title, null::text as time_zone, false as is_at_venue
    from questions where waits_since is not null;
