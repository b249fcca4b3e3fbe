-- Billing's items on a buyer's home page: failed renewals and reserved seats, which have deadlines, and a link to the
-- purchases, which shows the page that a person without a course is a buyer.
create or replace view v_home_items as
    select distinct * from v_library_items where was_paid
    union all select user_id, 'failed_renewal', null, title, '/purchases/' || unpaid_order_id, null, grace_ends_at, null, false, false
    from v_subscriptions where state = 'past_due'
    union all select user_id, 'reserved_seat', null, title, '/purchases/' || order_id, null, expires_at, null, false, false
    from orders where state = 'open' and holds_seats and expires_at > now() and subscription_id is null;

create or replace view v_home_item_users as select user_id from orders;
