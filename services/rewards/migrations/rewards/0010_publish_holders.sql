-- Why: the navigation leads to /certificates only who has one, and the dashboard says which courses end with one.

create view v_certificate_holders as select user_id from v_certificates;

create view v_certified_courses as select distinct unnest(courses) as course_id from designs where is_on;
