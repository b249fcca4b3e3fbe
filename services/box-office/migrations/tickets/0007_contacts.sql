-- What box-office adds to web-gateway's contacts (libs/slices/README.md).

-- Billing lists the buyers. A gift of the staff is accepted by watching, but not by a check-in, which staff can enter.
create view v_contacts as
    select t.holder_id as user_id, s.course_id from tickets t join shows s using (show_id)
    where t.holder_id is distinct from t.buyer_id and t.holder_id is not null
    union all select o.user_id, k.course_id from billing.v_goods_sales o join kinds k on k.kind_id = o.item_id
    where o.is_given and exists (select from v_watchers w join shows s using (show_id)
        where w.user_id = o.user_id and s.course_id = k.course_id offset 0);
