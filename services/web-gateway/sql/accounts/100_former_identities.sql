-- Views and functions over the tables of migrations/accounts/0010_former_identities.sql.

-- pgcrypto may exist in another schema.
select set_config('search_path', 'accounts, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pgcrypto';

-- What an author has typed is no identity: else an author could spend a stranger's quotas. A Stepik ID that an admin
-- has entered counts in all courses, and so it counts here.
create or replace function identity_hmacs(u users) returns setof bytea language sql stable
begin atomic
    select hmac(convert_to(name, 'UTF8'), (select key from identity_key), 'sha256')
    from unnest(array[
        case when u.stepik_id_scope_course_ids is null then 'stepik/' || u.stepik_user_id end,
        case when u.telegram_verified_at is not null then 'telegram/' || u.telegram_id end,
        'mailbox/' || nullif(u.mailbox_id, u.id),
        'google/' || u.google_sub]) as name
    where name is not null;
end;

create or replace function unverified_id_hmac(stepik_user_id bigint) returns bytea language sql stable
return hmac(convert_to('unverified-stepik/' || stepik_user_id, 'UTF8'), (select key from identity_key), 'sha256');

create or replace function remember_former_identities() returns trigger language plpgsql as $$
begin
    if new.deleted_at is null then -- an admin who corrects a typo must not tie two strangers together
        old.stepik_user_id := case when old.stepik_verified_at is not null then old.stepik_user_id end;
        old.mailbox_id := case when old.email_verified_at is not null then old.mailbox_id end;
    end if;
    insert into accounts.former_identities (user_id, identity_hmac)
    select new.id, * from (select * from accounts.identity_hmacs(old) except select * from accounts.identity_hmacs(new)) lost
    on conflict (user_id, identity_hmac) do update set released_at = now(), inherited_by = null;
    if new.merged_into is not null then
        insert into accounts.former_identities as f (user_id, identity_hmac, released_at, restriction_course_ids)
        select new.merged_into, identity_hmac, released_at, restriction_course_ids from accounts.former_identities where user_id = new.id
        on conflict (user_id, identity_hmac) do update set released_at = greatest(f.released_at, excluded.released_at);
    end if;
    return null;
end $$;
create or replace trigger remember_former_identities
    after update of stepik_user_id, telegram_id, telegram_verified_at, email, email_verified_at, google_sub, merged_into on users
    for each row execute function remember_former_identities();

create or replace function remember_former_stepik_link() returns trigger language plpgsql as $$
begin
    if new.deleted_at is not null then
        delete from accounts.former_stepik_links where user_id = new.id;
    elsif old.stepik_user_id is not null and old.stepik_user_id is distinct from new.stepik_user_id then
        insert into accounts.former_stepik_links as f values (new.id, old.stepik_user_id, old.stepik_id_scope_course_ids)
        on conflict (user_id, stepik_user_id) do update set unlinked_at = now(),
            course_ids = case when f.course_ids is not null and excluded.course_ids is not null then f.course_ids || excluded.course_ids end;
    end if;
    return null;
end $$;
create or replace trigger remember_former_stepik_link after update of stepik_user_id, deleted_at on users
    for each row execute function remember_former_stepik_link();

-- A mailbox is the only identity that two accounts can have at once. In plpgsql, so that callers plan none of this.
create or replace function accounts_of_person(person uuid) returns setof uuid
language plpgsql stable security definer set search_path = '' set plan_cache_mode = force_generic_plan rows 1 as $$
declare
    u accounts.users;
begin
    select * into u from accounts.users where id = person;
    return query select o.id from accounts.users o where o.mailbox_id = u.mailbox_id
    union select f.user_id from accounts.former_identities f
        where f.restriction_course_ids is null and f.released_at > now() - interval '1 year' and f.identity_hmac = any (array(
            select * from accounts.identity_hmacs(u)
            union all select own.identity_hmac from accounts.former_identities own where own.user_id = u.id));
end $$;

-- Published: the accounts whose sanctions and quotas apply to `user_id`, including itself and erased ones. Always
-- select by `user_id`.
create or replace view v_same_person as select u.id as user_id, other_id from users u, accounts_of_person(u.id) as other_id;

-- Only staff can write to strangers, so a blocked sender's next account is blocked when it gets a role.
create or replace function inherit_sender_blocks() returns trigger language plpgsql as $$
begin
    insert into accounts.blocked_senders (user_id, sender, refused_at)
    select r.user_id, 'user/' || new.user_id, r.refused_at
    from accounts.v_same_person p join accounts.blocked_senders r on r.sender = 'user/' || p.other_id
    where p.user_id = new.user_id on conflict do nothing;
    return null;
end $$;
create or replace trigger inherit_sender_blocks after insert on user_roles for each row execute function inherit_sender_blocks();

-- The next functions read views of schemas that are migrated later.
set local check_function_bodies = off;

-- The restrictions that a person's next account inherits, as rows of retained_restrictions. An expiry after the
-- course's own is a favor, and is not passed on. The lesson 0 stands for a closed course.
create or replace function restrictions_of(person uuid) returns table (course_id bigint, lesson_id bigint, access_until timestamptz)
language sql stable as $$
    select d.course_id, d.lesson_id, null::timestamptz
    from accounts.manual_decisions d join accounts.users u on u.id = d.user_id
    where d.user_id = person and d.kind = 'revoke' and d.actor <> 'user/' || person
        and coalesce(d.requested_at < u.deleted_at, true) -- erasure used to lock every lesson
    union all
    select e.course_id, null, e.access_until from accounts.student_expiries e where e.user_id = person
        and not exists (select from catalog.v_access_expiries c where c.course_id = e.course_id and c.access_until <= e.access_until)
    union all
    select course_id, 0, null from accounts.course_closures where user_id = person
    union all
    select course_id, lesson_id, access_until from accounts.retained_restrictions where user_id = person
$$;
