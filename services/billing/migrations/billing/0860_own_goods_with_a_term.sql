-- Why: the owner of a closed channel could pay for it again, and for a whole course that was sold with it.
-- Code before this migration still works: it calls unowned_contents() only.

-- Whether the item, until `wanted_until` (null: for ever), would give the buyer nothing. Goods with a term are owned as
-- lessons are. In plpgsql, so that orders of lessons plan none of this.
create function has_item(buyer uuid, item uuid, wanted_until timestamptz) returns boolean language plpgsql stable as $$
begin
    return exists (select from billing.v_goods_standings s where s.user_id = buyer and s.item_id = item and s.is_had)
        or exists (select from billing.v_bought_goods b join billing.v_goods_terms t using (item_id)
            where b.user_id = buyer and b.item_id = item and coalesce(t.is_once,
                b.returned < b.quantity and coalesce(b.until, 'infinity') >= coalesce(wanted_until, 'infinity')));
end $$;

create or replace function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz, by_passing_in bigint[])
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where case when c.item_id is not null then not billing.has_item(buyer, c.item_id, wanted_until)
        else not exists (select from billing.entitlements e where e.user_id = buyer
            and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
            and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)
            and (e.by_rule is not true or c.course_id = any (by_passing_in))) end $$;

drop function has_item(uuid, uuid);
