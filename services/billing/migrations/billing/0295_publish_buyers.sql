-- Why: a person who has paid for a course is its student, so the limits of notices to strangers don't apply to them.
-- Code before this migration still works: it adds a view.

create view v_buyers as
select o.user_id, c.course_id
from orders o cross join jsonb_to_recordset(o.contents) as c(course_id bigint)
where o.state = 'paid' and o.given_by is null and o.total > 0;
