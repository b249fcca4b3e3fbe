-- Why: a buyer can agree to offers by e-mail while ordering. The order keeps the time and the words.
-- Code before this migration still works: it adds a column and two views.

alter table orders add column offers_consent text; -- the words beside the box that the buyer ticked; null: not ticked
create index orders_with_consent on orders (user_id) where offers_consent is not null;

create view v_offer_consents as
    select user_id, created_at as given_at, offers_consent as words from orders where offers_consent is not null;

-- A seller can write to whoever has ordered by themselves, whatever became of the order.
create view v_orderers as
    select o.user_id, c.course_id from orders o cross join jsonb_to_recordset(o.contents) as c(course_id bigint)
    where o.given_by is null;
