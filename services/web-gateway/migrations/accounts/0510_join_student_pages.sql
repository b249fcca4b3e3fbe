-- Why: the navigation shows a student some pages only while they have something for that student
-- (libs/slices/README.md).
-- Code before this migration still works: it only adds a view.

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_student_pages as select null::text as path, null::uuid as user_id where false;
