-- Views and functions over the tables of migrations/billing/0001_sellers.sql.

create or replace view v_reserved_courses as
    select course_id, purchase_required_since as since, '/shop?course=' || course_id as path, free_lessons
    from seller_courses where purchase_required_since is not null;

-- A transfer takes a course out of its shop at once, so the new author gets none of the shop's orders or payment accounts.
-- Its row in seller_courses stays, and keeps the paywall until another seller adds the course.
create or replace view v_seller_courses as
    select course_id, seller_id from seller_courses c where not exists (
        select from catalog.v_course_titles t where t.course_id = c.course_id and t.transferred_at > c.added_at);

-- Whether the person is an admin or, in each course of the seller, an author or a member with all of `needed`.
create or replace function can_manage_shop(person uuid, seller uuid, needed text[]) returns boolean language sql stable as $$
    select not exists (select from billing.sellers s left join billing.v_seller_courses c using (seller_id) where s.seller_id = seller
        and not exists (select from accounts.v_staff_permissions p
            where p.user_id = person and (p.course_id is null or p.course_id = c.course_id) and p.can_edit @> needed)) $$;

-- The footer of every page links to the seller's terms.
create or replace view v_sellers_with_terms as
    select distinct seller_id, '/shops/' || seller_id || '/terms' as path from seller_terms;

create or replace view v_seller_names as select course_id, name from v_seller_courses join sellers using (seller_id);
