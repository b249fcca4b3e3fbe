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
    waiting_since timestamptz, -- null: answered, or closed without an answer
    last_at timestamptz not null default now()
);
create index on questions (user_id);
create index on questions (course_id) where waiting_since is not null;

create table question_messages (
    message_id uuid primary key,
    question_id uuid not null references questions on delete cascade,
    ordinal integer not null, -- from 1
    is_answer boolean not null,
    written_by uuid references users on delete set null, -- of an answer; null: the admin token
    text text not null,
    written_at timestamptz not null default now(),
    unique (question_id, ordinal)
);
create index on question_messages (written_by) where written_by is not null;
