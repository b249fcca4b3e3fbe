-- Why: statements are written whole, so that they can be pasted into psql. What several of them must agree on stands
-- here.

-- The students whom this transaction has taken from `dirty` (storage/students.cpp).
create view named_students as
    select unnest(nullif(current_setting('coursegate.named', true), '')::uuid[]) as user_id;
