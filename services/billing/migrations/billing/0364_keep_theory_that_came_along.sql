-- Why: a bought lesson no longer opens the theory after it. What has opened so stays open while its purchase holds, so
-- it becomes a part of the order that has the nearest lesson before it.

do $$
begin
    if to_regclass('access.v_grants') is null or to_regclass('learning.v_structure') is null then
        return; -- a new installation
    end if;
    if not exists (select from entitlements where lesson_id is not null) then
        return;
    end if;
    insert into entitlements (order_id, user_id, course_id, lesson_id, since, until, by_rule)
    select distinct on (g.user_id, g.course_id, g.lesson_id)
        e.order_id, g.user_id, g.course_id, g.lesson_id, e.since, e.until, false
    from access.v_grants g
    join learning.v_structure theory on theory.course_id = g.course_id and theory.lesson_id = g.lesson_id
    join entitlements e on e.user_id = g.user_id and e.course_id = g.course_id and not e.by_rule
        and e.since <= now() and coalesce(e.until > now(), true)
    join learning.v_structure bought on bought.course_id = e.course_id and bought.lesson_id = e.lesson_id
        and (bought.module_position, bought.lesson_position) < (theory.module_position, theory.lesson_position)
    where g.entitled_by = 'billing' and g.state = 'confirmed' and g.revoked_by is null -- else it is being closed
        and not exists (select from entitlements own where own.user_id = g.user_id and own.course_id = g.course_id
            and coalesce(own.lesson_id = g.lesson_id, true) and own.since <= now() and coalesce(own.until > now(), true))
        -- A nearer purchase has opened it, and has ended only now: the grant is about to be closed.
        and not exists (select from entitlements ended left join learning.v_structure its using (course_id, lesson_id)
            where ended.user_id = g.user_id and ended.course_id = g.course_id and ended.until <= now()
                and ended.until > now() - interval '1 day' and (ended.lesson_id is null
                    or (its.module_position, its.lesson_position) > (bought.module_position, bought.lesson_position)
                    and (its.module_position, its.lesson_position) <= (theory.module_position, theory.lesson_position)))
    order by g.user_id, g.course_id, g.lesson_id, bought.module_position desc, bought.lesson_position desc, e.until desc
    on conflict do nothing;
end $$;
