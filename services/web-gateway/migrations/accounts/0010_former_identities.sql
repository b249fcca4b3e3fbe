-- Sanctions and quotas belong to a person, and a new account is free. So an identity that leaves an account, by
-- erasure, unlinking or a merge, is remembered for a year as an HMAC.

-- pgcrypto is trusted, like pg_trgm, and may exist in another schema.
create extension if not exists pgcrypto with schema public;
select set_config('search_path', 'accounts, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pgcrypto';

-- The key is in the database so that a trigger can cover every statement that changes an identity.
create table identity_key (
    is_singleton boolean primary key default true check (is_singleton),
    key bytea not null
);
insert into identity_key (key) values (gen_random_bytes(32));

create table former_identities (
    user_id uuid not null references users on delete cascade,
    identity_hmac bytea not null,
    released_at timestamptz not null default now(),
    inherited_by uuid, -- the last account that got this account's restrictions
    restriction_course_ids bigint[], -- for an unverified Stepik ID: it passes on the restrictions in these courses, and nothing else
    primary key (user_id, identity_hmac)
);
create index former_identities_by_hmac on former_identities (identity_hmac);

-- What staff had restricted when an account was erased: one lesson, or the time of access to a course.
create table retained_restrictions (
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    lesson_id bigint,
    access_until timestamptz,
    erased_at timestamptz not null default now(),
    check ((lesson_id is null) <> (access_until is null))
);
create index retained_restrictions_by_user on retained_restrictions (user_id);

-- An account keeps the videos that a Stepik ID has earned until another account proves that ID.
create table former_stepik_links (
    user_id uuid not null references users on delete cascade,
    stepik_user_id bigint not null,
    primary key (user_id, stepik_user_id)
);
create index former_stepik_links_by_stepik_user on former_stepik_links (stepik_user_id);

-- A merge carries lessons over with grant requests. These are the ones that stand for a pass or a rule, and not for a
-- decision of staff.
create table merged_grants (
    user_id uuid not null references users on delete cascade,
    request_id uuid not null,
    course_id bigint not null,
    lesson_id bigint not null,
    primary key (user_id, request_id)
);
