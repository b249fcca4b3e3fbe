-- A student's own end date now replaces the course's, also if it is later. Until now the course's end cut it short, so
-- stored dates are capped, and the upgrade gives nobody access.
update accounts.student_expiries own set access_until = c.access_until
from courses c
where c.course_id = own.course_id and c.access_until < own.access_until;
