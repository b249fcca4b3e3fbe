-- Why: a certificate bears its holder's name. v_users has the names beside what no other slice should read.

create view v_names as
select id as user_id, first_name, last_name from users where deleted_at is null;
