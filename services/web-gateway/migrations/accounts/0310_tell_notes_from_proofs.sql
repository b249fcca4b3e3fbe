-- Why: what staff wrote beside a proof counted as proved together with it, and what had to be unique told authors who is
-- here (decision 58).
-- Code before this migration still works: it leaves the new columns as they are, finds one of the accounts of an e-mail
-- or a phone, and its inserts meet the same unique e-mail as before.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

alter table users
    add column email_proved_at timestamptz,                -- when the owner first showed that letters to it arrive
    add column email_closed_at timestamptz,                -- the owner came another way: no letter lets in until it is confirmed
    add column shares_email boolean not null default false, -- another account had the address first
    add column waiting_stepik_id bigint,                   -- an author's note that counts once the author's course lists it
    add constraint users_email_one_state check (email_proved_at is null or email_closed_at is null);

drop index users_email_key;
create unique index users_email_key on users (lower(email)) where not shares_email;
create index users_by_email on users (lower(email));
-- Of two requests of one author at the same moment only one makes an account.
create unique index users_noted_email_key on users (lower(email), created_by)
    where created_by like 'user/%' and email_proved_at is null and email_closed_at is null;
drop index users_phone_key;
create index users_by_phone on users (phone) where phone is not null;
create index users_by_waiting_stepik_id on users (waiting_stepik_id) where waiting_stepik_id is not null;
create index users_by_joined_to on users (joined_to) where joined_to is not null;

-- Actors, as the audit log names them.
alter table sessions add column lent_by text;             -- the author whose code or link began it; null: the owner's own
alter table sign_in_links add column handed_out_by text;  -- who of the staff made it
alter table telegram_links add column handed_out_by text; -- the same, or the author whose lent session made it

-- What the bot has shown to a Telegram user, until the user says that it is theirs.
create table telegram_questions (
    telegram_id bigint primary key,
    question_id uuid not null,
    token_hash  bytea,           -- of the link that was opened; null: a phone number was shared
    user_ids    uuid[] not null, -- the accounts that were named
    expires_at  timestamptz not null
);

-- Whether the actor is a person who sees only the people of their own courses.
create function is_only_author(actor text) returns boolean language sql stable as $$
    select coalesce(actor, '') like 'user/%'
        and not exists (select from accounts.user_roles where 'user/' || user_id = actor and role <> 'author') $$;

-- Joining turns the other account's lessons into grants by hand, which say nothing of whose student somebody is.
create or replace function courses_of_student(person uuid) returns table (course_id bigint) language sql stable as $$
    select e.course_id from accounts.users u join learning.v_enrolments e using (stepik_user_id)
    where u.id = person and (u.stepik_courses is null or e.course_id = any (u.stepik_courses))
    union select g.course_id from access.v_grants g
    where g.user_id = person and g.entitled_by is null and g.cause not in ('manual', 'always')
    union select g.course_id from accounts.users j join access.v_grants g on g.user_id = j.id
    where j.joined_to = person and g.entitled_by is null and g.cause not in ('manual', 'always')
    union select unnest(d.courses) from accounts.v_personal_data d where d.user_id = person $$;

-- Whether a session or link that `lender` handed out still opens the account. An author's does until the account has a
-- role or a course of somebody else's. In plpgsql, so that the statement which begins every request plans none of this.
create function may_lend(lender text, person uuid) returns boolean language plpgsql stable as $$
begin
    return not accounts.is_only_author(lender)
        or (not exists (select from accounts.user_roles where user_id = person)
            and not exists (select from accounts.courses_of_student(person) c where c.course_id is not null
                and not exists (select from accounts.user_roles r
                    where 'user/' || r.user_id = lender and r.course_id = c.course_id)));
end $$;

-- In plpgsql, so that only the rows that need it pay for it.
create function learns_with(author text, person uuid) returns boolean language plpgsql stable as $$
begin
    return exists (select from accounts.courses_of_student(person) c where c.course_id = any (accounts.courses_of_note(author)));
end $$;

-- Whether `created_by` still gives rights. An author can write anybody's address, so after the owner's first proof
-- it does only while the owner has one of that author's courses.
create function maker_counts(u users) returns boolean language sql stable as $$
    select case when u.google_sub is null and coalesce(u.email_proved_at, u.stepik_proved_at, u.telegram_proved_at) is null then true
        else not accounts.acts_as_author(u.created_by) or accounts.learns_with(u.created_by, u.id) end $$;

create or replace function students_in_scope(everybody boolean, courses bigint[], creator text) returns setof users
language sql stable as $$
    select * from accounts.users u where u.deleted_at is null and (everybody
        or exists (select from learning.v_enrolments e where e.stepik_user_id = u.stepik_user_id
            and e.course_id = any (courses) and (u.stepik_courses is null or e.course_id = any (u.stepik_courses)))
        or exists (select from access.v_grants g where g.user_id = u.id and g.course_id = any (courses))
        or (u.created_by = creator and accounts.maker_counts(u))) $$;

create or replace view import_summaries as
    select i.*, counted.* from imports i cross join lateral (
        select count(*) as total, count(*) filter (where r.outcome = 'new') as waiting,
            count(*) filter (where r.outcome = 'created') as created,
            count(*) filter (where r.outcome = 'known') as known,
            count(*) filter (where r.outcome = 'fills') as fills,
            count(*) filter (where r.outcome = 'filled') as filled,
            count(*) filter (where r.outcome = 'refused') as refused,
            count(u.id) as people, count(u.stepik_user_id) as linked
        from import_rows r left join users u on lower(u.email) = lower(r.email) and u.created_by = 'user/' || i.user_id
            and r.outcome in ('created', 'filled', 'known') and i.state <> 'looked_at'
            -- The case keeps the planner from asking this of all accounts.
            and case when r.line is not null then maker_counts(u) end
        where r.import_id = i.import_id) counted;

-- `written_by`: the author whose word the address is; null: the owner has proved it, or an admin wrote it.
-- `made_by`: null for an author once the owner has proved anything.
create or replace view v_emails as
    select u.id as user_id, u.email,
           case when u.created_by like 'user/%' and u.email_proved_at is null and lower(u.google_email) <> lower(u.email)
                 and not exists (select from user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'admin')
                then u.created_by end as written_by,
           case when u.google_sub is null and coalesce(u.email_proved_at, u.stepik_proved_at, u.telegram_proved_at) is null
                 or u.created_by not like 'user/%'
                 or exists (select from user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'admin')
                then u.created_by end as made_by,
           u.email_proved_at as proved_at, u.shares_email
    from users u where u.deleted_at is null;

-- Sessions in which only `courses` may be bought, because their author has a way into the account: the author's code or
-- link began the session, or the author made the account and nobody has chosen a way in since.
create view v_lent_sessions as
    select s.session_id, array(select r.course_id from user_roles r
            where 'user/' || r.user_id = coalesce(s.lent_by, u.created_by) and r.role = 'author') as courses
    from sessions s join users u on u.id = s.user_id
    where s.lent_by is not null or (s.signed_in_by in ('code', 'staff_link') and u.created_by like 'user/%'
        and coalesce(u.email_proved_at, u.email_closed_at, u.stepik_proved_at, u.telegram_proved_at) is null
        and u.google_sub is null and not exists (select from password_hashes p where p.user_id = u.id)
        and not exists (select from user_roles r
            where r.user_id = u.id or ('user/' || r.user_id = u.created_by and r.role <> 'author')));
