-- The audit log has a row for every write by a person. Requests to other daemons are stored too, so that their status
-- can be read from the first moment.

create table audit_log (
    id bigint generated always as identity primary key,
    at timestamptz not null default now(),
    actor text not null, -- the token's name, or 'environment'
    on_behalf_of text, -- X-Actor
    action text not null, -- 'user.create', 'course.connect', …
    target text not null, -- 'user/<uuid>', 'course/<id>/lesson/<id>', …
    before jsonb, -- without secrets: a changed secret shows as "changed"
    after jsonb,
    reason text,
    request_id text not null,
    -- The IP address of the browser or API client that made the change.
    address text,
    -- The course that a row is about, out of its target ('course/5/rules', 'user/…/course/5/lesson/501'): an author
    -- sees the rows of their courses.
    course_id bigint
        generated always as (substring(target from '(?:^|/)course/([0-9]{1,18})(?:/|$)')::bigint) stored,
    api_key_id uuid, -- no reference: the row outlives the key
    via_daemon text, -- the daemon that a person used: 'telegram-bot'
    -- Who wrote the row: 'web-gateway', or the daemon whose broker login published the entry. 'login/<name>' for a
    -- login that is no daemon's, 'broker' for an entry that was put into the queue manually.
    daemon text,
    -- When another daemon's entry arrived, by our clock. `at` is reported by that daemon.
    received_at timestamptz
);
create index audit_log_by_target on audit_log (target, id);
-- What a person did, and what was done about them and their lessons ('user/<id>/course/…').
create index audit_log_by_who on audit_log (actor, id);
create index audit_log_by_target_prefix on audit_log (target text_pattern_ops);
create index audit_log_by_course on audit_log (course_id, id) where course_id is not null;
create index audit_log_by_time on audit_log (at);
create index audit_log_by_helper on audit_log using gin (search_key(on_behalf_of) gin_trgm_ops)
    where on_behalf_of is not null;
create index audit_log_by_what on audit_log (action text_pattern_ops, id);

create table requests (
    request_id uuid primary key,
    kind text not null,
    course_id bigint not null,
    lesson_id bigint,
    user_id uuid,
    stepik_user_id bigint,
    actor text not null,
    requested_at timestamptz not null default now(),
    batch_id uuid, -- groups the requests of one action
    undone_at timestamptz,
    reason text not null default '', -- for colleagues
    message_to_student text,
    constraint requests_kind_known
        check (kind in ('grant', 'revoke', 'sync', 'audit', 'devices', 'takeover', 'reset'))
);
create index requests_manual_by_lesson on requests (user_id, course_id, lesson_id) where kind in ('grant', 'revoke', 'reset');
create index requests_by_age on requests (requested_at);
-- Each page of a student looks for that student's recent checks.
create index requests_syncs_by_student on requests (stepik_user_id, requested_at) where kind = 'sync';
create index requests_looks_by_student on requests (user_id, requested_at) where kind = 'devices';
create index requests_by_batch on requests (batch_id) where batch_id is not null;
create index requests_of_batches_by_user on requests (user_id, requested_at) where batch_id is not null;
