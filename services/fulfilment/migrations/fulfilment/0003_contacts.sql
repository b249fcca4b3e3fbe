-- What fulfilment adds to web-gateway's contacts (libs/slices/README.md).

-- Billing lists the buyers. Sending homework accepts a package that was a gift.
create view v_contacts as
    select o.user_id, p.course_id from billing.v_goods_sales o join packages p on p.package_id = o.item_id
    where o.is_given and exists (select from tasks t where t.user_id = o.user_id and t.order_id = o.order_id offset 0);
