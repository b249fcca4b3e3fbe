-- Why: a curator checks homework or helps students without the author's keys and money (decision 67).
-- Code before this migration still works: it gives the role `member` no rights, and guards such accounts as staff.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

create table team_members (
    course_id bigint not null,
    user_id   uuid not null references users on delete cascade,
    rights    text[] not null, -- names of slices::right
    joined_at timestamptz not null default now(),
    primary key (course_id, user_id)
);
create index on team_members (user_id);

-- `sales` and its ticks. They hold in all courses of the seller, while the member is in the team of one of them.
create table seller_rights (
    seller_id uuid not null references users on delete cascade,
    user_id   uuid not null references users on delete cascade,
    rights    text[] not null,
    primary key (user_id, seller_id)
);

-- One row for each course in which a person has rights as a member.
create view v_team_members as
    select held.user_id, held.course_id,
        coalesce(array_agg(distinct one) filter (where one is not null), '{}') as rights
    from (select user_id, course_id, rights from team_members
        union all select s.user_id, a.course_id, s.rights from seller_rights s
        join user_roles a on a.user_id = s.seller_id and a.role = 'author'
        where exists (select from team_members m join user_roles b using (course_id)
            where m.user_id = s.user_id and b.user_id = s.seller_id and b.role = 'author')) held
    left join unnest(held.rights) one on true
    group by held.user_id, held.course_id;

-- Each guard of staff accounts asks whether the account has a row in user_roles. So members have one, too.
alter table user_roles drop constraint user_roles_known,
    add constraint user_roles_known check (role in ('author', 'support', 'ops', 'admin', 'member'));

create function keep_member_role() returns trigger language plpgsql as $$
begin
    -- Of two changes to one person's teams, the second sees the first.
    perform from accounts.users where id = coalesce(new.user_id, old.user_id) for no key update;
    if tg_op = 'INSERT' then
        insert into accounts.user_roles (user_id, role) values (new.user_id, 'member') on conflict do nothing;
    else
        delete from accounts.user_roles where user_id = old.user_id and role = 'member'
            and not exists (select from accounts.team_members where user_id = old.user_id);
    end if;
    return null;
end $$;
create trigger keep_member_role after insert or delete on team_members for each row execute function keep_member_role();

create or replace view v_roles as select user_id, role, course_id from user_roles where role <> 'member';

-- As site::teams_named reads them. In plpgsql, so that the statement which begins every request plans none of this.
create function teams_of(person uuid) returns text[] language plpgsql stable as $$
begin
    return array(select m.course_id || ':' || one from accounts.v_team_members m, unnest(m.rights || '{member}') one
        where m.user_id = person);
end $$;

create or replace view known_people as
    select u.id as user_id, u.email, u.first_name, u.last_name, u.locale, u.time_zone, u.deleted_at,
        array(select distinct r.role from user_roles r where r.user_id = u.id) as roles,
        array(select r.course_id from user_roles r where r.user_id = u.id and r.role = 'author') as courses,
        exists (select from second_factors f where f.user_id = u.id and f.confirmed_at is not null) as has_factor,
        case when exists (select from team_members m where m.user_id = u.id) then teams_of(u.id) else '{}' end as teams
    from users u;

create or replace function is_only_author(actor text) returns boolean language sql stable as $$
    select coalesce(actor, '') like 'user/%' and not exists (select from accounts.user_roles
        where 'user/' || user_id = actor and role not in ('author', 'member')) $$;

-- The courses whose students `actor` may let in again, as their author or by the tick.
create function courses_lent_by(actor text) returns bigint[] language sql stable as $$
    select array(select course_id from accounts.user_roles where 'user/' || user_id = actor and role = 'author'
        union select course_id from accounts.v_team_members
        where 'user/' || user_id = actor and 'sign_in_links' = any (rights)) $$;

create or replace function may_lend(lender text, person uuid) returns boolean language plpgsql stable as $$
begin
    return not accounts.is_only_author(lender)
        or (not exists (select from accounts.user_roles where user_id = person)
            and array(select c.course_id from accounts.courses_of_student(person) c where c.course_id is not null)
                <@ accounts.courses_lent_by(lender));
end $$;

create or replace view v_lent_sessions as
    select s.session_id, array(select r.course_id from user_roles r
            where 'user/' || r.user_id = coalesce(s.lent_by, u.created_by) and r.role = 'author'
        union select m.course_id from v_team_members m
            where 'user/' || m.user_id = s.lent_by and 'sign_in_links' = any (m.rights)) as courses
    from sessions s join users u on u.id = s.user_id
    where s.lent_by is not null or (s.signed_in_by in ('code', 'staff_link') and u.created_by like 'user/%'
        and coalesce(u.email_proved_at, u.email_closed_at, u.stepik_proved_at, u.telegram_proved_at) is null
        and u.google_sub is null and not exists (select from password_hashes p where p.user_id = u.id)
        and not exists (select from user_roles r
            where r.user_id = u.id or ('user/' || r.user_id = u.created_by and r.role not in ('author', 'member'))));
