-- Views and functions over the tables of migrations/catalog/0002_school.sql.

create or replace view v_school as select name, accent from school;
