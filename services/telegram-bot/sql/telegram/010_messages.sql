-- Views and functions over the tables of migrations/telegram/0001_messages.sql.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

-- Erases the content whenever a message is finished, by any statement. It may name people other than its reader, and
-- their erasure would not find it.
create or replace function erase_content() returns trigger language plpgsql as $$
begin
    new.secret_ciphertext := null;
    new.body := '{}';
    return new;
end $$;
create or replace trigger messages_erase_content before insert or update on messages for each row
    when (new.done_at is not null) execute function erase_content();

create or replace view v_bots as select name, username, courses, last_configured_at, star_transactions_read_at from bots;

-- What the bot shows to an account. Always one row; `roles` is null for non-staff.
create or replace function rights_of(person uuid)
returns table (roles text[], authors_of bigint[], is_locked boolean) language sql stable as $$
    select array_agg(role), array_agg(course_id) filter (where role = 'author'),
        count(*) > 0 and exists (select from accounts.v_locked_staff l where l.user_id = person)
    from accounts.v_roles where user_id = person $$;

-- The gateway has the same rule (accounts.is_blank).
create or replace function is_blank(person uuid) returns boolean language plpgsql stable as $$
begin
    if not exists (select from accounts.v_app_accounts where user_id = person) then
        return false;
    end if;
    return not exists (select from access.v_grants where user_id = person)
        and not exists (select from access.v_entitlements where user_id = person)
        and not exists (select from accounts.v_bought_goods where user_id = person);
end $$;

-- As site::parse_team_rights reads them. In plpgsql, so that the statement which begins every update plans none of
-- this.
create or replace function teams_of(person uuid) returns text[] language plpgsql stable as $$
begin
    return array(select m.course_id || ':' || one from accounts.v_team_members m, unnest(m.permissions || '{member}') one
        where m.user_id = person);
end $$;

-- rights_of with the person's teams. `offset 0` (decision 109) keeps the planner from calling teams_of twice.
create or replace function rights_with_teams(person uuid)
returns table (roles text[], authors_of bigint[], is_locked boolean, teams text[])
language sql stable as $$
    select r.roles, r.authors_of,
        r.is_locked or (t.teams <> '{}' and exists (select from accounts.v_locked_staff l where l.user_id = person)), t.teams
    from telegram.rights_of(person) r, (select telegram.teams_of(person) as teams offset 0) t $$;
