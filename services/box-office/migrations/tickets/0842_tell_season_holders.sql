-- Why: a season holder who needs no pass was reminded of a show, but not told when it was moved or cancelled.
-- Code before this migration still works: the function keeps its shape.

set local check_function_bodies = off;

-- Each person once. `has_asked`: the person has ordered, holds a ticket or a season, or waits.
create or replace function people_to_tell(of_show uuid) returns table (user_id uuid, has_asked boolean) language sql stable as $$
    select p.user_id, bool_or(p.has_asked) from (
        select t.holder_id as user_id, true as has_asked from tickets.tickets t where t.show_id = of_show and t.state = 'valid'
        union all select o.user_id, true from tickets.kinds k join billing.v_goods_sales o on o.item_id = k.kind_id
            where k.show_id = of_show and o.state in ('open', 'paid')
        union all select w.user_id, true from tickets.kinds k join billing.v_waiting w on w.product_id = k.kind_id
            where k.show_id = of_show
        union all select h.user_id, true from tickets.shows s join tickets.shows_without_pass using (show_id)
            cross join tickets.season_holders(s) h where s.show_id = of_show and s.state <> 'draft'
        union all select c.user_id, false from tickets.shows s cross join tickets.students_of_course(s.course_id) c
            where s.show_id = of_show and s.audience = 'course' and s.state <> 'draft') p
    join accounts.v_students a using (user_id) group by p.user_id
$$;
