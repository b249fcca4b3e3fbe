-- Why: workers of the older system name their own id of a task, by which staff find the task in that system.
-- Code before this migration still works: it only adds a column.

alter table tasks add column external_id text;
