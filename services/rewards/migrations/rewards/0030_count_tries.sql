-- Why: everybody has the exam's own tries, those that the staff gave, and one more for each purchase.
set local check_function_bodies = off;

-- The orders whose try no sitting has used.
create function bought_tries(exam uuid, person uuid) returns table (order_id uuid) language sql stable as $$
    select distinct b.order_id
    from billing.v_bought_goods b
    where b.user_id = person and b.item_id = exam and (b.until is null or b.until > now())
        and not exists (select from rewards.sittings s where s.order_id = b.order_id and s.exam_id = exam)
$$;

create function free_tries_left(exam uuid, person uuid) returns integer language sql stable as $$
    select greatest(0, e.tries
        + coalesce((select g.tries from rewards.given_tries g where g.exam_id = exam and g.user_id = person), 0)
        - (select count(*)::integer from rewards.sittings s
        where s.exam_id = exam and s.order_id is null and not s.is_trial and (s.user_id = person
            or s.stepik_user_id = (select a.stepik_user_id from accounts.v_students a where a.user_id = person))))
    from rewards.exams e where e.exam_id = exam
$$;

create function tries_left(exam uuid, person uuid) returns integer language sql stable as $$
    select rewards.free_tries_left(exam, person) + (select count(*)::integer from rewards.bought_tries(exam, person))
$$;
