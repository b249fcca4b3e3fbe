-- A Boomstream subscription that we are to create (handlers/catalog/subscription_creation.hpp). The row goes once the course has it.
create table subscription_requests (
    course_id bigint not null references courses,
    audience text not null,
    name text not null unique, -- by which Boomstream's list shows that the subscription is ours
    due_at timestamptz default now(), -- during an attempt, the end of its lease; null: Boomstream has refused
    started_at timestamptz, -- of the first attempt
    is_sent boolean not null default false, -- ppv/create may have taken effect
    subscription_code text, -- once Boomstream has listed the name
    added_videos text[] not null default '{}',
    primary key (course_id, audience),
    constraint subscription_requests_audience_known check (audience in ('students', 'visitors'))
);

alter table subscriptions add column is_created boolean not null default false; -- by us
