-- Views and functions over the tables of migrations/accounts/0003_audit_log.sql.

-- boomstream-grant executes the requests recorded here, and reverts those marked as undone.
create or replace view v_requests as
    select request_id, kind, course_id, lesson_id, user_id, stepik_user_id, requested_at, undone_at,
           kind = 'devices' and reason is not distinct from 'waits' as is_waiting, -- the student waits at the lesson's page
           kind = 'devices' and reason is not distinct from 'automatic' as is_automatic -- the page has asked, not the student
    from requests;

-- web-gateway may only add and read rows of the audit log. Erasing a deleted account is the only change, so it runs
-- with the owner's rights.
create or replace function erase_user_from_audit_log(person uuid) returns void
    language sql security definer set search_path = accounts, pg_temp as $$
    update audit_log set
      before = case when target ~>=~ ('user/' || person) and target ~<~ ('user/' || person || '0') then null else before end,
      after = case when target ~>=~ ('user/' || person) and target ~<~ ('user/' || person || '0') then null else after end,
      reason = case when target ~>=~ ('user/' || person) and target ~<~ ('user/' || person || '0') then null else reason end,
      address = case when actor = 'user/' || person or actor like 'sign-in/%' then null else address end
    where ((target ~>=~ ('user/' || person) and target ~<~ ('user/' || person || '0')) or actor = 'user/' || person)
      and exists (select from users where id = person and deleted_at is not null)
$$;
revoke execute on function erase_user_from_audit_log(uuid) from public;

-- boomstream-grant finds manual requests here even if their event was lost with its queue.
create or replace view v_manual_requests as
    select request_id, kind, course_id, lesson_id, user_id, actor, reason, message_to_student, requested_at,
        undone_at, stepik_user_id
    from requests where kind in ('grant', 'revoke', 'reset');

-- The grant or the lock that is in force for a student's lesson.
create or replace view manual_decisions as
    select * from (select distinct on (user_id, course_id, lesson_id) * from v_manual_requests where undone_at is null
        order by user_id, course_id, lesson_id, requested_at desc, request_id desc) last
    where kind <> 'reset';
