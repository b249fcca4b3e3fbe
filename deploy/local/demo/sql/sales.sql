-- Moves orders back in time, and adds the visits that led to them. :orders is a JSON array of {order_id, at}.

create temporary table sold as select * from json_to_recordset(:'orders') as o (order_id uuid, at timestamptz);

update billing.orders o set created_at = at, paid_at = at, begins_at = at from sold s where o.order_id = s.order_id;
update billing.entitlements e set since = at from sold s where e.order_id = s.order_id;
update billing.payments p set created_at = at, requested_at = at, succeeded_at = at from sold s where p.order_id = s.order_id;
update billing.ledger l set at = s.at from sold s where l.order_id = s.order_id;
update accounts.event_log set recorded_at = at from sold where event->'data'->>'order_id' = order_id::text;

insert into billing.product_views (product_id, day, views)
select product_id, (now() at time zone 'UTC')::date - days_ago, 2 + 6 * random()
from (select distinct product_id from billing.orders join sold using (order_id)) p, generate_series(1, 35) days_ago
on conflict do nothing;
