-- Whose unlocks and manual decisions count for an account. A merge or a new account copies none of them: it only changes
-- what these views return. Always select by `user_id` or `course_id`.

-- Published: the Stepik IDs that an account has, and those that it had and no other account has proved since.
create or replace view v_stepik_links as
    select id as user_id, stepik_user_id, stepik_id_scope_course_ids as course_ids, 'infinity'::timestamptz as unlinked_at
    from users where stepik_user_id is not null
    union all
    select user_id, stepik_user_id, course_ids, unlinked_at from former_stepik_links;

-- Published: the unlocks that an account has through a Stepik ID. An ID that it no longer has brings nothing new from
-- other accounts, because staff may have entered a stranger's ID by mistake.
create or replace view v_stepik_unlocks as
    select l.user_id, unlock_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by, unlocked_at, is_sent
    from v_stepik_links l join access.v_recorded_unlocks k using (stepik_user_id)
    where coalesce(k.course_id = any (l.course_ids), true)
        and (k.user_id = l.user_id or k.is_sent and (k.unlocked_at <= l.unlinked_at
            or l.user_id = (select merged_into from users where id = k.user_id)));

-- Published: all unlocks that count for an account. One that is not `is_sent` counts only for the account that recorded
-- it.
create or replace view v_unlocks as
    select * from v_stepik_unlocks
    union all
    select user_id, unlock_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by, unlocked_at, is_sent
    from access.v_recorded_unlocks where stepik_user_id is null
    union all
    select m.merged_into, unlock_id, course_id, lesson_id, basis, k.stepik_user_id, request_id, entitled_by, unlocked_at, is_sent
    from users m join access.v_recorded_unlocks k on k.user_id = m.id
    where m.merged_into is not null and k.stepik_user_id is null and k.is_sent;

-- Published: the input of replay_unlocks(). libs/courses' parse_unlock_history() reads the entries.
create or replace view v_unlock_history as
    select user_id, course_id, json_build_array('unlock', lesson_id, unlocked_at, stepik_user_id, request_id, basis,
        entitled_by, is_sent, unlock_id) as entry
    from v_unlocks
    union all
    select user_id, course_id, json_build_array(kind, lesson_id, requested_at, null, request_id, undone_at is not null,
        actor, reason, message_to_student)
    from v_manual_requests
    union all
    select l.user_id, r.course_id, json_build_array(kind, lesson_id, requested_at, stepik_user_id, request_id,
        undone_at is not null, '', '', null)
    from v_stepik_links l join v_manual_requests r using (stepik_user_id)
    where r.user_id <> l.user_id and r.kind <> 'grant';

-- The Stepik ID that a manual decision records: the one that counts in the course now, or else the last that did.
create or replace function stepik_id_in_course(person uuid, course bigint) returns bigint language sql stable
return (select stepik_user_id from v_stepik_links where user_id = person and coalesce(course = any (course_ids), true)
    order by unlinked_at desc limit 1);
