-- Why: telegram-bot writes authors' letters to students. It needs their names, who is stuck or away, and who has agreed
-- to get offers by e-mail.
-- Code before this migration still works: it adds two columns and two views.

alter table users
    add column offers_consent    text,        -- the words beside the box that the person ticked; null: not ticked
    add column offers_decided_at timestamptz; -- when the box was last ticked or emptied

create view v_readers as
    select id as user_id, first_name, last_name, offers_consent is not null as wants_offers, offers_decided_at
    from users where deleted_at is null;

create view v_people_in_need as select need, course_id, stepik_user_id from people_in_need;
