-- Why: members of a course's team use the staff commands that their rights allow (decision 68).
-- Code before this migration still works: rights_of stays as it is.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- As site::teams_named reads them. In plpgsql, so that the statement which begins every turn plans none of this.
create function teams_of(person uuid) returns text[] language plpgsql stable as $$
begin
    return array(select m.course_id || ':' || one from accounts.v_team_members m, unnest(m.rights || '{member}') one
        where m.user_id = person);
end $$;

-- rights_of with the person's teams. OFFSET keeps the planner from calling teams_of twice.
create function rights_with_teams(person uuid)
returns table (roles text[], authors_of bigint[], entitled_by text[], is_locked boolean, teams text[])
language sql stable as $$
    select r.roles, r.authors_of, r.entitled_by,
        r.is_locked or (t.teams <> '{}' and exists (select from accounts.v_locked_staff l where l.user_id = person)), t.teams
    from telegram.rights_of(person) r, (select telegram.teams_of(person) as teams offset 0) t $$;
