-- Views and functions over the tables of migrations/accounts/0002_roles.sql.

create or replace view v_roles as select user_id, role, course_id from user_roles where role <> 'member';

-- An address that an author entered is no proof. It must not let that author into somebody else's course.
-- `written_by`: the author who entered the address; null: the owner has verified it, or an admin wrote it. `made_by`:
-- null for an author once the owner has verified anything.
create or replace view v_emails as
    select u.id as user_id, u.email,
           case when u.created_by like 'user/%' and u.email_verified_at is null and lower(u.google_email) <> lower(u.email)
                 and not exists (select from user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'admin')
                then u.created_by end as written_by,
           case when u.google_sub is null and coalesce(u.email_verified_at, u.stepik_verified_at, u.telegram_verified_at) is null
                 or u.created_by not like 'user/%'
                 or exists (select from user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'admin')
                then u.created_by end as made_by,
           u.email_verified_at as verified_at, u.has_duplicate_email,
           greatest(u.email_verified_at, u.email_last_verified_at) as last_verified_at
    from users u where u.deleted_at is null;

-- Whether `actor` (as the audit log and users.created_by name one) is a person and no admin. Null is nobody.
create or replace function acts_as_author(actor text) returns boolean language sql stable as $$
    select coalesce(actor, '') like 'user/%'
        and not exists (select from accounts.user_roles where 'user/' || user_id = actor and role = 'admin') $$;

-- Whether the actor is a person who sees only the people of their own courses.
create or replace function is_only_author(actor text) returns boolean language sql stable as $$
    select coalesce(actor, '') like 'user/%' and not exists (select from accounts.user_roles
        where 'user/' || user_id = actor and role not in ('author', 'member')) $$;

-- One row for each course in which a person has permissions as a member.
create or replace view v_team_members as
    select held.user_id, held.course_id,
        coalesce(array_agg(distinct one) filter (where one is not null), '{}') as permissions
    from (select user_id, course_id, permissions from team_members
        union all select s.user_id, a.course_id, s.permissions from seller_permissions s
        join user_roles a on a.user_id = s.seller_id and a.role = 'author'
        where exists (select from team_members m join user_roles b using (course_id)
            where m.user_id = s.user_id and b.user_id = s.seller_id and b.role = 'author')) held
    left join unnest(held.permissions) one on true
    group by held.user_id, held.course_id;

-- site::rights_of() for SQL: one row for each role and team membership. `course_id` is null for a role of the whole
-- site, so `course_id = …` selects only a course's own staff, as notifications want. `source` is the role, or 'team'.
-- Each array has the permissions under which the user may view, edit or repair the course. Every row may view as 'member'.
create or replace view v_staff_permissions as
    select user_id, course_id, role as source, every as can_view,
        case when role in ('admin', 'author') then every else '{}' end as can_edit,
        case when role in ('admin', 'author', 'ops') then every else '{}' end as can_repair
    from v_roles, (values ('{member, students, homework, course, sales, sign_in_links, exports, refunds, large_codes,
        free_access, owner}'::text[])) p (every)
    union all select user_id, course_id, 'team', permissions || '{member}', permissions || '{member}', permissions || '{member}'
    from v_team_members;

create or replace function sync_member_role() returns trigger language plpgsql as $$
begin
    -- Lock the user, so that concurrent changes to their teams are serialized.
    perform from accounts.users where id = coalesce(new.user_id, old.user_id) for no key update;
    if tg_op = 'INSERT' then
        insert into accounts.user_roles (user_id, role) values (new.user_id, 'member') on conflict do nothing;
    else
        delete from accounts.user_roles where user_id = old.user_id and role = 'member'
            and not exists (select from accounts.team_members where user_id = old.user_id);
    end if;
    return null;
end $$;
create or replace trigger sync_member_role after insert or delete on team_members for each row execute function sync_member_role();

-- A person's team permissions as "<course ID>:<permission>", for site::parse_team_rights. In plpgsql, so that the
-- session lookup, which runs for every request, does not have to plan this query.
create or replace function teams_of(person uuid) returns text[] language plpgsql stable as $$
begin
    return array(select m.course_id || ':' || one from accounts.v_team_members m, unnest(m.permissions || '{member}') one
        where m.user_id = person);
end $$;
