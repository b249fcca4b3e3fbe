-- Why: a purchase and a new lesson in a bought module must open the same rights, so both statements read them here.
-- The planner inlines this function: keep it `language sql`, not volatile, not strict, one SELECT.
-- Code before this migration still works: it only adds a function.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- The rights that an order's contents give now. A module gives a row for each of its lessons. Another daemon's goods
-- give none.
create function rights_in(contents jsonb)
returns table (course_id bigint, lesson_id bigint, module_id bigint) language sql stable as $$
    select c.course_id, coalesce(c.lesson_id, s.lesson_id), c.module_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    left join learning.v_structure s on s.course_id = c.course_id and s.module_id = c.module_id and not s.vanished
    where c.item_id is null and (c.module_id is null or s.lesson_id is not null) $$;
