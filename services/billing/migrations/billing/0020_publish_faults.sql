-- Why: a provider that refuses a seller's key is told wherever operators look (libs/faults).
-- Code before this migration still works: it only adds a view.

create view v_faults as
    select 'payments' as kind, null as course_id, null as user_id, null as since, null as n, null as people,
           s.name || ', ' || a.provider || ': ' || a.trouble as detail, null as reasons
    from provider_accounts a join sellers s using (seller_id) where a.is_on and a.trouble <> '';
