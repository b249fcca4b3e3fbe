-- Why: a part that is down concerns every author, so Today says it, and the menu shows Health.
-- Code before this migration still works: it only adds a view.

create view v_today as
    select 'outages' as kind, null::bigint[] as courses, began_at as since, '/admin/trouble' as path,
           null::text as currency, null::bigint as amount
    from outages where ended_at is null;
