-- Why: buyers read before they pay how much a package gives a day, and how soon the answer comes.
-- Code before this migration still works: it only adds a view.

create view v_allowances as select package_id as item_id, units_a_day, due_seconds from packages;
