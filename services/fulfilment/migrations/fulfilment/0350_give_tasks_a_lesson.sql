-- Why: homework and its answer stand below their lesson, and a buyer can reply to an answer.
-- Code before this migration still works: it selects all columns of `tasks`, so the new facts have a table of their own.

-- Only tasks that belong to a lesson or reply to an answer have a row.
create table task_topics (
    task_id      uuid primary key references tasks on delete cascade,
    lesson_id    bigint,                   -- Stepik's, in the package's course
    lesson_title text not null default '', -- as it was when the task was sent
    reply_to     uuid references tasks on delete set null
);
create index task_topics_by_earlier on task_topics (reply_to) where reply_to is not null;

-- Published for web-gateway: what stands below a lesson. The paths are those of domain/paths.hpp.
create view v_lesson_tasks as
    select t.user_id, p.course_id, o.lesson_id, t.number, t.state, coalesce(t.ended_at, t.created_at) as changed_at,
        left(coalesce(case when o.reply_to is not null then nullif(t.words, '') end,
            nullif(t.address, ''), f.name, nullif(t.words, ''), p.title), 120) as sent,
        case when t.state = 'done' then coalesce(l.said, '') else '' end as answer,
        '/work?task=' || t.task_id as path, '/work?package=' || t.package_id || '&reply_to=' || t.task_id as reply_path
    from tasks t join task_topics o using (task_id) join packages p using (package_id) left join files f using (task_id)
    left join lease_ends l on l.token = t.token
    where t.state <> 'cancelled' and o.lesson_id is not null;

create or replace view v_personal_data as
    select t.user_id, jsonb_strip_nulls(jsonb_build_object('package', p.title, 'created_at', t.created_at, 'address', t.address,
        'words', t.words, 'fields', t.fields, 'file', f.name, 'state', t.state, 'ended_at', t.ended_at, 'answer', l.said,
        'lesson', nullif(o.lesson_title, ''))) as data,
        array[p.course_id] as courses
    from tasks t join packages p using (package_id) left join files f using (task_id) left join task_topics o using (task_id)
    left join lease_ends l on l.token = t.token;
