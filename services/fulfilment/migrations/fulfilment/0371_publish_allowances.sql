-- Why: buyers read before they pay how much a package gives a day, and how soon the answer comes.
-- Code before this migration still works: it only adds views.

create view v_allowances as select package_id as item_id, units_a_day, due_seconds from packages;

-- Published for billing: a purchase whose try is used has no button for a refund.
create view v_used_units as
    select order_id, package_id as item_id from tasks where state not in ('cancelled', 'failed');
