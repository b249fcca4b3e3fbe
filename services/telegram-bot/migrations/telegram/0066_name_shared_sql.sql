-- Why: statements are written whole, so that they can be pasted into psql. What several of them must agree on stands
-- here. The planner inlines these functions: keep them `language sql`, not volatile, not strict, one SELECT each.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- What the bot shows to an account. Always one row; `roles` is null for whoever is not of the staff. `entitled_by`: the
-- slices where the person has bought something, or was given or won it.
create function rights_of(person uuid)
returns table (roles text[], authors_of bigint[], entitled_by text[], is_locked boolean) language sql stable as $$
    select array_agg(role), array_agg(course_id) filter (where role = 'author'),
        array(select slice from access.v_entitlements where user_id = person
            union select g.slice from billing.v_bought_goods b join billing.v_goods g using (item_id)
            where b.user_id = person),
        count(*) > 0 and exists (select from accounts.v_locked_staff l where l.user_id = person)
    from accounts.v_roles where user_id = person $$;

-- Who gets a broadcast. `number` is days for the kind 'quiet', and a lesson's id for 'passed' and 'unpassed'.
create function audience(of_bot text, course bigint, kind text, number bigint)
returns table (chat_id bigint, user_id uuid) language sql stable as $$
    select c.chat_id, s.user_id from learning.v_enrolments e
    join accounts.v_students s on s.stepik_user_id = e.stepik_user_id and not exists (
        select from accounts.v_stepik_notes n where n.user_id = s.user_id and e.course_id <> all (n.courses))
    join accounts.v_notice_settings n on n.user_id = s.user_id and n.by_telegram
    join telegram.chats c on c.bot = of_bot and c.chat_id = s.telegram_id and not c.is_group and c.gone_at is null
    where e.course_id = course and e.left_at is null and not e.is_teacher
        and not exists (select from catalog.v_access_ends a where a.course_id = e.course_id and a.access_until <= now())
        and (audience.kind = 'everybody'
            or (audience.kind = 'quiet'
                and coalesce(e.last_viewed, e.date_joined, '-infinity') < now() - number * interval '1 day')
            or (audience.kind in ('passed', 'unpassed') and (audience.kind = 'passed') = exists (
                select from learning.v_lesson_state l where l.course_id = e.course_id
                    and l.stepik_user_id = e.stepik_user_id and l.lesson_id = number and l.passed))) $$;
