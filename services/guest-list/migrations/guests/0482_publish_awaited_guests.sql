-- Why: web-gateway mails an invitation to a guest who has not come yet, when the author asks for it.
-- Code before this migration still works: it only adds a view.

create view v_awaited_guests as
    select guest_id, course_id, email from guests where user_id is null and coalesce(until > now(), true);
