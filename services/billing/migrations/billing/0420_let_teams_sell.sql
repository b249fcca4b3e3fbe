-- Why: members of a seller's team hear of orders, and a webhook with contacts sends the address that a buyer gave with the
-- order (decision 68).
-- Code before this migration still works: it adds a function and a view.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- Whether the person is an admin or, in each course of the seller, an author or a member with all of `needed`.
create function runs_shop(person uuid, seller uuid, needed text[]) returns boolean language sql stable as $$
    select not exists (select from billing.seller_courses c where c.seller_id = seller
        and not exists (select from accounts.v_roles r where r.user_id = person
            and (r.role = 'admin' or (r.role = 'author' and r.course_id = c.course_id)))
        and not exists (select from accounts.v_team_members m
            where m.user_id = person and m.course_id = c.course_id and m.rights @> needed)) $$;

-- Gifts are left out: staff typed their addresses.
create view v_order_emails as select order_id, email from orders where given_by is null;
