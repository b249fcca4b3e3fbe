-- The planned reads of a student that have failed in a row.
alter table enrollments add column read_failures int not null default 0;
create index enrollments_failing on enrollments (course_id) where read_failures >= 3;
