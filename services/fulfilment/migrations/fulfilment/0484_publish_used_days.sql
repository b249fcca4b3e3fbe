-- Why: a lesson offered "Send your work" to a buyer whose units of the day were used.
-- Code before this migration still works: it only adds a view.

-- Purchases that have no unit left before `ends_at`. Rarer reasons for having none are told only by /work.
create view v_used_days as
    select d.user_id, t.order_id, d.package_id as item_id, d.ends_at
    from buyer_days d join tasks t using (user_id, package_id, day) join packages p using (package_id)
    where d.ends_at > now() and t.state <> 'cancelled'
    group by d.user_id, t.order_id, d.package_id, d.ends_at, p.units_a_day having count(*) >= p.units_a_day;
