-- Null unless Stepik has failed on this lookup since it last answered it.
alter table email_lookups add column failing_since timestamptz;
create index email_lookups_failing on email_lookups (course_id) where failing_since is not null;
