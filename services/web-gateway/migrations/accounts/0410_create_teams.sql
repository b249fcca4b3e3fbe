-- Why: a curator checks homework or helps students without the author's keys and money.

create table team_members (
    course_id bigint not null,
    user_id   uuid not null references users on delete cascade,
    rights    text[] not null, -- names of slices::right
    joined_at timestamptz not null default now(),
    primary key (course_id, user_id)
);
create index on team_members (user_id);

create view v_team_members as select user_id, course_id, rights from team_members;
